/** The connection to one node. It frames and sends messages, and switches to TLS when the node requests it. */
import type { Socket } from 'node:net';
import {
  encodeQdeviceMessage,
  makeQdeviceFrameReader,
  type QdeviceFrame,
  type QdeviceMessage,
  QNETD_MAX_MESSAGE_BYTES,
  readQdeviceFrame,
} from '@holdfast/qdevice';

/** A node is disconnected if it leaves this much output unread, which is 32 messages of the maximum size. */
const QUEUED_BYTES_MAX = 32 * QNETD_MAX_MESSAGE_BYTES;

export type ConnectionListener = {
  readonly onFrame: (frame: QdeviceFrame) => void;
  /** `isClean` is true if the node closed the connection itself. */
  readonly onClosed: (isClean: boolean) => void;
};

export class ArbiterConnection {
  /** The peer's address and port, formatted for display. */
  readonly peer: string;
  readonly #listener: ConnectionListener;
  readonly #reader = makeQdeviceFrameReader(QNETD_MAX_MESSAGE_BYTES);
  /** Messages that are waiting for a disk write, and all messages queued after them. */
  #held: { readonly bytes: Uint8Array; readonly afterVersion: number }[] = [];
  /** Messages to write in one batch, after all input of this event loop iteration has been processed. */
  #ready: Uint8Array[] = [];
  #socket: Socket;
  #secure: ((socket: Socket) => void) | undefined;
  #isClean = false;

  constructor(socket: Socket, listener: ConnectionListener) {
    this.#socket = socket;
    this.#listener = listener;
    this.peer = `${socket.remoteAddress ?? '?'} port ${socket.remotePort ?? 0}`;
    socket.setNoDelay(true);
    // This handler also covers TLS connections, because closing one closes the underlying socket.
    socket.once('close', () => {
      this.#listener.onClosed(this.#isClean);
    });
    this.#listen(socket);
  }

  /**
   * Switches to TLS. After the current message, the socket is passed to `secure`, which must call `resume` after the
   * handshake.
   */
  startTls(secure: (socket: Socket) => void): void {
    this.#secure = secure;
  }

  resume(socket: Socket): void {
    this.#socket = socket;
    this.#listen(socket);
  }

  send(message: QdeviceMessage, afterVersion: number, storedVersion: number): void {
    const bytes = encodeQdeviceMessage(message);
    if (this.#held.length > 0 || afterVersion > storedVersion) {
      this.#held.push({ bytes, afterVersion });
    } else this.#write(bytes);
  }

  release(storedVersion: number): void {
    const waiting = this.#held.findIndex(({ afterVersion }) => afterVersion > storedVersion);
    const ready = this.#held.splice(0, waiting === -1 ? this.#held.length : waiting);
    for (const { bytes } of ready) this.#write(bytes);
  }

  destroy(): void {
    this.#flush();
    this.#socket.destroy();
  }

  #write(bytes: Uint8Array): void {
    if (this.#ready.push(bytes) === 1) setImmediate(this.#flush);
  }

  readonly #flush = (): void => {
    if (this.#ready.length === 0) return;
    this.#socket.write(Buffer.concat(this.#ready));
    this.#ready = [];
    if (this.#socket.writableLength > QUEUED_BYTES_MAX) this.#socket.destroy();
  };

  #listen(socket: Socket): void {
    socket.on('data', (chunk: Buffer) => {
      this.#read(socket, chunk);
    });
    socket.on('end', () => {
      this.#isClean = true;
    });
    socket.on('error', () => {
      this.#isClean = false;
    });
  }

  #read(socket: Socket, chunk: Buffer): void {
    let rest: Uint8Array = chunk;
    while (rest.length > 0 && this.#secure === undefined && !socket.destroyed) {
      const step = readQdeviceFrame(this.#reader, rest);
      rest = step.rest;
      if (step.frame) this.#listener.onFrame(step.frame);
    }
    const secure = this.#secure;
    if (secure === undefined) return;
    this.#secure = undefined;
    this.#flush();
    socket.removeAllListeners('data');
    socket.pause();
    // The TLS handshake may have started in the same packet.
    if (rest.length > 0) socket.unshift(rest);
    secure(socket);
  }
}
