/**
 * Limits the resources that all clients of a socket may use together. If a limit would be exceeded, the client that
 * has been idle longest is disconnected, so that active ones are not locked out.
 */
import type { Socket } from 'node:net';
import type { RpcLineFraming } from './framing.ts';

export type RpcServerLimits = {
  /** Maximum number of concurrent clients on one socket. */
  readonly clientsMax: number;
  /** Maximum total size of incomplete requests, in bytes. */
  readonly heldBytesMax: number;
  /** Maximum total size of responses that clients have not read yet, in bytes. */
  readonly unreadBytesMax: number;
};

const MEBIBYTE = 1024 * 1024;

export const RPC_SERVER_LIMITS: RpcServerLimits = {
  clientsMax: 512,
  heldBytesMax: 64 * MEBIBYTE,
  unreadBytesMax: 256 * MEBIBYTE,
};

export type ConnectedClient = {
  readonly socket: Socket;
  readonly frames: RpcLineFraming;
  /** Number of requests awaiting a response. */
  pending: number;
  /** Sequence number of the last data received from this client, counted across all clients. */
  heardAt: number;
};

/** Tracks the connected clients. */
export class ConnectedClients {
  readonly #limits: RpcServerLimits;
  /** Disconnects a client and tells it why. */
  readonly #dismiss: (client: ConnectedClient, why: string) => void;
  readonly #all = new Set<ConnectedClient>();
  #heard = 0;

  constructor(limits: RpcServerLimits, dismiss: (client: ConnectedClient, why: string) => void) {
    this.#limits = limits;
    this.#dismiss = dismiss;
  }

  get sockets(): readonly Socket[] {
    return [...this.#all].map(({ socket }) => socket);
  }

  /**
   * Registers a client. Returns undefined if the limit is reached and every existing client is waiting for a
   * response.
   */
  admit(socket: Socket, frames: RpcLineFraming): ConnectedClient | undefined {
    if (this.#all.size >= this.#limits.clientsMax && !this.#makeRoom()) return undefined;
    const client = { socket, frames, pending: 0, heardAt: 0 };
    this.heard(client);
    this.#all.add(client);
    socket.on('close', () => this.#all.delete(client));
    return client;
  }

  /** Call this whenever data has arrived from a client. */
  heard(client: ConnectedClient): void {
    this.#heard += 1;
    client.heardAt = this.#heard;
    while (this.#sum(({ frames }) => frames.heldBytes) > this.#limits.heldBytesMax) {
      const silent = this.#longestSilent(({ frames }) => frames.heldBytes > 0);
      if (silent === undefined) return;
      this.#remove(
        silent,
        'its request was incomplete, and the memory is needed for other clients',
      );
    }
  }

  /** Call this after every response. */
  answered(): void {
    while (this.#sum(({ socket }) => socket.writableLength) > this.#limits.unreadBytesMax) {
      const [greedy] = [...this.#all].sort(
        (one, other) => other.socket.writableLength - one.socket.writableLength,
      );
      if (greedy === undefined) return;
      this.#all.delete(greedy);
      greedy.socket.destroy();
    }
  }

  #makeRoom(): boolean {
    const silent = this.#longestSilent(({ pending }) => pending === 0);
    if (silent === undefined) return false;
    this.#remove(silent, 'it had been idle the longest, and other clients needed a connection');
    return true;
  }

  #remove(client: ConnectedClient, why: string): void {
    this.#all.delete(client);
    client.frames.held = [];
    client.frames.heldBytes = 0;
    this.#dismiss(client, why);
  }

  #longestSilent(may: (client: ConnectedClient) => boolean): ConnectedClient | undefined {
    let found: ConnectedClient | undefined;
    for (const client of this.#all)
      if (may(client) && client.heardAt < (found?.heardAt ?? Infinity)) found = client;
    return found;
  }

  #sum(of: (client: ConnectedClient) => number): number {
    let sum = 0;
    for (const client of this.#all) sum += of(client);
    return sum;
  }
}
