/** Parses and runs the health and readiness checks: a command, a TCP connection or an HTTP request. */
import { connect } from 'node:net';
import {
  errorMessage,
  fail,
  ok,
  type Result,
  type ServiceProcess,
  type TimedAgentContext,
} from '@holdfast/agent';
import { splitServiceWords } from './tokens.ts';

export const CHECK_KINDS = ['tcp', 'url', 'command'] as const;

type Target =
  | { readonly kind: 'command'; readonly command: readonly string[] }
  | { readonly kind: 'tcp'; readonly host: string; readonly port: number }
  | { readonly kind: 'url'; readonly url: URL };

export type ServiceCheck = Target & { readonly parameter: string };

export function parseCheck(kind: Target['kind'], text: string): Result<Target, string> {
  switch (kind) {
    case 'command': {
      const words = splitServiceWords(text);
      return words.ok ? ok({ kind, command: words.value }) : words;
    }
    case 'tcp':
      return parsePort(text.trim());
    case 'url':
      return parseUrl(text.trim());
  }
}

function parsePort(text: string): Result<Target, string> {
  const [, name, ipv6, digits] = /^(?:([\w.-]+):|\[([\w:.%-]+)\]:)?(\d+)$/.exec(text) ?? [];
  const port = Number(digits);
  return port >= 1 && port <= 65_535
    ? ok({ kind: 'tcp', host: name ?? ipv6 ?? 'localhost', port })
    : fail(`"${text}" is not a valid port; write 8080, 127.0.0.1:8080 or [::1]:8080`);
}

/** The errors do not quote the URL, which may contain a password. */
function parseUrl(text: string): Result<Target, string> {
  if (!/^https?:\/\/\S+$/i.test(text) || !URL.canParse(text))
    return fail('expected an HTTP or HTTPS URL such as http://localhost:8080/health');
  const url = new URL(text);
  return url.username === '' && url.password === ''
    ? ok({ kind: 'url', url })
    : fail('the URL must not contain credentials; use a command for a check that logs in');
}

/** Returns the reason why the check failed, or undefined if it passed. */
export async function runCheck(
  context: TimedAgentContext,
  { env, directory }: ServiceProcess,
  check: ServiceCheck,
  timeoutMs: number,
): Promise<string | undefined> {
  if (check.kind !== 'command') return runNetworkCheck(context, check, timeoutMs);
  const result = await context.run(check.command, {
    // Give the command its own tag so that it is never mistaken for one of the service's processes.
    env: { ...env, HOLDFAST_SERVICE: 'monitor_command' },
    ...(directory === undefined ? {} : { directory }),
    timeoutMs,
  });
  if (result.code === 0) return undefined;
  const how = result.failure ?? `exit code ${result.code ?? '?'}`;
  const line = (result.stderr.trim() || result.stdout.trim()).split('\n').at(-1) ?? '';
  return line === '' ? how : `${how}: ${line}`;
}

async function runNetworkCheck(
  context: TimedAgentContext,
  check: Exclude<Target, { kind: 'command' }>,
  timeoutMs: number,
): Promise<string | undefined> {
  const attempt = new AbortController();
  const abort = (): void => {
    attempt.abort();
  };
  const timer = setTimeout(abort, timeoutMs);
  context.signal.addEventListener('abort', abort);
  try {
    if (check.kind === 'url') return await requestUrl(check.url, attempt.signal);
    await openPort(check, attempt.signal);
    return undefined;
  } catch (cause) {
    return attempt.signal.aborted ? `no response within ${timeoutMs} ms` : describeError(cause);
  } finally {
    clearTimeout(timer);
    context.signal.removeEventListener('abort', abort);
  }
}

function openPort({ host, port }: Target & { kind: 'tcp' }, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, signal }, () => {
      socket.destroy();
      resolve();
    }).on('error', reject);
  });
}

/** How long the body is read, so that the server does not log a broken connection for every check. */
const BODY_WAIT_MS = 200;

/** The certificate is not verified: it rarely names the local address, and a restart would not renew it. */
function requestUrl(url: URL, signal: AbortSignal): Promise<string | undefined> {
  const { get } = process.getBuiltinModule(url.protocol === 'https:' ? 'node:https' : 'node:http');
  const options = {
    signal,
    agent: false,
    rejectUnauthorized: false,
    headers: { 'user-agent': 'holdfast' },
  };
  return new Promise((resolve, reject) => {
    get(url, options, (response) => {
      const { statusCode = 0 } = response;
      setTimeout(() => response.destroy(), BODY_WAIT_MS).unref();
      response.resume();
      resolve(statusCode >= 200 && statusCode < 400 ? undefined : `HTTP status ${statusCode}`);
    })
      .on('error', reject)
      .on('close', () => {
        resolve('the connection was closed without a response');
      });
  });
}

/** A name with several addresses gives one error for each. */
function describeError(cause: unknown): string {
  return cause instanceof AggregateError
    ? cause.errors.map(describeError).join(', ')
    : errorMessage(cause).trim();
}
