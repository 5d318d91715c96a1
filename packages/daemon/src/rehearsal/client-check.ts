/** Checks a service as a client would: with a TCP connection, an HTTP request or the user's command. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import { errorMessage } from '@holdfast/base';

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
  const signal = AbortSignal.timeout(timeoutMs);
  try {
    if (!isUrlCheck(target)) return await runCommand(target, signal);
    const url = new URL(target);
    if (url.protocol !== 'tcp:') return await request(url, signal);
    const socket = connect({ host: checkedHost(target), port: Number(url.port) });
    await once(socket, 'connect', { signal }).finally(() => socket.destroy());
    return null;
  } catch (cause) {
    return signal.aborted ? 'no response' : errorMessage(cause) || 'cannot connect';
  }
}

async function request(url: URL, signal: AbortSignal): Promise<string | null> {
  const { get } = process.getBuiltinModule(url.protocol === 'https:' ? 'node:https' : 'node:http');
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(url, { signal, agent: false }, resolve).on('error', reject);
  });
  const { statusCode = 0 } = response.destroy();
  return statusCode >= 200 && statusCode < 400 ? null : `HTTP status ${statusCode}`;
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
