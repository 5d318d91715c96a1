/**
 * Sends HTTP(S) requests. Only periodic queries reuse a connection: a kept one can be dead without any sign, and fencing
 * must not wait to find that out. The certificate is verified before the first byte of a request is written, so an
 * unverified server never receives the password.
 */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  errorMessage,
  fail,
  monotonicNow,
  ok,
  parseJson,
  type Result,
  timerDelayMs,
} from '@holdfast/base';
import { connectionOptionsWithin } from '@holdfast/base/connections';
import { peerChainValidUntilMs } from '@holdfast/certificates';
import {
  type DeviceConnection,
  closeConnection,
  keepConnection,
  resetConnection,
  takeConnection,
  withoutKeptConnections,
} from './connections.ts';
import { certificateProblem } from './certificate.ts';
import type { DeviceEndpoint } from './endpoint.ts';

/** The description of a computer system takes a few tens of kilobytes. */
const BODY_BYTES_MAX = 1024 * 1024;

/** The errors after which another connection attempt can succeed, for example while the device's web server restarts. */
const TRANSIENT_CODES: readonly string[] = [
  'ECONNREFUSED',
  'ECONNRESET',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'EPIPE',
  'ETIMEDOUT',
  'EAI_AGAIN',
];

export type HttpRequest = {
  /** The path and query on the device. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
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
  /** The header `WWW-Authenticate`. */
  readonly challenge?: string | undefined;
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

/** `onVerified` receives the expiry of the device's certificate chain, unless the trust setting ignores it. */
export function httpTransport(
  settings: DeviceEndpoint,
  signal: AbortSignal,
  onVerified?: (validUntilMs: number) => void,
): Transport {
  const sendOnNewConnection: Transport = async (request) => {
    if (signal.aborted) return CANCELED;
    const { connection, connected, secure } = await openConnection(settings, request.connectMs);
    return useConnection(connection, signal, async () => {
      const secured = await connected;
      if (!secured.ok) return secured;
      if (secure === undefined) return exchange(connection, request);
      if (
        settings.trust.kind !== 'pinned' &&
        settings.trust.kind !== 'insecure' &&
        secure.authorized
      )
        onVerified?.(peerChainValidUntilMs(secure));
      const problem = certificateProblem(secure, settings.trust);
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
  settings: DeviceEndpoint,
  timeoutMs: number,
): Promise<{
  connection: DeviceConnection;
  connected: Promise<Result<void, TransportError>>;
  secure?: TLSSocket;
}> {
  // The daemon loads every built-in agent, so these modules are loaded only if such a device is used.
  const [tls, net] = await Promise.all([import('node:tls'), import('node:net')]);
  const { origin, trust } = settings;
  const host = origin.hostname.replace(/^\[(.*)\]$/, '$1');
  const isPlain = origin.protocol === 'http:';
  const port = Number(origin.port || (isPlain ? 80 : 443));
  const tcp = net.connect({ host, port, ...connectionOptionsWithin(timeoutMs) });
  const plain = { settings, tcp, socket: tcp, openedAt: monotonicNow(), slowestMs: 0 };
  if (isPlain) return { connection: plain, connected: handshake(tcp, 'connect', timeoutMs) };
  const socket = tls.connect({
    socket: tcp,
    host,
    ...(net.isIP(host) === 0 ? { servername: host } : {}),
    ...(trust.kind === 'ca-file' ? { ca: trust.pem } : {}),
    // `certificateProblem` decides instead, so that its message can include the certificate's fingerprint.
    rejectUnauthorized: false,
  });
  const connected = handshake(socket, 'secureConnect', timeoutMs);
  return { connection: { ...plain, socket }, connected, secure: socket };
}

/** Runs one exchange, and then keeps, closes or resets the connection. */
async function useConnection(
  connection: DeviceConnection,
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

function handshake(
  socket: Socket,
  event: 'connect' | 'secureConnect',
  timeoutMs: number,
): Promise<Result<void, TransportError>> {
  return withTimeout(
    timeoutMs,
    { kind: 'unreachable', text: 'the connection timed out' },
    (finish) => {
      socket.once(event, () => {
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
    ? `the TLS handshake failed (${code}); check that ipport is the HTTPS port and that the device supports TLS 1.2`
    : `the connection failed: ${errorMessage(cause)}`;
  return { kind: 'permanent', text };
}

async function exchange(
  connection: DeviceConnection,
  { path, headers: ownHeaders, body, responseMs, keepsAlive }: HttpRequest,
): Promise<Exchange> {
  const { request: sendRequest } = process.getBuiltinModule('node:http');
  const { socket, settings } = connection;
  if (!socket.writable) return fail({ kind: 'unreachable', text: 'the connection was closed' });
  const sentAt = monotonicNow();
  const payload = body === undefined ? undefined : JSON.stringify(body);
  const headers = {
    Host: settings.origin.host,
    ...ownHeaders,
    Accept: 'application/json',
    'Accept-Encoding': 'identity',
    'Cache-Control': 'no-cache',
    Connection: keepsAlive ? 'keep-alive' : 'close',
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
  const { location, 'www-authenticate': challenge } = headers;
  return ok({ status, location, challenge, ageSeconds: Number(headers.age ?? 0), json });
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
