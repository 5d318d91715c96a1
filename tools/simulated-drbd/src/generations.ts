/** Creates generation identifiers, and decides from the reports of two nodes which one has the newer data. */
import type { Prng } from '@holdfast/base';
import { type DrbdState, JUST_CREATED, metadataOf, NEW_METADATA, updateMetadata } from './state.ts';
import type { Generations, Metadata, Report } from './types.ts';

const HISTORY_MAX = 2;

/** Returns an identifier. Its lowest bit is clear, because DRBD uses that bit for the role. */
export function randomIdentifier(random: Prng): string {
  const words = [random.below(2 ** 32), random.below(2 ** 31) * 2];
  return words.map((word) => word.toString(16).toUpperCase().padStart(8, '0')).join('');
}

/** Returns metadata for a disk that is in sync with its peer. Give the same result to both nodes. */
export function synchronizedMetadata(random: Prng): Metadata {
  const current = randomIdentifier(random);
  return { ...NEW_METADATA, current, isConsistent: true, wasUpToDate: true };
}

export function withHistory({ history }: Generations, generation: string): readonly string[] {
  return generation === '' ? history : [generation, ...history].slice(0, HISTORY_MAX);
}

/**
 * Starts a new generation, unless the peer is certain not to have the current one.
 *
 * A node must call this before it writes without its peer. Otherwise two copies with different data would have the
 * same identifier, and they would connect without a resynchronization.
 */
export function divergeFromPeer(state: DrbdState): void {
  if (state.disk !== 'UpToDate') return;
  const metadata = metadataOf(state);
  if (metadata.base !== '' && !metadata.isCurrentShared) return;
  updateMetadata(state, {
    current: randomIdentifier(state.random),
    isCurrentShared: false,
    ...(metadata.base === ''
      ? { base: metadata.current }
      : { history: withHistory(metadata, metadata.current) }),
  });
}

export type Comparison =
  | { readonly kind: 'equal' }
  | { readonly kind: 'diskless' }
  /** `isFull` means that the bitmaps do not cover all differences. */
  | { readonly kind: 'resync'; readonly source: string; readonly isFull: boolean }
  | {
      readonly kind: 'refused';
      readonly reason: string;
      readonly hasDiverged?: true;
      /** The node that does not notice the reason, and keeps trying to connect. */
      readonly unaware?: string;
    };

type Relation =
  | Exclude<Comparison, { kind: 'refused' | 'diskless' }>
  | { readonly kind: 'split' | 'unrelated' };

/** Decides what two nodes do when they connect. The result does not depend on the order of the arguments. */
export function compareReports(one: Report, other: Report): Comparison {
  if (one.allowsTwoPrimaries !== other.allowsTwoPrimaries)
    return { kind: 'refused', reason: 'the settings of allow-two-primaries differ' };
  const arePrimary = one.role === 'Primary' && other.role === 'Primary';
  if (arePrimary && !one.allowsTwoPrimaries && relate(one, other).kind !== 'split')
    return { kind: 'refused', reason: 'both nodes are primary' };
  if (lacksRequired(one, other) || lacksRequired(other, one))
    return { kind: 'refused', reason: 'a diskless primary cannot use older data' };
  if ([one.disk, other.disk].includes('Diskless')) return { kind: 'diskless' };
  return compareDisks(one, other);
}

function lacksRequired({ current }: Report, { required = current }: Report): boolean {
  return current !== required;
}

function compareDisks(one: Report, other: Report): Comparison {
  const relation = resolve(one, other, relate(one, other));
  switch (relation.kind) {
    case 'equal':
      return relation;
    case 'split':
      return { kind: 'refused', reason: 'split brain detected', hasDiverged: true };
    case 'unrelated':
      return { kind: 'refused', reason: 'the copies are unrelated', hasDiverged: true };
    case 'resync': {
      const [source, target] = relation.source === one.name ? [one, other] : [other, one];
      if (source.disk === 'Inconsistent') return { kind: 'equal' };
      return target.role === 'Primary' && target.disk !== 'Inconsistent'
        ? {
            kind: 'refused',
            reason: `${target.name} has the older data, but is primary`,
            unaware: source.name,
          }
        : relation;
    }
  }
}

function resyncFrom({ name }: Report, isFull: boolean): Relation {
  return { kind: 'resync', source: name, isFull };
}

function relate(one: Report, other: Report): Relation {
  if (one.current === other.current) return relateEqual(one, other);
  const ahead = relateAhead(one, other) ?? relateAhead(other, one);
  if (ahead !== undefined) return ahead;
  const past = [other.base, ...other.history];
  const isRelated = [one.base, ...one.history].some((each) => each !== '' && past.includes(each));
  return { kind: isRelated ? 'split' : 'unrelated' };
}

function relateAhead(newer: Report, older: Report): Relation | undefined {
  if (older.current === JUST_CREATED) return resyncFrom(newer, true);
  if (newer.base === older.current) return resyncFrom(newer, false);
  return newer.history.includes(older.current) ? resyncFrom(newer, true) : undefined;
}

/**
 * A crashed primary may have written blocks that its peer never received, or the reverse. Neither version of such a
 * block was acknowledged, so either may win, but the copies must become identical.
 */
function relateEqual(one: Report, other: Report): Relation {
  const both = one.name < other.name ? [one, other] : [other, one];
  const crashed = both.find(({ isCrashedPrimary }) => isCrashedPrimary);
  if (crashed === undefined) return { kind: 'equal' };
  // The survivor of two primaries takes precedence only once it has resumed, and has thus started a generation.
  const successor = both.find((each) => each.role === 'Primary' && !each.hasLostSecondPrimary);
  return resyncFrom(successor ?? crashed, false);
}

/** Applies the rules that override the generations: an inconsistent disk loses, and so does discarded data. */
function resolve(one: Report, other: Report, relation: Relation): Relation {
  if (relation.kind === 'unrelated') return relation;
  const isFull = relation.kind === 'split' ? one.base !== other.base : isFullResync(relation);
  if ((one.disk === 'Inconsistent') !== (other.disk === 'Inconsistent'))
    return resyncFrom(one.disk === 'Inconsistent' ? other : one, isFull);
  if (relation.kind === 'split' && one.discardsData !== other.discardsData)
    return resyncFrom(one.discardsData ? other : one, isFull);
  return relation;
}

function isFullResync(relation: Relation): boolean {
  return relation.kind === 'resync' && relation.isFull;
}
