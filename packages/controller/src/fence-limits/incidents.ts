/**
 * The record of fencing operations whose cause may survive the reboot
 * (`docs/internals/decisions/0027-fencing-limits.md`).
 *
 * Every member stores its copy and sends it in its offer. The stage of an incident only advances, so copies can be
 * merged in any order, and a node that was absent cannot undo a cleanup.
 */
import type { NodeName } from '@holdfast/base';
import { clusterOption, type Configuration } from '@holdfast/cib';

/** An incident that reaches a limit is `final`, and makes its predecessors `repeated`. */
const STAGES = ['counted', 'repeated', 'final', 'lifted'] as const;

const HOUR_MS = 3_600_000;

/** The number of incidents that reach the limit, and the time within which they must occur. */
const FENCE_LIMITS = {
  /** A resource has failed, or was found active without its ticket. */
  resource: { count: 2, withinMs: 24 * HOUR_MS },
  /** A member cannot work, for example because its disk hangs. */
  unfit: { count: 3, withinMs: 24 * HOUR_MS },
  /** A node that has started alone fences one that it has not seen, and that may do the same. */
  unseen: { count: 3, withinMs: HOUR_MS },
  /** A node keeps rejoining and being lost. The count is the property `fence-loss-limit`. */
  lost: { withinMs: 24 * HOUR_MS },
} as const;

/** Further requested stops count like any other, because a script or an agent may repeat a request after every reboot. */
const REQUESTED_MAX = 20;
const INCIDENTS_MAX = 256;
/** The losses of both nodes of a pair must fit into the record. */
const LOSS_LIMIT_MAX = 100;

export type FenceIncident = {
  /** The ID of the fencing operation. */
  readonly id: string;
  readonly cause: keyof typeof FENCE_LIMITS;
  /** The ID of the primitive, or the name of the node if the cause is not a resource. */
  readonly subject: string;
  readonly node: NodeName;
  /** The incarnation of the node, or of the executor if the node is unseen. Retries within it count once. */
  readonly life: string;
  readonly atMs: number;
  readonly stage: (typeof STAGES)[number];
  /** Present if a request caused the failed stop. Such an incident is `lifted` from the start. */
  readonly isRequested?: true;
};

export type NewFenceIncident = Omit<FenceIncident, 'stage'>;

export function lossLimitOf(configuration: Configuration): number {
  const count = clusterOption(configuration, 'fence-loss-limit');
  return count > 0 ? Math.min(count, LOSS_LIMIT_MAX) : Infinity;
}

export function isLimiting({ stage }: FenceIncident): boolean {
  return stage === 'repeated' || stage === 'final';
}

export function mergeIncidents(all: readonly FenceIncident[]): readonly FenceIncident[] {
  const byStage = all.toSorted((a, b) => STAGES.indexOf(a.stage) - STAGES.indexOf(b.stage));
  // Every ordinary failover adds a loss. Those of past years must not displace a recent cleanup.
  const importance = (each: FenceIncident): number =>
    each.cause === 'lost' ? 0 : Number(each.stage !== 'lifted') + Number(isLimiting(each));
  return [...new Map(byStage.map((each) => [keyOf(each), each])).values()]
    .sort(
      (a, b) => importance(a) - importance(b) || a.atMs - b.atMs || (keyOf(a) < keyOf(b) ? -1 : 1),
    )
    .slice(-INCIDENTS_MAX);
}

function keyOf({ id, cause, subject }: FenceIncident): string {
  return `${id} ${cause} ${subject}`;
}

/**
 * Returns the incidents that count toward the same limit. No monotonic clock survives a blackout, so timestamps are
 * compared, in both directions. If the nodes' clocks differ, a loop still ends when one of them has timed it twice.
 */
export function relatedIncidents(
  known: readonly FenceIncident[],
  { cause, subject, atMs }: Pick<FenceIncident, 'cause' | 'subject' | 'atMs'>,
): readonly FenceIncident[] {
  return known
    .filter((each) => each.cause === cause && each.subject === subject && each.stage !== 'lifted')
    .filter(
      (each) =>
        Math.abs(atMs - each.atMs) < FENCE_LIMITS[cause].withinMs ||
        (cause === 'resource' && isLimiting(each)),
    );
}

function isRetryOf(a: NewFenceIncident, b: NewFenceIncident): boolean {
  return a.cause === b.cause && a.subject === b.subject && a.node === b.node && a.life === b.life;
}

export function reachesLimit(
  known: readonly FenceIncident[],
  next: NewFenceIncident,
  lossLimit: number,
): boolean {
  const earlier = relatedIncidents(known, next).filter((each) => !isRetryOf(each, next));
  return earlier.length + 1 >= (next.cause === 'lost' ? lossLimit : FENCE_LIMITS[next.cause].count);
}

function recentRequests(
  known: readonly FenceIncident[],
  { subject, atMs }: NewFenceIncident,
): readonly FenceIncident[] {
  return known
    .filter((each) => each.isRequested === true && each.subject === subject)
    .filter((each) => Math.abs(atMs - each.atMs) < FENCE_LIMITS.resource.withinMs);
}

export function withIncident(
  known: readonly FenceIncident[],
  { isRequested, ...next }: NewFenceIncident,
  lossLimit: number,
): readonly FenceIncident[] {
  if (known.some((each) => each.stage !== 'lifted' && isRetryOf(each, next))) return known;
  if (isRequested === true) {
    const requested = recentRequests(known, next);
    if (requested.some((each) => isRetryOf(each, next))) return known;
    if (requested.length < REQUESTED_MAX)
      return mergeIncidents([...known, { ...next, isRequested, stage: 'lifted' }]);
  }
  if (!reachesLimit(known, next, lossLimit))
    return mergeIncidents([...known, { ...next, stage: 'counted' }]);
  const earlier = atStage(relatedIncidents(known, next), 'repeated');
  return mergeIncidents([...known, ...earlier, { ...next, stage: 'final' }]);
}

export function atStage(
  incidents: readonly FenceIncident[],
  stage: FenceIncident['stage'],
): readonly FenceIncident[] {
  return incidents.map((each) => ({ ...each, stage }));
}

export function isFenceIncident(value: unknown): value is FenceIncident {
  if (typeof value !== 'object' || value === null) return false;
  const { id, cause, subject, node, life, atMs, stage } = value as Record<string, unknown>;
  return (
    [id, subject, node, life].every((each) => typeof each === 'string') &&
    typeof atMs === 'number' &&
    Object.keys(FENCE_LIMITS).some((each) => each === cause) &&
    STAGES.some((each) => each === stage)
  );
}
