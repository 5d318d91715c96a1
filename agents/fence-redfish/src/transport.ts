/**
 * Sends HTTPS requests. Only periodic queries reuse a connection: a kept one can be dead without any sign, and fencing
 * must not wait to find that out. The certificate is verified before the first byte of a request is written, so an
 * unverified server never receives the password.
 */
import type { IncomingMessage } from 'node:http';
import type { TLSSocket } from 'node:tls';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { errorMessage, fail, monotonicNow, ok, type Result, timerDelayMs } from '@holdfast/base';
import { peerChainValidUntilMs } from '@holdfast/certificates';
import {
  type BmcConnection,
  closeConnection,
  keepConnection,
  resetConnection,
  takeConnection,
  withoutKeptConnections,
} from './connections.ts';
import { type CertificateTrust, normalizeFingerprint, type RedfishSettings } from './settings.ts';

/** The description of a computer system takes a few tens of kilobytes. */
const BODY_BYTES_MAX = 1024 * 1024;

/** The errors after which another connection attempt can succeed, for example while the BMC's web server restarts. */
const TRANSIENT_CODES: readonly string[] = [
  'ECONNREFUSED',
  'ECONNRESET',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'EPIPE',
  'EAI_AGAIN',
];

export type HttpRequest = {
  /** The path and query on the BMC. */
  readonly path: string;
  /** The JSON body of a POST request. A request without a body is a GET request. */
  readonly body: object | undefined;
  readonly connectMs: number;
  readonly responseMs: number;
  /** Whether the request may use a kept connection, and leave its connection open. */
  readonly keepsAlive: boolean;
};

export type HttpResponse = {
  readonly status: number;
  readonly location: string | undefined;
  /** How long a cache has held the response, in seconds. */
  readonly ageSeconds: number;
  /** The parsed body, or undefined if it is empty or not JSON. */
  readonly json: unknown;
};

export type TransportError = {
  /**
   * `unreachable` if the request was not sent, `unanswered` if it may have been executed, and `permanent` if repeating
   * it is pointless.
   */
  readonly kind: 'unreachable' | 'unanswered' | 'permanent';
  readonly text: string;
};

export type Transport = (request: HttpRequest) => Promise<Result<HttpResponse, TransportError>>;

type Exchange = Result<HttpResponse, TransportError>;

const CANCELED: Exchange = fail({ kind: 'permanent', text: 'the operation was canceled' });

/** A kept connection is given up if a response takes this much longer than twice its slowest one. */
const STALE_MARGIN_MS = 1000;

/** `onVerified` receives the expiry of the BMC's certificate chain, unless the trust setting ignores it. */
export function httpsTransport(
  settings: RedfishSettings,
  signal: AbortSignal,
  onVerified?: (validUntilMs: number) => void,
): Transport {
  const sendOnNewConnection: Transport = async (request) => {
    if (signal.aborted) return CANCELED;
    const { connection, connected } = await openConnection(settings, request.connectMs);
    return useConnection(connection, signal, async () => {
      const secured = await connected;
      if (!secured.ok) return secured;
      if (
        settings.trust.kind !== 'pinned' &&
        settings.trust.kind !== 'insecure' &&
        connection.socket.authorized
      )
        onVerified?.(peerChainValidUntilMs(connection.socket));
      const problem = certificateProblem(connection.socket, settings.trust);
      if (problem !== undefined) return fail({ kind: 'permanent', text: problem });
      return exchange(connection, request);
    });
  };
  return async (request) => {
    if (!request.keepsAlive)
      return withoutKeptConnections(settings, () => sendOnNewConnection(request));
    const kept = takeConnection(settings);
    if (kept === undefined) return sendOnNewConnection(request);
    const responseMs = Math.min(request.responseMs, 2 * kept.slowestMs + STALE_MARGIN_MS);
    const sent = await useConnection(kept, signal, () =>
      exchange(kept, { ...request, responseMs }),
    );
    return sent.ok ? sent : sendOnNewConnection(request);
  };
}

async function openConnection(
  settings: RedfishSettings,
  timeoutMs: number,
): Promise<{ connection: BmcConnection; connected: Promise<Result<void, TransportError>> }> {
  // The daemon loads every built-in agent, so these modules are loaded only if a Redfish device is used.
  const [tls, net] = await Promise.all([import('node:tls'), import('node:net')]);
  const { origin, trust } = settings;
  const host = origin.hostname.replace(/^\[(.*)\]$/, '$1');
  const tcp = net.connect(Number(origin.port || 443), host);
  const socket = tls.connect({
    socket: tcp,
    host,
    ...(net.isIP(host) === 0 ? { servername: host } : {}),
    ...(trust.kind === 'ca-file' ? { ca: trust.pem } : {}),
    // `certificateProblem` decides instead, so that its message can include the certificate's fingerprint.
    rejectUnauthorized: false,
  });
  const connection = { settings, tcp, socket, openedAt: monotonicNow(), slowestMs: 0 };
  return { connection, connected: handshake(socket, timeoutMs) };
}

/** Runs one exchange, and then keeps, closes or resets the connection. */
async function useConnection(
  connection: BmcConnection,
  signal: AbortSignal,
  send: () => Promise<Exchange>,
): Promise<Exchange> {
  const cancel = (): void => {
    resetConnection(connection);
  };
  signal.addEventListener('abort', cancel);
  let sent = CANCELED;
  try {
    if (!signal.aborted) sent = await send();
    return sent;
  } finally {
    // By the next turn, the HTTP client has released the socket, and has ended it unless both sides keep it alive.
    await nextTurn();
    signal.removeEventListener('abort', cancel);
    if (!sent.ok) resetConnection(connection);
    else if (sent.value.status < 400) keepConnection(connection);
    else closeConnection(connection);
  }
}

