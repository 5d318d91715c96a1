/** Servers on the loopback interface, and the result of a service check as one line. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { assert, type CheckAnswer, parseCheck } from '@holdfast/base';
import type { Test } from 'tap';
import { runServiceCheck } from '#src/services/check-runner.js';

/** Returns the server's origin. */
export async function listen(t: Test, server: Server, scheme = 'http'): Promise<string> {
  const sockets = new Set<Socket>();
  server.on('connection', (socket) => sockets.add(socket.on('error', () => undefined)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Responds to every request with these bytes. */
export function serveRaw(t: Test, response: string | Buffer): Promise<string> {
  return listen(
    t,
    createServer((socket) => socket.once('data', () => socket.end(response))),
  );
}

export function answerTo(check: string, timeoutMs = 10_000): Promise<CheckAnswer> {
  const parsed = parseCheck(check);
  assert(parsed.ok, 'the check is valid');
  return runServiceCheck(parsed.value, timeoutMs);
}

export async function verdict(check: string, timeoutMs?: number): Promise<string> {
  const answer = await answerTo(check, timeoutMs);
  if (answer.result !== 'passed') return `${answer.result}: ${answer.reason}`;
  return answer.notices?.map(({ code, message }) => `${code}: ${message}`).join() ?? 'passes';
}
