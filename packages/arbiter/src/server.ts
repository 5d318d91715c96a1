/**
 * The arbitrator's driver, which provides sockets, a timer and disk storage for the state machine in
 * `@holdfast/qdevice`.
 */
import { createServer, type Server, type Socket } from 'node:net';
import {
  createServer as createTlsServer,
  type Server as TlsServer,
  type TLSSocket,
} from 'node:tls';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  errorMessage,
  milliseconds,
  monotonicNow,
  type Note,
  note,
  timerDelayMs,
} from '@holdfast/base';
import {
  checkArbitratorRuntimeInvariants,
  decodeQdeviceMessage,
  qnetd,
  QDEVICE_ERROR,
  type QdeviceFrame,
  qnetdDeadline,
  type QnetdEffect,
  type QnetdInput,
  qnetdRecords,
  type QnetdState,
  stepQnetd,
} from '@holdfast/qdevice';
import { openCertificateSet } from './certificate-set.ts';
import { ArbiterConnection } from './connection.ts';
import { enroll, isEnrolled } from './enrollment.ts';
import type { ArbiterOptions } from './options.ts';
import { readRecordFile, writeRecordFile } from './record-file.ts';
import { type ArbiterStatus, arbiterStatus } from './status.ts';

/** Maximum number of connections that have not yet identified their node. Beyond this, the oldest is dropped. */
const STRANGERS_MAX = 100;
const DISK_RETRY_MS = 1000;
const BACKLOG = 511;

export class ArbiterServer {
  readonly #options: ArbiterOptions;
  readonly #log: (told: Note) => void;
  readonly #state: QnetdState;
  readonly #connections = new Map<number, ArbiterConnection>();
  readonly #server: Server;
  readonly #tls: TlsServer | undefined;
  /** The TLS handshakes in progress, keyed by connection address. */
  readonly #handshakes = new Map<string, number>();
  #lastClient = 0;
  #timer: NodeJS.Timeout | undefined;
  #storing: Promise<void> | undefined;
  #isScheduling = false;
  #isClosed = false;

