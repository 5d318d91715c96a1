/** Sends authenticated requests to a plug. Every request is idempotent, so it can be repeated after a lost response. */
import { isRecord } from '@holdfast/base';
import { type DeviceEndpoint, type HttpResponse, type Transport } from '@holdfast/device-http';
import { digestAuthorization, type DigestNonce, parseDigestChallenge } from './digest.ts';
import type { PlugContext } from './parameters.ts';

const RETRY_MS = 500;
/** The time for which a Shelly refuses new logins when its table of nonces is full. */
const THROTTLE_MS = 2000;
const CHALLENGES_MAX = 3;
const UNAUTHORIZED = 401;
const BUSY: readonly number[] = [429, 503];

/** The fencer recognizes "login denied", and does not retry. */
export const LOGIN_DENIED = 'login denied; check password and username';

export type PlugClient = {
  readonly context: PlugContext;
  readonly endpoint: DeviceEndpoint;
  readonly transport: Transport;
  /** Nonces that are not in use. A Shelly keeps only 32, and throttles clients that keep asking for more. */
  readonly nonces: DigestNonce[];
  /** False for the cluster's periodic queries, which it repeats itself. */
  readonly retries: boolean;
};

/** Returns the response to a GET request, or throws. Errors omit the path, because it can contain the password. */
export async function request(
  { context, transport, retries }: PlugClient,
  path: string,
  authorize: (attempt: number) => Readonly<Record<string, string>> = () => ({}),
): Promise<HttpResponse> {
  const { shell_timeout: timeoutMs } = context.parameters;
  const untilMs = context.monotonicNow() + timeoutMs;
  for (let attempt = 0; ; attempt += 1) {
    // A connection that stalls leaves time for another one.
    const limits = { connectMs: timeoutMs / 2, responseMs: timeoutMs / 2, keepsAlive: false };
    const sent = await transport({ path, headers: authorize(attempt), body: undefined, ...limits });
    if (sent.ok && !BUSY.includes(sent.value.status)) return rejectIndirect(sent.value);
    if (!sent.ok && sent.fault.kind === 'permanent') throw new Error(sent.fault.text);
    const pauseMs = sent.ok ? THROTTLE_MS : RETRY_MS;
    if (!retries || context.monotonicNow() + pauseMs >= untilMs)
      throw new Error(
        sent.ok
          ? `the plug is busy or limits logins (HTTP ${sent.value.status}); stop other programs that query it`
          : `no response (${sent.fault.text}); check ip, the network, and that the plug's HTTP API is enabled`,
      );
    await context.sleep(pauseMs);
  }
}

function rejectIndirect(response: HttpResponse): HttpResponse {
  if (response.ageSeconds > 0)
    throw new Error('the response comes from a cache; connect to the plug directly');
  if (response.status >= 300 && response.status < 400)
    throw new Error('the request was redirected; if the plug requires HTTPS, set ipport=443');
  return response;
}

export async function requestWithDigest(client: PlugClient, path: string): Promise<HttpResponse> {
  const login = {
    username: client.context.parameters.username,
    password: client.endpoint.password,
  };
  let nonce = client.nonces.pop();
  const authorize = (attempt: number): Record<string, string> => {
    // The plug may or may not have counted the failed attempt, and a rejected nonce counts as a failed login.
    if (attempt > 0) nonce = undefined;
    if (nonce === undefined) return {};
    const header = digestAuthorization(nonce, login, path);
    nonce = { ...nonce, uses: nonce.uses + 1 };
    return { Authorization: header };
  };
  for (let round = 0; round <= CHALLENGES_MAX; round += 1) {
    const response = await request(client, path, authorize);
    if (response.status !== UNAUTHORIZED) {
      if (nonce !== undefined) client.nonces.push(nonce);
      return response;
    }
    // A plug that has restarted rejects a used nonce in the same way as a wrong password.
    const wasFirstUse = nonce?.uses === 1;
    nonce = parseDigestChallenge(response.challenge);
    if (nonce === undefined || login.password === '' || (wasFirstUse && !nonce.isRenewal))
      return response;
  }
  throw new Error('the plug keeps discarding the login; stop other programs that query it');
}

/** Returns the body of a successful response, or throws. */
export function bodyOf({ status, json }: HttpResponse): Readonly<Record<string, unknown>> {
  if (status === UNAUTHORIZED) throw new Error(LOGIN_DENIED);
  if (status !== 200) throw new Error(`the plug rejected the request (HTTP ${status})`);
  if (!isRecord(json)) throw new Error('the response is not a JSON object; check ip and firmware');
  return json;
}
