import { spawn, type SpawnOptionsWithoutStdio } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';

export type EndedProgram = {
  /** The exit code, or null if the program was terminated by a signal. */
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
};

/** Runs a program until it exits. `input` is written to its stdin, which the program does not have to read. */
export async function runProgram(
  [program = '', ...args]: readonly string[],
  options: SpawnOptionsWithoutStdio = {},
  input = '',
): Promise<EndedProgram> {
  const child = spawn(program, args, options);
  child.stdin.on('error', () => undefined);
  child.stdin.end(input);
  const [out, err] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close'),
  ]);
  return { code: child.exitCode, out, err };
}
