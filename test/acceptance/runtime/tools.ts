/**
 * Runs the Pacemaker-compatible commands as agents and users do, with the real client connected to the daemon in
 * `root`.
 */
import { fileURLToPath } from 'node:url';
import { runProgram } from '@holdfast/base/test/run-program.js';

const FOLDER = fileURLToPath(new URL('../../../../libexec', import.meta.url));

export type ToolEnd = { readonly code: number; readonly stdout: string; readonly stderr: string };

/** Runs a command. A string `line` is split at spaces; pass an array if an argument contains one. */
export async function callTool(
  root: string,
  line: string | readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<ToolEnd> {
  const [program = '', ...words] = typeof line === 'string' ? line.split(' ') : line;
  const env = { PATH: process.env['PATH'], HOLDFAST_ROOT: root, ...environment };
  const { code, out, err } = await runProgram([`${FOLDER}/${program}`, ...words], { env });
  return { code: code ?? -1, stdout: out, stderr: err };
}
