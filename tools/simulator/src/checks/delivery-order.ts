/**
 * Checks total delivery order (extended virtual synchrony). Members of a ring must deliver prefixes of the same
 * message sequence. Members that move to the next ring together must have delivered the same messages.
 */
import type { RingMembership } from '@holdfast/totem';
import type { World } from '@holdfast/world';

type Position = { ring: string; count: number; hash: number; isTransitional: boolean };

type Member = { readonly name: string; readonly id: number };

export function watchDeliveryOrder(world: World): void {
  const checker = new DeliveryOrderChecker(world);
  world.on('daemon-started', ({ node }) => {
    checker.forget(world.host(node));
  });
  world.on('delivered', ({ node, from, payload }) => {
    checker.delivered(world.host(node), from, payload);
  });
  world.on('membership', ({ node, membership }) => {
    checker.membership(world.host(node), membership);
  });
}

class DeliveryOrderChecker {
  readonly #world: World;
  readonly #positions = new Map<string, Position>();
  /** Hashes of the messages delivered in each ring before a transitional membership, in order. */
  readonly #sequences = new Map<string, number[]>();
  /** Final delivery position of the nodes that moved together from one ring to another. */
  readonly #ends = new Map<
    string,
    { readonly count: number; readonly hash: number; readonly who: string }
  >();

  constructor(world: World) {
    this.#world = world;
  }

  delivered(host: Member, from: number, payload: Uint8Array): void {
    const position = this.#positions.get(host.name);
    if (position === undefined) {
      this.#world.report(
        'delivery-order',
        `${host.name} delivered a message before joining a ring`,
      );
      return;
    }
    const hash = hashOf(from, payload);
    this.#world.history.mark(hash);
    const sequence = this.#sequences.get(position.ring) ?? [];
    this.#sequences.set(position.ring, sequence);
    const known = sequence[position.count];
    if (!position.isTransitional) {
      if (known === undefined && position.count === sequence.length) sequence.push(hash);
      else if (known !== hash) {
        this.#world.report(
          'delivery-order',
          `${host.name} delivered a different message than its peers at position ${position.count} of ring ${position.ring}`,
        );
      }
    }
    position.count += 1;
    position.hash = Math.imul(position.hash ^ hash, 0x01000193) >>> 0;
  }

  membership(host: Member, { kind, ringId, members }: RingMembership): void {
    const position = this.#positions.get(host.name);
    // A spare and the machine that it has replaced count their own rings independently.
    const owner =
      members.length > 1
        ? ''
        : ` of ${host.name}, machine ${this.#world.retired.filter(({ id }) => id === host.id).length + 1}`;
    const ring = `${ringId.representative}.${ringId.seq}${owner}`;
    if (kind === 'transitional') {
      if (position !== undefined) position.isTransitional = true;
      return;
    }
    if (position !== undefined) this.#checkEnd(host, position, ring);
    if (!members.includes(host.id as (typeof members)[number])) {
      this.#world.report(
        'delivery-order',
        `${host.name} received a membership that does not include it`,
      );
    }
    this.#positions.set(host.name, { ring, count: 0, hash: 0, isTransitional: false });
  }

  /** Resets the position of a restarted node, which has not delivered anything yet. */
  forget(host: Member): void {
    this.#positions.delete(host.name);
  }

  #checkEnd(host: Member, position: Position, next: string): void {
    const key = `${position.ring}>${next}`;
    const other = this.#ends.get(key);
    if (other === undefined) {
      this.#ends.set(key, { count: position.count, hash: position.hash, who: host.name });
      return;
    }
    if (other.count === position.count && other.hash === position.hash) return;
    this.#world.report(
      'delivery-order',
      `${host.name} and ${other.who} moved from ring ${position.ring} to ${next} together but delivered different messages (${position.count} and ${other.count})`,
    );
  }
}

/** Returns the FNV-1a hash of the sender and payload. */
function hashOf(from: number, payload: Uint8Array): number {
  let hash = Math.imul(0x811c9dc5 ^ from, 0x01000193);
  for (const byte of payload) hash = Math.imul(hash ^ byte, 0x01000193);
  return hash >>> 0;
}
