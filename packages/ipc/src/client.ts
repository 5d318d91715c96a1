/** The client side of the socket. Calls have a timeout, and responses are validated before they are returned. */
import { createConnection, type Socket } from 'node:net';
import { fail, ok, type Result, timerDelayMs } from '@holdfast/base';
import { installedVersion } from '@holdfast/base/installation';
import { readDaemonAbsence } from './absence.ts';
import { readRpcResult } from './check.ts';
import { IpcError, type RpcFault } from './faults.ts';
import { newRpcLineFraming, splitRpcLines } from './framing.ts';
import { socketPathFor } from './paths.ts';
import type { MethodName, Methods } from './schemas.ts';
import { readRpcResponse, type RpcRequestId, writeRpcRequest } from './wire.ts';

export type Client = {
  /** Sends one request. `timeoutMs` overrides the connection's timeout for this call. */
  call<Name extends MethodName>(
    method: Name,
    params: Methods[Name]['params'],
    timeoutMs?: number,
  ): Promise<Result<Methods[Name]['result'], RpcFault>>;
  /** Returns true if the connection has ended, after which every call fails. */
  isLost(): boolean;
  close(): void;
};

type Waiting = Map<RpcRequestId, (outcome: Result<unknown, RpcFault>) => void>;

/** The version is read only once, because an upgrade may replace the files of a running client. */
let ownVersion: string | undefined;

/**
 * Connects to the daemon's socket. `timeoutMs` applies to connecting and is the default for every call. Rejects with
 * an `IpcError` if the daemon is not reachable.
 */
export async function connect(path: string, timeoutMs: number): Promise<Client> {
  const clientVersion = (ownVersion ??= installedVersion());
  const socket = await open(path, timeoutMs);
  const waiting: Waiting = new Map();
  let nextId = 1;
  let lost: RpcFault | undefined;
  const lose = (fault: RpcFault): void => {
    lost ??= fault;
    socket.destroy();
    for (const settle of [...waiting.values()]) settle(fail(lost));
  };
  receive(socket, waiting, lose);
  const exchange = (method: MethodName, params: unknown, limitMs: number) =>
    new Promise<Result<unknown, RpcFault>>((resolve) => {
      if (lost !== undefined) {
        resolve(fail(lost));
        return;
      }
      const id = nextId++;
      const settle = (outcome: Result<unknown, RpcFault>): void => {
        clearTimeout(timer);
        waiting.delete(id);
        resolve(outcome);
      };
      const message = `The daemon did not respond to ${method} within ${limitMs / 1000} s.`;
      const timer = setTimeout(settle, timerDelayMs(limitMs), fail({ code: 'timeout', message }));
      waiting.set(id, settle);
      socket.write(writeRpcRequest({ id, method, params, clientVersion }));
    });
  return {
    call: async (method, params, limitMs = timeoutMs) => {
      const outcome = await exchange(method, params, limitMs);
      if (!outcome.ok) return outcome;
      const result = readRpcResult(method, outcome.value);
      if (result.ok) return ok(result.value);
      const message = `The daemon's response to ${method} is invalid: ${result.fault}.`;
      return fail({ code: 'garbled', message });
    },
    isLost: () => lost !== undefined,
    close: () => {
      lose({ code: 'unreachable', message: 'The connection was closed.' });
    },
  };
}

/**
 * Connects as the current user. If the main socket is not accessible, tries the user's own socket and then the
 * read-only one.
 */
export async function connectAsUser(path: string, timeoutMs: number): Promise<Client> {
  const uid = process.getuid?.() ?? 0;
  const places = [path, socketPathFor(path, uid), socketPathFor(path, 'read')];
  for (const place of places) {
    try {
      return await connect(place, timeoutMs);
    } catch (cause) {
      const code = errorCode(cause instanceof IpcError ? cause.cause : cause);
      if (code !== 'EACCES' && (place === path || code !== 'ENOENT')) throw cause;
    }
  }
  const message = `Permission denied for ${path}: you must be root, or a member of the haclient group for read access.`;
  throw new IpcError({ code: 'forbidden', message });
}

function errorCode(cause: unknown): string | undefined {
  return cause instanceof Error ? (cause as NodeJS.ErrnoException).code : undefined;
}

function open(path: string, timeoutMs: number): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = createConnection({ path });
    const timer = setTimeout(() => {
      socket.destroy();
      reject(
        new IpcError({
          code: 'timeout',
          message: `Timed out connecting to the daemon at ${path}.`,
        }),
      );
    }, timerDelayMs(timeoutMs));
    socket.once('connect', () => {
      clearTimeout(timer);
      socket.removeAllListeners('error');
      resolve(socket);
    });
    socket.once('error', (cause: NodeJS.ErrnoException) => {
      clearTimeout(timer);
      const why =
        cause.code === 'EACCES'
          ? 'permission denied'
          : (readDaemonAbsence(path)?.text ??
            'is holdfastd running? Start it with crm cluster start');
      const message = `Cannot connect to the daemon at ${path}: ${why} (${cause.code ?? cause.message})`;
      reject(new IpcError({ code: 'unreachable', message }, { cause }));
    });
  });
}

function receive(socket: Socket, waiting: Waiting, lose: (fault: RpcFault) => void): void {
  const frames = newRpcLineFraming();
  const garbled = (message: string): void => {
    lose({ code: 'garbled', message: `The daemon sent an invalid response: ${message}.` });
  };
  socket.on('data', (chunk: Buffer) => {
    const lines = splitRpcLines(frames, chunk);
    if (!lines.ok) {
      garbled('the response is too long');
      return;
    }
    for (const line of lines.value) {
      const response = readRpcResponse(line);
      if (!response.ok) {
        garbled(response.fault);
        return;
      }
      if (response.value === undefined) continue;
      const { id, outcome } = response.value;
      if (id === null && !outcome.ok) lose(outcome.fault);
      else if (id !== null) waiting.get(id)?.(outcome);
    }
  });
  const gone = (): void => {
    lose({ code: 'unreachable', message: 'The daemon closed the connection.' });
  };
  socket.on('error', gone);
  socket.on('close', gone);
}
