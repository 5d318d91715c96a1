/**
 * A substitute for Kine on hosts that do not have it. It accepts the same options and implements the part of the etcd
 * API that the tests and examples use: reading and creating keys. Keys are stored in PostgreSQL, or only in memory
 * with `memory://`. ../README.md lists the behavior of Kine that it reproduces.
 */
import { readFileSync, rmSync } from 'node:fs';
import {
  createSecureServer,
  createServer,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from 'node:http2';
import { parseArgs } from 'node:util';
import { frameEtcdMessage } from '@holdfast/base/etcd-call';
import {
  decodeCreateRequest,
  decodeRangeRequest,
  encodeCreateResponse,
  encodeRangeResponse,
} from './etcd-messages.js';
import { memoryStore, postgresStore } from './stand-in-store.js';

/** gRPC status codes. */
const UNIMPLEMENTED = 12;
const UNAVAILABLE = 14;

/** Kine 0.16.4 waits this long for its watchers on SIGTERM, and an API server always has some. */
const WATCHERS_WAIT_MS = 2000;

const { values } = parseArgs({
  options: {
    endpoint: { type: 'string', default: '' },
    'listen-address': { type: 'string', default: '0.0.0.0:2379' },
    'server-cert-file': { type: 'string' },
    'server-key-file': { type: 'string' },
    'trusted-ca-file': { type: 'string' },
    'datastore-max-open-connections': { type: 'string', default: '0' },
    'metrics-bind-address': { type: 'string' },
  },
});
const { endpoint, 'listen-address': address } = values;
const poolSize = Number(values['datastore-max-open-connections']);
// Like Kine, do not exit on SIGTERM while waiting for the database.
process.on('SIGTERM', () => undefined);
const store = endpoint.startsWith('memory://')
  ? memoryStore()
  : await postgresStore(endpoint, poolSize > 0 ? poolSize : Infinity);

type Method = (message: Buffer, signal: AbortSignal) => Promise<Buffer | undefined>;

const METHODS: Readonly<Record<string, Method>> = {
  '/etcdserverpb.KV/Range': async (message) => {
    const { key, rangeEnd } = decodeRangeRequest(message);
    return encodeRangeResponse(await store.read(key, rangeEnd || `${key}\u0001`));
  },
  '/etcdserverpb.KV/Txn': async (message, signal) => {
    const pair = decodeCreateRequest(message);
    return pair && encodeCreateResponse(await store.create(pair, signal));
  },
};

async function answer(stream: ServerHttp2Stream, path: string): Promise<void> {
  const request = new AbortController();
  stream.once('close', () => {
    request.abort();
  });
  const chunks: Buffer[] = [];
  for await (const chunk of stream) chunks.push(chunk as Buffer);
  const message = Buffer.concat(chunks).subarray(frameEtcdMessage(Buffer.alloc(0)).length);
  const head = { ':status': 200, 'content-type': 'application/grpc' };
  const refuse = (status: number, reason: string): void => {
    const ending = { 'grpc-status': status, 'grpc-message': encodeURIComponent(reason) };
    stream.respond({ ...head, ...ending }, { endStream: true });
  };
  try {
    const reply = await METHODS[path]?.(message, request.signal);
    if (reply === undefined) {
      refuse(UNIMPLEMENTED, 'the stand-in of Kine cannot do that');
      return;
    }
    stream.respond(head, { waitForTrailers: true });
    stream.once('wantTrailers', () => {
      stream.sendTrailers({ 'grpc-status': 0 });
    });
    stream.end(frameEtcdMessage(reply));
  } catch (cause) {
    if (!stream.destroyed) refuse(UNAVAILABLE, cause instanceof Error ? cause.message : 'failed');
  }
}

const [cert, key, ca] = [
  values['server-cert-file'],
  values['server-key-file'],
  values['trusted-ca-file'],
].map((file) => (file === undefined ? undefined : readFileSync(file)));
const server =
  cert === undefined
    ? createServer()
    : createSecureServer({ cert, key, ca, requestCert: ca !== undefined });
server.on('stream', (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
  stream.on('error', () => undefined);
  void answer(stream, headers[':path'] ?? '').catch(() => undefined);
});
server.on('sessionError', () => undefined);
const path = /^unix:\/\/(.*)$/.exec(address)?.[1];
if (path === undefined) {
  const at = address.lastIndexOf(':');
  server.listen(Number(address.slice(at + 1)), address.slice(0, at) || '0.0.0.0');
} else {
  rmSync(path, { force: true });
  server.listen(path);
}
process.once('SIGTERM', () => setTimeout(() => process.exit(0), WATCHERS_WAIT_MS));
