/** Adds the node scores of colocated resources to a table of nodes (A4.6.15, A4.6.16). */
import {
  addAllowedScore,
  addRawScores,
  type AllowedNode,
  type AllowedNodes,
  type Cluster,
  type ClusterResource,
  copyStatusAllowedNodes,
  hasAvailableNodeStatus,
  newAllowedNode,
  recordScoreChange,
} from '@holdfast/status';
import type { Colocation, PlacementPreference, SchedulerWork } from '../work/work.ts';
import { colocationsAsPrimary, hasInfluence, colocationsAsDependent } from './colocation-lists.ts';
import { scoresSeenThrough } from './unpromotable.ts';
import { hasAssignableNode, colocationAttributeKey, colocationAttributeOn } from './values.ts';

const INFINITE = 1_000_000;
/** A sentinel far below any score that marks a node as unusable while scores are being merged. */
const UNUSABLE = -100 * INFINITE;

type Merge = {
  /** The resource whose node scores are added. */
  readonly source: ClusterResource;
  /** The colocation through which the scores are added. If undefined, the node scores are used directly. */
  readonly via: Colocation | undefined;
  readonly factor: number;
  /** The resource that owns the table. */
  readonly target: ClusterResource;
  readonly isNonNegative?: boolean;
  readonly isActive?: boolean;
  /** Whether to follow the source's primaries instead of its dependents. */
  readonly followsPrimaries?: boolean;
};

/**
 * Returns a copy of `table` with the colocation scores merged in. A merge is skipped if it would leave no usable node
 * or would follow a cycle.
 */
export function withColocationScores(
  work: SchedulerWork,
  table: AllowedNodes,
  merge: Merge,
): AllowedNodes {
  const copy = copyStatusAllowedNodes(table);
  mergeInto(work, copy, merge);
  return copy;
}

/** A node score during merging. It is a plain number, and each change is recorded once. */
type GatheredScore = Pick<AllowedNode, 'node' | 'terms'> & { score: number };
type GatheredScores = ReadonlyMap<string, GatheredScore>;

/** A stack frame: a resource whose scores have been merged, and its colocations that remain to be followed. */
type Step = {
  readonly merge: Merge;
  /** The source or, for a group, the member that represents it. */
  readonly speaker: ClusterResource;
  readonly further: readonly Colocation[];
  next: number;
};

type Walk = {
  readonly work: SchedulerWork;
  readonly table: GatheredScores;
  readonly steps: Step[];
  /** The scores before the most recent step. */
  readonly before: number[];
};

const NONE: readonly Colocation[] = [];

/**
 * Follows entire colocation chains in place, so the table is copied only once, at the start. The walk is iterative
 * because a chain can have thousands of links.
 */
function mergeInto(work: SchedulerWork, table: GatheredScores, merge: Merge): void {
  const walk: Walk = { work, table, steps: [], before: [] };
  const { steps } = walk;
  begin(walk, merge);
  for (let step = steps.at(-1); step !== undefined; step = steps.at(-1)) {
    const each = step.further[step.next];
    step.next += 1;
    if (each === undefined) {
      steps.pop();
      end(table, step);
    } else if (step.merge.followsPrimaries === true || hasInfluence(each)) {
      begin(walk, behind(step.merge, each));
    }
  }
}

function begin(walk: Walk, merge: Merge): void {
  const { work, table, steps, before } = walk;
  const { source, via, factor, isActive = false, followsPrimaries = false } = merge;
  const speaker = speakerOf(merge);
  if (speaker === undefined || source.isMerging || speaker.isMerging) return;
  if (isActive) keepScores(table, before);
  if (via !== undefined) addLikings(work, table, merge, speaker, via);
  const isUsable = hasAssignableNode(table.values());
  if (!isUsable && isActive) {
    restore(table, before);
    return;
  }
  if (work.cluster.isExplained && isActive && via !== undefined)
    recordLikings(walk, via, speaker, merge);
  source.isMerging = true;
  speaker.isMerging = true;
  // With a factor of zero, neither this resource nor any resource further along the chain can change a score.
  const isFollowed = isUsable && factor !== 0;
  const list = followsPrimaries ? colocationsAsDependent : colocationsAsPrimary;
  steps.push({ merge, speaker, further: isFollowed ? list(work, speaker) : NONE, next: 0 });
}

