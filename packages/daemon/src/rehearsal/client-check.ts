/** Checks a service as a client would: with a TCP connection, an HTTP request or the user's command. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  doubtfulWords,
  errorMessage,
  type NetworkCheckTarget,
  redactSecretValues,
  shellLine,
} from '@holdfast/base';
import { runNetworkCheck } from '@holdfast/base/network-check';

const OUTPUT_MAX = 200;
/** More output is read than reported, so that a secret is masked before the text is shortened. */
const OUTPUT_READ_MAX = 8192;

/** Masks what a result quotes from its check, because results are recorded and shown to read-only users. */
export function maskCheckResult(check: string, result: string): string {
  return redactSecretValues(
    result,
    doubtfulWords({ name: 'check', value: check, isParameter: true }),
  );
}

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
  const failure = await runNetworkCheck(check, timeoutMs, { verifiesCertificate: true });
  return failure === undefined ? null : maskCheckResult(target, failure);
}

export function runCheckCommand(
  command: string,
  timeoutMs: number,
  directory = '/',
): Promise<string | null> {
  const signal = AbortSignal.timeout(timeoutMs);
  return runCommand(command, directory, signal).catch((cause: unknown) =>
    signal.aborted ? 'no response' : errorMessage(cause),
  );
}

async function runCommand(
  command: string,
  directory: string,
  signal: AbortSignal,
): Promise<string | null> {
  const env = { PATH: process.env['PATH'], HOME: process.env['HOME'] ?? '/root' };
  // The shell changes the directory, because a disk that hangs would block the spawn, and with it the daemon.
  const line = directory === '/' ? command : `${shellLine('cd', '--', directory)} && ${command}`;
  const child = spawn('/bin/sh', ['-c', line], {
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
    .on('data', (text: string) => (output = `${output}${text}`.slice(-OUTPUT_READ_MAX)));
  child.once('exit', killGroup);
  try {
    await once(child, 'close', { signal });
  } finally {
    if (child.exitCode === null && child.signalCode === null) killGroup();
    child.stderr.destroy();
  }
  if (child.exitCode === 0) return null;
  const detail = maskCheckResult(command, output)
    .slice(-OUTPUT_MAX)
    .replace(/\p{Cc}+/gu, ' ')
    .trim();
  return `${child.signalCode ?? `exit code ${String(child.exitCode)}`}${detail && `: ${detail}`}`;
}
