/** Runs random commands, writes and faults on a pair, and checks that no acknowledged write is lost. */
import {
  BLOCK_BYTES,
  FENCE_PEER_EXIT,
  type FencingPolicy,
  type InjectedBug,
} from '@holdfast/simulated-drbd';
import { type VirtualNode, VirtualPair } from './virtual-pair.ts';

const BLOCKS = 4;
const ACTIONS = 150;
const COMMANDS = [
  ...['primary', 'primary', 'primary', 'primary', 'secondary', 'secondary'],
  ...['adjust', 'adjust', 'adjust', 'adjust', 'down', 'disconnect'],
];

export type RandomRun = {
  /** The first invariant that was violated. */
  readonly violation: string | undefined;
  readonly acknowledgedWrites: number;
  readonly isSplit: boolean;
};

export function runRandomFaults(
  seed: number,
  fencing: FencingPolicy,
  injectedBug?: InjectedBug,
): RandomRun {
  return new Scenario(seed, fencing, injectedBug).run();
}

function isInSync({ state }: VirtualNode): boolean {
  return state?.connection === 'Connected' && state.peerDisk === 'UpToDate';
}

/** Each write stores a serial number, so a block has lost a write if its number is lower than the acknowledged one. */
class Scenario {
  readonly #pair: VirtualPair;
  readonly #isFenced: boolean;
  readonly #pending = new Map<number, { readonly block: number; readonly serial: number }>();
  readonly #acknowledged = new Array<number>(BLOCKS).fill(0);
  #serial = 0;
  #acknowledgedWrites = 0;
  /** The node that the cluster's fencing constraint names. */
  #constraint: VirtualNode | undefined;
  #violation: string | undefined;

  constructor(seed: number, fencing: FencingPolicy, injectedBug: InjectedBug | undefined) {
    const sizeBytes = BLOCKS * BLOCK_BYTES;
    this.#pair = new VirtualPair({ seed, fencing, injectedBug, sizeBytes, isSynchronized: true });
    this.#isFenced = fencing !== 'dont-care';
    this.#pair.onStep = () => {
      this.#checkPrimaries();
    };
  }

  run(): RandomRun {
    const pair = this.#pair;
    const { random } = pair;
    const unreliable = [[], [1, 1], [1, 700], [40]];
    pair.delays = () => unreliable[random.below(200)] ?? [1];
    for (const node of pair.nodes) pair.command(node, 'drbdadm up r0');
    for (let action = 0; action < ACTIONS; action += 1) {
      this.#act(random.chance(1, 2) ? pair.haone : pair.hatwo);
      pair.advance([0, 0, 1, 1, 2, 5, 250, 1200][random.below(8)] ?? 0);
      this.#checkCopies();
    }
    const isSplit = this.#recover();
    return { violation: this.#violation, acknowledgedWrites: this.#acknowledgedWrites, isSplit };
  }

  #act(node: VirtualNode): void {
    const pair = this.#pair;
    const { random } = pair;
    const choice = random.below(100);
    if (choice < 35) this.#write(node);
    else if (choice < 62)
      pair.command(node, `drbdadm ${COMMANDS[random.below(COMMANDS.length)] ?? ''} r0`);
    else if (choice < 78) this.#runHandlers(node);
    else if (choice < 80) pair.powerOff(node);
    else if (choice < 83) node.effectsLeft = random.below(12);
    else if (choice < 90) pair.isLinkCut = random.chance(1, 3);
    else if (node.state === undefined) {
      pair.powerOn(node);
      pair.command(node, 'drbdadm up r0');
    }
  }

  #write(node: VirtualNode): void {
    const block = this.#pair.random.below(BLOCKS);
    const serial = (this.#serial += 1);
    const request = { offset: block * BLOCK_BYTES, data: Uint8Array.of(serial) };
    this.#pending.set(this.#pair.device(node, { kind: 'write', ...request }), { block, serial });
    this.#checkPrimaries();
  }

  #runHandlers(node: VirtualNode): void {
    if (this.#constraint === node && isInSync(node)) this.#constraint = undefined;
    if (node.fenceCalls.length === 0) return;
    this.#constraint ??= node;
    this.#pair.exitHandlers(node, this.#constraint === node ? FENCE_PEER_EXIT.outdated : 1);
  }

  #checkPrimaries(): void {
    for (const [id, { block, serial }] of this.#pending) {
      const result = this.#pair.results.get(id);
      if (result !== undefined) this.#pending.delete(id);
      if (result !== 'done') continue;
      this.#acknowledged[block] = Math.max(serial, this.#acknowledged[block] ?? 0);
      this.#acknowledgedWrites += 1;
    }
    if (!this.#isFenced) return;
    for (const node of this.#pair.nodes) {
      if (this.#canAcknowledge(node)) this.#checkWrites(node);
    }
  }

  /** Returns false for a primary that has not yet noticed that its peer has left, because its writes cannot complete. */
  #canAcknowledge(node: VirtualNode): boolean {
    const { state } = node;
    if (state?.role !== 'Primary' || state.isSuspended) return false;
    return (
      state.session === undefined ||
      state.session.peerNonce === this.#pair.peerOf(node).state?.nonce
    );
  }

  #checkWrites({ name, image }: VirtualNode): void {
    const lost = this.#acknowledged.find(
      (serial, block) => (image[block * BLOCK_BYTES] ?? 0) < serial,
    );
    if (lost !== undefined) this.#violation ??= `${name} lacks the acknowledged write ${lost}`;
  }

  #checkCopies(): void {
    const { nodes, haone, hatwo } = this.#pair;
    if (!nodes.every((node) => isInSync(node) && node.state?.writes.length === 0)) return;
    if (haone.state?.session?.peerNonce !== hatwo.state?.nonce) return;
    if (Buffer.compare(haone.image, hatwo.image) !== 0)
      this.#violation ??= 'the copies are reported as in sync, but differ';
  }

  /** Reboots both nodes with a reliable link. Returns true if they refuse to connect. */
  #recover(): boolean {
    const pair = this.#pair;
    pair.isLinkCut = false;
    pair.delays = () => [1];
    for (const node of pair.nodes) pair.powerOff(node);
    pair.advance(1000);
    for (const node of pair.nodes) pair.powerOn(node);
    for (const node of pair.nodes) pair.command(node, 'drbdadm up r0');
    pair.advance(1000);
    if (!pair.nodes.every(isInSync)) {
      if (this.#isFenced) this.#violation ??= 'the nodes do not reconnect';
      return true;
    }
    this.#checkCopies();
    for (const node of pair.nodes) this.#checkWrites(node);
    return false;
  }
}
