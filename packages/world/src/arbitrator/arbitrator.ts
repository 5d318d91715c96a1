/** Simulates the arbitrator with its disk and its connections, and the heuristics that the nodes run for it. */
import { instant, type Prng } from '@holdfast/base';
import type { NodeEffect, NodeInput } from '@holdfast/node';
import {
  checkArbitratorInvariants,
  decodeQdeviceMessage,
  encodeQdeviceMessage,
  makeQdeviceFrameReader,
  type QdeviceFrameReader,
  qnetd,
  type QnetdClusterRecord,
  qnetdDeadline,
  type QnetdEffect,
  type QnetdInput,
  qnetdRecords,
  type QnetdState,
  readQdeviceFrames,
  stepQnetd,
} from '@holdfast/qdevice';
import { Alarm } from '../core/alarm.ts';
import type { Context } from '../core/context.ts';
import { between } from '../core/random.ts';
import type { Hardware } from '../hardware/hardware.ts';
import type { Network } from '../hardware/network.ts';
import { ARBITRATOR } from '../wiring.ts';
import { Stream } from './stream.ts';

export type HeuristicsResult = 'pass' | 'slow' | 'fail' | 'hang';

type ClientEffect = (NodeEffect & { kind: 'qdevice' })['effect'];
type ClientInput = (NodeInput & { kind: 'qdevice' })['input'];
type Direction = 'arbitrator' | 'node';
type Change = (bytes: Uint8Array) => Uint8Array;
type Send = QnetdEffect & { kind: 'send' };

/** The parts of a daemon that the arbitrator talks to. */
export type ArbitratorClient = {
  readonly machine: { readonly name: string; readonly random: Prng };
  /** The cluster for which the client has a certificate. */
  readonly clusterName: string;
  isAlive: boolean;
  readonly input: (input: NodeInput & { kind: 'qdevice' }) => void;
  readonly later: (waitMs: number, run: () => void) => void;
};

type Connection = {
  readonly daemon: ArbitratorClient;
  /** The connection's number at the node and at the arbitrator. */
  readonly connection: number;
  readonly client: number;
  readonly toArbitrator: Stream;
  readonly toNode: Stream;
  readonly reader: QdeviceFrameReader;
  isOpenAtNode: boolean;
  /** Messages that wait for a disk write to complete. */
  readonly held: Send[];
};

const FRAME_BYTES_MAX = 32_768;
const HEURISTICS_FAILURES = {
  pass: undefined,
  slow: undefined,
  fail: 'exited with code 1',
  hang: 'timed out',
};

export class Arbitrator {
  /** The result of the heuristics by node name. The default is to pass. */
  readonly heuristics = new Map<string, HeuristicsResult>();
  /** The clusters that must use TLS. */
  readonly enrolled = new Set<string>();
  /** Damages the next message on a connection of the node, in one direction. */
  readonly damage = new Map<string, { readonly to: Direction; readonly change: Change }>();
  /** The longest write to the disk, if the disk is slow. */
  storeMsMax: number | undefined;
  readonly #context: Context;
  readonly #hardware: Hardware;
  readonly #network: Network;
  readonly #random: Prng;
  readonly #alarm: Alarm;
  #state: QnetdState | undefined;
  #records: readonly QnetdClusterRecord[] = [];
  /** The connections that are open at the arbitrator. */
  readonly #connections = new Set<Connection>();
  #clients = 0;

