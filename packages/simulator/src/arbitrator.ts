/** Simulates the arbitrator: its machine, its disk, and a connection to each node. */
import { instant, type NodeId, nodeId } from '@holdfast/base';
import type { NodeEffect } from '@holdfast/node';
import {
  decodeQdeviceMessage,
  encodeQdeviceMessage,
  makeQdeviceFrameReader,
  type QdeviceFrameReader,
  type QdeviceMessage,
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
import { SimulatedHeuristics } from './arbitrator-heuristics.ts';
import { SimulatedStream } from './arbitrator-stream.ts';
import type { SimulatedDaemon, SimulatedHostFace } from './host-face.ts';
import type { SimulatedHostIdentity } from './host-setup.ts';
import type { SimulatedNetwork } from './network.ts';
import { type PlantedVotes, plantVote } from './planted-votes.ts';
import { drawInSimulation, recordEvent, type SimulationContext } from './simulation-context.ts';

/** The arbitrator's ID in the simulated network. No node uses it. */
export const ARBITRATOR_ID: NodeId = nodeId(1000);

type Peer = {
  readonly host: SimulatedHostFace;
  readonly daemon: SimulatedDaemon;
  readonly connection: number;
  readonly client: number;
  readonly stream: SimulatedStream;
  readonly reader: QdeviceFrameReader;
  /** Whether the last vote sent to this peer was an ACK. */
  hasVote: boolean;
  isOpenAtNode: boolean;
  isOpenHere: boolean;
  /** Messages waiting for a disk write to complete. */
  readonly held: (QnetdEffect & { kind: 'send' })[];
};

type ConnectionEffect = (NodeEffect & { kind: 'qdevice' })['effect'];

type Surroundings = {
  readonly stage: SimulationContext;
  readonly network: SimulatedNetwork;
  readonly plant: PlantedVotes;
  readonly hostOf: (id: number) => SimulatedHostFace | undefined;
};

export class SimulatedArbitrator {
  readonly heuristics = new SimulatedHeuristics();
  readonly #stage: SimulationContext;
  readonly #network: SimulatedNetwork;
  readonly #plant: PlantedVotes;
  readonly #hostOf: Surroundings['hostOf'];
  #state: QnetdState | undefined;
  #records: readonly QnetdClusterRecord[] = [];
  #peers: Peer[] = [];
  #clients = 0;
  #life = 0;
  #wakeAt: number | undefined;

  constructor({ stage, network, plant, hostOf }: Surroundings) {
    this.#stage = stage;
    this.#network = network;
    this.#plant = plant;
    this.#hostOf = hostOf;
    this.start();
  }

  start(): void {
    if (this.#state !== undefined) return;
    this.#life += 1;
    this.#wakeAt = undefined;
    const records = this.#plant === 'forgotten-votes' ? [] : this.#records;
    const config = { tls: 'unsupported', isClientCertRequired: false } as const;
    this.#state = qnetd(config, records, instant(this.#stage.agenda.now()));
    this.#arm();
  }

  /** Kills the arbitrator process. Nodes notice only if their link to its host is up. */
  crash(): void {
    if (this.#state === undefined) return;
    this.#tell('dies');
    this.#state = undefined;
    for (const peer of this.#peers) this.#endAtNode(peer, 'connection closed by the arbitrator');
    this.#peers = [];
  }

  /** Performs an effect of a node's quorum device client. */
  carryOut({ id }: SimulatedHostIdentity, effect: ConnectionEffect): void {
    const host = this.#hostOf(id);
    if (host?.daemon === undefined) return;
    switch (effect.kind) {
      case 'connect':
        this.#connect(host, host.daemon, effect.connection);
        return;
      case 'send':
        this.#fromNode(host, effect.connection, effect.bytes);
        return;
      case 'disconnect':
        this.#closeFromNode(host, effect.connection);
        return;
      case 'run-heuristics':
        this.heuristics.run(host, effect);
        return;
      case 'start-tls':
        return;
    }
  }

  /** Closes the connections of a daemon that has exited, as its kernel would. */
  daemonEnded({ id }: SimulatedHostIdentity): void {
    for (const { host, connection } of this.#peers.filter((peer) => peer.host.id === id))
      this.#closeFromNode(host, connection);
  }

  #tell(text: string): void {
    recordEvent(this.#stage, 'arbitrator', text);
  }

  #connect(host: SimulatedHostFace, daemon: SimulatedDaemon, connection: number): void {
    const isCut = (): boolean =>
      this.#network.isCut(host.id, ARBITRATOR_ID) || this.#network.isCut(ARBITRATOR_ID, host.id);
    this.#clients += 1;
    const peer: Peer = {
      host,
      daemon,
      connection,
      client: this.#clients,
      stream: new SimulatedStream(this.#stage, isCut),
      reader: makeQdeviceFrameReader(32_768),
      hasVote: false,
      isOpenAtNode: true,
      isOpenHere: false,
      held: [],
    };
    peer.stream.send('arbitrator', () => {
      if (this.#state === undefined) {
        this.#endAtNode(peer, 'connection refused');
        return;
      }
      peer.isOpenHere = true;
      this.#peers.push(peer);
      this.#take({ kind: 'connected', client: peer.client });
      this.#toNode(peer, { kind: 'connected', connection });
    });
  }

  #peerOf(host: SimulatedHostFace, connection: number): Peer | undefined {
    return this.#peers.find((peer) => peer.host === host && peer.connection === connection);
  }

  #fromNode(host: SimulatedHostFace, connection: number, bytes: Uint8Array): void {
    const peer = this.#peerOf(host, connection);
    peer?.stream.send('arbitrator', () => {
      if (!peer.isOpenHere || this.#state === undefined) return;
      for (const frame of readQdeviceFrames(peer.reader, bytes)) {
        if (frame.kind === 'too-long') continue;
        const read = decodeQdeviceMessage(frame.type, frame.body);
        if (read.ok) this.#onMessage(peer, read.value);
      }
    });
  }

  #onMessage(peer: Peer, message: QdeviceMessage): void {
    const isPlanted = this.#plant === 'old-ring-vote' && peer.hasVote;
    if (isPlanted && message.kind === 'node-list' && message.ringId !== undefined) {
      const vote = { kind: 'vote-info', seq: 0, vote: 'ack', ringId: message.ringId } as const;
      this.#sendToNode(peer, vote);
    }
    if (message.kind === 'vote-info-reply' && message.seq === 0) return;
    this.#take({ kind: 'message', client: peer.client, message });
  }

  #closeFromNode(host: SimulatedHostFace, connection: number): void {
    const peer = this.#peerOf(host, connection);
    if (peer === undefined) return;
    peer.isOpenAtNode = false;
    peer.stream.send('arbitrator', () => {
      this.#forget(peer, true);
    });
  }

  /**
   * Resets the node's connections without a clean close, as if the node or a device in the network had dropped them.
   */
  breakConnections(host: SimulatedHostFace): void {
    for (const peer of this.#peers.filter((each) => each.host === host)) {
      this.#forget(peer, false);
      this.#endAtNode(peer, 'connection reset');
    }
  }

  #forget(peer: Peer, isClean: boolean): void {
    if (!peer.isOpenHere) return;
    peer.isOpenHere = false;
    this.#peers = this.#peers.filter((each) => each !== peer);
    this.#take({ kind: 'closed', client: peer.client, isClean });
  }

  #endAtNode(peer: Peer, why: string): void {
    this.#toNode(peer, { kind: 'closed', connection: peer.connection, why });
  }

  #toNode(peer: Peer, input: Parameters<typeof tellNode>[1]): void {
    peer.stream.send('node', () => {
      tellNode(peer, input);
    });
  }

  #take(input: QnetdInput): void {
    const state = this.#state;
    if (state === undefined) return;
    const now = instant(this.#stage.agenda.now());
    for (const effect of stepQnetd(state, input, now)) this.#carryOutHere(state, effect);
    this.#arm();
  }

  #carryOutHere(state: QnetdState, effect: QnetdEffect): void {
    switch (effect.kind) {
      case 'send':
        this.#sendInTurn(state, effect);
        return;
      case 'close': {
        const peer = this.#peers.find(({ client }) => client === effect.client);
        if (peer === undefined) return;
        peer.isOpenHere = false;
        this.#peers = this.#peers.filter((each) => each !== peer);
        this.#endAtNode(peer, 'connection closed by the arbitrator');
        return;
      }
      case 'store':
        this.#store(state, effect.version);
        return;
      case 'note':
        this.#tell(effect.text);
        return;
      case 'start-tls':
        return;
    }
  }

  #store(state: QnetdState, version: number): void {
    const { clusters } = qnetdRecords(state);
    this.#stage.agenda.after(drawInSimulation(this.#stage.dice, 1, 30), () => {
      if (state !== this.#state) return;
      this.#records = clusters;
      this.#take({ kind: 'stored', version });
      for (const peer of this.#peers) {
        const held = peer.held.splice(0);
        for (const each of held) this.#sendInTurn(state, each);
      }
    });
  }

  #sendInTurn(state: QnetdState, effect: QnetdEffect & { kind: 'send' }): void {
    const peer = this.#peers.find(({ client }) => client === effect.client);
    if (peer === undefined) return;
    const mustWait = (effect.afterVersion ?? 0) > state.storedVersion;
    if (mustWait || peer.held.length > 0) peer.held.push(effect);
    else this.#sendToNode(peer, plantVote(this.#plant, effect.message));
  }

  #sendToNode(peer: Peer, message: QdeviceMessage): void {
    if ('vote' in message && (message.vote === 'ack' || message.vote === 'nack'))
      peer.hasVote = message.vote === 'ack';
    const bytes = encodeQdeviceMessage(message);
    this.#toNode(peer, { kind: 'received', connection: peer.connection, bytes });
  }

  #arm(): void {
    const due = this.#state && qnetdDeadline(this.#state);
    if (due === undefined) return;
    const { agenda } = this.#stage;
    const at = Math.max(agenda.now(), Math.ceil(due));
    if (this.#wakeAt !== undefined && this.#wakeAt <= at && this.#wakeAt > agenda.now()) return;
    this.#wakeAt = at;
    const life = this.#life;
    agenda.at(at, () => {
      if (this.#wakeAt !== at || life !== this.#life) return;
      this.#wakeAt = undefined;
      this.#take({ kind: 'tick' });
    });
  }
}

/** Delivers an input to the node. The input is dropped if the daemon has exited and delayed if the host is frozen. */
function tellNode(
  { host, daemon, isOpenAtNode }: Peer,
  input: Extract<Parameters<SimulatedHostFace['nodeInput']>[0], { kind: 'qdevice' }>['input'],
): void {
  if (host.daemon !== daemon || !isOpenAtNode) return;
  host.laterInDaemonNow(() => {
    host.nodeInput({ kind: 'qdevice', input });
  });
}
