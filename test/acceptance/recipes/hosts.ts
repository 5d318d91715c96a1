/** A two-node cluster with Debian's PostgreSQL package. */
import type { EndedProgram } from '@holdfast/base/test/run-program.js';
import type { MachineName } from '@holdfast/harness/machines.js';
import { bootPair, PDU_ADDRESS, type SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { type TerminalRun, typeAtTerminal, type TypedAnswer } from '../install/terminal.ts';

export type CommandResult = { readonly code: number | null; readonly output: string };

export type RecipeHosts = {
  /** The address of a host outside the cluster. */
  readonly outside: string;
  readonly run: (host: MachineName, command: string) => Promise<CommandResult>;
  /** Like `run`, but returns only the output and throws if the command fails. */
  readonly must: (host: MachineName, command: string) => Promise<string>;
  readonly runOutside: (command: string) => Promise<CommandResult>;
  /** Runs a command on a terminal and answers its prompts. */
  readonly type: (
    host: MachineName,
    command: string,
    answers: readonly TypedAnswer[],
  ) => Promise<TerminalRun>;
  readonly cutPower: (host: MachineName) => Promise<void>;
};

export async function withJoinedHosts(act: (hosts: RecipeHosts) => Promise<void>): Promise<void> {
  const pair = await bootPair();
  try {
    await pair.each((host) => host.install('postgresql'));
    await act(hostsOf(pair));
  } finally {
    await pair.close();
  }
}

function hostsOf(pair: SystemdHosts): RecipeHosts {
  // psql warns if the user postgres cannot read the current directory.
  const script = (command: string): string => `exec 2>&1; cd /; ${command}`;
  const result = ({ code, out }: EndedProgram): CommandResult => ({ code, output: out.trim() });
  return {
    outside: PDU_ADDRESS,
    run: async (name, command) => result(await pair.host(name).run(script(command))),
    must: async (name, command) => (await pair.host(name).must(script(command))).trim(),
    runOutside: async (command) => result(await pair.client.run(script(command))),
    type: (name, command, answers) =>
      typeAtTerminal([...pair.host(name).enter, 'script', '-qec', command, '/dev/null'], answers),
    cutPower: (name) => pair.host(name).powerOff(),
  };
}
