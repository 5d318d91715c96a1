/** The shell inside another program, which supplies the connection to the daemon. The dashboard uses it. */
import { Readable } from 'node:stream';
import type { Client } from '@holdfast/ipc';
import { loadRootLevel } from './commands/levels.ts';
import { openProcessIo } from './core/process-io.ts';
import { openShellSession, runSingleCommand } from './core/run.ts';
import { type CrmShell, openShell } from './core/shell.ts';

export type EmbeddedCaller = {
  readonly client: Client;
  readonly root: string;
  readonly user: string;
};
export type EmbeddedOutput = { readonly code: number; readonly out: string; readonly err: string };

export function openEmbeddedShell(
  { client, root, user }: EmbeddedCaller,
  output = { out: '', err: '' },
): CrmShell {
  const stream = (name: 'out' | 'err') => ({
    write: (data: string | Uint8Array) => (output[name] += Buffer.from(data).toString()),
  });
  const streams = { stdin: Readable.from([]), stdout: stream('out'), stderr: stream('err') };
  const io = openProcessIo({ ...streams, env: {}, exitAfter: () => undefined }, undefined);
  const options = { socket: '', root, user, isForced: false, isJson: false, isEmbedded: true };
  const shell = openShell(io, options);
  shell.client = client;
  return shell;
}

export async function runEmbeddedCommand(
  caller: EmbeddedCaller,
  words: readonly string[],
): Promise<EmbeddedOutput> {
  const output = { out: '', err: '' };
  const session = openShellSession(openEmbeddedShell(caller, output), await loadRootLevel());
  const code = await runSingleCommand(session, words);
  return { code, ...output };
}
