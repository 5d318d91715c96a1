/**
 * The link between the two nodes. The relay forwards every datagram to the sender's peer unless the link is cut. Each
 * node sees its peer at one of the relay's two addresses.
 */
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import type { AddressRelayConfig } from './address-relay.ts';

const RECEIVE_BUFFER_BYTES = 1024 * 1024;

export type RelayConfig = {
  readonly port: number;
  /** The nodes' own addresses. */
  readonly nodes: readonly [string, string];
  /** The address at which each node is seen by its peer. */
  readonly aliases: readonly [string, string];
};

export type RelayProcessConfig = RelayConfig & { readonly floatingAddress: AddressRelayConfig };

type RelayCounters = { forwarded: number; dropped: number };

/** Keeps two sockets open until `close` is called. */
export class DemoRelay {
  isCut = false;
  readonly counters: RelayCounters = { forwarded: 0, dropped: 0 };
  readonly #sockets: readonly Socket[];

  private constructor(sockets: readonly Socket[]) {
    this.#sockets = sockets;
  }

  static async open(config: RelayConfig): Promise<DemoRelay> {
    const { nodes, aliases, port } = config;
    const [first, second] = await Promise.all(aliases.map((alias) => bind(alias, port)));
    if (first === undefined || second === undefined) throw new Error('a relay has two ends');
    const relay = new DemoRelay([first, second]);
    // A datagram that arrives at the first node's alias comes from the second node, so it is forwarded from the second
    // node's alias.
    relay.#forward(first, second, nodes[0], port);
    relay.#forward(second, first, nodes[1], port);
    return relay;
  }

  close(): void {
    for (const socket of this.#sockets) socket.close();
  }

  #forward(into: Socket, outOf: Socket, to: string, port: number): void {
    into.on('message', (datagram) => {
      if (this.isCut) {
        this.counters.dropped += 1;
        return;
      }
      this.counters.forwarded += 1;
      // Ignore send errors, which occur when the target node is powered off. A real cable would drop the datagram
      // silently.
      outOf.send(datagram, port, to, () => undefined);
    });
  }
}

async function bind(address: string, port: number): Promise<Socket> {
  const socket = createSocket({ type: 'udp4', recvBufferSize: RECEIVE_BUFFER_BYTES });
  socket.bind(port, address);
  await once(socket, 'listening');
  socket.on('error', () => undefined);
  return socket;
}
