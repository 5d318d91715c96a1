/** Runs `crm` in this process or as a child process, and opens shells on simulated files. */
import { Readable } from 'node:stream';
import { programPath } from '@holdfast/base/test/programs.js';
import { type EndedProgram, runProgram } from '@holdfast/base/test/run-program.js';
import { runCrm } from '#src/run-crm.js';
import { loadRootLevel } from '#src/commands/levels.js';
import { openShellSession, runLine, runSingleCommand, type ShellSession } from '#src/core/run.js';
import { openShell, type ShellIo } from '#src/core/shell.js';
import type { FakeDaemon } from './fake-daemon.js';

export const CRM_MAIN = programPath('crm');

/** Runs a command line in this process. Only the streams differ from those of the real program. */
export async function crm(
  daemon: Pick<FakeDaemon, 'path'>,
  args: readonly string[],
  input = '',
): Promise<EndedProgram> {
  const out: Buffer[] = [];
  const err: Buffer[] = [];
  const code = await runCrm(args, {
    stdin: Readable.from([Buffer.from(input)]),
    stdout: { write: (data) => out.push(Buffer.from(data)) },
    stderr: { write: (data) => err.push(Buffer.from(data)) },
    env: { ...process.env, HOLDFAST_SOCKET: daemon.path },
    exitAfter: () => undefined,
  });
  return { code, out: Buffer.concat(out).toString(), err: Buffer.concat(err).toString() };
}

/** Runs `crm` as a child process, for tests of pipes, exit codes and environment variables. */
export function crmProcess(
  daemon: Pick<FakeDaemon, 'path'>,
  words: readonly string[],
  input = '',
  environment: Readonly<Record<string, string>> = {},
): Promise<EndedProgram> {
  const env = { ...process.env, HOLDFAST_SOCKET: daemon.path, ...environment };
  return runProgram([process.execPath, CRM_MAIN, ...words], { env }, input);
}

export type InProcess = {
  readonly place: ShellSession;
  readonly said: { out: string; err: string };
  /** The simulated files that the shell can read and write, by path. */
  readonly files: Map<string, string>;
  run(line: string): Promise<number>;
  /** Runs a command as `crm WORDS…` does, committing changes immediately. */
  runCommand(...words: readonly string[]): Promise<number>;
};

export async function shellFor(
  daemon: Pick<FakeDaemon, 'path'>,
  isForced = false,
  root = '/',
  others: Partial<ShellIo> = {},
): Promise<InProcess> {
  const said = { out: '', err: '' };
  const files = new Map<string, string>();
  const shell = openShell(
    {
      out: (text) => (said.out += text),
      err: (text) => (said.err += text),
      outBytes: () => undefined,
      confirm: undefined,
      readFile: (path) => {
        const text = files.get(path);
        return text === undefined
          ? Promise.reject(Object.assign(new Error('no files here'), { code: 'ENOENT' }))
          : Promise.resolve(text);
      },
      async readBytes(path) {
        return Buffer.from(await this.readFile(path));
      },
      writeFile: () => Promise.reject(new Error('no files here')),
      replaceFile: (path, text) => {
        files.set(path, text);
        return Promise.resolve();
      },
      resolves: (name) => Promise.resolve(name === 'localhost'),
      now: () => Date.UTC(2026, 10, 25),
      ...others,
    },
    { socket: daemon.path, root, user: 'root', isForced, isJson: false },
  );
  const place = openShellSession(shell, await loadRootLevel());
  return {
    place,
    said,
    files,
    run: (line) => runLine(place, line),
    runCommand: (...words) => runSingleCommand(place, words),
  };
}
