/**
 * The state of the current or last rehearsal. Every member republishes and stores the newest record that it has seen,
 * so the record outlives any node.
 */
import type { RehearsalResult } from '@holdfast/ipc';
import {
  type MemberReport,
  reportEntries,
  reportText,
  reportTime,
} from '../members/report-values.ts';
import type { Placement } from './placement.ts';

export type RehearsalRecord = {
  /** Increases with every change, also from one rehearsal to the next. */
  readonly serial: number;
  readonly id: string;
  /** The node that runs the rehearsal, or null if it has ended. */
  readonly leader: string | null;
  readonly changedAtMs: number;
  readonly timeoutMs: number;
  readonly homes: readonly Placement[];
  readonly steps: readonly string[];
  readonly outageMs: number | null;
  /** Set after one of the user's checks has failed. The derived checks cannot disprove such a failure. */
  readonly needsCheck: boolean;
  /** The nodes whose last power cycle did not end with their return. Only another one can disprove such a failure. */
  readonly failedCycles: readonly string[];
  /** The resources for which the last successful rehearsal has tried more than open ports. */
  readonly checked: readonly string[];
  /** The result so far, for a client on the standby that is power-cycled next. */
  readonly interim: { readonly node: string; readonly result: RehearsalResult } | null;
  /** A failure is entered at once, before the services have returned. */
  readonly result: RehearsalResult | null;
  /** The last result that counts for readiness, which a refused manual rehearsal does not replace. */
  readonly last: RehearsalResult | null;
};

export function readRehearsalRecord(report: MemberReport): RehearsalRecord {
  const { serial, id, leader, changedAtMs, timeoutMs, homes, steps, outageMs, result, last } =
    report;
  return {
    serial: reportTime(serial) ?? 0,
    id: reportText(id),
    leader: reportText(leader) || null,
    changedAtMs: reportTime(changedAtMs) ?? 0,
    timeoutMs: reportTime(timeoutMs) ?? 0,
    homes: reportEntries({ entries: homes }).map(({ resource, task, nodes, count }) => ({
      resource: reportText(resource),
      task: task === 'promote' ? task : 'start',
      nodes: textsOf(nodes),
      count: reportTime(count) ?? 0,
    })),
    steps: textsOf(steps),
    outageMs: reportTime(outageMs),
    needsCheck: report['needsCheck'] === true,
    failedCycles: textsOf(report['failedCycles']),
    checked: textsOf(report['checked']),
    interim: interimOf(report['interim']),
    result: resultOf(result),
    last: resultOf(last),
  };
}

/** Both sides of a split cluster may have used the same serial. */
export function isNewerRecord(one: RehearsalRecord, other: RehearsalRecord): boolean {
  return (one.serial - other.serial || one.changedAtMs - other.changedAtMs) > 0;
}

function textsOf(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.map(reportText) : [];
}

function interimOf(value: unknown): RehearsalRecord['interim'] {
  const { node, result }: MemberReport = { ...(value as object | null) };
  const read = resultOf(result);
  return read === null ? null : { node: reportText(node), result: read };
}

function resultOf(value: unknown): RehearsalResult | null {
  const { atMs, isGood, text, outageMs }: MemberReport = { ...(value as object | null) };
  const time = reportTime(atMs);
  return time === null
    ? null
    : {
        atMs: time,
        isGood: isGood === true,
        text: reportText(text),
        outageMs: reportTime(outageMs),
      };
}
