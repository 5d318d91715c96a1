/** Checks a service as a client would: with a TCP connection, an HTTP request or the user's command. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { errorMessage, type NetworkCheckTarget } from '@holdfast/base';
import { runNetworkCheck } from '@holdfast/base/network-check';

const OUTPUT_MAX = 200;

export function isUrlCheck(target: string): boolean {
  return /^[a-z]+:\/\//i.test(target);
}

/** Returns a name for the status and for alerts, without the parts that may hold a password. Throws if a URL is invalid. */
export function checkLabel(target: string, index: number): string {
  if (!isUrlCheck(target)) return `check ${index + 1} (a command)`;
  const url = URL.canParse(target) ? new URL(target) : undefined;
  if (
    url === undefined ||
    !(url.protocol === 'tcp:' ? url.port !== '' : /^https?:$/.test(url.protocol))
  )
    throw new Error(
      `check ${index + 1} is not a supported URL; use http://, https:// or tcp://HOST:PORT`,
    );
  return `check ${index + 1} (${url.protocol}//${url.host})`;
}

export function checkedHost(target: string): string {
  return new URL(target).hostname.replace(/^\[|\]$/g, '');
}

/** Resolves with the reason for the failure, or with null. */
export async function runClientCheck(target: string, timeoutMs: number): Promise<string | null> {
  if (!isUrlCheck(target)) return runCheckCommand(target, timeoutMs);
  const url = new URL(target);
  const check: NetworkCheckTarget =
    url.protocol === 'tcp:'
      ? { kind: 'tcp', host: checkedHost(target), port: Number(url.port) }
      : { kind: 'url', url };
  return (await runNetworkCheck(check, timeoutMs, { verifiesCertificate: true })) ?? null;
}

export function runCheckCommand(command: string, timeoutMs: number): Promise<string | null> {
  const signal = AbortSignal.timeout(timeoutMs);
  return runCommand(command, signal).catch((cause: unknown) =>
    signal.aborted ? 'no response' : errorMessage(cause),
  );
}

async function runCommand(command: string, signal: AbortSignal): Promise<string | null> {
  const env = { PATH: process.env['PATH'], HOME: process.env['HOME'] ?? '/root' };
  const child = spawn('/bin/sh', ['-c', command], {
    cwd: '/',
    env,
    detached: true,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  // If no descriptors are left, the child has no streams and only emits an error.
  await once(child, 'spawn');
  const killGroup = (): void => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
    } catch {
      // All of its processes have exited.
    }
  };
  let output = '';
  child.stderr
    .setEncoding('utf8')
    .on('data', (text: string) => (output = `${output}${text}`.slice(-OUTPUT_MAX)));
  child.once('exit', killGroup);
  try {
    await once(child, 'close', { signal });
  } finally {
    if (child.exitCode === null && child.signalCode === null) killGroup();
    child.stderr.destroy();
  }
  if (child.exitCode === 0) return null;
  const detail = output.replace(/\p{Cc}+/gu, ' ').trim();
  return `${child.signalCode ?? `exit code ${String(child.exitCode)}`}${detail && `: ${detail}`}`;
}
