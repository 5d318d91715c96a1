/** A local socket that sends the arbitrator's status as JSON to every client that connects. */
import { rmSync, statSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { chmodSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import type { ArbiterStatus } from './status.ts';

const READABLE_BY_GROUP = 0o660;

export async function openStatusSocket(path: string, status: () => ArbiterStatus): Promise<Server> {
  const server = createServer((socket) => {
    socket.on('error', () => socket.destroy());
    socket.end(JSON.stringify(status()));
  });
  mkdirSync(dirname(path), { recursive: true });
  // An existing socket is stale. If its server were still running, binding the TCP port would already have failed.
  if (isSocket(path)) rmSync(path);
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(path, resolve);
  });
  chmodSync(path, READABLE_BY_GROUP);
  return server;
}

function isSocket(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isSocket() === true;
}

export function readStatusSocket(path: string): Promise<ArbiterStatus> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    const socket = connect(path);
    socket.on('data', (chunk: Buffer) => chunks.push(chunk));
    socket.on('error', reject);
    socket.on('end', () => {
      resolve(JSON.parse(Buffer.concat(chunks).toString('utf8')) as ArbiterStatus);
    });
  });
}
