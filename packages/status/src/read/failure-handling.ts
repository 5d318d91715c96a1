/** Applies the most severe `on-fail` policy among a resource's failures on a node (A2.6.5 d, B1.7.3). */
import { assert, MINUS_INFINITY } from '@holdfast/base';
import { formatResourceFenceReason } from '../model/fence-reason.ts';
import type { ClusterResource } from '../model/resource.ts';
import { blockResource } from './active.ts';
import { addNodeScore } from './allowed-nodes.ts';
import { addFencingFinding, addStopFinding } from './fencing.ts';
import type { HistoryReading } from './history-reading.ts';
import { bundleOf } from './meta-attributes.ts';

export function applyOnFail(reading: HistoryReading, isActive: boolean): void {
  const { cluster, resource, node } = reading;
  switch (reading.onFail) {
    case 'ignore':
    case 'stop':
      return;
    case 'demote':
      resource.isFailed = true;
      cluster.findings.push({
        kind: 'demote',
        resource,
        node,
        wasManaged: resource.isManaged,
        failure: reading.failure,
      });
      return;
    case 'fence':
      addFencingFinding(cluster, node, {
        code: 'resource-failed',
        resource: resource.id,
        reason: formatResourceFenceReason(resource.id),
      });
      return;
    case 'standby':
      node.isStandby = true;
      node.isStandbyOnFail = true;
      return;
    case 'block':
      assert(reading.failure !== undefined, 'on-fail=block requires a failure');
      blockResource(resource, { kind: 'operation', entry: reading.failure });
      return;
    case 'ban':
      assert(reading.failure !== undefined, 'on-fail=ban requires a failure');
      addNodeScore(resource, node, MINUS_INFINITY, { kind: 'operation', entry: reading.failure });
      return;
    case 'restart':
      if (!isActive) return;
      fail(resource);
      addStopFinding(cluster, resource, node, reading.failure);
      return;
    case 'restart-container':
      restartContainer(reading, isActive);
      return;
    case 'reset-remote':
      resetRemote(reading, isActive);
      return;
  }
}

function fail(resource: ClusterResource): void {
  resource.isFailed = true;
  resource.mustStop = true;
}

function restartContainer(
  { cluster, resource, node, failure }: HistoryReading,
  isActive: boolean,
): void {
  fail(resource);
  const { launcher } = resource;
  if (launcher !== undefined && bundleOf(resource) !== undefined) cluster.stopLater.push(launcher);
  else if (launcher !== undefined) addStopFinding(cluster, launcher, node, failure);
  else if (isActive) addStopFinding(cluster, resource, node, failure);
}

function resetRemote(
  { cluster, resource, node, failure }: HistoryReading,
  isActive: boolean,
): void {
  fail(resource);
  const remote = resource.remoteNode;
  if (cluster.options.isFencing && remote?.kind === 'remote' && !remote.isFenced) {
    addFencingFinding(cluster, remote, 'remote connection is unrecoverable');
  }
  if (isActive) addStopFinding(cluster, resource, node, failure);
}
