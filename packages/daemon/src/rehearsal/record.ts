/**
 * The state of the current or last rehearsal. Every member republishes and stores the newest record that it has seen,
 * so the record outlives any node.
 */
import type { MemberReport } from '@holdfast/ipc/reports';

export type RehearsalRecord = MemberReport<'rehearsal'>;

export const NO_REHEARSAL: RehearsalRecord = {
  ...{ serial: 0, id: '', leader: null, changedAtMs: 0, timeoutMs: 0, homes: [], steps: [] },
  ...{ outageMs: null, needsCheck: false, failedCycles: [], checked: [] },
  ...{ interim: null, result: null, last: null },
};

/** Both sides of a split cluster may have used the same serial. */
export function isNewerRecord(one: RehearsalRecord, other: RehearsalRecord): boolean {
  return (one.serial - other.serial || one.changedAtMs - other.changedAtMs) > 0;
}
