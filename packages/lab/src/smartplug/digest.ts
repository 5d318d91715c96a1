/** The server's side of HTTP Digest authentication, with the nonce limits of Shelly's firmware 2.0. */
import { randomBytes } from 'node:crypto';
import { sha256 } from '@holdfast/base';
import { labNowMs } from '../clock.ts';
import type { DeviceHardware, DeviceHttpRequest } from '../module/definition.ts';
import type { PlugResponse } from './state.ts';

const REALM = 'shellyplug-simulated';
const NONCES_MAX = 32;
const THROTTLE_MS = 2000;

type Guard = (request: DeviceHttpRequest, lab: DeviceHardware) => PlugResponse | undefined;

/** Returns a function that returns the rejection of a request, or undefined if it is authorized. */
export function makeDigestGuard(): Guard {
  const nonces = new Map<string, { readonly issuedMs: number; count: number }>();
  const challenge = (isStale: boolean): PlugResponse => {
    const [oldest] = nonces;
    if (oldest !== undefined && nonces.size >= NONCES_MAX) {
      if (labNowMs() - oldest[1].issuedMs < THROTTLE_MS) return { status: 429 };
      nonces.delete(oldest[0]);
    }
    const nonce = randomBytes(16).toString('base64');
    nonces.set(nonce, { issuedMs: labNowMs(), count: 0 });
    const header = `Digest qop="auth", realm="${REALM}", nonce="${nonce}", algorithm=SHA-256`;
    return {
      status: 401,
      headers: { 'WWW-Authenticate': isStale ? `${header}, stale=true` : header },
    };
  };
  return ({ method, headers }, lab) => {
    const sent = (name: string): string =>
      new RegExp(`\\b${name}="?([^",]*)`).exec(String(headers['authorization']))?.[1] ?? '';
    const issued = nonces.get(sent('nonce'));
    if (issued === undefined) return challenge(false);
    const count = Number.parseInt(sent('nc'), 16);
    if (!(issued.count === 0 ? count === 1 : count > issued.count)) return challenge(true);
    issued.count = count;
    const secret = sha256(`${lab.username}:${REALM}:${lab.password}`);
    const target = sha256(`${method}:${sent('uri')}`);
    const expected = sha256(
      [secret, ...['nonce', 'nc', 'cnonce', 'qop'].map(sent), target].join(':'),
    );
    const password = sent('response') === expected ? lab.password : undefined;
    return lab.login(sent('username'), password) ? undefined : challenge(false);
  };
}
