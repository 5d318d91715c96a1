/**
 * A substitute for Kine on hosts that do not have it. It accepts the same options and implements the part of the etcd
 * API that the tests and examples use: reading and creating keys. Keys are stored in PostgreSQL, or only in memory
 * with `memory://`.
 */
import { rmSync } from 'node:fs';
import { createServer, type ServerHttp2Stream } from 'node:http2';
import { parseArgs } from 'node:util';
import { frameEtcdMessage } from '#src/etcd-call.js';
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

const { values } = parseArgs({
  options: {
    endpoint: { type: 'string', default: '' },
    'listen-address': { type: 'string', default: '0.0.0.0:2379' },
    'metrics-bind-address': { type: 'string' },
  },
});
const { endpoint, 'listen-address': address } = values;
const store = endpoint.startsWith('memory://') ? memoryStore() : postgresStore(endpoint);

const METHODS: Readonly<Record<string, (message: Buffer) => Promise<Buffer | undefined>>> = {
  '/etcdserverpb.KV/Range': async (message) => {
    const { key, rangeEnd } = decodeRangeRequest(message);
    return encodeRangeResponse(await store.read(key, rangeEnd || `${key}\u0001`));
  },
  '/etcdserverpb.KV/Txn': async (message) => {
    const pair = decodeCreateRequest(message);
    return pair && encodeCreateResponse(await store.create(pair));
  },
};

async function answer(stream: ServerHttp2Stream, path: string): Promise<void> {
  const chunks: Buffer[] = [];
  for await (const chunk of stream) chunks.push(chunk as Buffer);
  const message = Buffer.concat(chunks).subarray(frameEtcdMessage(Buffer.alloc(0)).length);
  const head = { ':status': 200, 'content-type': 'application/grpc' };
  const refuse = (status: number, reason: string): void => {
    const ending = { 'grpc-status': status, 'grpc-message': encodeURIComponent(reason) };
    stream.respond({ ...head, ...ending }, { endStream: true });
  };
  try {
    const reply = await METHODS[path]?.(message);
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

// Like Kine, fail at startup if the database is unavailable.
await store.read('health', 'health\u0001');
const server = createServer();
server.on('stream', (stream, headers) => {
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
process.once('SIGTERM', () => process.exit(0));
