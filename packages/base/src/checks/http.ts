/** Follows the redirects of an HTTP check, and interprets the last response. */
import type { IncomingHttpHeaders } from 'node:http';
import { networkInterfaces } from 'node:os';
import { isLoopbackHost } from '../connections.ts';
import { bracketIpv6 } from '../text/bracket-ipv6.ts';
import { wallClockNow } from '../time/clock.ts';
import type { CheckAnswer, CheckNotice } from '../values/check-answer.ts';
import { checkedHostOf, type NetworkCheckTarget } from '../values/check-target.ts';
import { type CheckAttempt, inconclusive, readExpected, refusal } from './attempt.ts';
import {
  CLIENT_CERTIFICATE,
  discardBody,
  type HttpRequest,
  type HttpResponse,
  sendRequest,
} from './http-request.ts';

export type HttpCheckOptions = {
  /** Off by default: a certificate rarely names the local address, and a restart would not renew it. */
  readonly verifiesCertificate?: boolean;
  /** The address at which clients reach the service that a check of localhost examines. */
  readonly clientAddress?: string | undefined;
};

type Hop = HttpRequest & {
  /** Set if clients may reach another server at this URL, such as a proxy in front of the pair. */
  readonly mayBeForeign: boolean;
};

/** Where the check began. */
type Origin = HttpCheckOptions & { readonly url: URL; readonly address: string | undefined };

const REDIRECTS_MAX = 10;
const REFUSALS: ReadonlySet<number> = new Set([401, 403, 429]);
/** nginx completes the handshake without a client certificate, and then responds with one of these. */
const WITHOUT_CERTIFICATE: ReadonlySet<number> = new Set([400, 496]);
/** A proxy gives these answers while the application behind it is starting. */
const UNAVAILABLE: ReadonlySet<number> = new Set([502, 503, 504]);
/** Some proxies add a shorter `Retry-After` to every error. */
const MAINTENANCE_MS_MIN = 60_000;

export async function followUrl(
  { url, expected }: NetworkCheckTarget & { readonly kind: 'url' },
  attempt: CheckAttempt,
  options: HttpCheckOptions,
): Promise<CheckAnswer> {
  const { verifiesCertificate = false } = options;
  let hop: Hop = { url, address: undefined, verifiesCertificate, mayBeForeign: false };
  let origin: Origin | undefined;
  let certificate: CheckNotice | undefined;
  const finish = (answer: CheckAnswer): CheckAnswer =>
    certificate === undefined
      ? answer
      : { ...answer, notices: [...(answer.notices ?? []), certificate] };
  for (let count = 0; count <= REDIRECTS_MAX; count += 1) {
    const at = count === 0 ? '' : placeText(hop.url, url);
    const response = await sendRequest(hop, attempt);
    if ('result' in response)
      return finish(located(response, at, hop.mayBeForeign && !attempt.signal.aborted));
    certificate = response.certificate ?? certificate;
    origin ??= { ...options, url, address: response.address };
    if (response.status < 300 || response.status >= 400) {
      const answer = await readResponse(response, expected, attempt);
      return finish(located(answer, at, hop.mayBeForeign && response.status < 500));
    }
    discardBody(response);
    const next = await nextHop(hop, response, origin, attempt);
    if (typeof next === 'string') return finish(inconclusive(next));
    hop = next;
  }
  // A site that requires a cookie redirects a client without one forever.
  return finish(inconclusive(`more than ${REDIRECTS_MAX} redirects`));
}

/** Omits the query, which may contain a token. */
function placeText({ origin, pathname }: URL, first: URL): string {
  return ` at ${origin === first.origin ? '' : origin}${pathname}`;
}

/** Adds the place to an answer. A failure that may not be the service's is not known. */
function located(answer: CheckAnswer, at: string, isDoubtful: boolean): CheckAnswer {
  if (answer.result === 'passed')
    return answer.notices?.[0] === undefined ? answer : refusal(answer.notices[0].message + at);
  const reason = answer.reason + at;
  return isDoubtful ? inconclusive(reason) : { ...answer, reason };
}

