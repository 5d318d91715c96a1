/** The level `quorum`: the vote count, expected votes, and no longer waiting for missing nodes. */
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
} from '../shell/shell.ts';
import { joinShellLines } from './cluster.ts';
import { quorumLines } from './quorum-lines.ts';
import { defineShellCommand, JSON_OPTION, type ShellLevel } from './level.ts';

export const quorumLevel: ShellLevel = {
  name: 'quorum',
  commands: [
    defineShellCommand({
      names: 'status',
      help: 'The vote count.',
      options: [JSON_OPTION],
      run: (shell, { json }) => showQuorumStatus(shell, json),
    }),
    defineShellCommand({
      names: 'unblock',
      help: 'Stops waiting for nodes not seen since the start. Check that they are off first.',
      run: unblock,
    }),
    defineShellCommand({
      names: 'expected',
      help: 'Changes the expected votes, on every member.',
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

/** Who is vouched for is named: a wrong word here runs a service twice. */
async function unblock(shell: CrmShell): Promise<ShellExitCode> {
  const before = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!before.ok) return reportShellDaemonFault(shell, before.fault);
  const { waitingFor } = before.value.quorum;
  const absent = waitingFor.length === 0 ? 'the absent nodes' : waitingFor.join(' and ');
  const question = `You confirm that ${absent} run no resources of this cluster, and will not until they have joined it. If they do, data will be destroyed. If they ran more recently than this node, its configuration and data are stale, and their changes may be lost. Wait for them no longer?`;
  if (!(await askConfirmation(shell, question))) {
    return reportShellError(
      shell,
      `nothing was unblocked: somebody must have seen that ${absent} run nothing; then say so with --force`,
      SHELL_EXIT_UNSAFE,
    );
  }
  const answer = await callDaemonFromShell(shell, 'quorum.unblock', { user: shell.options.user });
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  printShellInfo(shell, answer.value.outcome);
  return SHELL_EXIT_OK;
}

/** Fewer is dangerous: two partitions could both have enough. More is not. */
async function expected(shell: CrmShell, votes: number): Promise<ShellExitCode> {
  const before = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!before.ok) return reportShellDaemonFault(shell, before.fault);
  const { expectedVotes } = before.value.quorum;
  const question = `With ${votes} expected votes instead of ${expectedVotes}, a part of this cluster may be quorate beside another one. Is everybody who is not here off?`;
  if (votes < expectedVotes && !(await askConfirmation(shell, question))) {
    return reportShellError(
      shell,
      `expected votes stay ${expectedVotes}: fewer are only safe when whoever is not here is off; then say so with --force`,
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
