/** Generates random histories of a cluster and its arbitrator from a seed. */
import type { Prng } from '@holdfast/base';
import type { QdeviceAlgorithm, QdeviceMessage, QdeviceTieBreaker } from '#src/index.js';

export type DrawnStep =
  | { readonly kind: 'connect'; readonly client: number }
  | { readonly kind: 'close'; readonly client: number }
  | { readonly kind: 'say'; readonly client: number; readonly message: QdeviceMessage };

type Ring = {
  readonly id: { readonly nodeId: number; readonly seq: number };
  readonly members: readonly number[];
};

const HEARTBEAT_MS = 120000;

/** A randomly generated cluster. Each connection uses the ID of its node as its number. */
export class DrawnCluster {
  readonly #prng: Prng;
  readonly #name: string;
  readonly #algorithm: QdeviceAlgorithm;
  readonly #tieBreaker: QdeviceTieBreaker;
  readonly #ids: readonly number[];
  readonly #keeps: boolean;
  /** The heuristics result of each node. */
  readonly #heuristics = new Map<number, 'none' | 'pass' | 'fail'>();
  readonly #connected = new Set<number>();
  readonly #rings = new Map<number, Ring>();
  readonly #late = new Set<number>();
  #ringSeq = 1;
  #seq = 100;

  constructor(prng: Prng, name: string, algorithm: QdeviceAlgorithm) {
    this.#prng = prng;
    this.#name = name;
    this.#algorithm = algorithm;
    const sizes = algorithm === '2nodelms' ? [2] : [2, 2, 3, 4, 4];
    const size = this.#pick(sizes);
    this.#ids = Array.from({ length: size }, (_, index) => index + 1);
    // With `lms`, corosync-qnetd honors a named tie-breaker node only when that node itself sends the request.
    const isNamable = algorithm !== 'lms' || size === 2;
    this.#tieBreaker = this.#pick<QdeviceTieBreaker>([
      { mode: 'lowest' },
      { mode: 'highest' },
      isNamable ? { mode: 'node', nodeId: this.#pick(this.#ids) } : { mode: 'lowest' },
    ]);
    this.#keeps = this.#pick([true, false]);
    for (const id of this.#ids) this.#heuristics.set(id, this.#pick(['none', 'pass', 'fail']));
    this.#formRings([this.#ids]);
  }

  next(): readonly DrawnStep[] {
    const client = this.#pick(this.#ids);
    if (!this.#connected.has(client)) return this.#introduce(client);
    const dice = this.#prng.below(10);
    // corosync-qnetd counts a node that has just left toward its old partition. This makes no difference with two
    // nodes.
    if (dice === 0 && this.#ids.length === 2) {
      this.#connected.delete(client);
      return [{ kind: 'close', client }];
    }
    // corosync-qnetd applies a heuristics change to only some members of a partition. With two nodes, each partition
    // of a split has one member.
    if (dice === 1 && this.#ids.length === 2) {
      const heuristics = this.#pick(['pass', 'fail'] as const);
      this.#heuristics.set(client, heuristics);
      return [this.#say(client, { kind: 'heuristics-change', seq: ++this.#seq, heuristics })];
    }
    if (dice === 2 && this.#algorithm !== 'ffsplit') {
      return [this.#say(client, { kind: 'ask-for-vote', seq: ++this.#seq })];
    }
    if (dice === 3) return [this.#quorum(client)];
    // Memberships are reported one node at a time, so that some nodes know about a new ring and others do not.
    const [late] = this.#late;
    if (late !== undefined && this.#connected.has(late)) {
      this.#late.delete(late);
      return [this.#membership(late)];
    }
    this.#late.clear();
    this.#split();
    return [];
  }

  #pick<Item>(items: readonly Item[]): Item {
    const item = items[this.#prng.below(items.length)];
    if (item === undefined) throw new Error('nothing to pick from');
    return item;
  }

  #split(): void {
    const groups: [number[], number[]] = [[], []];
    for (const id of this.#ids) groups[this.#prng.below(2)]?.push(id);
    const isWhole = this.#prng.below(3) === 0;
    this.#formRings(isWhole ? [this.#ids] : groups.filter((group) => group.length > 0));
    const order = [...this.#ids].sort(() => this.#prng.below(2) - 0.5);
    for (const id of order) this.#late.add(id);
  }

  #formRings(groups: readonly (readonly number[])[]): void {
    this.#ringSeq += 4;
    for (const members of groups) {
      const id = { nodeId: Math.min(...members), seq: this.#ringSeq };
      for (const member of members) this.#rings.set(member, { id, members });
    }
  }

  #ring(client: number): Ring {
    const ring = this.#rings.get(client);
    if (!ring) throw new Error(`node ${client} has no ring`);
    return ring;
  }

  #say(client: number, message: QdeviceMessage): DrawnStep {
    return { kind: 'say', client, message };
  }

  #introduce(client: number): readonly DrawnStep[] {
    this.#connected.add(client);
    this.#late.delete(client);
    const seq = ++this.#seq;
    return [
      { kind: 'connect', client },
      this.#say(client, { kind: 'preinit', seq, clusterName: this.#name }),
      this.#say(client, {
        kind: 'init',
        seq,
        nodeId: client,
        algorithm: this.#algorithm,
        heartbeatMs: HEARTBEAT_MS,
        tieBreaker: this.#tieBreaker,
        ringId: this.#ring(client).id,
      }),
      this.#say(client, { kind: 'set-option', seq, keepsActivePartition: this.#keeps }),
      this.#say(client, {
        kind: 'node-list',
        seq,
        listType: 'initial-config',
        nodes: this.#ids.map((nodeId) => ({ nodeId })),
      }),
      this.#membership(client),
      this.#quorum(client),
    ];
  }

  #membership(client: number): DrawnStep {
    const { id, members } = this.#ring(client);
    const heuristics = this.#heuristics.get(client) ?? 'none';
    return this.#say(client, {
      kind: 'node-list',
      seq: ++this.#seq,
      listType: 'membership',
      ringId: id,
      nodes: members.map((nodeId) => ({ nodeId })),
      ...(heuristics === 'none' ? {} : { heuristics }),
    });
  }

  #quorum(client: number): DrawnStep {
    return this.#say(client, {
      kind: 'node-list',
      seq: ++this.#seq,
      listType: 'quorum',
      isQuorate: this.#pick([true, false]),
      nodes: this.#ring(client).members.map((nodeId) => ({ nodeId, state: 'member' })),
    });
  }
}
