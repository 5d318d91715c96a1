/**
 * Simulates the paths between nodes, devices and the arbitrator. In addition to the failures of the wiring, each
 * direction of a path can be cut, or can lose, delay, duplicate and reorder datagrams.
 */
import type { Prng } from '@holdfast/base';
import type { Context } from '../core/context.ts';
import { between } from '../core/random.ts';
import type { Hardware } from './hardware.ts';

export type PathQuality = {
  /** Lost datagrams per thousand. */
  readonly lossPerMille: number;
  readonly duplicatePerMille: number;
  readonly delayMsMin: number;
  readonly delayMsMax: number;
};

export const GOOD_PATH: PathQuality = {
  lossPerMille: 0,
  duplicatePerMille: 0,
  delayMsMin: 1,
  delayMsMax: 2,
};

type Path = { quality: PathQuality; readonly cuts: Set<symbol>; readonly random: Prng };

export class Network {
  /** The number of datagrams that have been sent. */
  sent = 0;
  readonly #context: Context;
  readonly #hardware: Hardware;
  readonly #paths = new Map<string, Map<string, Path>>();

  constructor(context: Context, hardware: Hardware) {
    this.#context = context;
    this.#hardware = hardware;
  }

  /** Sends a datagram. `arrive` is called once for each copy that arrives. */
  send(from: string, to: string, link: number | undefined, arrive: () => void): void {
    const { quality, random } = this.#path(from, to);
    this.sent += 1;
    if (!this.isOpen(from, to, link) || random.chance(quality.lossPerMille, 1000)) return;
    this.#context.queue.after(this.drawDelayMs(from, to), arrive);
    if (random.chance(quality.duplicatePerMille, 1000))
      this.#context.queue.after(this.drawDelayMs(from, to), arrive);
  }

  drawDelayMs(from: string, to: string): number {
    const { quality, random } = this.#path(from, to);
    return between(random, quality.delayMsMin, quality.delayMsMax);
  }

  /** Returns true if traffic passes in this direction. Without `link`, any link counts. */
  isOpen(from: string, to: string, link?: number): boolean {
    return this.#path(from, to).cuts.size === 0 && this.#hardware.hasRoute(from, to, link);
  }

  /** Returns true if traffic passes in both directions. */
  isConnected(one: string, other: string): boolean {
    return this.isOpen(one, other) && this.isOpen(other, one);
  }

  /** Returns true if traffic passes in this direction without loss or delay. */
  isFlawless(from: string, to: string): boolean {
    return this.isOpen(from, to) && this.#path(from, to).quality === GOOD_PATH;
  }

  /** Drops all traffic in this direction, on every link. Without `lengthMs`, the cut lasts until `heal`. */
  cut(from: string, to: string, lengthMs?: number): void {
    const { cuts } = this.#path(from, to);
    const cut = Symbol('cut');
    cuts.add(cut);
    if (lengthMs !== undefined) this.#context.queue.after(lengthMs, () => cuts.delete(cut));
  }

  /** Cuts every path between different groups, in both directions. */
  partition(groups: readonly (readonly string[])[], lengthMs?: number): void {
    for (const group of groups) {
      const others = groups.filter((each) => each !== group).flat();
      for (const from of group) for (const to of others) this.cut(from, to, lengthMs);
    }
  }

  /** Ends all cuts between the given elements. */
  reconnect(names: readonly string[]): void {
    for (const from of names) for (const to of names) this.#path(from, to).cuts.clear();
  }

  setQuality(from: string, to: string, quality: PathQuality): void {
    this.#path(from, to).quality = quality;
  }

  heal(): void {
    for (const paths of this.#paths.values())
      for (const path of paths.values()) {
        path.cuts.clear();
        path.quality = GOOD_PATH;
      }
  }

  #path(from: string, to: string): Path {
    const found = this.#paths.get(from)?.get(to);
    if (found !== undefined) return found;
    const random = this.#context.random(`path ${from} ${to}`);
    const path: Path = { quality: GOOD_PATH, cuts: new Set(), random };
    this.#paths.set(from, (this.#paths.get(from) ?? new Map<string, Path>()).set(to, path));
    return path;
  }
}
