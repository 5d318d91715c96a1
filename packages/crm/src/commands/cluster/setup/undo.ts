/** `crm cluster init --undo`. */
import type { SetupRecord } from '@holdfast/bootstrap';
import type { ChangeReport } from '../../../core/change-report.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellInfo,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../../../core/shell.ts';
import { catchHostFault } from '../../../host/system-errors.ts';
import { clusterConfNodes, interruptedSetupRecord, readSetupRecord } from './record.ts';
import { runSetupUndo } from './rollback.ts';

export async function undoClusterInit(
  shell: CrmShell,
  report: ChangeReport,
): Promise<ShellExitCode> {
  const record = readSetupRecord(shell);
  if (record === undefined)
    return reportShellError(shell, 'nothing to undo: no setup is recorded on this host');
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  const members = status.ok ? status.value.ring.members : [];
  const others = members.filter((name) => name !== record.node);
  if (others.length > 0) {
    const text = `${record.node} is in a cluster with ${others.join(', ')}; to remove it, run crm cluster remove ${record.node} on another node`;
    return reportShellError(shell, text, SHELL_EXIT_UNSAFE);
  }
  const absent = shell.options.isForced ? [] : absentNodes(shell, record);
  if (absent.length > 0) {
    const text = `${record.node} belongs to a cluster with ${absent.join(', ')}; run crm cluster remove ${record.node} on another node, then clean up here with crm --force cluster init --undo`;
    return reportShellError(shell, text, SHELL_EXIT_UNSAFE);
  }
  report.changed();
  const undone = await catchHostFault(() => runSetupUndo(shell, record));
  if (!undone.ok) return reportShellError(shell, undone.fault);
  for (const sentence of undone.value) printShellInfo(shell, sentence);
  return SHELL_EXIT_OK;
}

/**
 * Returns the other nodes in corosync.conf, even if this node is stopped or cannot see them. Returns an empty list
 * while a join is incomplete.
 */
function absentNodes(shell: CrmShell, record: SetupRecord): readonly string[] {
  if (interruptedSetupRecord(shell) !== undefined) return [];
  const names = clusterConfNodes(shell).map(({ name }) => name);
  return names.filter((name) => name !== record.node);
}
