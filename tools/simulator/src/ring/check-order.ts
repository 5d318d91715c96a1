/**
 * Checks the messages delivered to each incarnation for extended virtual synchrony (T9.4–T9.6, T9.14–T9.22 of the
 * specification): there is a single order without gaps or duplicates, and every member has every safe message.
 */
import type { NodeId } from '@holdfast/base';
import type { RingMembership, RingEffect } from '@holdfast/totem';
import {
  type SimulatedIncarnation,
  simulatedIncarnationName as nameOf,
  type RingViolationReporter,
  countSimulatedWaitingPayloads,
} from './node-incarnation.ts';
import { decodeSimulatedPayload, simulatedPayloadKey, type SimulatedPayload } from './message.ts';

type Delivered = RingEffect & { readonly kind: 'delivered' };

type Ring = {
  readonly name: string;
  /** Index among all rings of this simulation. */
  readonly number: number;
  readonly seq: number;
  readonly members: readonly NodeId[];
  /** The longest message sequence that any member delivered in the regular membership. */
  readonly order: number[];
  /** Safe payloads that any member delivered in the regular membership. */
  readonly safe: Set<number>;
  /** For each successor ring, the incarnations that moved to that ring and the messages they had delivered. */
  readonly exits: Map<string, Exit>;
};

/** Upper bound on the sequence numbers of a simulated ring. */
const SEQS = 2 ** 30;

type Exit = {
  readonly who: string;
  readonly together: string;
  readonly regular: number;
  readonly transitional: readonly number[];
};

/** The delivery progress of one incarnation. */
type Place = {
  ring: Ring | undefined;
  regular: number;
  /**
   * Payloads delivered since the transitional membership, or undefined if that membership has not been delivered yet.
   */
  transitional: number[] | undefined;
  together: readonly NodeId[];
  readonly seen: Set<number>;
  /** Number of the newest payload from each sending incarnation, used to check FIFO order. */
  readonly newest: Map<number, number>;
  /** The rings that the incarnation committed to, and the payloads delivered in each ring that it installed. */
  readonly promised: Set<string>;
  readonly handed: Map<string, Set<number>>;
  readonly finished: Set<string>;
};

export class RingOrderChecker {
  readonly #report: RingViolationReporter;
  readonly #rings = new Map<string, Ring>();
  readonly #places = new Map<number, Place>();
  readonly #lives = new Map<number, SimulatedIncarnation>();
  /** The ring and sequence number of each payload, which must be the same for all receivers. */
  readonly #positions = new Map<number, number>();
  readonly #said = new Map<number, { readonly isSafe: boolean; readonly bytes: number }>();
  delivered = 0;

  constructor(report: RingViolationReporter) {
    this.#report = report;
  }

