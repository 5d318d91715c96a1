/** Ends a running or unfinished patch. This needs neither SSH nor the other node. */
import { CHANGE_RECORDS_PATH, findPatchRecord, parseChangeRecords } from '@holdfast/crm-status';
import { withChangeReport } from '../../../core/change-report.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  reportShellDaemonFault,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../../core/shell.ts';

export async function hasPatchRecord(shell: CrmShell, subject: string): Promise<boolean> {
  const records = parseChangeRecords(await shell.io.readFile(CHANGE_RECORDS_PATH).catch(() => ''));
  return records !== undefined && findPatchRecord(records)?.subject === subject;
}

export function discardPatch(outer: CrmShell, json: boolean): Promise<ShellExitCode> {
  return withChangeReport(outer, { json, dryRun: false }, async (shell, report) => {
    const discarded = await callDaemonFromShell(shell, 'patch.discard', {});
    if (!discarded.ok) return reportShellDaemonFault(shell, discarded.fault);
    report.changed();
    shell.io.out(
      'The patch was discarded. A command that has begun runs to its end, and a node in standby stays there until you run crm node online NODE.\n',
    );
    return SHELL_EXIT_OK;
  });
}
