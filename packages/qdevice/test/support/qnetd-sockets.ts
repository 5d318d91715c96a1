/** Simulated nodes that send scripted messages to the installed corosync-qnetd and wait for all of its responses. */
import {
  decodeQdeviceMessage,
  encodeQdeviceMessage,
  makeQdeviceFrameReader,
  QDEVICE_ERROR,
  type QdeviceMessage,
  readQdeviceFrames,
} from '#src/index.js';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';

type Peer = { readonly socket: Socket; readonly received: QdeviceMessage[]; echoes: number };

export class QnetdSockets {
  readonly #port: number;
  readonly #peers = new Map<number, Peer>();

  constructor(port: number) {
    this.#port = port;
  }

  async connect(client: number): Promise<void> {
    const socket = connect(this.#port, '127.0.0.1');
    await once(socket, 'connect');
    socket.setNoDelay(true);
    const peer: Peer = { socket, received: [], echoes: 0 };
    const reader = makeQdeviceFrameReader(2 ** 20);
    socket.on('data', (chunk: Buffer) => {
      for (const frame of readQdeviceFrames(reader, chunk)) {
        const message =
          frame.kind === 'message' ? decodeQdeviceMessage(frame.type, frame.body) : undefined;
        if (!message?.ok) throw new Error(`corosync-qnetd sent something strange`);
        if (isEcho(message.value)) {
          if (message.value.seq === peer.echoes) socket.emit('echo');
          continue;
        }
        peer.received.push(message.value);
        // Send something back immediately, so that it carries the TCP acknowledgment that the server's next message
        // is waiting for.
        this.send(client, { kind: 'echo-request', seq: 0 });
      }
    });
    this.#peers.set(client, peer);
  }

  send(client: number, message: QdeviceMessage): void {
    this.#peers.get(client)?.socket.write(encodeQdeviceMessage(message));
  }

  async close(client: number): Promise<void> {
    const socket = this.#peers.get(client)?.socket;
    this.#peers.delete(client);
    if (!socket) return;
    socket.end();
    await once(socket, 'close');
  }

  /**
   * Returns the messages received since the last call. The server responds in order, so an echo reply on the sender's
   * connection, and then on all others, means that no more messages are pending.
   */
  async settle(first: number): Promise<ReadonlyMap<number, readonly QdeviceMessage[]>> {
    const order = [...this.#peers.keys()].sort((a, b) => Number(b === first) - Number(a === first));
    for (const client of order) {
      const peer = this.#peers.get(client);
      if (!peer) continue;
      peer.echoes += 1;
      const answered = once(peer.socket, 'echo');
      this.send(client, { kind: 'echo-request', seq: peer.echoes });
      await answered;
    }
    return new Map([...this.#peers].map(([client, { received }]) => [client, received.splice(0)]));
  }
}

/** Returns true if the message is a reply to an echo request. Before INIT, that reply is an error. */
function isEcho(message: QdeviceMessage): boolean {
  if (message.kind === 'server-error') return message.error === QDEVICE_ERROR.initRequired;
  return message.kind === 'echo-reply';
}
