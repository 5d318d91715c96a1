/** `@holdfast/base/network-check` checks a service with a TCP connection or an HTTP request. */
import { connect, type Socket } from 'node:net';
import type { DetailedPeerCertificate, PeerCertificate, TLSSocket } from 'node:tls';
import { errorMessage } from './errors/text.ts';
import { wallClockNow } from './time/clock.ts';
import {
  type CheckAnswer,
  type CheckNotice,
  clientFailureOf,
  type NetworkCheckTarget,
} from './values/check-target.ts';

type Options = {
  readonly signal?: AbortSignal;
  /** Off by default: a certificate rarely names the local address, and a restart would not renew it. */
  readonly verifiesCertificate?: boolean;
};

type Response = {
  readonly status: number;
  readonly location: string | undefined;
  readonly hasRetryAfter: boolean;
  readonly certificate: CheckNotice | undefined;
};

const REDIRECTS_MAX = 10;
const REDIRECTS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);
const REFUSALS: ReadonlySet<number> = new Set([401, 403, 429]);
/** A proxy gives these answers while the application behind it is starting. */
const UNAVAILABLE: ReadonlySet<number> = new Set([502, 503, 504]);
/** How long the body is read, so that the server does not log a broken connection for every check. */
const BODY_WAIT_MS = 200;
const CERTIFICATE_NOTICE_MS_MAX = 30 * 86_400_000;
/** ACME clients renew when a third of the lifetime is left, so the notice comes only after they have failed. */
const CERTIFICATE_NOTICE_FRACTION = 1 / 5;

/** Returns the reason why a client could not use the service, or undefined if it could. A refusal is such a reason. */
export async function runNetworkCheck(
  check: NetworkCheckTarget,
  timeoutMs: number,
  options: Options = {},
): Promise<string | undefined> {
  return clientFailureOf(await queryService(check, timeoutMs, options));
}

