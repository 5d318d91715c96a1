/** The checks that a request must pass before it reaches a route. */
import { createHmac, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { hostname } from 'node:os';
import { json } from 'node:stream/consumers';
import { fail, monotonicNow, ok, type Result } from '@holdfast/base';
import type { Parameters } from './views/request.ts';

export type Refusal = { readonly status: number; readonly message: string };

const BODY_BYTES_MAX = 4096;
const FAILED_LOGINS_MAX = 10;
const FAILED_LOGINS_MS = 60_000;
const ADDRESSES_MAX = 1024;

/** Refuses unknown host names, which prevents DNS rebinding, and all requests that another site has caused. */
export function foreignRequestRefusal(
  { headers, method, url = '' }: IncomingMessage,
  hosts: readonly string[],
): Refusal | undefined {
  const { host = '', origin } = headers;
  const name = host
    .replace(/:\d+$/, '')
    .replace(/^\[(.*)\]$/, '$1')
    .toLowerCase();
  if (
    isIP(name) === 0 &&
    ![...hosts, 'localhost', hostname()].some((each) => each.toLowerCase() === name)
  )
    return {
      status: 421,
      message: 'This host name is not allowed; add it with crm web enable --host NAME.',
    };
  const isOwnOrigin = origin === `https://${host}` || (origin === undefined && method !== 'POST');
  const isOwnSite = !url.startsWith('/api/') || !/-site$/.test(headers['sec-fetch-site'] ?? '');
  return isOwnOrigin && isOwnSite
    ? undefined
    : { status: 403, message: 'Requests from other sites are not allowed.' };
}

/** Browsers share cookies between the ports of a host, so tunnels to two nodes need different names. */
export function cookieName({ headers }: IncomingMessage): string {
  return `__Host-holdfast-${/:(\d+)$/.exec(headers.host ?? '')?.[1] ?? '443'}`;
}

export function sessionSecret(request: IncomingMessage): string | undefined {
  return new RegExp(`(?:^|; )${cookieName(request)}=([\\w-]{1,64})(?:;|$)`).exec(
    request.headers.cookie ?? '',
  )?.[1];
}

export function headerToken(secret: string): string {
  return createHmac('sha256', secret).update('header token').digest('base64url');
}

export function hasHeaderToken({ headers }: IncomingMessage, secret: string): boolean {
  const [given, expected] = [
    Buffer.from(String(headers['x-holdfast-token'])),
    Buffer.from(headerToken(secret)),
  ];
  return given.length === expected.length && timingSafeEqual(given, expected);
}

/** Reads a JSON object whose values are strings. */
export async function readBody(request: IncomingMessage): Promise<Result<Parameters, Refusal>> {
  if (!/^application\/json(;|$)/.test(request.headers['content-type'] ?? ''))
    return fail({ status: 415, message: 'The body must have the type application/json.' });
  if (!(Number(request.headers['content-length']) <= BODY_BYTES_MAX))
    return fail({
      status: 413,
      message: `The body must have a Content-Length of at most ${BODY_BYTES_MAX}.`,
    });
  const body = await json(request).catch(() => null);
  return typeof body === 'object' &&
    body !== null &&
    Object.values(body).every((value) => typeof value === 'string')
    ? ok(body as Parameters)
    : fail({ status: 400, message: 'The body must be a JSON object whose values are strings.' });
}

/** Limits the failed logins of each address. */
export class LoginThrottle {
  readonly #failures = new Map<string, number>();
  #resetAt = 0;

  /** Counts an attempt as failed until `forgive` is called. Returns false if the address has used up its attempts. */
  attempt(address: string): boolean {
    if (monotonicNow() >= this.#resetAt || this.#failures.size > ADDRESSES_MAX) {
      this.#failures.clear();
      this.#resetAt = monotonicNow() + FAILED_LOGINS_MS;
    }
    const count = this.#failures.get(address) ?? 0;
    if (count >= FAILED_LOGINS_MAX) return false;
    this.#failures.set(address, count + 1);
    return true;
  }

  forgive(address: string): void {
    this.#failures.set(address, Math.max(0, (this.#failures.get(address) ?? 0) - 1));
  }
}
