/** Types commands on a host, and shows the session. */
import type { SystemdHost } from '@holdfast/harness/systemd-hosts.js';
import { type TerminalRun, typeAtTerminal, type TypedAnswer } from './terminal.ts';

export function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

/** Runs a command on a terminal and prints what the user sees. Throws if the command fails. */
export async function typeOn(
  host: SystemdHost,
  command: string,
  answers: readonly TypedAnswer[] = [],
): Promise<TerminalRun> {
  print(`\nroot@${host.name}:~# ${command}`);
  const ran = await typeAtTerminal(
    [...host.enter, 'script', '-qec', command, '/dev/null'],
    answers,
  );
  print(ran.screen.trimEnd());
  if (ran.code !== 0) throw new Error(`${command}: exit code ${ran.code ?? 'none'}`);
  return ran;
}
