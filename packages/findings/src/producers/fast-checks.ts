/** What the fast checks of the hot standbys add to the slower reports of the service checks. */
import type { Finding } from '@holdfast/ipc';
import {
  type CheckedService,
  type Cluster,
  type ClusterNode,
  type FastCheckState,
  isHotStandby,
  isInstanceRunning,
  programName,
  publishedFastCheck,
  reachedNodes,
  topAncestorOf,
} from '@holdfast/status';
import { newFinding } from '../finding.ts';

/** Returns undefined unless the service is a hot standby whose instance runs on the node. */
function fastCheckOn({ resource }: CheckedService, node: ClusterNode): FastCheckState | undefined {
  const top = topAncestorOf(resource);
  const state = publishedFastCheck(top, node);
  if (state === undefined || !isInstanceRunning(top, node)) return undefined;
  return isHotStandby(top) ? state : undefined;
}

/** The ordinary check of each instance starts again, and has no result, whenever another instance stops or starts. */
export function passesFastCheck(service: CheckedService, nodes: readonly ClusterNode[]): boolean {
  return nodes.some((node) => (fastCheckOn(service, node) ?? 'failing') !== 'failing');
}

/** Reports a standby that cannot take the address, before its ordinary check has run out of patience. */
export function failingStandby(found: Cluster, service: CheckedService): Finding | undefined {
  const { resource, nodes, isLoopback } = service;
  const failing = nodes.filter((node) => fastCheckOn(service, node) === 'failing');
  if (failing.length === 0 || !isLoopback) return undefined;
  const reached = reachedNodes(found, resource, nodes);
  const node = failing.find((each) => !reached.includes(each))?.name;
  const { xmlId: subject } = resource;
  return node === undefined
    ? undefined
    : newFinding(
        'instance-failing',
        `the fast check of ${programName(resource)} fails on ${node}`,
        {
          subject,
          node,
          fix: `see crm resource log ${subject}`,
        },
      );
}
