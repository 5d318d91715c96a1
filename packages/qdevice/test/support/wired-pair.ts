/** Two clients and a server in virtual time, with a network that can delay or reset connections. */
import { instant, type NodeId, nodeId } from '@holdfast/base';
import {
  checkArbitratorInvariants,
  checkQdeviceClientInvariants,
  encodeQdeviceMessage,
  newQdeviceClient,
  type QdeviceCast,
  type QdeviceClientConfig,
  type QdeviceClientInput,
  type QdeviceClientState,
  qnetd,
  type QnetdClusterRecord,
  type QnetdEffect,
  type QnetdInput,
  qnetdRecords,
  type QnetdState,
  stepQdeviceClient,
  stepQnetd,
} from '@holdfast/qdevice';
import { CLIENT_CONFIG, messagesIn } from './client.ts';

const STEP_MS = 100;
const SERVER_CONFIG = { tls: 'unsupported', isClientCertRequired: false } as const;

export type WiredNode = {
  readonly state: QdeviceClientState;
  /** While true, all traffic in both directions is delayed, as with TCP. */
  isCut: boolean;
  /** Every change of the vote, with its time. */
  readonly casts: { readonly atMs: number; readonly cast: QdeviceCast }[];
  inFlight: (() => void)[];
  /** The number of messages and other events after which the node goes silent for good. */
  hopsLeft: number;
  /** The result of the node's heuristics, if it has any. */
  heuristicsFailure?: string | undefined;
};

export class WiredPair {
  nowMs = 0;
  /** While true, the server's records are not written, and messages that wait for them are held. */
  isDiskBroken = false;
  #unstored: (QnetdEffect & { kind: 'send' })[] = [];
  readonly nodes: WiredNode[] = [];
  #server: QnetdState | undefined = qnetd(SERVER_CONFIG, [], instant(0));
  #records: readonly QnetdClusterRecord[] = [];
  readonly #links = new Map<number, { node: WiredNode; connection: number }>();
  #lastClient = 0;

  add(self: number, changes: Partial<QdeviceClientConfig> = {}): WiredNode {
    const state = newQdeviceClient({ ...CLIENT_CONFIG, self: nodeId(self), ...changes }, self);
    state.hasFencing = true;
    const node: WiredNode = { state, isCut: false, casts: [], inFlight: [], hopsLeft: Infinity };
    this.nodes.push(node);
    return node;
  }

  ring(node: WiredNode, ringSeq: number, ids: readonly number[], yieldReason?: string): void {
    const members: NodeId[] = ids.map(nodeId);
    this.#toClient(node, { kind: 'membership', ringSeq, members, yieldReason });
  }

  /** Stops the server process; its connections are closed. */
  stopServer(): void {
    this.#unstored = [];
    this.#server = undefined;
    for (const client of [...this.#links.keys()]) this.#close(client);
  }

  startServer(): void {
    this.#server = qnetd(SERVER_CONFIG, this.#records, instant(this.nowMs));
  }

  run(ms: number): void {
    for (const end = this.nowMs + ms; this.nowMs < end;) {
      this.nowMs += STEP_MS;
      this.#toServer({ kind: 'tick' });
      for (const node of this.nodes) {
        if (node.state.ring !== undefined) this.#toClient(node, { kind: 'tick' });
        for (let hop = 0; hop < 100 && !node.isCut && node.inFlight.length > 0; hop += 1) {
          node.inFlight.shift()?.();
          node.hopsLeft -= 1;
          node.isCut = node.hopsLeft === 0;
        }
      }
    }
  }

  #toClient(node: WiredNode, input: QdeviceClientInput): void {
    const effects = stepQdeviceClient(node.state, input, instant(this.nowMs));
    checkQdeviceClientInvariants(node.state);
    for (const effect of effects) {
      if (effect.kind === 'vote') this.#count(node, effect.ringSeq, effect.cast);
      if (effect.kind === 'run-heuristics')
        node.inFlight.push(() => {
          const failure = node.heuristicsFailure;
          this.#toClient(node, { kind: 'heuristics', run: effect.run, failure });
        });
      if (effect.kind === 'connect')
        node.inFlight.push(() => {
          this.#accept(node, effect.connection);
        });
      if (effect.kind !== 'send' && effect.kind !== 'disconnect') continue;
      const client = [...this.#links].find(
        ([, link]) => link.node === node && link.connection === effect.connection,
      )?.[0];
      if (client === undefined) continue;
      const inputs: QnetdInput[] =
        effect.kind === 'send'
          ? messagesIn(effect.bytes).map((message) => ({ kind: 'message', client, message }))
          : [{ kind: 'closed', client, isClean: true }];
      node.inFlight.push(() => {
        for (const each of inputs) this.#toServer(each);
      });
    }
  }

  #count(node: WiredNode, ringSeq: number, cast: QdeviceCast): void {
    if (node.casts.at(-1)?.cast !== cast) node.casts.push({ atMs: this.nowMs, cast });
    const counted = cast === 'waiting' ? 'none' : cast;
    if (counted !== node.state.counted)
      this.#toClient(node, { kind: 'counted', ringSeq, cast: counted });
  }

  #accept(node: WiredNode, connection: number): void {
    if (connection !== node.state.connection) return;
    if (this.#server === undefined) {
      this.#toClient(node, { kind: 'closed', connection, why: 'connection refused' });
      return;
    }
    this.#lastClient += 1;
    this.#links.set(this.#lastClient, { node, connection });
    this.#toServer({ kind: 'connected', client: this.#lastClient });
    this.#toClient(node, { kind: 'connected', connection });
  }

  #toServer(input: QnetdInput): void {
    const server = this.#server;
    if (server === undefined) return;
    const effects = [...this.#unstored.splice(0), ...stepQnetd(server, input, instant(this.nowMs))];
    checkArbitratorInvariants(server);
    for (const effect of effects) {
      if (effect.kind === 'close') this.#close(effect.client);
      if (effect.kind !== 'send') continue;
      const isHeld = this.#unstored.some((held) => held.client === effect.client);
      if (isHeld || (effect.afterVersion ?? 0) > server.storedVersion) {
        this.#unstored.push(effect);
        continue;
      }
      const link = this.#links.get(effect.client);
      const bytes = encodeQdeviceMessage(effect.message);
      link?.node.inFlight.push(() => {
        this.#toClient(link.node, { kind: 'received', connection: link.connection, bytes });
      });
    }
    if (this.isDiskBroken || server.storedVersion === server.version) return;
    const { version, clusters } = qnetdRecords(server);
    this.#records = clusters;
    this.#toServer({ kind: 'stored', version });
  }

  #close(client: number): void {
    const link = this.#links.get(client);
    this.#links.delete(client);
    link?.node.inFlight.push(() => {
      this.#toClient(link.node, { kind: 'closed', connection: link.connection, why: 'closed' });
    });
  }
}

/** Returns the votes that the node has had since that time, in order. */
export function castsSince({ casts }: WiredNode, sinceMs: number): readonly QdeviceCast[] {
  const first = casts.findLastIndex(({ atMs }) => atMs <= sinceMs);
  return casts.slice(Math.max(0, first)).map(({ cast }) => cast);
}