function handshake(socket: TLSSocket, timeoutMs: number): Promise<Result<void, TransportError>> {
  return withTimeout(
    timeoutMs,
    { kind: 'unreachable', text: 'the connection timed out' },
    (finish) => {
      socket.once('secureConnect', () => {
        finish(ok(undefined));
      });
      socket.on('error', (cause: NodeJS.ErrnoException) => {
        finish(fail(connectionError(cause)));
      });
    },
  );
}

function connectionError(cause: NodeJS.ErrnoException): TransportError {
  const { code = '' } = cause;
  if (TRANSIENT_CODES.includes(code)) return { kind: 'unreachable', text: code };
  const text = /^(ERR_SSL_|EPROTO)/.test(code)
    ? `the TLS handshake failed (${code}); check that ipport is the HTTPS port and that the BMC supports TLS 1.2`
    : `the connection failed: ${errorMessage(cause)}`;
  return { kind: 'permanent', text };
}

function certificateProblem(socket: TLSSocket, trust: CertificateTrust): string | undefined {
  const fingerprint = socket.getPeerX509Certificate()?.fingerprint256 ?? 'missing';
  const presented = `its SHA-256 fingerprint is ${fingerprint}`;
  const reason = String(socket.authorizationError);
  switch (trust.kind) {
    case 'insecure':
      return undefined;
    case 'pinned':
      if (trust.fingerprints.includes(normalizeFingerprint(fingerprint))) return undefined;
      return `the certificate does not match ssl_fingerprint; ${presented}; if the BMC's certificate was replaced, update ssl_fingerprint`;
    case 'ca-file':
      if (socket.authorized) return undefined;
      return `the certificate cannot be verified with ${trust.path} (${reason}); ${presented}; ${adviceFor(reason)}, or use ssl_fingerprint instead`;
    case 'default-authorities':
      if (socket.authorized) return undefined;
      return `the certificate is not trusted (${reason}); ${presented}; if the BMC shows the same value, set ssl_fingerprint to it, or set ssl_ca_file`;
  }
}

function adviceFor(reason: string): string {
  if (reason === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return 'set ip to a name or address that the certificate lists';
  if (reason === 'CERT_HAS_EXPIRED' || reason === 'CERT_NOT_YET_VALID')
    return "check this node's clock and renew the certificate";
  return 'add the root authority and all intermediate authorities to the file';
}

async function exchange(
  connection: BmcConnection,
  { path, body, responseMs, keepsAlive }: HttpRequest,
): Promise<Exchange> {
  const { request: sendRequest } = await import('node:http');
  const { socket, settings } = connection;
  const { origin, credentials } = settings;
  if (!socket.writable) return fail({ kind: 'unreachable', text: 'the connection was closed' });
  const sentAt = monotonicNow();
  const payload = body === undefined ? undefined : JSON.stringify(body);
  const headers = {
    Host: origin.host,
    Authorization: `Basic ${credentials}`,
    Accept: 'application/json',
    'Accept-Encoding': 'identity',
    'Cache-Control': 'no-cache',
    Connection: keepsAlive ? 'keep-alive' : 'close',
    'OData-Version': '4.0',
    'User-Agent': 'holdfast-fence-redfish',
    ...(payload === undefined
      ? {}
      : { 'Content-Type': 'application/json', 'Content-Length': Buffer.byteLength(payload) }),
  };
  const method = payload === undefined ? 'GET' : 'POST';
  return withTimeout(
    responseMs,
    { kind: 'unanswered', text: 'the request timed out' },
    (finish) => {
      const onError = (cause: NodeJS.ErrnoException): void => {
        finish(fail({ kind: 'unanswered', text: cause.code ?? errorMessage(cause) }));
      };
      const outgoing = sendRequest({ method, path, headers, createConnection: () => socket });
      outgoing.on('error', onError);
      outgoing.on('response', (incoming) => {
        connection.slowestMs = Math.max(connection.slowestMs, monotonicNow() - sentAt);
        readResponse(incoming).then(finish, onError);
      });
      outgoing.end(payload);
    },
  );
}

async function readResponse(
  incoming: IncomingMessage,
): Promise<Result<HttpResponse, TransportError>> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of incoming as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > BODY_BYTES_MAX)
      return fail({
        kind: 'permanent',
        text: 'the response exceeds the limit of 1 MiB; check ip and ipport',
      });
    chunks.push(chunk);
  }
  const { statusCode: status = 0, headers } = incoming;
  // `TextDecoder` removes a byte order mark, which `JSON.parse` would reject.
  const json = parseJson(new TextDecoder().decode(Buffer.concat(chunks)));
  return ok({ status, location: headers.location, ageSeconds: Number(headers.age ?? 0), json });
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Resolves with the first result that `start` passes to `finish`, or with `timeout` after `timeoutMs`. */
function withTimeout<Value>(
  timeoutMs: number,
  timeout: TransportError,
  start: (finish: (result: Result<Value, TransportError>) => void) => void,
): Promise<Result<Value, TransportError>> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, timerDelayMs(timeoutMs), fail(timeout));
    start((result) => {
      clearTimeout(timer);
      resolve(result);
    });
  });
}
