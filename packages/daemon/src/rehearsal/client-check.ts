/** Checks a service as a client would: with a TCP connection, an HTTP request, a DNS query or the user's command. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  type CheckAnswer,
  checkedHostOf,
  type CheckTarget,
  clientFailureOf,
  doubtfulWords,
  errorMessage,
  fail,
  type NetworkCheckTarget,
  parseNetworkCheck,
  redactSecretValues,
  type Result,
  shellLine,
} from '@holdfast/base';
import { runNetworkCheck } from '@holdfast/base/network-check';

/** The signal with which the shell ends itself if it cannot run the program. */
const NOT_RUN = 'SIGUSR2';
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
  const parsed = parseUrlCheck(target);
  if (!parsed.ok) throw new Error(`check ${index + 1} is not a supported URL: ${parsed.fault}`);
  const { protocol, host } = new URL(target);
  return `check ${index + 1} (${protocol}//${host})`;
}

function parseUrlCheck(target: string): Result<NetworkCheckTarget, string> {
  if (!URL.canParse(target)) return fail('use http://, https://, dns:// or tcp://HOST:PORT');
  const { protocol, host } = new URL(target);
  return protocol === 'tcp:'
    ? parseNetworkCheck(`tcp://${host}${/#.*/.exec(target)?.[0] ?? ''}`, 'tcp')
    : parseNetworkCheck(target, 'url');
}

export function checkedHost(target: string): string {
  return checkedHostOf({ kind: 'url', url: new URL(target) });
}

/** Resolves with null if the check passes, and otherwise with the reason. */
export async function runClientCheck(target: string, timeoutMs: number): Promise<string | null> {
  if (!isUrlCheck(target))
    return clientFailureOf(await runShell(target, target, timeoutMs)) ?? null;
  const parsed = parseUrlCheck(target);
  if (!parsed.ok) return maskCheckResult(target, parsed.fault);
  // Only the node that runs a server can see whether it takes its connections.
  const check = { ...parsed.value, isConnectionEnough: true };
  const failure = await runNetworkCheck(check, timeoutMs, { verifiesCertificate: true });
  return failure === undefined ? null : maskCheckResult(target, failure);
}

/**
 * A shell changes the directory, because a disk that hangs would block the spawn, and with it the daemon. Its exit codes
 * for a program that cannot be run are also those of a script whose dependency is missing, so a trap reports that case.
 */
export function runCheckProgram(
  { command, directory = '/' }: CheckTarget & { readonly kind: 'command' },
  timeoutMs: number,
): Promise<CheckAnswer> {
  const line = shellLine(...command);
  const script = [
    `${shellLine('cd', '--', directory)} || exit`,
    `trap 'kill -s ${NOT_RUN.slice('SIG'.length)} $$' EXIT`,
    // Without this option, bash skips the trap.
    '[ -z "$BASH_VERSION" ] || shopt -s execfail',
    `exec ${line}`,
  ];
  return runShell(script.join('\n'), line, timeoutMs);
}

/** `check` is the part of the script that the user has written. */
function runShell(script: string, check: string, timeoutMs: number): Promise<CheckAnswer> {
  const signal = AbortSignal.timeout(timeoutMs);
  return runCommand(script, check, signal).catch((cause: unknown) =>
    signal.aborted
      ? { result: 'failed', reason: 'no response' }
      : { result: 'unknown', reason: errorMessage(cause) },
  );
}

async function runCommand(
  script: string,
  check: string,
  signal: AbortSignal,
): Promise<CheckAnswer> {
  const env = { PATH: process.env['PATH'], HOME: process.env['HOME'] ?? '/root' };
  const child = spawn('/bin/sh', ['-c', script], {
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
  if (child.exitCode === 0) return { result: 'passed' };
  const detail = maskCheckResult(check, output)
    .slice(-OUTPUT_MAX)
    .replace(/\p{Cc}+/gu, ' ')
    .trim();
  if (child.signalCode === NOT_RUN)
    return { result: 'unknown', reason: `the program cannot be run: ${detail}` };
  const how = child.signalCode ?? `exit code ${String(child.exitCode)}`;
  return { result: 'failed', reason: `${how}${detail && `: ${detail}`}` };
}
