/** `pause-main.js ADDRESS` sends UDP echo requests until stdin is closed, and prints the longest silence in milliseconds. */
import { createSocket } from 'node:dgram';

const ECHO_PORT = 7;
const INTERVAL_MS = 2;
const [, , address = ''] = process.argv;

const replies: number[] = [];
const socket = createSocket('udp4')
  .on('message', () => replies.push(performance.now()))
  .once('message', () => process.stdout.write('ready\n'));
setInterval(() => {
  socket.send('echo', ECHO_PORT, address);
}, INTERVAL_MS);

process.stdin.resume().on('end', () => {
  const gaps = replies.map((atMs, index) => (replies[index + 1] ?? performance.now()) - atMs);
  process.stdout.write(`${gaps.reduce((a, b) => Math.max(a, b))}\n`, () => process.exit());
});
