/**
 * Message delivery in the model of the ring. A token visits the members in turn, but only while there is something to
 * deliver. If the ring breaks during a rotation, some members have a message or the new membership and others do not,
 * which is what extended virtual synchrony allows.
 */
import type { NodeId } from '@holdfast/base';
import { RING_PROTOCOL_VERSIONS, type RingEvent, type RingMembership } from '@holdfast/totem';
import type { Network } from '../hardware/network.ts';
import type { DaemonSettings } from '../spec.ts';
import type { RingOwner } from './engine.ts';
import type { ModelSilence } from './model-silence.ts';

type Message = { readonly from: NodeId; readonly payload: Uint8Array; readonly isSafe: boolean };

export type Member = {
  readonly owner: RingOwner;
  settings: DaemonSettings;
  /** Messages that have not been assigned a position. They are carried over to the next ring. */
  readonly outbox: Message[];
  /** The ring that the member has committed to. It differs from `installed` until the token's first visit. */
  ring: ModelRing | undefined;
  installed: ModelRing | undefined;
  /** The time at which the member gave up its ring, or undefined while it still uses that ring. */
  gatheringSince: number | undefined;
  readonly silence: ModelSilence;
  /** The nodes that the member does not wait for while it forms its next ring. */
  readonly excluded: Set<NodeId>;
  status: 'running' | 'crashed' | 'left';
  voidUpTo: number;
};

/** The number of messages that a member has received, has acknowledged through the token, and has delivered. */
type Progress = { received: number; acknowledged: number; delivered: number };

export function isResponsive({ status, owner }: Member): boolean {
  return status === 'running' && !owner.machine.isFrozen();
}

export class ModelRing {
  readonly id: RingMembership['ringId'];
  readonly members: readonly Member[];
  /** The time since which the token has been unable to complete a rotation. */
  stalledSince: number | undefined;
  readonly #network: Network;
  readonly #log: Message[] = [];
  readonly #progress = new Map<Member, Progress>();
  /** For each member that has not installed this ring yet, the events that end its previous ring. */
  readonly #endings = new Map<Member, readonly RingEvent[]>();
  #holder: Member;
  #isMoving = false;

  /** Forms a ring. The members must be sorted by ID. */
  constructor(network: Network, members: readonly [Member, ...Member[]]) {
    const seq = Math.max(...members.map(({ owner }) => owner.storage.ringSeq)) + 4;
    this.#network = network;
    this.members = members;
    this.#holder = members[0];
    this.id = { representative: members[0].owner.machine.id, seq };
    for (const member of members) {
      const cohort = members.filter(({ installed }) => installed === member.installed);
      const ending = member.installed && member.installed.#ending(member, cohort, this.id);
      this.#endings.set(member, ending ?? [membership('transitional', this.id, [member])]);
      this.#progress.set(member, { received: 0, acknowledged: 0, delivered: 0 });
      member.owner.storage.ringSeq = seq;
      member.ring = this;
      member.gatheringSince = undefined;
      member.excluded.clear();
    }
  }

  /** Returns true if the member takes part in this ring and is able to process the token. */
  isActive(member: Member): boolean {
    return member.ring === this && member.gatheringSince === undefined && isResponsive(member);
  }

  /** Sets the token in motion if a member has something to send or deliver. */
  resume(): void {
    if (this.#isMoving || !this.members.some((member) => this.#hasWork(member))) return;
    const from = this.#holder;
    const to = this.members[(this.members.indexOf(from) + 1) % this.members.length] ?? from;
    const [sender, receiver] = [from.owner.machine, to.owner.machine];
    if (!this.isActive(from) || !this.#network.isOpen(sender.name, receiver.name)) return;
    this.#isMoving = true;
    sender.context.queue.after(this.#network.drawDelayMs(sender.name, receiver.name), () => {
      this.#isMoving = false;
      if (!this.isActive(to)) return;
      this.#holder = to;
      this.#visit(to);
      this.resume();
    });
  }

  #hasWork(member: Member): boolean {
    const { delivered } = this.#progressOf(member);
    return member.outbox.length > 0 || delivered < this.#log.length || this.#endings.has(member);
  }

  #visit(member: Member): void {
    const progress = this.#progressOf(member);
    const events = this.#install(member);
    if (member.outbox.length > 0) this.#broadcast(member);
    progress.received = this.#log.length;
    progress.acknowledged = progress.received;
    const stable = Math.min(...this.members.map((each) => this.#progressOf(each).acknowledged));
    const end = this.#firstSafeMessage(Math.max(stable, progress.delivered), progress.received);
    events.push(...this.#deliveries(progress.delivered, end));
    progress.delivered = end;
    if (events.length > 0) member.owner.deliver(events);
  }

  /** Sends the member's messages. A member that misses them gets them when the token visits it. */
  #broadcast({ outbox, owner: { machine } }: Member): void {
    const sent = this.#log.length;
    this.#log.push(...outbox.splice(0));
    for (const each of this.members) {
      const progress = this.#progressOf(each);
      const isReached =
        each.installed === this &&
        this.isActive(each) &&
        this.#network.isOpen(machine.name, each.owner.machine.name);
      if (isReached && progress.received === sent && !machine.random.chance(1, 16))
        progress.received = this.#log.length;
    }
  }

  #install(member: Member): RingEvent[] {
    const ending = this.#endings.get(member);
    if (ending === undefined) return [];
    this.#endings.delete(member);
    member.installed = this;
    const older = this.members
      .filter((each) => newestOf(each) < newestOf(member))
      .map(({ owner }) => owner.machine.id);
    return [...ending, { ...membership('regular', this.id, this.members), older }];
  }

  /** Returns the rest of this ring for a member of `cohort`, the members that move to the next ring together. */
  #ending(member: Member, cohort: readonly Member[], next: RingMembership['ringId']): RingEvent[] {
    const known = cohort.map((each) => this.#progressOf(each));
    const received = Math.max(...known.map((each) => each.received));
    const end = this.#firstSafeMessage(Math.max(...known.map((each) => each.delivered)), received);
    const progress = this.#progressOf(member);
    progress.received = received;
    return [
      ...this.#deliveries(progress.delivered, end),
      membership('transitional', next, cohort),
      ...this.#deliveries(end, received),
    ];
  }

  /** Returns the index of the first safe message in the range, or `end` if there is none. */
  #firstSafeMessage(start: number, end: number): number {
    for (let index = start; index < end; index += 1)
      if (this.#log[index]?.isSafe === true) return index;
    return end;
  }

  #deliveries(start: number, end: number): RingEvent[] {
    return this.#log
      .slice(start, end)
      .map(({ from, payload }) => ({ kind: 'delivered', from, payload }));
  }

  #progressOf(member: Member): Progress {
    return this.#progress.get(member) as Progress;
  }
}

function newestOf({ settings }: Member): number {
  return (settings.ring.protocol ?? RING_PROTOCOL_VERSIONS).newest;
}

function membership(
  kind: RingMembership['kind'],
  ringId: RingMembership['ringId'],
  members: readonly Member[],
): RingMembership {
  const protocol = Math.min(...members.map(newestOf));
  return { kind, ringId, members: members.map(({ owner }) => owner.machine.id), protocol };
}
