/**
 * The benchmark client. Every 10 ms, it commits a transaction on the server at the address given as its argument, and
 * prints the commit time and the server's start time. It implements just enough of the protocol for a `trust` login
 * because starting psql for each attempt would account for a large part of the measured outage.
 */
import { createConnection, type Socket } from 'node:net';
import { monotonicNow } from '@holdfast/base';

const PAUSE_MS = 10;
/**
 * A connection hangs if its destination address has moved to another node, so additional connections are opened until
 * a commit succeeds.
 */
const RETRY_MS = 50;
const SILENCE_MS = 2000;
const PROTOCOL_3 = '\0\x03\0\0';
const READY = 'Z\0\0\0\x05I';
const INSERT = `insert into numbers values (1)
  returning 'server=' || extract(epoch from pg_postmaster_start_time()) || ';'`;

const [, , host = ''] = process.argv;
const sockets = new Set<Socket>();
let committedAt = -Infinity;

function message(type: string, body: string): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(body.length + length.length);
  return Buffer.concat([Buffer.from(type), length, Buffer.from(body)]);
}

function connect(): void {
  const socket = createConnection({ host, port: 5432, timeout: SILENCE_MS, noDelay: true });
  sockets.add(socket);
  let received = '';
  socket.on('error', () => undefined).on('timeout', () => socket.destroy());
  socket.on('close', () => sockets.delete(socket));
  socket.setEncoding('latin1').on('data', (text: string) => {
    received += text;
    if (!received.endsWith(READY)) return;
    const server = /server=([\d.]+);/.exec(received)?.[1];
    if (received.includes('SERROR\0')) socket.destroy();
    else if (server === undefined) socket.write(message('Q', `${INSERT}\0`));
    else {
      committedAt = monotonicNow();
      process.stdout.write(`${committedAt} ${server}\n`);
      for (const other of sockets) if (other !== socket) other.destroy();
      setTimeout(() => socket.write(message('Q', `${INSERT}\0`)), PAUSE_MS);
    }
    received = '';
  });
  socket.write(message('', `${PROTOCOL_3}user\0postgres\0\0`));
}

setInterval(() => {
  if (monotonicNow() - committedAt > 2 * RETRY_MS) connect();
}, RETRY_MS);
process.stdin.resume().on('end', () => process.exit());
