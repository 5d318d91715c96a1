/**
 * The benchmark's client: `client-main.js HOST PORT`. Opens a TCP connection every 10 ms, and prints a line with the
 * time and the server's response for each. The response is empty if the request failed.
 */
import { createConnection } from 'node:net';
import { monotonicNow } from '@holdfast/base';

const PAUSE_MS = 10;
/** In a long outage, the pause grows to this fraction of the outage, so that waiting clients do not load the host. */
const RESOLUTION = 0.005;
/** Shorter than TCP's first retransmission, so that a lost packet counts as a failed request. */
const TIMEOUT_MS = 900;

const [, , host = '', port = ''] = process.argv;
let servedAt = monotonicNow();

function request(): void {
  const socket = createConnection({ host, port: Number(port), timeout: TIMEOUT_MS });
  let isServed = false;
  socket.on('error', () => undefined).on('timeout', () => socket.destroy());
  socket.setEncoding('utf8').once('data', (response: string) => {
    isServed = true;
    servedAt = monotonicNow();
    process.stdout.write(`${servedAt} ${response.trim()}\n`);
    socket.destroy();
  });
  socket.on('close', () => {
    if (!isServed) process.stdout.write(`${monotonicNow()}\n`);
  });
  setTimeout(request, Math.max(PAUSE_MS, (monotonicNow() - servedAt) * RESOLUTION));
}

request();
process.stdin.resume().on('end', () => process.exit());
