/** Problems that the operation history does not show: repeated short runs, fencing after a failure, failed alerts. */
import {
  failingResourceText,
  findingText,
  resourceWarningText,
  unmonitoredFindings,
} from '@holdfast/findings';
import type { ClusterStatus, FenceRecord } from '@holdfast/ipc';
import {
  type Cluster,
  type ClusterResource,
  everyResourcePart,
  primitivesOf,
  statusTimeText,
} from '@holdfast/status';
import { failurePolicyNotes } from './failure-policy.ts';

type Status = {
  readonly cluster: ClusterStatus;
  readonly found: Cluster;
  readonly fences: readonly FenceRecord[];
  readonly now: Date;
};

/** How long the status output continues to report that a node was fenced because of a failed operation. */
const FENCE_SHOWN_MS = 24 * 60 * 60_000;

/**
 * Marks resources that keep failing. Between a restart and the next monitor operation, the history shows such a
 * resource as running.
 */
export function markFailingResources({ cluster, found }: Pick<Status, 'cluster' | 'found'>): void {
  for (const { resource, node } of cluster.failingResources ?? [])
    for (const part of found.resources.flatMap(primitivesOf))
      if (namesOf(part).includes(resource) && part.active.some(({ name }) => name === node))
        part.isFailed = true;
}

/**
 * Returns the clause that follows "because" in the message, or undefined if the node was not fenced because of a
 * failed operation.
 */
export function fencedFailureText({ failure }: FenceRecord): string | undefined {
  return (
    failure && `the ${failure.operation} of ${failure.resource} failed there: ${failure.reason}`
  );
}

/** Returns the most recent fencing record caused by a failed operation, for each node and resource. */
function fencesForFailures({ fences }: Pick<Status, 'fences'>): readonly FenceRecord[] {
  const done = fences.filter(({ state, failure }) => state === 'done' && failure !== undefined);
  return [
    ...new Map(
      done.map((each) => [`${each.target} ${each.failure?.resource ?? ''}`, each]),
    ).values(),
  ];
}

function fenceText(fence: FenceRecord): string {
  const when = statusTimeText(new Date(fence.endedAtMs ?? fence.startedAtMs));
  return `${fence.target} was fenced at ${when} because ${fencedFailureText(fence) ?? ''}`;
}

export function recentFailureFenceLines(status: Status): readonly string[] {
  return fencesForFailures(status)
    .filter(({ startedAtMs }) => status.now.getTime() - startedAtMs < FENCE_SHOWN_MS)
    .map(fenceText);
}

/** Returns the notices that `crm explain` adds to its output for a node, or for a resource and all its members. */
export function subjectNotices(
  status: Status,
  subject: string,
): Pick<ClusterStatus, 'resourceWarnings' | 'failingResources'> & {
  readonly notices: readonly string[];
} {
  const { cluster, found, now } = status;
  const parts = everyResourcePart(found.resources).filter((part) =>
    namesOf(part).includes(subject),
  );
  const names = new Set(parts.flatMap(primitivesOf).flatMap(namesOf));
  const concerns = ({ resource, node }: { resource: string; node: string }): boolean =>
    parts.length > 0 ? names.has(resource) : node === subject;
  const resourceWarnings = (cluster.resourceWarnings ?? []).filter(concerns);
  const failingResources = (cluster.failingResources ?? []).filter(concerns);
  const fences = fencesForFailures(status).filter(({ target, failure }) =>
    concerns({ resource: failure?.resource ?? '', node: target }),
  );
  const notices = [
    ...failingResources.map(failingResourceText),
    ...failurePolicyNotes(status, parts),
    ...resourceWarnings.map((warning) => resourceWarningText(warning, now.getTime())),
    ...(cluster.resourceAdditions ?? [])
      .filter(concerns)
      .map(({ resource, node, message }) => `for ${resource} on ${node}, ${message}`),
    ...fences.slice(-1).map(fenceText),
    ...unmonitoredFindings(parts).map(findingText),
  ];
  return { resourceWarnings, failingResources, notices };
}

function namesOf({ id, xmlId }: ClusterResource): readonly string[] {
  return [id, xmlId];
}
