/**
 * Detects resources that repeatedly start successfully and then fail soon afterward. Such a resource looks healthy
 * between monitor operations. Every member keeps its own counts for status output; the scheduler does not use them.
 */
import type { Instant, NodeName } from '@holdfast/base';
import type { HistoryEntry } from '@holdfast/cib';
import { isFailedOperation, resourceBaseName } from './operations/operation-history.ts';
import type { ControllerState, ResourceRuns } from './state.ts';

export type FailingResource = {
  readonly resource: string;
  readonly node: NodeName;
  /** The number of consecutive starts that were followed by a failure. */
  readonly failures: number;
  /** The longest time from one of these starts to the detection of the failure. */
  readonly withinMs: number;
};

/**
 * A run is considered short if it ends within this time. The monitor may need up to one additional interval to detect
 * the failure.
 */
const SHORT_RUN_MS = 60_000;
const SHORT_RUNS_MIN = 2;
/** Extra time allowed for the monitor to run and for its result to arrive. */
const SLACK_MS = 2000;

export function countShortRun(
  { runs }: ControllerState,
  where: { readonly node: NodeName; readonly resource: string },
  entry: HistoryEntry,
  now: Instant,
): void {
  const key = `${where.node} ${where.resource}`;
  const known = runs.get(key);
  if (isFailedOperation(entry)) {
    if (known !== undefined && entry.intervalMs > 0) runs.set(key, afterFailure(known, entry, now));
  } else if (entry.task === 'start') {
    const first = { ...where, failures: 0, withinMs: 0, intervalMs: 0 };
    const isRepeat = known !== undefined && !hasOutlived(known, now);
    runs.set(key, { ...(isRepeat ? known : first), since: now, isUp: true });
  } else if (entry.task === 'stop' && known?.isUp === true) runs.delete(key);
}

function afterFailure(
  known: ResourceRuns,
  { intervalMs }: HistoryEntry,
  now: Instant,
): ResourceRuns {
  // A second monitor may report the same failure.
  if (!known.isUp) return known;
  const runMs = Math.round(now - known.since);
  const down = { ...known, intervalMs, since: now, isUp: false };
  if (runMs > SHORT_RUN_MS + intervalMs) return { ...down, failures: 0, withinMs: 0 };
  return { ...down, failures: known.failures + 1, withinMs: Math.max(known.withinMs, runMs) };
}

/**
 * Returns true if the recorded failures have expired. A running resource is considered recovered once it has been up
 * for twice as long as its longest short run. A stopped resource is retried within a minute, so its record expires
 * after two.
 */
function hasOutlived({ since, isUp, withinMs, intervalMs }: ResourceRuns, now: Instant): boolean {
  return now - since > (isUp ? 2 * withinMs + intervalMs : 2 * SHORT_RUN_MS) + SLACK_MS;
}

/** Resets the counts of short runs. A null `resource` or `node` matches all. */
export function resetShortRuns(
  { runs }: ControllerState,
  resource: string | null,
  node: NodeName | null,
): void {
  for (const [key, each] of runs) {
    const isMeant =
      resource === null || resourceBaseName(each.resource) === resourceBaseName(resource);
    if (isMeant && (node ?? each.node) === each.node)
      runs.set(key, { ...each, failures: 0, withinMs: 0 });
  }
}

export function failingResources(
  { runs }: ControllerState,
  now: Instant,
): readonly FailingResource[] {
  return [...runs.values()]
    .filter((each) => each.failures >= SHORT_RUNS_MIN && !hasOutlived(each, now))
    .map(({ resource, node, failures, withinMs }) => ({ resource, node, failures, withinMs }));
}
