/** Reads a bundle's replica counts from the attributes of its container element (A1.8.1). */
import { integerPrefix } from './literals.ts';
import type { Bundle } from './model.ts';

/**
 * Maximum number of replicas per bundle. The number is limited because each replica is given the addresses of all the
 * others.
 */
export const BUNDLE_REPLICAS_MAX = 100;

type BundleCounts = {
  readonly replicas: number;
  readonly perHost: number;
  /** If greater than zero, the bundle's replicas can be promoted. */
  readonly promotedMax: number;
};

export function cibBundleCounts({ container }: Pick<Bundle, 'container'>): BundleCounts {
  const promotedMax = Math.max(0, integerPrefix(container['promoted-max'] ?? '0') ?? 0);
  const replicas = atLeastOne(container['replicas'], Math.max(1, promotedMax));
  return {
    replicas: Math.min(replicas, BUNDLE_REPLICAS_MAX),
    perHost: atLeastOne(container['replicas-per-host'], 1),
    promotedMax,
  };
}

function atLeastOne(text: string | undefined, fallback: number): number {
  return text === undefined ? fallback : Math.max(1, integerPrefix(text) ?? 1);
}
