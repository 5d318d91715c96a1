/** Turns the services that are already down into causes: a failover cannot keep them running. */
import { simulateWhatIf } from '@holdfast/scheduler';
import {
  type Cluster,
  type DownService,
  downServices,
  downServiceText,
  needsFailover,
  readClusterStatus,
} from '@holdfast/status';
import type { Obstacle, ReadinessInput } from './model.ts';

const LISTED_MAX = 20;

/**
 * Returns a cause for the first outage of each top-level resource. A service that the cluster is about to start, as in
 * a planned move, does not count unless it has failed.
 */
export function outageObstacles(
  input: ReadinessInput,
  cluster: Cluster,
  checkpoint: () => void,
): readonly Obstacle[] {
  const down = downServices(cluster).filter(({ resource }) => needsFailover(resource));
  if (down.length === 0) return [];
  checkpoint();
  const lasting = new Set((downAfterTransition(input) ?? down).map(({ id }) => id));
  return down
    .filter(
      (each) => lasting.has(each.id) || hasFailed(cluster, each) || isBeingRetried(input, each),
    )
    .filter(({ top }, index, all) => all[index - 1]?.top !== top)
    .slice(0, LISTED_MAX)
    .map((each) => ({
      code: 'resource-down',
      subject: each.id,
      text: downServiceText(each),
      fix: `see crm explain ${each.id}`,
    }));
}

function downAfterTransition({ cib, now }: ReadinessInput): readonly DownService[] | undefined {
  const simulated = simulateWhatIf({ cib, now });
  if (!simulated.ok) return undefined;
  return downServices(readClusterStatus(simulated.value.output(), now)).filter(
    ({ reason }) => reason !== 'starting',
  );
}

function hasFailed({ failures }: Cluster, { id, reason }: DownService): boolean {
  return (
    reason === 'failed' ||
    reason === 'lost' ||
    failures.some(
      ({ resource, entry }) => resource.xmlId === id && ['start', 'promote'].includes(entry.task),
    )
  );
}

/** A cleanup or `failure-retry` erases the failure from the history before the next start. */
function isBeingRetried({ preflights = [] }: ReadinessInput, { id }: DownService): boolean {
  const starts = preflights.flatMap((each) => (each.resource === id ? each.starts : []));
  const [latest] = starts.sort((a, b) => b.atMs - a.atMs);
  return latest !== undefined && latest.failure !== null;
}
