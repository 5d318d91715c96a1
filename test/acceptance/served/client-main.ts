/**
 * `client-main.js SERVICE_URL INTERVAL_MS [HEARTBEAT_URL]` stores and reads back orders, and receives the heartbeats.
 * It prints one `Observation` for each acknowledged write, completed or failed order, move and heartbeat.
 */
import { readFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { json } from 'node:stream/consumers';
import { monotonicNow } from '@holdfast/base';
import type { Heartbeat, Observation } from './verdict.ts';

const TIMEOUT_MS = 5000;
const [, , serviceUrl = '', intervalMs = '', heartbeatUrl] = process.argv;

function print(observation: Observation): void {
  process.stdout.write(`${JSON.stringify(observation)}\n`);
}

function succeeds(method: 'GET' | 'PUT', order: number): Promise<boolean> {
  const options = { method, agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) };
  return new Promise((resolve) => {
    request(`${serviceUrl}/orders/${order}`, options, (response) => {
      resolve([200, 201, 204].includes(response.resume().statusCode ?? 0));
    })
      .on('error', () => {
        resolve(false);
      })
      .end();
  });
}

async function place(order: number): Promise<void> {
  const placedAtMs = monotonicNow();
  const isWritten = await succeeds('PUT', order);
  if (isWritten) print({ kind: 'written', atMs: monotonicNow(), order });
  if (isWritten && (await succeeds('GET', order))) print({ kind: 'served', atMs: monotonicNow() });
  else print({ kind: 'failed', atMs: placedAtMs });
}

function receiveHeartbeats({ hostname, port }: URL): void {
  createServer((message, response) => {
    json(message).then(
      (body) => {
        const { node, ok, text } = body as Heartbeat;
        print({ kind: 'heartbeat', atMs: monotonicNow(), node, ok, text });
        response.end();
      },
      () => response.destroy(),
    );
  }).listen(Number(port), hostname);
}

let owner: string | undefined;

/** The ARP cache shows a move even while the service responds on neither host. */
function noticeMove(): void {
  const [, , , current] =
    readFileSync('/proc/net/arp', 'utf8')
      .split('\n')
      .map((line) => line.split(/ +/))
      .find(([ip, , flags]) => ip === new URL(serviceUrl).hostname && flags !== '0x0') ?? [];
  if (current === undefined) return;
  if (owner !== undefined && owner !== current) print({ kind: 'moved', atMs: monotonicNow() });
  owner = current;
}

if (heartbeatUrl !== undefined) receiveHeartbeats(new URL(heartbeatUrl));
let orders = 0;
setInterval(() => {
  noticeMove();
  void place((orders += 1));
}, Number(intervalMs));
process.stdin.resume().on('end', () => process.exit());
