/**
 * Stores orders at the address in the file `address`, and appends the acknowledged ones to `orders`. Also receives
 * alerts and heartbeats on port 9000, and appends them to `received`. The files are in the current directory.
 */
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { text } from 'node:stream/consumers';

function place(order: number): void {
  const host = readFileSync('address', 'utf8').trim();
  const options = { method: 'PUT', agent: false, signal: AbortSignal.timeout(5000) };
  request({ ...options, host, port: 8080, path: `/orders/${order}` }, (response) => {
    if (response.resume().statusCode === 200) appendFileSync('orders', `${order}\n`);
  })
    .on('error', () => undefined)
    .end();
}

createServer((message, response) => {
  text(message).then(
    (body) => {
      appendFileSync('received', `${message.url ?? ''} ${body.replaceAll('\n', ' ')}\n`);
      response.end();
    },
    () => response.destroy(),
  );
}).listen(9000, '0.0.0.0');

let orders = 0;
setInterval(() => {
  place((orders += 1));
}, 200);
