/**
 * The `quorum` level, which shows the vote count, changes the expected votes, and cancels the wait for absent nodes.
 */
import { QUORUM_OVERRIDE_LOSS } from '@holdfast/cib';
import { quorumLines } from '@holdfast/crm-status';
import {
  callDaemonFromShell,
  SHELL_EXIT_OK,
  type ShellExitCode,
  printShellInfo,
  askConfirmation,
  reportShellError,
  reportShellDaemonFault,
  type CrmShell,
  SHELL_EXIT_UNSAFE,
} from '../../core/shell.ts';
import { joinShellLines } from '../cluster/level.ts';
import { defineShellCommand, JSON_OPTION, type ShellLevel } from '../../core/level.ts';

export const quorumLevel: ShellLevel = {
  name: 'quorum',
  commands: [
    defineShellCommand({
      names: 'status',
      help: 'Show the vote count.',
      options: [JSON_OPTION],
      run: (shell, { json }) => showQuorumStatus(shell, json),
    }),
    defineShellCommand({
      names: 'unblock',
      help: 'Stop waiting for nodes that have not been seen since startup. Verify that they are off first.',
      run: unblock,
    }),
    defineShellCommand({
      names: 'expected',
      help: 'Change the expected votes on all members.',
      arguments: [{ name: 'VOTES', kind: { from: 1, to: 999_999 } }],
      run: (shell, { votes }) => expected(shell, votes),
    }),
  ],
};

export async function showQuorumStatus(shell: CrmShell, isJson: boolean): Promise<ShellExitCode> {
  const answer = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  shell.io.out(
    isJson
      ? `${JSON.stringify(answer.value.quorum, undefined, 2)}\n`
      : joinShellLines(quorumLines(answer.value)),
  );
  return SHELL_EXIT_OK;
}

/**
 * Cancels the wait for absent nodes. The prompt names the nodes, because a mistaken confirmation could start a service
 * on two nodes at once.
 */
async function unblock(shell: CrmShell): Promise<ShellExitCode> {
  const before = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!before.ok) return reportShellDaemonFault(shell, before.fault);
  const { waitingFor } = before.value.quorum;
  const absent = waitingFor.length === 0 ? 'the absent nodes' : waitingFor.join(' and ');
  const question = `You are confirming that no cluster resources are running on ${absent}, and that none will run there before those nodes rejoin. Otherwise, data will be corrupted. If those nodes were active more recently than this one, this node's configuration and data are stale, and changes made on those nodes may be lost. Stop waiting for them?`;
  if (!(await askConfirmation(shell, question))) {
    return reportShellError(
      shell,
      `quorum was not unblocked: verify that no resources are running on ${absent}, accept that ${QUORUM_OVERRIDE_LOSS}, then repeat the command with --force`,
      SHELL_EXIT_UNSAFE,
    );
  }
  const answer = await callDaemonFromShell(shell, 'quorum.unblock', { user: shell.options.user });
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  printShellInfo(shell, answer.value.outcome);
  return SHELL_EXIT_OK;
}

/**
 * Changes the expected votes. Lowering them requires confirmation, because two partitions could both become quorate.
 */
async function expected(shell: CrmShell, votes: number): Promise<ShellExitCode> {
  const before = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!before.ok) return reportShellDaemonFault(shell, before.fault);
  const { expectedVotes } = before.value.quorum;
  const question = `With ${votes} expected votes instead of ${expectedVotes}, two partitions of this cluster could be quorate at the same time. Also, ${QUORUM_OVERRIDE_LOSS}. Are all absent nodes off?`;
  if (votes < expectedVotes && !(await askConfirmation(shell, question))) {
    return reportShellError(
      shell,
      `expected votes is still ${expectedVotes}: lowering it is safe only if all absent nodes are off; verify this, accept that ${QUORUM_OVERRIDE_LOSS}, then repeat the command with --force`,
      SHELL_EXIT_UNSAFE,
    );
  }
  const answer = await callDaemonFromShell(shell, 'quorum.expect', {
    votes,
    user: shell.options.user,
  });
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  printShellInfo(shell, answer.value.outcome);
  return SHELL_EXIT_OK;
}
