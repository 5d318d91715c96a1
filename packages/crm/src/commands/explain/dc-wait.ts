/** Explains what the DC is waiting for. */
import { type FullAnswer, secondsText } from '@holdfast/crm-status/explain';
import type { Methods } from '@holdfast/ipc';
import { callDaemonFromShell, type CrmShell } from '../../core/shell.ts';

type DcWaitRecord = Methods['cluster.waiting']['result'];

export function explainDcWait(record: DcWaitRecord): FullAnswer {
  const { dc, wait } = record;
  const who = dc === null ? 'the cluster has no DC and' : `the DC (${dc})`;
  const rest = { notes: [], ways: [], sinceMs: null, record: [], facts: record };
  if (wait === null)
    return { state: `${who} is not waiting`, reason: 'it has no action left to run', ...rest };
  const reason =
    wait.inMs === null
      ? 'this wait has no fixed end'
      : `it will reconsider in at most ${secondsText(wait.inMs)}`;
  return { state: `${who} is waiting for ${wait.reason}`, reason, ...rest };
}

/** Returns nothing if the DC is idle or cannot be asked. */
export async function readDcWaitNotices(shell: CrmShell): Promise<readonly string[]> {
  const read = await callDaemonFromShell(shell, 'cluster.waiting', {});
  if (!read.ok || read.value.wait === null) return [];
  const { state, reason } = explainDcWait(read.value);
  return [read.value.wait.inMs === null ? state : `${state}; ${reason}`];
}