  constructor(options: ArbiterOptions, log: (told: Note) => void) {
    this.#options = options;
    this.#log = log;
    const { tls, isClientCertRequired } = options;
    this.#state = qnetd({ tls, isClientCertRequired }, this.#readRecords(), monotonicNow());
    this.#tls = tls === 'unsupported' ? undefined : this.#openTls();
    this.#server = createServer((socket) => {
      this.#accept(socket);
    });
    this.#server.maxConnections = options.maxConnections;
    this.#server.on('drop', () => {
      const text = `A connection was refused: the limit of ${options.maxConnections} has been reached (--max-connections).`;
      this.#log(note('warning', 'arbiter-full', text));
    });
  }

  async listen(): Promise<void> {
    const { listen, port } = this.#options;
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', reject);
      const address = listen === undefined ? {} : { host: listen };
      this.#server.listen({ ...address, port, backlog: BACKLOG }, resolve);
    });
    // Create the file now, so that after a restart the server knows that every vote it granted has been recorded.
    if (!this.#state.knowsPast) this.#store();
  }

  status(): ArbiterStatus {
    return arbiterStatus(this.#state, (client) => this.#connections.get(client)?.peer ?? '');
  }

  /** Closes the server. Resolves when all writes have finished. */
  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#server.close();
    for (const connection of this.#connections.values()) connection.destroy();
    await this.#storing;
  }

  #readRecords(): ReturnType<typeof qnetdRecords>['clusters'] | undefined {
    const reading = readRecordFile(this.#options.folder);
    if (reading.kind === 'read') return reading.clusters;
    if (reading.kind === 'broken') {
      const text = `${reading.path} cannot be read. Earlier votes are unknown, so a cluster partition may have to wait up to two heartbeats.`;
      this.#log(note('warning', 'arbiter-records-broken', text));
    }
    return undefined;
  }

  #openTls(): TlsServer {
    const { folder, isClientCertRequired } = this.#options;
    const server = createTlsServer({
      ...openCertificateSet(folder),
      requestCert: isClientCertRequired,
      rejectUnauthorized: isClientCertRequired,
    });
    server.on('secureConnection', (socket) => {
      this.#onSecured(socket);
    });
    server.on('tlsClientError', (cause, socket) => {
      const text = `A TLS handshake with ${socket.remoteAddress ?? 'a node'} failed: ${cause.message}`;
      this.#log(note('warning', 'arbiter-handshake-failed', text));
      socket.destroy();
    });
    return server;
  }

  #accept(socket: Socket): void {
    this.#lastClient += 1;
    const client = this.#lastClient;
    this.#dropOldestStranger();
    const connection = new ArbiterConnection(socket, {
      onFrame: (frame) => {
        this.#step(this.#withEnrollment(inputOf(client, frame)));
      },
      onClosed: (isClean) => {
        this.#connections.delete(client);
        this.#handshakes.delete(socketKey(socket));
        this.#step({ kind: 'closed', client, isClean });
      },
    });
    this.#connections.set(client, connection);
    this.#step({ kind: 'connected', client });
  }

  #dropOldestStranger(): void {
    const strangers = [...this.#state.connections.values()].filter(({ node }) => !node);
    const [oldest] = strangers;
    if (strangers.length < STRANGERS_MAX || oldest === undefined) return;
    this.#connections.get(oldest.client)?.destroy();
  }

  #onSecured(socket: TLSSocket): void {
    const key = socketKey(socket);
    const client = this.#handshakes.get(key);
    const connection = client === undefined ? undefined : this.#connections.get(client);
    if (client === undefined || connection === undefined) {
      socket.destroy();
      return;
    }
    this.#handshakes.delete(key);
    const name = socket.authorized ? socket.getPeerCertificate().subject.CN : undefined;
    const commonName = Array.isArray(name) ? name[0] : name;
    this.#step({ kind: 'secured', client, commonName });
    connection.resume(socket);
    if (commonName !== undefined) this.#enroll(commonName);
  }

  #withEnrollment(input: QnetdInput): QnetdInput {
    const { folder, protectsEnrolled } = this.#options;
    return protectsEnrolled && input.kind === 'message' && input.message.kind === 'preinit'
      ? { ...input, requiresTls: isEnrolled(folder, input.message.clusterName) }
      : input;
  }

  /** Covers the certificates that an earlier release or corosync-qnetd has issued. */
  #enroll(cluster: string): void {
    try {
      enroll(this.#options.folder, cluster);
    } catch (cause) {
      const text = `Could not record that cluster "${cluster}" has a certificate: ${errorMessage(cause)}`;
      this.#log(note('error', 'arbiter-disk-failed', text));
    }
  }

  /**
   * Feeds an input to the state machine. Inputs are ignored after `close`, so that the records stay intact for the
   * next process.
   */
  #step(input: QnetdInput): void {
    if (this.#isClosed) return;
    const effects = stepQnetd(this.#state, input, monotonicNow());
    checkArbitratorRuntimeInvariants(this.#state, input);
    for (const effect of effects) this.#carryOut(effect);
    this.#schedule();
  }

  #carryOut(effect: QnetdEffect): void {
    switch (effect.kind) {
      case 'send': {
        const { client, message, afterVersion = 0 } = effect;
        this.#connections.get(client)?.send(message, afterVersion, this.#state.storedVersion);
        return;
      }
      case 'start-tls':
        this.#connections.get(effect.client)?.startTls((socket) => {
          this.#handshakes.set(socketKey(socket), effect.client);
          this.#tls?.emit('connection', socket);
        });
        return;
      case 'close':
        this.#connections.get(effect.client)?.destroy();
        return;
      case 'store':
        this.#store();
        return;
      case 'note':
        this.#log(effect);
    }
  }

  /** Updates the timer once for all messages that arrived together. */
  #schedule(): void {
    if (this.#isScheduling) return;
    this.#isScheduling = true;
    setImmediate(() => {
      this.#isScheduling = false;
      if (!this.#isClosed) this.#setTimer();
    });
  }

  #setTimer(): void {
    clearTimeout(this.#timer);
    const deadline = qnetdDeadline(this.#state);
    if (deadline === undefined) return;
    this.#timer = setTimeout(
      () => {
        this.#step({ kind: 'tick' });
      },
      timerDelayMs(Math.max(0, Math.ceil(deadline - monotonicNow()))),
    );
  }

  /**
   * Writes the records, one write at a time. Changes made to any cluster during a write are included in the next
   * write.
   */
  #store(): void {
    this.#storing ??= this.#storeAll().finally(() => {
      this.#storing = undefined;
    });
  }

  async #storeAll(): Promise<void> {
    for (let stored = -1; stored < this.#state.version && !this.#isClosed;) {
      const { version, clusters } = qnetdRecords(this.#state);
      try {
        await writeRecordFile(this.#options.folder, clusters);
      } catch (cause) {
        const text = `Could not write the votes to disk, so new votes may be delayed: ${errorMessage(cause)}`;
        this.#log(note('error', 'arbiter-disk-failed', text));
        await sleep(milliseconds(DISK_RETRY_MS));
        continue;
      }
      stored = version;
      this.#step({ kind: 'stored', version });
      for (const connection of this.#connections.values()) connection.release(version);
    }
  }
}

/** Returns a key made of the connection's endpoints, which is the same for a socket and its TLS wrapper. */
function socketKey({ remoteAddress, remotePort, localAddress }: Socket): string {
  return `${remoteAddress ?? ''} ${remotePort ?? 0} ${localAddress ?? ''}`;
}

function inputOf(client: number, frame: QdeviceFrame): QnetdInput {
  if (frame.kind === 'too-long') {
    return { kind: 'bad-message', client, fault: { error: QDEVICE_ERROR.messageTooLong } };
  }
  const message = decodeQdeviceMessage(frame.type, frame.body);
  return message.ok
    ? { kind: 'message', client, message: message.value }
    : { kind: 'bad-message', client, fault: message.fault };
}
