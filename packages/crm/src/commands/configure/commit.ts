/** Defines `commit` and `confirm`, including changes that are rolled back unless they are confirmed. */
import { formatDuration, type Milliseconds } from '@holdfast/base';
import type { RpcFault } from '@holdfast/ipc';
import { reportShellReceipt } from '../../core/cib/change.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellInfo,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../core/shell.ts';
import { commitDraft, DRAFT_CHANGES } from '../../core/draft/draft.ts';
import { defineShellCommand, type ShellCommand } from '../../core/level.ts';

export const CONFIGURE_COMMIT_COMMANDS: readonly ShellCommand[] = [
  defineShellCommand({
    names: 'commit',
    help: 'Commit the pending changes atomically.',
    details:
      'With "confirmed 5m", the cluster rolls the changes back after that time unless you run "confirm" or another "commit", even if this node has failed. Changes that others made in the meantime are preserved.',
    options: [
      { name: '--force', word: 'force', help: 'commit even if validation fails' },
      {
        name: '--confirmed',
        word: 'confirmed',
        value: { name: 'TIME', kind: 'duration' },
        help: 'roll the changes back after this time unless they are confirmed',
      },
      { name: '--replace', word: 'replace', help: 'accepted for compatibility with crmsh' },
    ],
    run: (shell, { force, confirmed }) =>
      confirmed === undefined
        ? commitForGood(shell, force || shell.options.isForced)
        : commitForTime(shell, force || shell.options.isForced, confirmed),
  }),
  defineShellCommand({
    names: 'confirm',
    help: 'Make the changes from "commit confirmed" permanent.',
    run: async (shell) => {
      const confirmed = await confirmChanges(shell);
      if (confirmed !== 'nothing-waits') return confirmed;
      return reportShellError(
        shell,
        'no change is awaiting confirmation. Changes that are not confirmed in time are rolled back; see "history"',
      );
    },
  }),
];

async function commitForGood(shell: CrmShell, isForced: boolean): Promise<ShellExitCode> {
  const code = await commitDraft(shell, isForced);
  // A user with partial write access cannot confirm other users' changes.
  const confirmed = code === SHELL_EXIT_OK ? await confirmChanges(shell, ['forbidden']) : code;
  return confirmed === 'nothing-waits' ? SHELL_EXIT_OK : confirmed;
}

async function commitForTime(
  shell: CrmShell,
  isForced: boolean,
  within: Milliseconds,
): Promise<ShellExitCode> {
  if (within === 0)
    return reportShellError(
      shell,
      'commit confirmed: expected a duration such as 5m, found 0',
      SHELL_EXIT_USAGE,
    );
  // Report a usage error, because otherwise the changes would be committed permanently at the end of a script.
  if (shell.cibFile !== undefined)
    return reportShellError(
      shell,
      `${shell.cibFile.path} is a copy of the configuration and does not support automatic rollback; use a plain "commit"`,
      SHELL_EXIT_USAGE,
    );
  if (!DRAFT_CHANGES.arePending(shell))
    return reportShellError(shell, 'there are no changes to commit');
  const code = await commitDraft(shell, isForced, within);
  if (code === SHELL_EXIT_OK)
    printShellInfo(
      shell,
      `the changes will be rolled back in ${formatDuration(within)} unless you run "crm configure confirm"`,
    );
  return code;
}

async function confirmChanges(
  shell: CrmShell,
  ignored: readonly RpcFault['code'][] = [],
): Promise<ShellExitCode | 'nothing-waits'> {
  const answer = await callDaemonFromShell(shell, 'cib.confirm', { user: shell.options.user });
  // A CIB file that is used instead of a daemon has no changes awaiting confirmation.
  if (!answer.ok && ['unknown-method', ...ignored].includes(answer.fault.code))
    return 'nothing-waits';
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  return answer.value.storedOn.length === 0
    ? 'nothing-waits'
    : reportShellReceipt(shell, answer.value);
}
