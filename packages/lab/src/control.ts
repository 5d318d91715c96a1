/**
 * The lab's control socket. Requests and responses are JSON objects, one per line, and requests are handled in order.
 */
import { rmSync } from 'node:fs';
import { createConnection, createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { errorMessage, isRecord, parseJson } from '@holdfast/base';

/** The maximum line length. A longer line causes the connection to be closed. */
const LINE_CHARS_MAX = 1_000_000;

export type ControlServer = { close(): Promise<void> };

/**
 * Serves the control socket. Responds to each request with the result of `handle`, or with an `error` field if
 * `handle` rejects.
 */
export async function serveLabControl(
  path: string,
  handle: (request: Readonly<Record<string, unknown>>) => Promise<object>,
): Promise<ControlServer> {
  rmSync(path, { force: true });
  const server = createServer((socket) => {
    socket.on('error', () => socket.destroy());
    const lines = createInterface({ input: socket });
    // The line reader re-emits the socket's errors, which would otherwise be unhandled.
    lines.on('error', () => undefined);
    let turn: Promise<unknown> = Promise.resolve();
    lines.on('line', (line) => {
      if (line.length > LINE_CHARS_MAX) {
        socket.destroy();
        return;
      }
      turn = turn.then(async () => {
        const answer = await answerTo(line, handle);
        if (socket.writable) socket.write(`${JSON.stringify(answer)}\n`);
      });
    });
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(path, resolve);
  });
  return {
    close: () =>
      new Promise((resolve) => {
        server.close(() => {
          resolve();
        });
      }),
  };
}

/** Sends one request. Rejects if the response is an error or does not arrive within `timeoutMs`. */
export function askLabControl(path: string, request: object, timeoutMs = 10_000): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const socket = createConnection({ path });
    const timer = setTimeout(() => {
      socket.destroy();
      reject(
        new Error(`${path} did not respond to ${JSON.stringify(request)} within ${timeoutMs} ms`),
      );
    }, timeoutMs);
    const end = (): void => {
      clearTimeout(timer);
      socket.destroy();
    };
    socket.once('error', (cause) => {
      end();
      reject(new Error(`could not connect to ${path}: ${cause.message}`, { cause }));
    });
    socket.once('connect', () => {
      socket.write(`${JSON.stringify(request)}\n`);
    });
    const lines = createInterface({ input: socket });
    lines.on('error', () => undefined);
    lines.once('line', (line) => {
      end();
      const answer = parseObject(line);
      if (answer === undefined) reject(new Error(`the response from ${path} is not a JSON object`));
      else if (typeof answer['error'] === 'string') reject(new Error(answer['error']));
      else resolve(answer);
    });
    lines.once('close', () => {
      end();
      reject(new Error(`${path} closed the connection without responding`));
    });
  });
}

async function answerTo(
  line: string,
  handle: (request: Readonly<Record<string, unknown>>) => Promise<object>,
): Promise<object> {
  const request = parseObject(line);
  if (request === undefined) return { error: 'a request must be one JSON object on one line' };
  try {
    return await handle(request);
  } catch (cause) {
    return { error: errorMessage(cause) };
  }
}

function parseObject(line: string): Record<string, unknown> | undefined {
  const value = parseJson(line);
  return isRecord(value) ? value : undefined;
}