/** Returns the reason if the redirect cannot be followed. The check contacts no other host than the one that it names. */
async function nextHop(
  hop: Hop,
  { status, message }: HttpResponse,
  origin: Origin,
  attempt: CheckAttempt,
): Promise<Hop | string> {
  const { location } = message?.headers ?? {};
  // Node.js decodes headers as Latin-1, but servers send paths in UTF-8.
  const text = location?.replace(/[\x80-\xff]/g, (byte) => `%${byte.charCodeAt(0).toString(16)}`);
  const url = text !== undefined && URL.canParse(text, hop.url.href) && new URL(text, hop.url);
  if (url === false || !/^https?:$/.test(url.protocol))
    return `HTTP status ${status} without a location that can be followed`;
  if (url.origin === hop.url.origin) {
    Object.assign(url, { username: hop.url.username, password: hop.url.password });
    return { ...hop, url };
  }
  // A server often builds this URL from the request, without knowing the port that a proxy offers to the clients.
  if (url.hostname === origin.url.hostname)
    return { ...hop, url, address: undefined, mayBeForeign: url.origin !== origin.url.origin };
  const addresses = await resolveHost(checkedHostOf({ kind: 'url', url }), attempt);
  const route = routeTo(addresses, origin);
  if (route !== undefined) return { ...hop, url, ...route };
  const why =
    addresses.length === 0 ? 'cannot be resolved' : 'does not lead to the checked address';
  return `it redirects to ${url.origin}, which ${why}`;
}

/** A check of localhost stands for every address of this host, and for the floating address while a peer has it. */
function routeTo(
  addresses: readonly string[],
  { address: checked = '', clientAddress }: Origin,
): Pick<Hop, 'address' | 'mayBeForeign'> | undefined {
  const isLocal = isLoopbackHost(checked);
  const own = isLocal ? Object.values(networkInterfaces()).flatMap((each = []) => each) : [];
  const isAmong = (address: string): boolean =>
    addresses.map(canonical).includes(canonical(address));
  const address = [checked, ...own.map((each) => each.address)].find(isAmong);
  if (address !== undefined) return { address, mayBeForeign: false };
  return isLocal && clientAddress !== undefined && isAmong(clientAddress)
    ? { address: checked, mayBeForeign: true }
    : undefined;
}

/** An IPv6 address has several spellings. */
function canonical(address: string): string {
  const url = `http://${bracketIpv6(address)}`;
  return URL.canParse(url) ? new URL(url).hostname : address;
}

/** A lookup cannot be canceled, so the result is empty once the attempt has ended. */
async function resolveHost(
  host: string,
  { lookup, signal }: CheckAttempt,
): Promise<readonly string[]> {
  if (signal.aborted) return [];
  return new Promise((resolve) => {
    signal.addEventListener('abort', () => {
      resolve([]);
    });
    lookup(host, { all: true }, (_, found) => {
      resolve(Array.isArray(found) ? found.map(({ address }) => address) : []);
    });
  });
}

async function readResponse(
  response: HttpResponse,
  expected: string | undefined,
  attempt: CheckAttempt,
): Promise<CheckAnswer> {
  const { status, message } = response;
  const isSuccess = status >= 200 && status < 300;
  const isPlain = (message?.headers['content-encoding'] ?? 'identity') === 'identity';
  if (isSuccess && expected !== undefined && message !== undefined && isPlain)
    return readExpected(message, expected, attempt);
  discardBody(response);
  if (!isSuccess) return readErrorStatus(response);
  return expected === undefined
    ? { result: 'passed' }
    : inconclusive(`the body ${isPlain ? 'follows an invalid header' : 'is compressed'}`);
}

function readErrorStatus({ status, message, wantsClientCertificate }: HttpResponse): CheckAnswer {
  const reason = `HTTP status ${status}`;
  if (REFUSALS.has(status)) return refusal(reason);
  if (wantsClientCertificate && WITHOUT_CERTIFICATE.has(status)) return refusal(CLIENT_CERTIFICATE);
  const postponeMs = status === 503 && message !== undefined ? retryAfterMs(message.headers) : 0;
  return postponeMs >= MAINTENANCE_MS_MIN
    ? { result: 'failed', reason: `${reason} with Retry-After`, postponeMs }
    : { result: 'failed', reason, isDefinite: !UNAVAILABLE.has(status) };
}

/** A date is compared with the server's own clock, because a guest's may differ. */
function retryAfterMs({ 'retry-after': text = '', date = '' }: IncomingHttpHeaders): number {
  if (/^\d+$/.test(text)) return Math.min(Number(text) * 1000, Number.MAX_SAFE_INTEGER);
  return /\d:\d\d:\d/.test(text) ? Date.parse(text) - (Date.parse(date) || wallClockNow()) : 0;
}
