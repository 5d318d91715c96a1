/** `@holdfast/base/network-check` checks a service with a TCP connection, an HTTP request or a DNS query. */
import { answerToError, CheckAttempt } from './checks/attempt.ts';
import { queryName } from './checks/dns.ts';
import { followUrl, type HttpCheckOptions } from './checks/http.ts';
import { checkPort } from './checks/port.ts';
import { type CheckAnswer, clientFailureOf } from './values/check-answer.ts';
import type { NetworkCheckTarget } from './values/check-target.ts';

type Options = HttpCheckOptions & { readonly signal?: AbortSignal };

/** Returns undefined if a client could use the service, and otherwise the reason. A refusal is such a reason. */
export async function runNetworkCheck(
  check: NetworkCheckTarget,
  timeoutMs: number,
  options: Options = {},
): Promise<string | undefined> {
  return clientFailureOf(await queryService(check, timeoutMs, options));
}

/** Makes one attempt. Never rejects. */
export async function queryService(
  check: NetworkCheckTarget,
  timeoutMs: number,
  options: Options = {},
): Promise<CheckAnswer> {
  const attempt = new CheckAttempt(timeoutMs);
  const timer = setTimeout(attempt.abort, timeoutMs);
  options.signal?.addEventListener('abort', attempt.abort);
  try {
    switch (check.kind) {
      case 'tcp':
        return await checkPort(check, attempt);
      case 'url':
        return await followUrl(check, attempt, options);
      case 'dns':
        return await queryName(check, attempt);
    }
  } catch (cause) {
    return answerToError(cause, attempt);
  } finally {
    clearTimeout(timer);
    options.signal?.removeEventListener('abort', attempt.abort);
  }
}
