/**
 * Checks each count of the votes against `docs/operate/quorum.md`. A wrong count leads to two quorate partitions only
 * after further memberships, and a withheld quorum ends with the repair, so both are reported as soon as they occur.
 */
import type { NodeMachine } from '@holdfast/node';
import type { Daemon, World } from '@holdfast/world';
import type { Waivers } from '../run/waivers.ts';
import {
  type ClusterDesign,
  hasLastManStanding,
  lowersExpectedVotes,
  votesOf,
  waitsForAll,
} from '../scenario/scenario.ts';
import { mayResume } from './resuming.ts';

type Quorum = NodeMachine['quorum'];
type Count = Pick<Quorum, 'ringSeq' | 'expectedVotes' | 'isQuorate' | 'isOverridden'>;

/** Time for an order to reach all members. */
const DELIVERY_MS = 2500;

export function watchVoteCounts(world: World, cluster: ClusterDesign, waivers: Waivers): void {
  // The exercises, whose designs have no resources, change the node list.
  if (cluster.resources.length === 0) return;
  const checker = new CountChecker(world, cluster, waivers);
  const counts = new WeakMap<Daemon, Count>();
  world.on('stepped', ({ node, machine: { quorum } }) => {
    const { daemon } = world.host(node);
    const { ringSeq, expectedVotes, isQuorate, isOverridden, members, pendingUntil } = quorum;
    if (daemon === undefined || members.length === 0 || pendingUntil !== undefined) return;
    checker.check(daemon, counts.get(daemon));
    counts.set(daemon, { ringSeq, expectedVotes, isQuorate, isOverridden });
  });
  watchReloads(world);
}

/** Reports `partial-reload` if a reload takes effect although the members have not all read the same file. */
function watchReloads(world: World): void {
  const files = new Map<string, string[]>();
  world.on('effect', ({ node, effect }) => {
    if (effect.kind !== 'reread' && effect.kind !== 'take-over') return;
    const { settings, daemon, failsRereads } = world.host(node);
    const file = failsRereads ? `nothing on ${node}` : JSON.stringify(settings.node.quorum.digests);
    const read = files.get(effect.of) ?? [];
    if (effect.kind === 'reread') files.set(effect.of, [...read, file]);
    else if (new Set(read).size > 1 || read.length < (daemon?.node.quorum.members.length ?? 0))
      world.report('partial-reload', `${node} reloads after the members have read ${read.join()}`);
  });
}

function deviceVotes({ config, casts }: Quorum): number {
  const isGranted = casts.values().some((each) => each === 'yes');
  return isGranted && casts.values().every((each) => each !== 'no')
    ? (config.device?.votes ?? 0)
    : 0;
}

/** Returns the members of the previous ring, if all current members come from it and it was quorate. */
function commonQuorateRing({ members }: Quorum): readonly number[] | undefined {
  const epoch = members[0]?.info.epoch;
  const isCommon = members.every(
    ({ info }) => info.isQuorate && info.epoch?.ringSeq === epoch?.ringSeq,
  );
  return isCommon ? epoch?.members : undefined;
}

function whyOverrideHasEnded({ ringSeq }: Quorum, previous: Count | undefined): string | undefined {
  return previous?.isOverridden === true && previous.ringSeq !== ringSeq
    ? 'keeps the override of an earlier ring'
    : undefined;
}

class CountChecker {
  readonly #world: World;
  readonly #cluster: ClusterDesign;
  readonly #waivers: Waivers;
  readonly #windowMs: number;
  /** The time at which the first member counted the votes of each ring. */
  readonly #countedAt = new Map<number, number>();

  constructor(world: World, cluster: ClusterDesign, waivers: Waivers) {
    this.#world = world;
    this.#cluster = cluster;
    this.#waivers = waivers;
    const { last_man_standing_window: windowMs = 10_000 } = cluster.quorum;
    this.#windowMs = hasLastManStanding(cluster) ? Number(windowMs) : Infinity;
  }