function recordLikings(
  { table, steps, before }: Walk,
  via: Colocation,
  speaker: ClusterResource,
  merge: Merge,
): void {
  const likings = scoresSeenThrough(via, speaker, merge);
  // The path is as long as the chain, so it is built only if a score has changed.
  let through: readonly Colocation[] | undefined;
  let index = 0;
  for (const entry of table.values()) {
    const change = {
      before: finalScoreOf(before[index] ?? 0),
      after: finalScoreOf(entry.score),
    };
    const own = likings.get(entry.node.id);
    // A second ban does not change the score, but is recorded as an additional obstacle.
    const isBan = via.score >= INFINITE && own !== undefined && own.score <= -INFINITE;
    if (change.after !== change.before || isBan) {
      through ??= steps.flatMap((step) => step.merge.via ?? []);
      recordScoreChange(entry, change, {
        kind: 'preference',
        via,
        through,
        speaker,
        terms: own?.terms,
      });
    }
    index += 1;
  }
}

/** Converts `UNUSABLE` to its final score of 1. */
function finalScoreOf(score: number): number {
  return score === UNUSABLE ? 1 : score;
}

function speakerOf({ source, via, followsPrimaries = false }: Merge): ClusterResource | undefined {
  if (source.variant !== 'group') return source;
  return followsPrimaries && via === undefined ? source.children.at(-1) : source.children[0];
}

/**
 * Returns the merge for the next link in the chain. Fields are listed explicitly, because this runs thousands of
 * times and object spread is several times slower.
 */
function behind(
  { factor, target, isNonNegative = false, followsPrimaries = false }: Merge,
  via: Colocation,
): Merge {
  return {
    source: followsPrimaries ? via.primary : via.dependent,
    via,
    factor: Math.fround(Math.fround(factor * via.score) / INFINITE),
    target,
    isNonNegative,
    isActive: true,
    followsPrimaries,
  };
}

function end(table: GatheredScores, { merge, speaker }: Step): void {
  if (merge.isNonNegative === true) {
    for (const entry of table.values()) if (entry.score === UNUSABLE) entry.score = 1;
  }
  speaker.isMerging = false;
  merge.source.isMerging = false;
}

function keepScores(table: GatheredScores, scores: number[]): void {
  let index = 0;
  for (const { score } of table.values()) {
    scores[index] = score;
    index += 1;
  }
}

function restore(table: GatheredScores, scores: readonly number[]): void {
  let index = 0;
  for (const entry of table.values()) {
    entry.score = scores[index] ?? entry.score;
    index += 1;
  }
}

function addLikings(
  work: SchedulerWork,
  table: GatheredScores,
  merge: Merge,
  source: ClusterResource,
  via: Colocation,
): void {
  const { target } = merge;
  const likings = likingsOf(work, source, via, merge);
  if (via.attribute === '#uname' && hasPlainNames(work.cluster)) {
    for (const entry of table.values()) {
      const liked = likings.get(entry.node.id);
      const isKnown = liked !== undefined && hasAvailableNodeStatus(liked.node);
      addLiking(entry, merge, via, isKnown ? liked.score : -INFINITE);
    }
    return;
  }
  const best = bestByValue(source, via, likings);
  for (const entry of table.values()) {
    const key = colocationAttributeKey(colocationAttributeOn(entry.node, via.attribute, target));
    addLiking(entry, merge, via, best.get(key) ?? -INFINITE);
  }
}

function addLiking(
  entry: GatheredScore,
  { factor, isNonNegative = false }: Merge,
  via: Colocation,
  score: number,
): void {
  if (factor < 0 && score < 0 && !mayRepel(via, score)) return;
  if (entry.score === UNUSABLE) return;
  const sum = addRawScores(scaled(factor, score), entry.score);
  if (isNonNegative && sum < 0 && entry.score > 0) entry.score = UNUSABLE;
  else if (!(isNonNegative && sum < 0 && entry.score === 0)) entry.score = sum;
}

