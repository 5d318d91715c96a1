/**
 * Lets a node that serves alone keep its configuration when another node joins
 * (`docs/internals/decisions/0002-terms-and-two-phases.md`).
 *
 * Terms order two configurations only if one partition knew the other's term. A node that was forced to start did not.
 * It therefore has a rank, which outweighs every term in one merge.
 */
import type { Instant, NodeId } from '@holdfast/base';
import { metaAttributesOf } from '@holdfast/cib';
import type { ViewOffer } from '../commands.ts';
import { handleReplicatedCibEffects } from '../configuration/store-effects.ts';
import { lastVoteCount } from '../quorum-status.ts';
import { type ControllerState, hasOtherMembers, wallClockMs } from '../state.ts';
import { stepReplicatedCibStore } from '../store/cib-store.ts';
import { describeActiveResource } from './lost-node.ts';
import { chooseSnapshotSender } from './snapshot-sender.ts';
import { absentNodeNames } from './votes.ts';

/** The rank is sent in the high bits of the term, so that members of every release choose the same winner. */
const RANK_UNIT = 2 ** 40;

export type Rank = {
  /** True if the node has served with all other nodes down, and has had quorum ever since. */
  readonly isServingAlone: boolean;
  /** The wall clock time at which it last began to do so. It is kept across reboots, until the next merge. */
  readonly servedAloneAtMs: number | undefined;
};

export function rankedOffer(
  term: number,
  { isServingAlone, servedAloneAtMs }: Rank,
): Pick<ViewOffer, 'term' | 'servedAloneAtMs'> {
  return {
    term: isServingAlone ? term + RANK_UNIT : term,
    ...(!isServingAlone && servedAloneAtMs !== undefined && { servedAloneAtMs }),
  };
}

/** Called at the end of every step. */
export function trackRank(state: ControllerState, now: Instant): void {
  const { resume, view, quorum, local, config, witness } = state;
  if (!lastVoteCount(quorum).quorate) resume.isServingAlone = false;
  if (resume.isServingAlone || quorum.kind !== 'quorate' || hasOtherMembers(state)) return;
  if (view.kind !== 'agreed' || !view.authoritative) return;
  // In a larger cluster, the other nodes can acknowledge changes before they have fenced this one.
  if (config.names.size !== 2 && local.start !== 'alone') return;
  if (!absentNodeNames(state).every((name) => witness.down.has(name)) || !isServing(state)) return;
  resume.isServingAlone = true;
  resume.servedAloneAtMs = wallClockMs(state, now);
}

/** A node whose replicas refuse promotion has no newer data, so the records in its peer's configuration remain valid. */
function isServing({ local, store }: ControllerState): boolean {
  const active = local.own.history.flatMap(describeActiveResource);
  const hasReplicas = store.configuration.resources.some(
    (resource) =>
      resource.kind === 'clone' &&
      resource.promotable &&
      metaAttributesOf(store.configuration, resource).get('target-role')?.toLowerCase() !==
        'stopped',
  );
  return active.some(({ isPromoted }) => isPromoted || !hasReplicas);
}

/**
 * Replaces the rank with an ordinary term. This must precede the snapshot: a member that has installed it can make
 * changes that this node never sees, and those must win the next merge.
 */
export function spendRank(state: ControllerState, offers: ReadonlyMap<NodeId, ViewOffer>): void {
  const { resume, store, config } = state;
  const own = offers.get(config.self);
  const hadRank = own !== undefined && (own.term >= RANK_UNIT || own.servedAloneAtMs !== undefined);
  resume.isServingAlone = false;
  resume.servedAloneAtMs = undefined;
  const others = [...offers].filter(([id]) => id !== config.self);
  const highest = Math.max(...others.map(([, { term }]) => term % RANK_UNIT));
  if (!hadRank || highest < store.term || chooseSnapshotSender(offers) !== config.self) return;
  const effects = stepReplicatedCibStore(store, { kind: 'begin-term', term: highest + 1 });
  handleReplicatedCibEffects(state, effects);
}
