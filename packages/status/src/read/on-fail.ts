/** Determines the effective `on-fail` policy of an operation (A2.7.11, B1.6). */
import { operationOption, operationOptionValue } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { FailedOperationOnFail } from '../model/on-fail.ts';
import type { ClusterResource } from '../model/resource.ts';
import { isOperationDisabled, parseIntervalMs } from './intervals.ts';
import { operationOptionsOf } from './parameters.ts';

export function onFailOf(
  cluster: Cluster,
  resource: ClusterResource,
  task: string,
  intervalMs: number,
): FailedOperationOnFail {
  const isProbeOrStart = task === 'start' || (task === 'monitor' && intervalMs === 0);
  const isRemote = isRemoteConnection(resource) && !isProbeOrStart;
  if (isRemote && !resource.isManaged) return 'stop';
  const said = saidOnFail(cluster, resource, task, intervalMs);
  if (said === undefined || (said === 'restart-container' && resource.launcher === undefined)) {
    return usualOnFail(cluster, resource, task, isRemote);
  }
  return said === 'fence' && !cluster.options.isFencing ? 'stop' : said;
}

/**
 * Returns true if the resource must stay stopped on all nodes until an administrator intervenes or the reconnect
 * interval expires.
 */
export function staysStopped(
  { reconnectMs }: ClusterResource,
  onFail: FailedOperationOnFail,
): boolean {
  return onFail === 'stop' || (onFail === 'reset-remote' && reconnectMs > 0);
}

function usualOnFail(
  { options }: Cluster,
  resource: ClusterResource,
  task: string,
  isRemote: boolean,
): FailedOperationOnFail {
  if (resource.launcher !== undefined) return 'restart-container';
  if (isRemote) return 'reset-remote';
  if (task === 'stop') return options.isFencing ? 'fence' : 'block';
  return 'restart';
}

/** Returns true for the connection of a remote node, but not that of a guest node. */
export function isRemoteConnection({ remoteNode, launcher, meta }: ClusterResource): boolean {
  return remoteNode !== undefined && launcher === undefined && !meta.has('container');
}

function saidOnFail(
  cluster: Cluster,
  resource: ClusterResource,
  task: string,
  intervalMs: number,
): FailedOperationOnFail | undefined {
  const text = statusOnFailText(cluster, resource, task, intervalMs);
  const word = operationOptionValue('on-fail', text);
  return word === 'migrate' ? 'ban' : word;
}

/**
 * Returns the configured `on-fail` text of an operation, or undefined if it is unset or not allowed for that
 * operation (B1.6.1).
 */
export function statusOnFailText(
  cluster: Cluster,
  resource: ClusterResource,
  task: string,
  intervalMs: number,
): string | undefined {
  const options = operationOptionsOf(cluster, resource, task, intervalMs);
  const text = options.get('on-fail') ?? (task === 'demote' ? fromMonitor(resource) : undefined);
  const word = operationOptionValue('on-fail', text);
  if (task === 'stop' && ['standby', 'demote', 'stop'].includes(word ?? '')) return undefined;
  const isPromotedMonitor =
    task === 'monitor' && intervalMs > 0 && operationOption(options, 'role') === 'Promoted';
  if (word === 'demote' && task !== 'promote' && !isPromotedMonitor) return undefined;
  return text;
}

/** A failed demote is treated like a failed monitor of the promoted role. */
function fromMonitor({ primitive }: ClusterResource): string | undefined {
  return (primitive?.operations ?? [])
    .filter(
      (op) =>
        op.name === 'monitor' &&
        operationOptionValue('role', op.role) === 'Promoted' &&
        parseIntervalMs(op.interval) > 0 &&
        !isOperationDisabled(op) &&
        operationOptionValue('on-fail', op.options['on-fail']) !== 'demote',
    )
    .map(({ options }) => options['on-fail'])
    .filter((word) => word !== undefined)
    .at(-1);
}