const plainNames = new WeakMap<Cluster, boolean>();

/**
 * Returns true if all nodes have unique names and IDs, and none takes its attributes from a host. Comparing names is
 * then equivalent to comparing nodes.
 */
function hasPlainNames(cluster: Cluster): boolean {
  let isPlain = plainNames.get(cluster);
  if (isPlain === undefined) {
    const names = new Set(cluster.nodes.map(({ name }) => name.toLowerCase()));
    const ids = new Set(cluster.nodes.map(({ id }) => id));
    isPlain =
      names.size === cluster.nodes.length &&
      ids.size === cluster.nodes.length &&
      cluster.nodes.every(({ kind }) => kind === 'member');
    plainNames.set(cluster, isPlain);
  }
  return isPlain;
}

/**
 * In a negative colocation, the dependent's negative score for a node normally does not attract the primary to that
 * node. Returns true for the one exception (A4.6.15).
 */
function mayRepel({ primary, dependent, ...via }: Colocation, score: number): boolean {
  if (primary.stickiness >= -score || !hasInfluence({ primary, dependent, ...via })) return false;
  let count = 0;
  for (const entry of dependent.allowed.values()) if (entry.score >= 0) count += 1;
  return count === 1;
}

/** Scales a score, rounding half away from zero. A nonzero product never rounds to zero. */
function scaled(factor: number, score: number): number {
  const product = Math.fround(factor * score);
  const rounded = Math.trunc(product + (product < 0 ? -0.5 : 0.5));
  if (rounded !== 0 || score === 0) return rounded;
  return factor > 0 ? 1 : factor < 0 ? -1 : 0;
}

function bestByValue(
  source: ClusterResource,
  { attribute }: Colocation,
  table: AllowedNodes,
): ReadonlyMap<string | undefined, number> {
  const best = new Map<string | undefined, number>();
  for (const { node, score } of table.values()) {
    if (!hasAvailableNodeStatus(node)) continue;
    const key = colocationAttributeKey(colocationAttributeOn(node, attribute, source));
    const known = best.get(key);
    if (known === undefined || score > known) best.set(key, score);
  }
  return best;
}

/**
 * Returns the source's node scores. A group member other than the first gets the group's location scores only if it is
 * the dependent of an explicit colocation (A4.6.15).
 */
function likingsOf(
  work: SchedulerWork,
  source: ClusterResource,
  via: Colocation,
  merge: Merge,
): AllowedNodes {
  const group = source.parent;
  const isLater =
    via.isExplicit &&
    via.dependent === source &&
    group?.variant === 'group' &&
    group.children[0] !== source;
  if (!isLater) return scoresSeenThrough(via, source, merge);
  const copy = copyStatusAllowedNodes(source.allowed);
  for (const location of [...(work.locationsOf.get(group) ?? [])]) {
    applyInFull(copy, location, source);
  }
  return copy;
}

function applyInFull(
  copy: AllowedNodes,
  location: PlacementPreference,
  source: ClusterResource,
): void {
  if (location.role !== undefined && location.role !== source.nextRole) return;
  for (const [node, score] of location.scores) {
    const entry = copy.get(node.id);
    if (entry === undefined) copy.set(node.id, newAllowedNode(node, score, location));
    else addAllowedScore(entry, score, location);
  }
}

/** Adds a dependent's node scores to those of its primary (A4.6.16). */
export function addDependentScores(
  work: SchedulerWork,
  via: Colocation,
  primary: ClusterResource,
): void {
  if (!hasInfluence(via)) return;
  primary.allowed = withColocationScores(work, primary.allowed, {
    source: via.dependent,
    via,
    factor: Math.fround(via.score / INFINITE),
    target: primary,
    isActive: true,
    isNonNegative: primary.variant === 'clone',
  });
}
