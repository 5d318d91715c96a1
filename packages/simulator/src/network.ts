/**
 * Simulates the network between nodes. Datagrams can be lost, delayed, duplicated or reordered, and each direction of
 * each link can be cut independently.
 */
import type { NodeId } from '@holdfast/base';
import { drawInSimulation, type SimulationContext } from './simulation-context.ts';

export type SimulatedLinkQuality = {
  /** Lost datagrams per thousand. */
  readonly lossPerMille: number;
  readonly duplicatePerMille: number;
  readonly delayMsMin: number;
  readonly delayMsMax: number;
};

const GOOD_LINK: SimulatedLinkQuality = {
  lossPerMille: 0,
  duplicatePerMille: 0,
  delayMsMin: 1,
  delayMsMax: 2,
};

type Link = { quality: SimulatedLinkQuality; cuts: number };

export class SimulatedNetwork {
  readonly #stage: SimulationContext;
  readonly #nodes: readonly NodeId[];
  readonly #deliver: (to: NodeId, bytes: Uint8Array) => void;
  readonly #links = new Map<string, Link>();
  /** Incremented by `heal` so that the scheduled end of an earlier cut is ignored. */
  #era = 0;
  sent = 0;

  constructor(
    stage: SimulationContext,
    nodes: readonly NodeId[],
    deliver: (to: NodeId, bytes: Uint8Array) => void,
  ) {
    this.#stage = stage;
    this.#nodes = nodes;
    this.#deliver = deliver;
  }

  send(from: NodeId, to: NodeId | 'all', bytes: Uint8Array): void {
    if (to !== 'all') {
      this.#sendOne(from, to, bytes);
      return;
    }
    for (const id of this.#nodes) if (id !== from) this.#sendOne(from, id, bytes);
  }

  /** Drops all traffic in this direction for `lengthMs`. */
  cut(from: NodeId, to: NodeId, lengthMs: number): void {
    const link = this.#link(from, to);
    const era = this.#era;
    link.cuts += 1;
    this.#stage.agenda.after(lengthMs, () => {
      if (era === this.#era) link.cuts -= 1;
    });
  }

  /** Cuts every link between different groups in both directions. */
  partition(groups: readonly (readonly NodeId[])[], lengthMs: number): void {
    for (const group of groups) {
      const others = this.#nodes.filter((id) => !group.includes(id));
      for (const from of group) for (const to of others) this.cut(from, to, lengthMs);
    }
  }

  degrade(from: NodeId, to: NodeId, quality: SimulatedLinkQuality): void {
    this.#link(from, to).quality = quality;
  }

  heal(): void {
    this.#era += 1;
    for (const link of this.#links.values()) {
      link.cuts = 0;
      link.quality = GOOD_LINK;
    }
  }

  isCut(from: NodeId, to: NodeId): boolean {
    return this.#link(from, to).cuts > 0;
  }

  #sendOne(from: NodeId, to: NodeId, bytes: Uint8Array): void {
    const { dice, agenda } = this.#stage;
    const { cuts, quality } = this.#link(from, to);
    this.sent += 1;
    if (cuts > 0 || dice.chance(quality.lossPerMille, 1000)) return;
    const copies = dice.chance(quality.duplicatePerMille, 1000) ? 2 : 1;
    for (let copy = 0; copy < copies; copy += 1) {
      agenda.after(drawInSimulation(dice, quality.delayMsMin, quality.delayMsMax), () => {
        this.#deliver(to, bytes);
      });
    }
  }

  #link(from: NodeId, to: NodeId): Link {
    const key = `${from}>${to}`;
    const found = this.#links.get(key);
    if (found !== undefined) return found;
    const made: Link = { quality: GOOD_LINK, cuts: 0 };
    this.#links.set(key, made);
    return made;
  }
}
