/** Runs the programs that examine the host's network. Both functions reject if the program fails. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

export const NETWORK_TOOL_OPTIONS = {
  env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' },
  cwd: '/',
  timeout: 10_000,
  maxBuffer: 2 ** 26,
};

export async function runNetworkTool(program: string, args: readonly string[]): Promise<string> {
  return (await promisify(execFile)(program, args, NETWORK_TOOL_OPTIONS)).stdout;
}

export async function readNetworkJson<Entry>(
  program: 'ip' | 'bridge',
  ...args: readonly string[]
): Promise<readonly Entry[]> {
  return JSON.parse(await runNetworkTool(program, ['-json', ...args])) as readonly Entry[];
}
