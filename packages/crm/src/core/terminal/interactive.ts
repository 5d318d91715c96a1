/** The interactive shell: shows a prompt with the current level and runs commands until `quit` or Ctrl-D. */
import { setTimeout } from 'node:timers/promises';
import { completeShellLine } from '../completion/line.ts';
import { cibFileName, LIVE_CIB } from '../cib/shadow-copies.ts';
import { ShellHistory, shellHistoryPath } from './history.ts';
import { runLine, type ShellSession } from '../run.ts';
import {
  callDaemonFromShell,
  closeShell,
  printShellInfo,
  SHELL_EXIT_INTERRUPTED,
  SHELL_EXIT_OK,
  type ShellExitCode,
  type CrmShell,
} from '../shell.ts';
import { ShellTerminal } from './input.ts';

/** How long the first prompt waits for the daemon. */
const PROMPT_MS_MAX = 1000;

/** Runs the interactive shell. `open` registers the terminal with the code that prompts during commands. */
export async function runShellDialogue(
  place: ShellSession,
  open: (terminal: ShellTerminal) => void,
): Promise<ShellExitCode> {
  const { shell } = place;
  const terminal = new ShellTerminal({
    history: new ShellHistory(shellHistoryPath(process.env)),
    complete: (line) => completeShellLine(place, line),
    interrupt: () => {
      interruptCommand(shell);
    },
  });
  open(terminal);
  shell.isDialogue = true;
  const node = await nodeForPrompt(shell);
  let last: ShellExitCode = SHELL_EXIT_OK;
  while (!place.isOver) {
    const where = place.level === place.root ? '' : place.level.name;
    const cib = shell.cibFile === undefined ? LIVE_CIB : cibFileName(shell.cibFile.path);
    const cluster = node.name === undefined ? cib : `${cib}/${node.name}`;
    const input = await terminal.readCommand(`crm(${cluster})${where}# `);
    switch (input.kind) {
      case 'line':
        last = await runLine(place, input.text);
        break;
      case 'interrupted':
        last = SHELL_EXIT_INTERRUPTED;
        break;
      case 'ended':
        shell.io.out('\n');
        if (process.stdin.readableEnded) return last;
        last = (await runLine(place, 'quit')) || last;
    }
  }
  terminal.end();
  return last;
}

/** Fetches the node name for the prompt. If the daemon is slow to respond, the name appears in a later prompt. */
async function nodeForPrompt(shell: CrmShell): Promise<{ readonly name: string | undefined }> {
  const node: { name: string | undefined } = { name: undefined };
  const asked = callDaemonFromShell(shell, 'cluster.status', {}).then((status) => {
    if (status.ok) node.name = status.value.node;
  });
  await Promise.race([asked, setTimeout(PROMPT_MS_MAX, undefined, { ref: false })]);
  return node;
}

/**
 * Passes Ctrl-C to the running command if it has a handler. Otherwise closes the connection, which aborts the
 * command.
 */
function interruptCommand(shell: CrmShell): void {
  if (process.emit('SIGINT')) return;
  printShellInfo(shell, 'interrupted; the daemon may still complete the request');
  closeShell(shell);
}
