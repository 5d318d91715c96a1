/** The connection to the arbitrator. Performs the effects of the quorum device client and feeds it socket events. */
import { connect as connectTcp, type Socket } from 'node:net';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import { errorMessage } from '@holdfast/base';
import { connectionOptionsWithin } from '@holdfast/base/connections';
import type { CorosyncConf } from '@holdfast/corosync-conf';
import type { NodeEffect, NodeInput } from '@holdfast/node';
import type { Runners } from '@holdfast/runners';
import { type CertificateExpiry, peerChainValidUntilMs } from '@holdfast/certificates';
import { QdeviceCertificates } from './certificates.ts';

/** The only name in the certificate of every qnetd server (T7.12). */
const SERVER_NAME = 'Qnetd Server';

type QdeviceEffect = (NodeEffect & { kind: 'qdevice' })['effect'];
type QdeviceInput = (NodeInput & { kind: 'qdevice' })['input'];

type Parts = {
  readonly root: string;
  readonly confFile: { readonly running: CorosyncConf };
  readonly runners: Pick<Runners, 'heuristics'>;
};

export class QdeviceConnection {
  readonly #parts: Parts;
  readonly #onInput: (input: QdeviceInput) => void;
  readonly #certificates: QdeviceCertificates;
  #socket: Socket | undefined;
  /** The local and remote addresses of the most recent connection. */
  ends: { readonly local?: string | undefined; readonly remote?: string | undefined } = {};
  /** The certificates of the most recent TLS connection. */
  expiries: readonly CertificateExpiry[] = [];

  constructor(parts: Parts, onInput: (input: QdeviceInput) => void) {
    this.#onInput = onInput;
    this.#parts = parts;
    this.#certificates = new QdeviceCertificates(parts.root);
  }

  carryOut(effect: QdeviceEffect): void {
    switch (effect.kind) {
      case 'connect':
        this.#connect(effect.connection, effect.limitMs);
        return;
      case 'start-tls':
        void this.#startTls(effect.connection);
        return;
      case 'send':
        this.#socket?.write(effect.bytes);
        return;
      case 'disconnect':
        this.close();
        return;
      case 'run-heuristics':
        this.#parts.runners.heuristics.run(effect, (failure) => {
          this.#onInput({ kind: 'heuristics', run: effect.run, failure });
        });
        return;
    }
  }

  /** Closes the connection after flushing pending writes, without waiting for a server that may be gone. */
  close(): void {
    this.#parts.runners.heuristics.cancel();
    const socket = this.#socket;
    this.#socket = undefined;
    if (socket?.connecting === true) socket.destroy();
    else socket?.destroySoon();
  }

  #connect(connection: number, limitMs: number): void {
    this.close();
    const net = this.#parts.confFile.running.quorum.device?.net;
    if (net?.host === undefined) return;
    const { host, port, forceIpVersion: family } = net;
    const socket = connectTcp({
      host,
      port,
      family,
      noDelay: true,
      ...connectionOptionsWithin(limitMs),
    });
    this.ends = {};
    socket.once('connect', () => {
      this.ends = { local: socket.localAddress, remote: socket.remoteAddress };
      this.#tell(socket, { kind: 'connected', connection });
    });
    this.#attend(socket, connection);
  }

  #attend(socket: Socket, connection: number): void {
    this.#socket = socket;
    socket.on('data', (bytes: Buffer) => {
      this.#tell(socket, { kind: 'received', connection, bytes });
    });
    let why = 'it closed the connection';
    socket.on('error', (cause) => {
      why = errorMessage(cause);
    });
    socket.once('close', () => {
      this.#tell(socket, { kind: 'closed', connection, why });
    });
  }

  /** Upgrades the connection to TLS. All plaintext data has been read by now. */
  async #startTls(connection: number): Promise<void> {
    const clear = this.#socket;
    if (clear === undefined) return;
    const certificates = await this.#certificates.load();
    if (clear !== this.#socket || clear.destroyed) return;
    clear.removeAllListeners('data').removeAllListeners('close');
    if (!certificates.ok) {
      this.#tell(clear, { kind: 'closed', connection, why: certificates.fault });
      clear.destroy();
      return;
    }
    const socket = connectTls({
      socket: clear,
      secureContext: certificates.value,
      checkServerIdentity: (_, { subject }) =>
        subject.CN === SERVER_NAME
          ? undefined
          : new Error(`its certificate is for "${String(subject.CN)}", not for "${SERVER_NAME}"`),
    });
    socket.once('secureConnect', () => {
      this.expiries = expiriesOf(socket);
      this.#tell(socket, { kind: 'secured', connection });
    });
    this.#attend(socket, connection);
  }

  #tell(socket: Socket, input: QdeviceInput): void {
    if (socket === this.#socket) this.#onInput(input);
  }
}

function expiriesOf(socket: TLSSocket): readonly CertificateExpiry[] {
  return [
    {
      name: "the arbitrator's certificate or its issuer",
      validUntilMs: peerChainValidUntilMs(socket),
      fix: "replace it on the arbitrator's host, and restart the arbitrator",
    },
    {
      name: 'the client certificate for the arbitrator',
      validUntilMs: Date.parse(socket.getX509Certificate()?.validTo ?? ''),
      fix: 'save a new one as /etc/holdfast/qdevice/cluster.pem, which the next connection uses',
    },
  ];
}
