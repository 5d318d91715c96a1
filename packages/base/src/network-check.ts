/** `@holdfast/base/network-check` checks a service with a TCP connection or an HTTP request. */
import { connect } from 'node:net';
import { errorMessage } from './errors/text.ts';
import type { NetworkCheckTarget } from './values/check-target.ts';

type Options = {
  readonly signal?: AbortSignal;
  /** Off by default: a certificate rarely names the local address, and a restart would not renew it. */
  readonly verifiesCertificate?: boolean;
};

/** Returns the reason why the check failed, or undefined if it passed. */
export async function runNetworkCheck(
  check: NetworkCheckTarget,
  timeoutMs: number,
  { signal, verifiesCertificate = false }: Options = {},
): Promise<string | undefined> {
  const attempt = new AbortController();
  const abort = (): void => {
    attempt.abort();
  };
  const timer = setTimeout(abort, timeoutMs);
  signal?.addEventListener('abort', abort);
  try {
    if (check.kind === 'url')
      return await requestUrl(check.url, attempt.signal, verifiesCertificate);
    await openPort(check, attempt.signal);
    return undefined;
  } catch (cause) {
    return attempt.signal.aborted
      ? `no response within ${timeoutMs} ms`
      : errorMessage(cause).trim();
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener('abort', abort);
  }
}

function openPort(
  { host, port }: NetworkCheckTarget & { kind: 'tcp' },
  signal: AbortSignal,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, signal }, () => {
      socket.destroy();
      resolve();
    }).on('error', reject);
  });
}

/** How long the body is read, so that the server does not log a broken connection for every check. */
const BODY_WAIT_MS = 200;

function requestUrl(
  url: URL,
  signal: AbortSignal,
  rejectUnauthorized: boolean,
): Promise<string | undefined> {
  const { get } = process.getBuiltinModule(url.protocol === 'https:' ? 'node:https' : 'node:http');
  const options = {
    signal,
    agent: false,
    rejectUnauthorized,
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
