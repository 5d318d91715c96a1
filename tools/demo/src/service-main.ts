/**
 * The service that the cluster keeps running: `service-main.js --journal FILE --listen ADDRESS:PORT`. It responds to
 * every connection with its node and PID, and writes its start, heartbeats and stop to the journal. Its address can
 * be bound only once, so a second instance is detected.
 */
import { openSync, writeSync } from 'node:fs';
import { createServer } from 'node:net';

/** Duplicated from journal.ts, because this file imports no project modules so that it starts quickly. */
const BEAT_MS = 25;

const [, , , journalPath = '', , listen = ''] = process.argv;
const journal = openSync(journalPath, 'a');
// The outlet's mark ends with the name of the machine that it powers.
const node = (process.env['HOLDFAST_LAB_OUTLET'] ?? '?').split('/').at(-1);

function write(
  kind: 'start' | 'serving' | 'beat' | 'stop' | 'refused',
  sinceStartMs = performance.now(),
): void {
  const at = Math.round((performance.timeOrigin + sinceStartMs) * 10) / 10;
  writeSync(journal, `${JSON.stringify({ kind, at, pid: process.pid, node })}\n`);
}

// Use the start time of the process, which is earlier than the time at which this line runs.
write('start', 0);
const colon = listen.lastIndexOf(':');
const server = createServer((socket) => {
  socket.on('error', () => socket.destroy());
  socket.end(`${node ?? '?'} ${process.pid}\n`);
});
server.on('error', () => {
  write('refused');
  process.exit(1);
});
server.listen(Number(listen.slice(colon + 1)), listen.slice(0, colon), () => {
  write('serving');
  setInterval(() => {
    write('beat');
  }, BEAT_MS);
});
process.on('SIGTERM', () => {
  server.close();
  write('stop');
  process.exit(0);
});
