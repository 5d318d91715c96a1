/** The forecast for a cluster that is not managing resources as usual. */
import type { FailoverForecast, ReadinessInput } from './model.ts';

/** Returns undefined if nothing is suspended. The CIB is not read, because it may be the cause of the suspension. */
export function suspendedForecast({
  suspensions = [],
  facts,
}: ReadinessInput): FailoverForecast | undefined {
  if (suspensions.length === 0) return undefined;
  const nodes = facts.members.map(({ name }) => name);
  return {
    state: 'not-ready',
    nodes: nodes.map((node) => ({ node, isReady: false, moves: [], lost: [], estimate: null })),
    causes: suspensions.map((each) => ({ ...each, nodes })),
    recheckAtMs: undefined,
  };
}