  check(daemon: Daemon, previous: Count | undefined): void {
    const { quorum } = daemon.node;
    const before = previous?.ringSeq === quorum.ringSeq ? previous : undefined;
    if (before === undefined) this.#onRing(daemon);
    const report = (checker: string, text: string | undefined): void => {
      if (text === undefined) return;
      const members = quorum.members.map(({ id }) => id).join(' ');
      this.#world.report(checker, `in partition ${members}, ${daemon.machine.name} ${text}`);
    };
    if (quorum.isOverridden) report('unfounded-quorum', whyOverrideHasEnded(quorum, previous));
    if (quorum.isOverridden) return;
    if (quorum.expectedVotes !== before?.expectedVotes)
      report('expected-votes', this.#whyNotExpected(quorum, before));
    if (!quorum.isQuorate) report('withheld-quorum', this.#whyQuorate(quorum));
    else if (before?.isQuorate !== true) report('unfounded-quorum', this.#whyNotQuorate(daemon));
  }

  /** The member with the lowest ID must lower the expected votes after the window, unless all members are new. */
  #onRing(daemon: Daemon): void {
    const world = this.#world;
    const { ringSeq, members, isQuorate } = daemon.node.quorum;
    if (!this.#countedAt.has(ringSeq)) this.#countedAt.set(ringSeq, world.now());
    const wasQuorate = members.some(({ info }) => info.epoch !== undefined);
    if (
      !isQuorate ||
      !wasQuorate ||
      this.#windowMs === Infinity ||
      members[0]?.id !== daemon.machine.id
    )
      return;
    const isOverdue = (): boolean =>
      world.hosts
        .filter(({ id }) => members.some((member) => member.id === id))
        .every(({ daemon: each }) => {
          if (each?.isCurrent() !== true) return false;
          const { quorum } = each.node;
          return (
            quorum.ringSeq === ringSeq &&
            !quorum.isOverridden &&
            quorum.expectedVotes > members.length
          );
        });
    world.queue.after(this.#windowMs + DELIVERY_MS, () => {
      if (!isOverdue()) return;
      world.queue.after(DELIVERY_MS, () => {
        if (isOverdue())
          world.report('expected-votes', `ring ${ringSeq} has not lowered the expected votes`);
      });
    });
  }

  #whyNotExpected(quorum: Quorum, before: Count | undefined): string | undefined {
    const { expectedVotes, config } = quorum;
    const all = votesOf(this.#cluster) + (config.device?.votes ?? 0);
    const wanted = before?.expectedVotes ?? this.#agreedVotes(quorum);
    const isRight = expectedVotes === wanted || this.#isLoweredRightly(quorum, wanted);
    return isRight && expectedVotes <= all
      ? undefined
      : `expects ${expectedVotes} votes instead of ${Math.min(wanted, all)}`;
  }

  /** Returns the votes that a new ring must expect. Only quorate members may pass on a lowered number. */
  #agreedVotes(quorum: Quorum): number {
    const { members, config } = quorum;
    const quorate = members.filter(({ info }) => info.isQuorate);
    const offered = (quorate.length > 0 ? quorate : members).map(({ info }) => info.expectedVotes);
    const mayBeLower = lowersExpectedVotes(this.#cluster) || this.#waivers.has('one-quorum');
    const least = quorate.length === 0 || !mayBeLower ? config.expectedVotes : 0;
    return Math.max(this.#present(quorum) + (config.device?.votes ?? 0), least, ...offered);
  }

  #isLoweredRightly(quorum: Quorum, from: number): boolean {
    const { members, expectedVotes, leavers, ringSeq, isQuorate } = quorum;
    const ageMs = this.#world.now() - (this.#countedAt.get(ringSeq) ?? 0);
    const isShrunk = ageMs >= this.#windowMs && expectedVotes === members.length;
    const floor = Math.max(
      Number(this.#cluster.quorum['expected_votes']),
      from - votesOf(this.#cluster, [...leavers]),
    );
    return isQuorate && (isShrunk || (expectedVotes < from && expectedVotes >= floor));
  }

  #whyNotQuorate({ node: { quorum }, machine }: Daemon): string | undefined {
    const { members, expectedVotes, config } = quorum;
    const awaited = config.device === undefined ? expectedVotes : this.#cluster.nodes;
    const isWaiting =
      waitsForAll(this.#cluster) &&
      this.#present(quorum) < awaited &&
      !members.some(({ info }) => info.isQuorate) &&
      !mayResume(this.#world.host(machine.name), this.#cluster);
    if (isWaiting) return 'has quorum before all nodes have been present';
    if (config.twoNode) return undefined;
    if (this.#needsNewcomers(quorum)) return 'owes its quorum to returning nodes';
    return this.#hasMajority(quorum) ? undefined : this.#whyNotWinner(quorum);
  }

  #whyNotWinner(quorum: Quorum): string | undefined {
    const { members, expectedVotes } = quorum;
    if (!('auto_tie_breaker' in this.#cluster.quorum)) return 'has quorum without a majority';
    const oddVote = this.#cluster.votes === undefined ? 1 : 0;
    if (2 * this.#present(quorum) + oddVote < expectedVotes) return 'wins a tie with too few votes';
    if (members.some(({ info }) => info.epoch === undefined)) return 'wins a tie with a new member';
    return this.#hasTieBreaker(quorum) === false ? 'wins a tie without the tie-breaker' : undefined;
  }

  /** After the expected votes have been lowered, only the members of the latest quorate ring can pass its quorum on. */
  #needsNewcomers(quorum: Quorum): boolean {
    const quorate = quorum.members.filter(({ info }) => info.isQuorate);
    const expected = Math.max(0, ...quorate.map(({ info }) => info.expectedVotes));
    const all = votesOf(this.#cluster);
    if (expected === 0 || expected >= all || this.#present(quorum) >= all) return false;
    const latest = Math.max(...quorum.members.map(({ info }) => info.epoch?.ringSeq ?? 0));
    const stayed = quorate.filter(({ info }) => info.epoch?.ringSeq === latest).map(({ id }) => id);
    const tieVotes = 'auto_tie_breaker' in this.#cluster.quorum ? 2 : 0;
    return 2 * votesOf(this.#cluster, stayed) + tieVotes <= expected;
  }

  #whyQuorate(quorum: Quorum): string | undefined {
    const { config } = quorum;
    const breaksTies = 'auto_tie_breaker' in this.#cluster.quorum;
    const hasMajority = this.#hasMajority(quorum);
    const isPlain = !breaksTies && !lowersExpectedVotes(this.#cluster);
    if (isPlain && !waitsForAll(this.#cluster) && !this.#waivers.has('one-quorum'))
      return hasMajority ? 'has a majority, but no quorum' : undefined;
    if (this.#cluster.nodes === 2 || config.device !== undefined) return undefined;
    return this.#keepsQuorum(quorum, breaksTies)
      ? 'has lost a quorum that it should keep'
      : undefined;
  }

  /** With an odd number of equal votes and a tie-breaker, a majority without the tie-breaker may have to give way. */
  #keepsQuorum(quorum: Quorum, breaksTies: boolean): boolean {
    const { expectedVotes } = quorum;
    const previous = commonQuorateRing(quorum);
    if (previous === undefined) return false;
    // After the expected votes have been lowered, the members that were lost may be a majority by themselves.
    const mayOthersWin = 2 * (previous.length - quorum.members.length) > expectedVotes;
    if (breaksTies && this.#hasTieBreaker(quorum) === true)
      return 2 * this.#present(quorum) >= expectedVotes && !mayOthersWin;
    const hasOddTies = breaksTies && expectedVotes % 2 === 1 && this.#cluster.votes === undefined;
    return this.#hasMajority(quorum) && !hasOddTies;
  }

  #present({ members }: Quorum): number {
    const ids = members.map(({ id }) => id);
    return votesOf(this.#cluster, ids);
  }

  /** With `master_wins`, the arbitrator's vote is as good as a majority. */
  #hasMajority(quorum: Quorum): boolean {
    const granted = deviceVotes(quorum);
    if (granted > 0 && this.#cluster.hasMasterWins === true) return true;
    return 2 * (this.#present(quorum) + granted) > quorum.expectedVotes;
  }

  /** Returns undefined if the members come from different rings. */
  #hasTieBreaker(quorum: Quorum): boolean | undefined {
    const previous = commonQuorateRing(quorum);
    if (previous === undefined) return undefined;
    const { auto_tie_breaker_node: rule = 'lowest' } = this.#cluster.quorum;
    const listed = rule.split(' ').map(Number);
    const breaker =
      { lowest: Math.min(...previous), highest: Math.max(...previous) }[rule] ??
      listed.find((id) => previous.includes(id));
    return quorum.members.some(({ id }) => id === breaker);
  }
}
