/** The socket for the commands that agents call. Callers are queued instead of being rejected. */
import { chmod } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import {
  bindIpcSocket,
  closeServer,
  setSocketOwner,
  SOCKET_OWNER_MODE,
  type SocketOwner,
} from './bind.ts';
import type { Caller, Server } from './server.ts';
import { freeSocketPath } from './socket-file.ts';
import {
  serveToolSocketClient,
  type ToolSocketAnswer,
  type ToolSocketClient,
  writeToolSocketAnswer,
} from './tool-client.ts';
import { RpcTurns } from './turns.ts';

/** Maximum number of calls that are processed concurrently. */
const CALLS_MAX = 64;
/**
 * Maximum number of connections, including queued ones. Further connections are refused, and the caller reports the
 * error.
 */
const CLIENTS_MAX = 4096;

export type ToolSocketHandler = (
  client: ToolSocketClient,
  caller: Caller & {
    /** Releases this call's slot to other calls while it awaits `work`. Use it for long waits. */
    readonly rest: <Value>(work: Promise<Value>) => Promise<Value>;
  },
) => Promise<ToolSocketAnswer>;

export type ServeToolSocketOptions = SocketOwner & {
  readonly path: string;
  readonly handler: ToolSocketHandler;
  /** The identity of this socket's callers; root by default. */
  readonly caller?: Caller;
};

/** Opens the socket (mode 0600). Rejects with an `IpcError` if the path is already in use. */
export async function serveToolSocket(options: ServeToolSocketOptions): Promise<Server> {
  const { path, handler, caller: who = { readOnly: false } } = options;
  await freeSocketPath(path);
  const sockets = new Set<Socket>();
  const turns = new RpcTurns(CALLS_MAX);
  const caller = { ...who, rest: turns.rest.bind(turns) };
  const answer = async (socket: Socket, client: ToolSocketClient): Promise<void> => {
    await turns.enter();
    try {
      const answer = await handler(client, caller);
      if (!socket.destroyed) socket.end(writeToolSocketAnswer(answer));
    } finally {
      turns.leave();
    }
  };
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on('close', () => sockets.delete(socket));
    serveToolSocketClient(socket, (client) => void answer(socket, client));
  });
  server.maxConnections = CLIENTS_MAX;
  await bindIpcSocket(server, path);
  await chmod(path, SOCKET_OWNER_MODE);
  await setSocketOwner(path, options);
  return { close: () => closeServer(server, sockets) };
}
