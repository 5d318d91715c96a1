/** Two simulated DRBD nodes and their link, in virtual time. */
import { instant, type Prng, prng } from '@holdfast/base';
import { loopLimit } from '@holdfast/base/test/loop-limit.js';
import {
  checkDrbdInvariants,
  bootDrbd,
  type CommandResult,
  type DeviceRequest,
  type DiskCondition,
  type DrbdConfig,
  type DrbdEffect,
  type DrbdInput,
  type DrbdMessage,
  type DrbdState,
  type FencingPolicy,
  type InjectedBug,
  type Metadata,
  nextDrbdDeadline,
  stepDrbd,
  synchronizedMetadata,
} from '@holdfast/simulated-drbd';
import type { StoryNode } from './stories.ts';

export type PairOptions = {
  readonly sizeBytes: number;
  readonly isSynchronized: boolean;
  readonly config?: Partial<DrbdConfig>;
  readonly seed?: number;
  readonly fencing?: FencingPolicy;
  readonly injectedBug?: InjectedBug | undefined;
};

export type VirtualNode = {
  readonly name: StoryNode;
  readonly image: Uint8Array;
  metadata: Metadata | undefined;
  /** Undefined while the node has no power. */
  state: DrbdState | undefined;
  /** The IDs of the fence-peer calls that have not exited. */
  fenceCalls: number[];
  /** The names of the handlers that were called since the node booted. */
  handlers: string[];
  /** The number of effects that the node executes before it loses power. */
  effectsLeft: number;
};

type InFlight = { readonly at: number; readonly to: VirtualNode; readonly message: DrbdMessage };

export class VirtualPair {
  readonly haone: VirtualNode;
  readonly hatwo: VirtualNode;
  readonly nodes: readonly VirtualNode[];
  readonly random: Prng;
  /** The results of commands and device requests by ID. A device request gives `done` or an error code. */
  readonly results = new Map<number, CommandResult | string>();
  now = 0;
  isLinkCut = false;
  /** Returns the delay of each copy of a message that the link delivers. */
  delays: (message: DrbdMessage) => readonly number[] = () => [1];
  /** Called after every step. */
  onStep: () => void = () => undefined;
  readonly #options: PairOptions;
  #fencing: FencingPolicy;
  #inFlight: InFlight[] = [];
  #requests = 0;

  constructor(options: PairOptions) {
    this.#options = options;
    this.#fencing = options.fencing ?? 'resource-and-stonith';
    this.random = prng(options.seed ?? 1);
    const metadata = options.isSynchronized ? synchronizedMetadata(this.random) : undefined;
    const create = (name: StoryNode): VirtualNode => ({
      ...{ name, metadata, image: new Uint8Array(options.sizeBytes), state: undefined },
      ...{ fenceCalls: [], handlers: [], effectsLeft: Infinity },
    });
    this.haone = create('haone');
    this.hatwo = create('hatwo');
    this.nodes = [this.haone, this.hatwo];
    for (const node of this.nodes) this.powerOn(node);
  }

  peerOf(node: VirtualNode): VirtualNode {
    return node === this.haone ? this.hatwo : this.haone;
  }

  powerOn(node: VirtualNode): void {
    const host = ({ name }: VirtualNode) => ({ name, address: '127.0.0.1', disk: '/dev/vdb' });
    node.state ??= bootDrbd({
      config: {
        ...{ resource: 'r0', port: 7788, local: host(node), peer: host(this.peerOf(node)) },
        ...{ fencing: this.#fencing, injectedBug: this.#options.injectedBug },
        ...this.#options.config,
      },
      image: node.image.slice(),
      metadata: node.metadata,
      random: this.random,
    });
  }

  powerOff(node: VirtualNode): void {
    node.state = undefined;
    node.fenceCalls = [];
    node.handlers = [];
    node.effectsLeft = Infinity;
  }

  configure(fencing: FencingPolicy): void {
    this.#fencing = fencing;
    for (const node of this.nodes) this.#step(node, { kind: 'configure', fencing });
  }

  /** The condition lasts until the node loses power. */
  setDisk(node: VirtualNode, condition: DiskCondition): void {
    this.#step(node, { kind: 'disk', condition });
  }

  /** Starts a command, and returns the ID of its result. */
  command(node: VirtualNode, line: string): number {
    const id = (this.#requests += 1);
    this.#step(node, { kind: 'command', id, args: line.split(' ') });
    return id;
  }

  /** Starts a device request, and returns the ID of its result. */
  device(node: VirtualNode, request: DeviceRequest): number {
    const id = (this.#requests += 1);
    this.#step(node, { kind: 'device', id, request });
    return id;
  }

  /** Lets all running fence-peer handlers of a node exit. */
  exitHandlers(node: VirtualNode, code: number): void {
    for (const id of node.fenceCalls.splice(0))
      this.#step(node, { kind: 'fence-peer-exited', id, code });
  }

  /** Delivers the messages and ticks that are due within `durationMs`. */
  advance(durationMs: number): void {
    const end = this.now + durationMs;
    const deadlineOf = ({ state }: VirtualNode): number =>
      (state && nextDrbdDeadline(state)) ?? Infinity;
    for (const count = loopLimit('the pair becomes idle'); ; count()) {
      const arrival = this.#inFlight[0]?.at ?? Infinity;
      const next = Math.min(arrival, ...this.nodes.map(deadlineOf));
      this.now = Math.max(this.now, Math.min(next, end));
      if (next > end) return;
      const due = next === arrival ? this.#inFlight.shift() : undefined;
      if (due === undefined) for (const node of this.nodes) this.#step(node, { kind: 'tick' });
      else if (!this.isLinkCut) this.#step(due.to, { kind: 'message', message: due.message });
    }
  }

  #step(node: VirtualNode, input: DrbdInput): void {
    if (node.state === undefined) return;
    const effects = stepDrbd(node.state, input, instant(this.now));
    checkDrbdInvariants(node.state);
    for (const effect of effects) {
      node.effectsLeft -= 1;
      if (node.effectsLeft < 0) {
        this.powerOff(node);
        break;
      }
      this.#execute(node, effect);
    }
    this.onStep();
  }

  #execute(node: VirtualNode, effect: DrbdEffect): void {
    switch (effect.kind) {
      case 'store-metadata':
        node.metadata = effect.metadata;
        break;
      case 'write-disk':
        node.image.set(effect.data, effect.offset);
        break;
      case 'send':
        for (const delay of this.delays(effect.message)) {
          const at = this.now + delay;
          const index = this.#inFlight.findLastIndex((each) => each.at <= at) + 1;
          this.#inFlight.splice(index, 0, { at, to: this.peerOf(node), message: effect.message });
        }
        break;
      case 'command-result':
        this.results.set(effect.id, effect.result);
        break;
      case 'device-result':
        this.results.set(effect.id, 'done');
        break;
      case 'device-error':
        this.results.set(effect.id, effect.code);
        break;
      case 'fence-peer':
        node.fenceCalls.push(effect.id);
        node.handlers.push(effect.kind);
        break;
      case 'after-resync-target':
        node.handlers.push(effect.kind);
        break;
      case 'log':
        break;
    }
  }
}
