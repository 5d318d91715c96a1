/**
 * Builds the current state of nodes and resources from a CIB. This covers the steps of A0.1 that precede constraint
 * processing.
 */
import type { EpochMs } from '@holdfast/base';
import type { Cib } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import type { ClusterResource } from '../model/resource.ts';
import { currentNode } from './active.ts';
import { hasDefaultMonitors } from './default-monitors.ts';
import { addStopFinding } from './fencing.ts';
import { impliedGuestConnections, linkLaunchers } from './guests.ts';
import { readNodeHistories } from './histories.ts';
import { stableMergeSort } from './merge-sort.ts';
import { addConfiguredNodes, addImpliedNodes } from './node-entries.ts';
import { nodeOfState, readNodeStates } from './node-states.ts';
import { readRuleFreeDefaults, readClusterOptions, usesUnfencing } from './options.ts';
import { determineRemoteOnline, readRemoteState } from './remote-states.ts';
import { readResourceStatus } from './resources.ts';
import { applyFenceLimitBans } from './fence-limits.ts';

export function readClusterStatus(cib: Cib, now: EpochMs, isExplained = false): Cluster {
  const cluster: Cluster = {
    cib,
    now: Math.floor(now / 1000),
    options: readClusterOptions(cib, now),
    defaults: readRuleFreeDefaults(cib.configuration),
    isExplained,
    nodes: [],
    nodeById: new Map(),
    nodeByName: new Map(),
    resources: [],
    byId: new Map(),
    byHistoryName: new Map(),
    templates: new Map(),
    tickets: new Map(cib.status.tickets.map((ticket) => [ticket.id, ticket])),
    usesUnfencing: usesUnfencing(cib),
    hasDefaultMonitors: hasDefaultMonitors(cib),
    hasFenceDevice: false,
    dc: undefined,
    findings: [],
    failures: [],
    clearing: new Set(),
    expired: new Set(),
    stopLater: [],
    recheckAt: undefined,
  };
  addConfiguredNodes(cluster);
  addImpliedNodes(cluster);
  readResources(cluster);
  readStatus(cluster);
  applyFenceLimitBans(cluster);
  return cluster;
}

function readResources(cluster: Cluster): void {
  const configured = [...cluster.cib.configuration.resources, ...impliedGuestConnections(cluster)];
  for (const each of configured) {
    const resource = readResourceStatus(cluster, each, { parent: undefined });
    if (resource !== undefined) cluster.resources.push(resource);
  }
  linkLaunchers(cluster);
  cluster.resources = stableMergeSort(cluster.resources, byPriority);
}

function byPriority(a: ClusterResource, b: ClusterResource): number {
  return b.priority - a.priority;
}

/** Reads the node states and resource histories from the status section (A2.1). */
function readStatus(cluster: Cluster): void {
  readNodeStates(cluster);
  const { nodes } = cluster.cib.status;
  for (let pass = 0; pass <= nodes.length && readPass(cluster, isReadable); pass += 1);
  if (cluster.options.isFencing) readPass(cluster, () => true);
  for (const container of cluster.stopLater) {
    const node = currentNode(container);
    if (node !== undefined) addStopFinding(cluster, container, node);
  }
  for (const node of cluster.nodes) {
    if (node.kind !== 'member' && !node.isHistoryRead) determineRemoteOnline(node);
  }
}

/** Reads the histories of all eligible nodes. Returns true if at least one new node was read. */
function readPass(
  cluster: Cluster,
  isEligible: (cluster: Cluster, node: ClusterNode) => boolean,
): boolean {
  let hasRead = false;
  for (const state of cluster.cib.status.nodes) {
    const node = state.isNameless === true ? undefined : nodeOfState(cluster, state);
    if (node === undefined || node.isHistoryRead || !isEligible(cluster, node)) continue;
    node.state ??= state;
    if (node.kind !== 'member') readRemoteState(cluster, node);
    readNodeHistories(cluster, node, state);
    hasRead = true;
  }
  return hasRead;
}

function isReadable({ options }: Cluster, { kind, connection, isOnline }: ClusterNode): boolean {
  switch (kind) {
    case 'guest':
      return connection?.role === 'Started' && connection.launcher?.role === 'Started';
    case 'remote':
      return connection !== undefined && (connection.role === 'Started' || options.isShutdownLock);
    case 'member':
      return isOnline || options.isFencing || options.isShutdownLock;
  }
}
