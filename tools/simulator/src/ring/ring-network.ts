/**
 * A network that randomly loses, duplicates, delays and reorders datagrams, and that can be partitioned or cut in one
 * direction.
 */
import type { NodeId, Prng } from '@holdfast/base';
import type { EventQueue } from '@holdfast/world';

/** Maximum extra delay of a reordered datagram, in ms. */
const LATE_MS_MAX = 60;

type Weather = {
  lossPercent: number;
  doublePercent: number;
  latePercent: number;
  /** Upper bound of the normal latency in ms. The lower bound is 0.1 ms. */
  delayMsMax: number;
};

export const CALM_NETWORK: Readonly<Weather> = {
  lossPercent: 0,
  doublePercent: 0,
  latePercent: 0,
  delayMsMax: 1,
};

type Arrive = (to: NodeId, bytes: Uint8Array) => void;

/** Offset of the byte that holds the frame's kind. See the ring's codec. */
const KIND_AT = 3;
const MCAST = 0;

export class SimulatedRingNetwork {
  weather: Weather = { ...CALM_NETWORK };
  sent = 0;
  /** Directed links that are cut, encoded as `from * 1000 + to`. */
  readonly #cuts = new Set<number>();
  /** Nodes that receive tokens and joins but almost no multicast messages. */
  readonly #deaf = new Set<NodeId>();
  readonly #agenda: EventQueue;
  readonly #dice: Prng;
  readonly #arrive: Arrive;

  constructor(agenda: EventQueue, dice: Prng, arrive: Arrive) {
    this.#agenda = agenda;
    this.#dice = dice;
    this.#arrive = arrive;
  }

  post(from: NodeId, to: NodeId, bytes: Uint8Array): void {
    this.sent += 1;
    if (this.#cuts.has(from * 1000 + to)) return;
    const { lossPercent, doublePercent } = this.weather;
    if (this.#deaf.has(to) && bytes[KIND_AT] === MCAST && !this.#dice.chance(1, 20)) return;
    const copies = doublePercent > 0 && this.#dice.chance(doublePercent, 100) ? 2 : 1;
    for (let copy = 0; copy < copies; copy += 1) {
      if (lossPercent > 0 && this.#dice.chance(lossPercent, 100)) continue;
      this.#agenda.after(this.#delayMs(), () => {
        this.#arrive(to, bytes);
      });
    }
  }

  #delayMs(): number {
    const { delayMsMax, latePercent } = this.weather;
    const usual = 0.1 + this.#dice.below(Math.max(1, delayMsMax * 10)) / 10;
    const isLate = latePercent > 0 && this.#dice.chance(latePercent, 100);
    return isLate ? usual + this.#dice.below(LATE_MS_MAX) : usual;
  }

  cut(from: NodeId, to: NodeId): void {
    this.#cuts.add(from * 1000 + to);
  }

  deafen(node: NodeId): void {
    this.#deaf.add(node);
  }

  /** Partitions the network into the given groups. */
  part(groups: readonly (readonly NodeId[])[]): void {
    this.mend();
    groups.forEach((side, index) => {
      for (const other of groups.slice(index + 1)) {
        for (const a of side) {
          for (const b of other) {
            this.cut(a, b);
            this.cut(b, a);
          }
        }
      }
    });
  }

  /** Repairs all cuts. Loss, delay and duplication are unchanged. */
  mend(): void {
    this.#cuts.clear();
    this.#deaf.clear();
  }
}
