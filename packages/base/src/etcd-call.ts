/** Sends a single request to an etcd server. The etcd API is gRPC, which is HTTP/2 with length-prefixed messages. */
import { connect as connectHttp2, type IncomingHttpHeaders } from 'node:http2';
import { connect as connectSocket, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { errorMessage } from './errors/text.ts';

export type EtcdAnswer =
  | { readonly kind: 'answered'; readonly message: Buffer }
  /** The server is reachable, but rejected the request or timed out. */
  | { readonly kind: 'refused'; readonly reason: string }
  /** No gRPC server responds at the address. */
  | { readonly kind: 'silent'; readonly reason: string };

/** The client's certificate and key in PEM format, if it has any, and the server's authority. */
export type EtcdTls = { readonly cert?: string; readonly key?: string; readonly ca?: string };

export type EtcdCall = {
  /** `HOST:PORT` or `unix://PATH`, as in Kine's `--listen-address` option. */
  readonly address: string;
  /** The gRPC method, such as `KV/Range`. */
  readonly method: string;
  readonly message: Buffer;
  readonly limitMs: number;
  readonly tls?: EtcdTls | undefined;
  /** Receives each message of a streamed response. If it throws, the call fails. */
  readonly onMessage?: (message: Buffer) => void;
};

/** Size of a gRPC frame header, which holds the compression flag and the message length. */
const FRAME_HEAD_BYTES = 5;
/** Matches wildcard addresses. A server that listens on all addresses is contacted on localhost. */
const ANY_HOST = /^(?:|0\.0\.0\.0|\[::\])$/;

export function callEtcd(call: EtcdCall): Promise<EtcdAnswer> {
  // An invalid certificate or key throws before any connection exists.
  return sendCall(call).catch((cause: unknown) => ({
    kind: 'silent',
    reason: errorMessage(cause),
  }));
}

function sendCall(call: EtcdCall): Promise<EtcdAnswer> {
  const { address, method, message, limitMs, tls, onMessage } = call;
  return new Promise((resolve) => {
    const session = connectHttp2(`${tls === undefined ? 'http' : 'https'}://localhost`, {
      createConnection: () => connectTo(address, tls),
    });
    let isThere = false;
    const end = (answer: EtcdAnswer): void => {
      clearTimeout(timer);
      session.destroy();
      resolve(answer);
    };
    const giveUp = (reason: string): void => {
      end({ kind: isThere ? 'refused' : 'silent', reason });
    };
    const timer = setTimeout(giveUp, limitMs, `no response within ${limitMs / 1000} s`);
    // The kernel accepts connections even for a hung process, but only a live server sends its HTTP/2 settings.
    session.once('remoteSettings', () => {
      isThere = true;
    });
    session.on('error', (cause: Error) => {
      giveUp(errorMessage(cause));
    });
    const stream = session.request({
      ':method': 'POST',
      ':path': `/etcdserverpb.${method}`,
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    let received: Buffer = Buffer.alloc(0);
    // A server that rejects a request immediately sends the status in the headers instead of the trailers.
    let ending: IncomingHttpHeaders = {};
    stream.on('response', (headers) => {
      ending = headers;
    });
    stream.on('trailers', (headers: IncomingHttpHeaders) => {
      ending = { ...ending, ...headers };
    });
    stream.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      try {
        if (onMessage !== undefined) received = deliverMessages(received, onMessage);
      } catch (cause) {
        giveUp(errorMessage(cause));
      }
    });
    // If the connection failed, the stream's error only wraps the actual cause.
    stream.on('error', ({ message, cause }: Error) => {
      giveUp(cause instanceof Error ? errorMessage(cause) : message);
    });
    stream.once('end', () => {
      const reason = refusalOf(ending);
      if (reason !== undefined) giveUp(reason);
      else end({ kind: 'answered', message: received.subarray(FRAME_HEAD_BYTES) });
    });
    stream.end(frameEtcdMessage(message));
  });
}

/** Returns the bytes that follow the last complete message. */
function deliverMessages(bytes: Buffer, onMessage: (message: Buffer) => void): Buffer {
  const end = bytes.length < FRAME_HEAD_BYTES ? Infinity : FRAME_HEAD_BYTES + bytes.readUInt32BE(1);
  if (bytes.length < end) return bytes;
  onMessage(bytes.subarray(FRAME_HEAD_BYTES, end));
  return deliverMessages(bytes.subarray(end), onMessage);
}

export function frameEtcdMessage(message: Buffer): Buffer {
  const head = Buffer.alloc(FRAME_HEAD_BYTES);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, message]);
}

/**
 * Without `ca`, the server's certificate is not verified. That suits a request without secrets to a process on this
 * node, whose certificate need not name the local address.
 */
function connectTo(address: string, tls: EtcdTls | undefined): Socket {
  const target = socketTarget(address);
  if (tls === undefined) return connectSocket(target);
  return connectTls({
    ...target,
    ...tls,
    ALPNProtocols: ['h2'],
    rejectUnauthorized: tls.ca !== undefined,
  });
}

function socketTarget(address: string): { path: string } | { host: string; port: number } {
  const path = /^unix:\/\/(.*)$/.exec(address)?.[1];
  if (path !== undefined) return { path };
  const at = address.lastIndexOf(':');
  const host = address.slice(0, at);
  return {
    host: ANY_HOST.test(host) ? 'localhost' : host.replaceAll(/[[\]]/g, ''),
    port: Number(address.slice(at + 1)),
  };
}

function refusalOf(headers: IncomingHttpHeaders): string | undefined {
  const status = headers['grpc-status'];
  if (status === '0') return undefined;
  if (status === undefined) return `the server returned HTTP status ${String(headers[':status'])}`;
  const said = headers['grpc-message'];
  return typeof said === 'string' ? decodeMessage(said) : `gRPC status ${String(status)}`;
}

/** Decodes a percent-encoded gRPC error message. Returns the text unchanged if the encoding is invalid. */
function decodeMessage(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
