/** Describes what happens next to a failing resource, and suggests the settings that would move or retry it. */
import { formatDuration, INFINITY, milliseconds } from '@holdfast/base';
import { RECOMMENDED_FAILURE_POLICY } from '@holdfast/cib';
import type { ClusterStatus } from '@holdfast/ipc';
import {
  type Cluster,
  type ClusterResource,
  effectiveFailCount,
  type FailedOperation,
  hasAvailableNodeStatus,
  hasRecoverableFailure,
  isDefaultMonitor,
  primitivesOf,
} from '@holdfast/status';

type Status = { readonly cluster: ClusterStatus; readonly found: Cluster };
type Setting = keyof typeof RECOMMENDED_FAILURE_POLICY;

/** Returns the notes for the given resources and their members. */
export function failurePolicyNotes(
  { cluster, found }: Status,
  resources: readonly ClusterResource[],
): readonly string[] {
  const ids = new Set(resources.flatMap(primitivesOf).flatMap(({ id, xmlId }) => [id, xmlId]));
  const attempts = (cluster.resourceRetries ?? [])
    .filter(({ resource }) => ids.has(resource))
    .toSorted((a, b) => a.inMs - b.inMs)
    .map(({ resource, node, inMs }) => {
      const delay = formatDuration(milliseconds(Math.ceil(inMs / 1000) * 1000));
      return `next attempt to start ${resource} on ${node} in ${delay}`;
    });
  const suggestions = found.failures
    .filter(({ resource }) => ids.has(resource.xmlId) && resource.agent?.class !== 'stonith')
    .flatMap((failure) => suggestionFor(found, failure) ?? []);
  const monitors = resources.flatMap(primitivesOf).flatMap(defaultMonitorNotes);
  return [...new Set([...attempts, ...suggestions, ...monitors])];
}

function defaultMonitorNotes({ xmlId, primitive }: ClusterResource): readonly string[] {
  return (primitive?.operations ?? []).filter(isDefaultMonitor).map(({ interval, role }) => {
    const ofRole = role === undefined ? '' : ` for the ${role} role`;
    return `${xmlId} has no op monitor${ofRole}, so the cluster has added one with interval=${interval} to notice a failure`;
  });
}

/** A setting that the administrator has chosen is not questioned. */
function suggestionFor(found: Cluster, { resource, node }: FailedOperation): string | undefined {
  if (resource.isFailureIgnored || !hasRecoverableFailure(found, resource, node)) return undefined;
  const { xmlId, meta, threshold, active } = resource;
  const commands = (...names: Setting[]): string =>
    names
      .filter((name) => !meta.has(name))
      .map((name) => `crm resource meta ${xmlId} set ${name} ${RECOMMENDED_FAILURE_POLICY[name]}`)
      .join('; ');
  const count = effectiveFailCount(found, resource, node);
  if (count >= 2 && count < INFINITY && !meta.has('migration-threshold'))
    return `to move ${xmlId} after repeated failures: ${commands('migration-threshold', 'failure-retry')}`;
  if (
    threshold === 0 ||
    active.length > 0 ||
    meta.has('failure-retry') ||
    meta.has('failure-timeout')
  )
    return undefined;
  const nodes = [node, ...found.nodes.filter(hasAvailableNodeStatus)];
  return nodes.every((each) => effectiveFailCount(found, resource, each) >= threshold)
    ? `to retry ${xmlId} automatically: ${commands('failure-retry')}`
    : undefined;
}