  born(life: SimulatedIncarnation): void {
    this.#lives.set(life.number, life);
    this.#places.set(life.number, {
      ring: undefined,
      regular: 0,
      transitional: undefined,
      together: [],
      seen: new Set(),
      newest: new Map(),
      promised: new Set(),
      handed: new Map(),
      finished: new Set(),
    });
  }

  said(life: SimulatedIncarnation, what: { number: number; isSafe: boolean; bytes: number }): void {
    const key = simulatedPayloadKey({ ...what, life: life.number, afterRing: 0, afterSeq: 0 });
    this.#said.set(key, what);
  }

  /**
   * Records that the incarnation has committed to a ring. Messages may be considered safe with respect to this member
   * even before it installs the ring.
   */
  promised(life: SimulatedIncarnation, ring: string): void {
    this.#places.get(life.number)?.promised.add(ring);
  }

  take(life: SimulatedIncarnation, effect: RingEffect, waitingBefore: number): void {
    const place = this.#places.get(life.number);
    if (place === undefined) return;
    if (effect.kind === 'delivered') this.#onDelivered(life, place, effect);
    else if (effect.kind === 'transitional') this.#onTransitional(life, place, effect);
    else if (effect.kind === 'regular') this.#onRegular(life, place, effect, waitingBefore);
  }

  #onDelivered(
    life: SimulatedIncarnation,
    place: Place,
    { from, payload, seq = 0 }: Delivered,
  ): void {
    this.delivered += 1;
    const said = decodeSimulatedPayload(payload);
    const { ring } = place;
    if (said === undefined || ring === undefined) {
      this.#report('T9.17', `${nameOf(life)} received ${payload.length} bytes that no node sent`);
      return;
    }
    const key = simulatedPayloadKey(said);
    this.#checkOrigin(life, from, said, key);
    if (place.seen.has(key)) this.#report('T9.16', `${nameOf(life)} received ${word(said)} twice`);
    place.seen.add(key);
    this.#checkPlace(life, ring, said, seq);
    const newest = place.newest.get(said.life) ?? 0;
    if (said.number <= newest)
      this.#report('T9.18', `${nameOf(life)} received ${word(said)} after payload ${newest}`);
    place.newest.set(said.life, said.number);
    place.handed.get(ring.name)?.add(key);
    if (place.transitional === undefined) this.#inRegular(life, place, ring, said);
    else place.transitional.push(key);
    if (said.life === life.number) life.deliveredOwn += 1;
    life.lastRing = ring.seq;
    life.lastSeq = seq;
  }

  #checkOrigin(
    life: SimulatedIncarnation,
    from: NodeId,
    said: SimulatedPayload,
    key: number,
  ): void {
    const known = this.#said.get(key);
    const speaker = this.#lives.get(said.life);
    if (known === undefined || known.bytes > said.bytes || speaker?.id !== from)
      this.#report('T9.17', `${nameOf(life)}: ${word(said)} was not sent by node ${from}`);
  }

  /**
   * Checks that a payload has the same position on all members and is ordered after every message that its sender had
   * delivered before sending it (T9.13, T9.15, T9.21).
   */
  #checkPlace(life: SimulatedIncarnation, ring: Ring, said: SimulatedPayload, seq: number): void {
    const position = ring.number * SEQS + seq;
    const key = simulatedPayloadKey(said);
    const known = this.#positions.get(key);
    if (known === undefined) this.#positions.set(key, position);
    else if (known !== position)
      this.#report(
        'T9.15',
        `${nameOf(life)}: ${word(said)} is at position ${seq} of ring ${ring.name}, but at a different position on another node`,
      );
    const isAfter =
      ring.seq > said.afterRing || (ring.seq === said.afterRing && seq > said.afterSeq);
    if (!isAfter)
      this.#report(
        'T9.21',
        `${nameOf(life)}: ${word(said)} at position ${seq} of ring ${ring.name} precedes a message that it depends on`,
      );
  }

  #inRegular(life: SimulatedIncarnation, place: Place, ring: Ring, said: SimulatedPayload): void {
    const key = simulatedPayloadKey(said);
    const expected = ring.order[place.regular];
    if (expected === undefined) ring.order.push(key);
    else if (expected !== key) {
      const text = `${nameOf(life)}: delivery ${place.regular} of ring ${ring.name} is ${word(said)}, but another node delivered a different payload`;
      this.#report('T9.14', text);
    }
    place.regular += 1;
    if (said.isSafe) ring.safe.add(key);
  }

  #onTransitional(
    life: SimulatedIncarnation,
    place: Place,
    { members, ringId }: RingMembership,
  ): void {
    const { ring } = place;
    if (ring === undefined || place.transitional !== undefined) {
      this.#report('T9.5', `${nameOf(life)}: unexpected transitional membership`);
      return;
    }
    place.transitional = [];
    place.together = members;
    const outside = members.filter((id) => !ring.members.includes(id));
    if (outside.length > 0 || !members.includes(life.id))
      this.#report(
        'T9.5',
        `${nameOf(life)}: transitional membership ${members.join()} does not match ring ${ring.name} with members ${ring.members.join()}`,
      );
    if (ringId.seq <= ring.seq)
      this.#report(
        'T9.3',
        `${nameOf(life)}: ring sequence ${ringId.seq} is not greater than ${ring.seq}`,
      );
  }

  #onRegular(
    life: SimulatedIncarnation,
    place: Place,
    { ringId, members }: RingMembership,
    waitingBefore: number,
  ): void {
    const name = `${ringId.representative}.${ringId.seq}`;
    if (place.ring !== undefined) this.#finish(life, place, place.ring, { name, members });
    // A single step may send messages, install a single-node ring, and then send more.
    const sent = life.said - waitingBefore;
    if (
      life.deliveredOwn < sent ||
      life.deliveredOwn > life.said - countSimulatedWaitingPayloads(life)
    ) {
      const text = `${nameOf(life)} enters ring ${name} after sending ${sent} payloads but delivering ${life.deliveredOwn} of its own`;
      this.#report('T9.20', text);
    }
    if (!members.includes(life.id) || members[0] !== ringId.representative)
      this.#report('T9.2', `${nameOf(life)}: ring ${name} has invalid members ${members.join()}`);
    const ring = this.#rings.get(name) ?? {
      name,
      number: this.#rings.size,
      seq: ringId.seq,
      members,
      order: [],
      safe: new Set(),
      exits: new Map(),
    };
    this.#rings.set(name, ring);
    if (ring.members.join() !== members.join())
      this.#report(
        'T9.4',
        `ring ${name} has members ${ring.members.join()}, but ${nameOf(life)} sees ${members.join()}`,
      );
    place.ring = ring;
    place.regular = 0;
    place.transitional = undefined;
    place.handed.set(name, new Set());
  }

  /**
   * Checks that nodes that move to the next ring together delivered the same messages in the same order (T9.6, T9.19,
   * T9.24).
   */
  #finish(
    life: SimulatedIncarnation,
    place: Place,
    ring: Ring,
    next: { readonly name: string; readonly members: readonly NodeId[] },
  ): void {
    place.finished.add(ring.name);
    const { transitional, together } = place;
    if (transitional === undefined) {
      this.#report(
        'T9.5',
        `${nameOf(life)} moves from ring ${ring.name} to ${next.name} without a transitional membership`,
      );
      return;
    }
    if (together.some((id) => !next.members.includes(id)))
      this.#report(
        'T9.5',
        `${nameOf(life)}: transitional membership ${together.join()} is not a subset of ring ${next.name} with members ${next.members.join()}`,
      );
    const exit: Exit = {
      who: nameOf(life),
      together: together.join(),
      regular: place.regular,
      transitional,
    };
    const key = `${next.name}:${exit.together}`;
    for (const [other, known] of ring.exits) {
      if (
        other.startsWith(`${next.name}:`) &&
        other !== key &&
        known.together.split(',').includes(`${life.id}`)
      )
        this.#report(
          'T9.6',
          `${known.who} has transitional membership ${known.together}, but ${nameOf(life)} has ${exit.together}`,
        );
    }
    const known = ring.exits.get(key);
    if (known === undefined) ring.exits.set(key, exit);
    else this.#compare(ring.name, known, exit);
  }

  #compare(ring: string, a: Exit, b: Exit): void {
    if (a.regular === b.regular && a.transitional.join() === b.transitional.join()) return;
    const text = `${a.who} and ${b.who} leave ring ${ring} together but delivered different messages (${a.regular}+${a.transitional.length} and ${b.regular}+${b.transitional.length})`;
    this.#report('T9.19', text);
  }

  /**
   * Checks that every running member has each message that any member delivered as safe (T9.22). Call this once the
   * ring is idle.
   */
  atEnd(): void {
    for (const ring of this.#rings.values()) {
      if (ring.safe.size === 0) continue;
      for (const [number, place] of this.#places) {
        const life = this.#lives.get(number);
        if (life !== undefined) this.#checkSafe(ring, life, place);
      }
    }
  }

  #checkSafe(ring: Ring, life: SimulatedIncarnation, place: Place): void {
    const handed = place.handed.get(ring.name);
    if (handed === undefined && !place.promised.has(ring.name)) return;
    // An incarnation that exited while in this ring is not required to have all messages.
    if ((life.isDead || life.hasLeft) && !this.#hasGoneOn(ring, place)) return;
    const missing = [...ring.safe].filter((key) => handed?.has(key) !== true);
    if (missing.length > 0) {
      const text = `${nameOf(life)} is missing ${missing.length} messages of ring ${ring.name} that other members delivered as safe`;
      this.#report('T9.22', text);
    }
  }

  #hasGoneOn(ring: Ring, place: Place): boolean {
    if (place.finished.has(ring.name)) return true;
    return place.ring !== undefined && place.ring.seq > ring.seq;
  }

  /** Returns the current ring of an incarnation, or undefined before its first ring. */
  ringOf(
    life: SimulatedIncarnation,
  ): { readonly name: string; readonly members: readonly NodeId[] } | undefined {
    return this.#places.get(life.number)?.ring;
  }

  hasHeard(life: SimulatedIncarnation, key: number): boolean {
    return this.#places.get(life.number)?.seen.has(key) === true;
  }
}

function word({ life, number, isSafe }: SimulatedPayload): string {
  return `${isSafe ? 'safe ' : ''}payload ${number} of incarnation ${life}`;
}
