/** A scripted client that talks to an arbitrator, in plain text or over TLS. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import {
  decodeQdeviceMessage,
  encodeQdeviceMessage,
  makeQdeviceFrameReader,
  type QdeviceMessage,
  type QdeviceMessageKind,
  type QdeviceMessageOf,
  type QdeviceVote,
  readQdeviceFrames,
} from '@holdfast/qdevice';

const HEARTBEAT_MS = 1000;

/** Waits for an event. Unlike `once` in Node.js, it does not reject if the connection fails. */
export function happens(socket: Socket, event: string): Promise<void> {
  return new Promise((resolve) => {
    socket.once(event, () => {
      resolve();
    });
  });
}

export class TestNode {
  readonly #received: QdeviceMessage[] = [];
  #socket: Socket;
  #seq = 0;
  #isAcknowledging = false;

  private constructor(socket: Socket) {
    this.#socket = socket;
    this.#listen(socket);
  }

  static async connect(port: number): Promise<TestNode> {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    return new TestNode(socket);
  }

  get socket(): Socket {
    return this.#socket;
  }

  send(message: QdeviceMessage): void {
    this.#socket.write(encodeQdeviceMessage(message));
  }

  /** Returns the next message of the given kind, or undefined if the connection closes first. */
  async receive<Kind extends QdeviceMessageKind>(
    kind: Kind,
  ): Promise<QdeviceMessageOf<Kind> | undefined> {
    const indexOf = (messages: readonly QdeviceMessage[]): number =>
      messages.findIndex((message) => message.kind === kind);
    await eventuallyValue(
      `a message of kind ${kind} arrives`,
      () => this.#received,
      (seen) => indexOf(seen) !== -1 || this.#socket.destroyed,
    );
    const index = indexOf(this.#received);
    const [found] = index === -1 ? [] : this.#received.splice(index, 1);
    return found as unknown as QdeviceMessageOf<Kind> | undefined;
  }

  preinit(clusterName: string): Promise<QdeviceMessageOf<'preinit-reply'> | undefined> {
    this.send({ kind: 'preinit', seq: ++this.#seq, clusterName });
    return this.receive('preinit-reply');
  }

  /** Upgrades the connection to TLS. `pem` is the output of `holdfast arbiter certificate`. */
  async secure(pem: string): Promise<void> {
    const [key = '', cert = '', ca = ''] = pem.split(/(?=-----BEGIN)/);
    this.send({ kind: 'starttls', seq: ++this.#seq });
    this.#socket.removeAllListeners('data');
    const socket = connectTls({
      socket: this.#socket,
      ca,
      ...(cert === '' ? {} : { cert, key }),
      checkServerIdentity: (_, { subject }) =>
        subject.CN === 'Qnetd Server' ? undefined : new Error('another server'),
    });
    this.#socket = socket;
    this.#listen(socket);
    await Promise.race([happens(socket, 'secureConnect'), happens(socket, 'close')]);
  }

  /** Registers the node, reports it as the only member of its ring, and starts sending heartbeats. */
  introduce(nodeId: number, heartbeatMs = HEARTBEAT_MS): void {
    const { socket } = this;
    const heartbeats = setInterval(() => {
      this.send({ kind: 'echo-request', seq: 0 });
    }, heartbeatMs / 2);
    heartbeats.unref();
    socket.once('close', () => {
      clearInterval(heartbeats);
    });
    const nodes = [{ nodeId: 1 }, { nodeId: 2 }];
    this.send({
      kind: 'init',
      seq: ++this.#seq,
      nodeId,
      algorithm: 'ffsplit',
      heartbeatMs,
      tieBreaker: { mode: 'lowest' },
      ringId: { nodeId, seq: 5 },
    });
    this.send({ kind: 'node-list', seq: ++this.#seq, listType: 'initial-config', nodes });
    this.tellRing(5, [nodeId]);
  }

  tellRing(seq: number, members: readonly number[]): void {
    this.send({
      kind: 'node-list',
      seq: ++this.#seq,
      listType: 'membership',
      ringId: { nodeId: Math.min(...members), seq },
      nodes: members.map((nodeId) => ({ nodeId })),
    });
  }

  /** Acknowledges all votes received so far, and every later vote as it arrives. */
  acknowledgeVotes(): void {
    this.#isAcknowledging = true;
    for (const message of this.#received) this.#acknowledge(message);
  }

  async untilVote(vote: QdeviceVote, ringSeq: number): Promise<void> {
    await eventuallyValue(
      `the vote for ring ${ringSeq} is ${vote}`,
      () => this.receive('vote-info'),
      (info) => {
        if (info === undefined) throw new Error('the connection ended before there was a vote');
        return info.vote === vote && info.ringId.seq === ringSeq;
      },
    );
  }

  #acknowledge(message: QdeviceMessage): void {
    if (message.kind === 'vote-info') this.send({ kind: 'vote-info-reply', seq: message.seq });
  }

  #listen(socket: Socket): void {
    const reader = makeQdeviceFrameReader(2 ** 20);
    socket.on('error', () => undefined);
    socket.on('data', (chunk: Buffer) => {
      for (const frame of readQdeviceFrames(reader, chunk)) {
        if (frame.kind !== 'message') continue;
        const message = decodeQdeviceMessage(frame.type, frame.body);
        // No test waits for these messages.
        if (!message.ok || message.value.kind === 'node-list-reply') continue;
        if (this.#isAcknowledging) this.#acknowledge(message.value);
        this.#received.push(message.value);
      }
    });
  }
}
