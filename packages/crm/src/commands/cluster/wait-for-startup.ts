/** Implements `cluster wait_for_startup`, which waits until this node is a member that accepts requests. */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  callDaemonFromShell,
  closeShell,
  type CrmShell,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../core/shell.ts';

const ASK_EVERY_MS = 250;
const SHELL_EXIT_TIMEOUT: ShellExitCode = 124;
/** Controller states that precede cluster membership. */
const BEFORE: ReadonlySet<string> = new Set(['joining', 'waiting']);

export async function waitForStartup(shell: CrmShell, limitMs: number): Promise<ShellExitCode> {
  const end = performance.now() + limitMs;
  for (;;) {
    const answer = await callDaemonFromShell(shell, 'cluster.status', {});
    if (answer.ok && !BEFORE.has(answer.value.controller)) return SHELL_EXIT_OK;
    if (performance.now() >= end) {
      const why = answer.ok
        ? `it is ${answer.value.controller}${waitingFor(answer.value.quorum.waitingFor)}`
        : answer.fault.message;
      return reportShellError(
        shell,
        `this node has not joined its cluster yet: ${why}`,
        SHELL_EXIT_TIMEOUT,
      );
    }
    // Reconnect, because a restarted daemon has a new socket.
    if (!answer.ok) closeShell(shell);
    await sleep(ASK_EVERY_MS);
  }
}

function waitingFor(nodes: readonly string[]): string {
  return nodes.length === 0 ? '' : ` for ${nodes.join(', ')}`;
}
