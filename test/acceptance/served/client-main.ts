/**
 * `client-main.js SERVICE_URL HEARTBEAT_URL INTERVAL_MS` stores and reads back orders, and receives the heartbeats.
 * It prints one `Observation` for each acknowledged write, completed order and heartbeat.
 */
import { createServer, request } from 'node:http';
import { json } from 'node:stream/consumers';
import { monotonicNow } from '@holdfast/base';
import type { Heartbeat, Observation } from './verdict.ts';

const TIMEOUT_MS = 5000;
const [, , serviceUrl = '', heartbeatUrl = '', intervalMs = ''] = process.argv;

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
  if (!(await succeeds('PUT', order))) return;
  print({ kind: 'written', atMs: monotonicNow(), order });
  if (await succeeds('GET', order)) print({ kind: 'served', atMs: monotonicNow() });
}

const { hostname, port } = new URL(heartbeatUrl);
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

let orders = 0;
setInterval(() => void place((orders += 1)), Number(intervalMs));
process.stdin.resume().on('end', () => process.exit());