  constructor(context: Context, hardware: Hardware, network: Network) {
    this.#context = context;
    this.#hardware = hardware;
    this.#network = network;
    this.#random = context.random(ARBITRATOR);
    this.#alarm = new Alarm(context, ARBITRATOR, context.queue.after.bind(context.queue), () => {
      this.#step({ kind: 'tick' });
    });
    let hasPower = true;
    hardware.onChange(() => {
      if (hasPower === hardware.isWorking(ARBITRATOR)) return;
      hasPower = !hasPower;
      if (hasPower) this.start();
      else this.crash();
    });
    this.start();
  }

  start(): void {
    if (this.#state !== undefined || !this.#hardware.isWorking(ARBITRATOR)) return;
    const config = { tls: 'supported', isClientCertRequired: true } as const;
    this.#context.log(ARBITRATOR, 'starts');
    this.#state = qnetd(config, this.#records, instant(this.#context.now()));
    this.#alarm.set(qnetdDeadline(this.#state), this.#context.now());
  }

  /** Kills the arbitrator process. A node notices only once it can reach the arbitrator's host. */
  crash(): void {
    if (this.#state === undefined) return;
    this.#context.log(ARBITRATOR, 'dies');
    this.#state = undefined;
    for (const each of this.#connections)
      this.#closeAtNode(each, 'connection closed by the arbitrator');
    this.#connections.clear();
  }

  /** Performs an effect of a node's quorum device client. */
  perform(daemon: ArbitratorClient, effect: ClientEffect): void {
    if (effect.kind === 'connect') this.#connect(daemon, effect.connection);
    else if (effect.kind === 'run-heuristics') this.#runHeuristics(daemon, effect);
    else
      for (const each of this.#connections) {
        if (each.daemon !== daemon || each.connection !== effect.connection) continue;
        if (effect.kind === 'send')
          this.#receive(each, this.#inTransit(each, 'arbitrator', effect.bytes));
        if (effect.kind === 'start-tls') this.#startTls(each);
        if (effect.kind === 'disconnect') this.#closeFromNode(each);
      }
  }

  /** Closes the connections of a daemon that has exited, as its kernel would. */
  closeConnections(daemon: ArbitratorClient): void {
    for (const each of this.#connections) if (each.daemon === daemon) this.#closeFromNode(each);
  }

  /** Resets the node's connections without a clean close, as a firewall in between might. */
  resetConnections(node: string): void {
    for (const each of [...this.#connections].filter(
      ({ daemon }) => daemon.machine.name === node,
    )) {
      this.#forget(each, false);
      this.#closeAtNode(each, 'connection reset');
    }
  }

  #runHeuristics(
    daemon: ArbitratorClient,
    { run, timeoutMs }: ClientEffect & { kind: 'run-heuristics' },
  ): void {
    const { random, name } = daemon.machine;
    const result = this.heuristics.get(name) ?? 'pass';
    const lengthMs =
      result === 'hang' ? timeoutMs : between(random, 5, result === 'slow' ? timeoutMs : 250);
    daemon.later(lengthMs, () => {
      daemon.input({
        kind: 'qdevice',
        input: { kind: 'heuristics', run, failure: HEURISTICS_FAILURES[result] },
      });
    });
  }

  #connect(daemon: ArbitratorClient, connection: number): void {
    const isConnected = (): boolean =>
      this.#hardware.isWorking(ARBITRATOR) &&
      this.#network.isConnected(daemon.machine.name, ARBITRATOR);
    this.#clients += 1;
    const opened: Connection = {
      ...{ daemon, connection, client: this.#clients, isOpenAtNode: true, held: [] },
      toArbitrator: new Stream(this.#context, isConnected),
      toNode: new Stream(this.#context, isConnected),
      reader: makeQdeviceFrameReader(FRAME_BYTES_MAX),
    };
    // A connection attempt over a path that is cut never completes. The client gives up after its timeout.
    if (!isConnected()) return;
    opened.toArbitrator.send(() => {
      if (this.#state === undefined) {
        this.#closeAtNode(opened, 'connection refused');
        return;
      }
      this.#connections.add(opened);
      this.#step({ kind: 'connected', client: opened.client });
      this.#sendToNode(opened, { kind: 'connected', connection });
    });
  }

  /** A handshake is one round trip, and the arbitrator can verify every certificate. */
  #startTls(connection: Connection): void {
    connection.toArbitrator.send(() => {
      if (!this.#connections.has(connection)) return;
      const commonName = connection.daemon.clusterName;
      this.#step({ kind: 'secured', client: connection.client, commonName });
      if (!this.#connections.has(connection)) return;
      this.#sendToNode(connection, { kind: 'secured', connection: connection.connection });
    });
  }

  #receive(connection: Connection, bytes: Uint8Array): void {
    connection.toArbitrator.send(() => {
      for (const frame of readQdeviceFrames(connection.reader, bytes)) {
        if (frame.kind === 'too-long' || !this.#connections.has(connection)) continue;
        const read = decodeQdeviceMessage(frame.type, frame.body);
        const { client, daemon } = connection;
        const requiresTls = this.enrolled.has(daemon.clusterName);
        if (read.ok) this.#step({ kind: 'message', client, message: read.value, requiresTls });
        else this.#step({ kind: 'bad-message', client, fault: read.fault });
      }
    });
  }

  #inTransit({ daemon }: Connection, to: Direction, bytes: Uint8Array): Uint8Array {
    const damage = this.damage.get(daemon.machine.name);
    if (damage?.to !== to) return bytes;
    this.damage.delete(daemon.machine.name);
    return damage.change(bytes);
  }

  #closeFromNode(connection: Connection): void {
    connection.isOpenAtNode = false;
    connection.toArbitrator.send(() => {
      this.#forget(connection, true);
    });
  }

  #forget(connection: Connection, isClean: boolean): void {
    if (this.#connections.delete(connection))
      this.#step({ kind: 'closed', client: connection.client, isClean });
  }

  #closeAtNode(connection: Connection, why: string): void {
    this.#sendToNode(connection, { kind: 'closed', connection: connection.connection, why });
  }

  #sendToNode(connection: Connection, input: ClientInput): void {
    connection.toNode.send(() => {
      if (connection.isOpenAtNode && connection.daemon.isAlive)
        connection.daemon.input({ kind: 'qdevice', input });
    });
  }

  #step(input: QnetdInput): void {
    const state = this.#state;
    if (state === undefined) return;
    const now = instant(this.#context.now());
    for (const effect of stepQnetd(state, input, now)) this.#performOwn(state, effect);
    checkArbitratorInvariants(state);
    this.#alarm.set(qnetdDeadline(state), now);
  }

  #performOwn(state: QnetdState, effect: QnetdEffect): void {
    if (effect.kind === 'store') this.#store(state, effect.version);
    else if (effect.kind === 'note') this.#context.log(ARBITRATOR, effect.text);
    else
      for (const each of [...this.#connections].filter(({ client }) => client === effect.client)) {
        if (effect.kind === 'send') this.#sendInOrder(state, each, effect);
        if (effect.kind !== 'close') continue;
        this.#connections.delete(each);
        this.#closeAtNode(each, 'connection closed by the arbitrator');
      }
  }

  #store(state: QnetdState, version: number): void {
    const { clusters } = qnetdRecords(state);
    this.#context.queue.after(between(this.#random, 1, this.storeMsMax ?? 30), () => {
      if (state !== this.#state || version <= state.storedVersion) return;
      this.#records = clusters;
      this.#step({ kind: 'stored', version });
      for (const connection of this.#connections)
        for (const each of connection.held.splice(0)) this.#sendInOrder(state, connection, each);
    });
  }

  #sendInOrder(state: QnetdState, connection: Connection, effect: Send): void {
    if ((effect.afterVersion ?? 0) > state.storedVersion || connection.held.length > 0) {
      connection.held.push(effect);
      return;
    }
    const bytes = this.#inTransit(connection, 'node', encodeQdeviceMessage(effect.message));
    this.#sendToNode(connection, { kind: 'received', connection: connection.connection, bytes });
  }
}
