/**
 * Receives requests from the look-alike commands and from the device client.
 *
 * The transport is a FIFO because a POSIX shell cannot use a socket and Node.js cannot use one synchronously. A
 * client writes its arguments to `NAME.request`, one per line, opens the FIFO `NAME.response`, and writes NAME to
 * the FIFO `requests`. The server opens `NAME.response` and removes `NAME.request`. When that file or the server is
 * gone, the client closes its own write end of the FIFO, so that it never waits for a dead server. The lines of the
 * response start with `1` for standard output, `2` for standard error, or `=` for the exit code.
 */
import { constants, openSync, readFileSync, rmSync } from 'node:fs';
import { Socket } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { CommandResult } from '@holdfast/simulated-drbd';
import type { DrbdPaths } from './paths.ts';

export type Respond = (result: CommandResult) => void;

export function serveRequests(
  paths: DrbdPaths,
  handle: (args: readonly string[], respond: Respond) => void,
): void {
  // A FIFO that is also open for writing does not report end-of-file when a client closes it.
  const fd = openSync(paths.requests, constants.O_RDWR | constants.O_NONBLOCK);
  createInterface({ input: new Socket({ fd, writable: false }) }).on('line', (name) => {
    const request = openRequest(join(paths.run, name));
    if (request === undefined) return;
    const { args, response } = request;
    // If the client is killed while waiting, its request is still executed, as a system call would be.
    response.on('error', () => undefined);
    handle(args, ({ code, stdout, stderr }) => {
      response.write(`${tagLines('1', stdout)}${tagLines('2', stderr)}=${code}\n`, () =>
        response.destroy(),
      );
    });
  });
}

/** Returns undefined if the client has already exited. */
function openRequest(client: string): { args: readonly string[]; response: Socket } | undefined {
  try {
    const args = readFileSync(`${client}.request`, 'utf8').split('\n').slice(0, -1);
    const fd = openSync(`${client}.response`, constants.O_WRONLY | constants.O_NONBLOCK);
    // Only the device client reuses its FIFO.
    if (args[0] !== 'device') rmSync(`${client}.response`, { force: true });
    rmSync(`${client}.request`, { force: true });
    return { args, response: new Socket({ fd, readable: false }) };
  } catch {
    return undefined;
  }
}

function tagLines(tag: string, text: string): string {
  const lines = text === '' ? [] : text.replace(/\n$/, '').split('\n');
  return lines.map((line) => `${tag}${line}\n`).join('');
}