/** Distinguishes a service that has failed from one that works, but refuses the request or has an old certificate. */
export async function queryService(
  check: NetworkCheckTarget,
  timeoutMs: number,
  { signal, verifiesCertificate = false }: Options = {},
): Promise<CheckAnswer> {
  const attempt = new AbortController();
  const abort = (): void => {
    attempt.abort();
  };
  const timer = setTimeout(abort, timeoutMs);
  signal?.addEventListener('abort', abort);
  try {
    if (check.kind === 'url')
      return await followUrl(check.url, attempt.signal, verifiesCertificate);
    await openPort(check, attempt.signal);
    return { result: 'passed' };
  } catch (cause) {
    if (attempt.signal.aborted)
      return { result: 'failed', reason: `no response within ${timeoutMs / 1000} s` };
    return (cause as NodeJS.ErrnoException).code === 'ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED'
      ? refusal('the server requires a client certificate')
      : { result: 'failed', reason: errorMessage(cause).trim() };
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

/**
 * Another port of the host may belong to a proxy in front of the pair, or serve only a host name that the check does
 * not use. After a redirect to such a port, only a timeout or a server error shows that the service has failed.
 */
async function followUrl(
  first: URL,
  signal: AbortSignal,
  verifiesCertificate: boolean,
): Promise<CheckAnswer> {
  let url = first;
  let certificate: CheckNotice | undefined;
  const withCertificate = ({ notices = [], ...answer }: CheckAnswer): CheckAnswer => ({
    ...answer,
    notices: certificate === undefined ? notices : [...notices, certificate],
  });
  for (let count = 0; count <= REDIRECTS_MAX; count += 1) {
    const isElsewhere = url.origin !== first.origin;
    // The query may contain a token.
    const place = count === 0 ? '' : ` at ${isElsewhere ? url.origin : ''}${url.pathname}`;
    const response = await requestUrl(url, signal, verifiesCertificate).catch((cause: unknown) => {
      if (!isElsewhere || signal.aborted) throw cause;
      return errorMessage(cause).trim();
    });
    if (typeof response === 'string') return withCertificate(refusal(`${response}${place}`));
    certificate ??= response.certificate;
    const next = redirectTarget(url, response);
    if (next === undefined) return withCertificate(readStatus(response, place, isElsewhere));
    url = next;
  }
  // A site that requires a cookie redirects a client without one forever.
  return withCertificate(refusal(`more than ${REDIRECTS_MAX} redirects`));
}

/** Returns undefined unless the response redirects to the same host. */
function redirectTarget(url: URL, { status, location }: Response): URL | undefined {
  if (!REDIRECTS.has(status) || location === undefined || !URL.canParse(location, url.href))
    return undefined;
  const next = new URL(location, url);
  if (next.origin === url.origin)
    Object.assign(next, { username: url.username, password: url.password });
  return next.hostname === url.hostname && /^https?:$/.test(next.protocol) ? next : undefined;
}

function readStatus(
  { status, hasRetryAfter }: Response,
  place: string,
  isElsewhere: boolean,
): CheckAnswer {
  if (status >= 200 && status < 400) return { result: 'passed' };
  const text = `HTTP status ${status}${place}`;
  // Maintenance pages and load shedding announce that the request can be repeated later.
  const isDeliberate = REFUSALS.has(status) || (status === 503 && hasRetryAfter);
  return isDeliberate || (isElsewhere && status < 500)
    ? refusal(text)
    : { result: 'failed', reason: text, isDefinite: !UNAVAILABLE.has(status) };
}

function refusal(message: string): CheckAnswer {
  return { result: 'passed', notices: [{ code: 'check-refused', message }] };
}

function requestUrl(url: URL, signal: AbortSignal, rejectUnauthorized: boolean): Promise<Response> {
  const { get } = process.getBuiltinModule(url.protocol === 'https:' ? 'node:https' : 'node:http');
  const options = {
    signal,
    agent: false,
    rejectUnauthorized,
    headers: { 'user-agent': 'holdfast' },
  };
  return new Promise((resolve, reject) => {
    get(url, options, (response) => {
      const { statusCode = 0, headers, socket } = response;
      setTimeout(() => response.destroy(), BODY_WAIT_MS).unref();
      resolve({
        status: statusCode,
        location: headers.location,
        hasRetryAfter: headers['retry-after'] !== undefined,
        certificate: url.protocol === 'https:' ? certificateNotice(url, socket) : undefined,
      });
      response.resume();
    })
      .on('error', reject)
      .on('close', () => {
        reject(new Error('the connection was closed without a response'));
      });
  });
}

/** Reports the certificate that expires first among those that are near their end. Clients need the whole chain. */
function certificateNotice({ host }: URL, socket: Socket): CheckNotice | undefined {
  const now = wallClockNow();
  const [first] = certificateChain(socket as TLSSocket)
    .map(({ valid_from: from, valid_to: to }, depth) => {
      const endMs = Date.parse(to);
      const noticeMs = (endMs - Date.parse(from)) * CERTIFICATE_NOTICE_FRACTION;
      return { depth, endMs, isDue: endMs - now < Math.min(noticeMs, CERTIFICATE_NOTICE_MS_MAX) };
    })
    .filter(({ isDue }) => isDue)
    .sort((a, b) => a.endMs - b.endMs);
  if (first === undefined) return undefined;
  const what = first.depth === 0 ? 'the certificate' : "an issuer's certificate in the chain";
  const time = new Date(first.endMs).toISOString().replace(/T(\d+:\d+).*/, ' $1 UTC');
  return {
    code: 'service-certificate',
    message: `${what} of ${host} ${first.endMs < now ? 'expired' : 'expires'} on ${time}`,
  };
}

/** Returns the server's certificate and its issuers. A root is its own issuer. */
function certificateChain(socket: TLSSocket): readonly PeerCertificate[] {
  const chain: PeerCertificate[] = [];
  let link = socket.getPeerCertificate(true) as DetailedPeerCertificate | undefined;
  for (; link !== undefined && !chain.includes(link); link = link.issuerCertificate)
    chain.push(link);
  return chain;
}
