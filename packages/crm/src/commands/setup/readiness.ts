/** Waits until the resources of a recipe run on one node and could fail over to the other. */
import { MINUS_INFINITY, parseScore, type Result } from '@holdfast/base';
import type { CrmStatus } from '@holdfast/crm-status';
import { placementBans } from '@holdfast/scheduler';
import {
  type Cluster,
  type ClusterNode,
  everyResourcePart,
  failedOperationText,
  isDegraded,
  type ResourceStatusRole,
} from '@holdfast/status';
import type { CrmShell } from '../../core/shell.ts';
import { readCrmStatus } from '../status/command.ts';
import { findFailoverObstacles } from './cluster-checks.ts';
import { type NodePair, startingWith } from './nodes.ts';
import type { RecipeGoal } from './plan.ts';
import { standbyProgress } from './postgres/standby.ts';
import { followProgress, type Progress } from './progress.ts';
import { volumeProgress } from './service/synchronize.ts';
import { type CrmObject, primitiveIds } from './objects.ts';

/** Longer than the start timeouts, so that a resource that does not start is reported with its own error. */
const STALL_MS = 6 * 60_000;
/** Agent warnings that do not prevent a failover. */
const HARMLESS_WARNINGS: ReadonlySet<string> = new Set([
  'disk-space',
  'log-size',
  'logical-slots',
  'settings-raised',
  'slot-invalid',
  'slot-retention',
  'slot-sync',
  'synchronous-commit-override',
  'replication-lag',
]);

/** Returns a sentence that states where the resources run. */
export function waitUntilRedundant(
  shell: CrmShell,
  nodes: NodePair,
  goal: RecipeGoal,
): Promise<Result<string, string>> {
  return followProgress(shell, STALL_MS, async (): Promise<Progress<string>> => {
    const status = await readCrmStatus(shell);
    if (!status.ok) return { kind: 'failed', error: status.fault.message };
    const resources = resourceProgress(status.value, goal);
    const primary = nodeWithRole(status.value.found, goal.replicated, 'Promoted');
    if (resources.kind === 'failed' || primary === undefined) return resources;
    const pair = startingWith(nodes, primary.name);
    const replication =
      goal.replica.kind === 'drbd'
        ? await volumeProgress(pair, goal.replica.resource)
        : await standbyProgress(pair, goal.replica.psql);
    if (replication.kind === 'done') return resources;
    // While no data is being transferred, the cluster's status gives the more specific reason.
    const isIdle = replication.kind === 'pending' && (replication.position ?? 0) === 0;
    return isIdle && resources.kind === 'pending' ? resources : replication;
  });
}

/** Waits until each primitive runs, and on both nodes if it is in a clone that is not promotable. */
export function waitUntilStarted(
  shell: CrmShell,
  objects: readonly CrmObject[],
): Promise<Result<string, string>> {
  const ids = primitiveIds(objects);
  const cloned = objects
    .filter((each) => each[0] === 'clone' && !each.includes('promotable=true'))
    .map(([, , id]) => id);
  return followProgress(shell, STALL_MS, async (): Promise<Progress<string>> => {
    const status = await readCrmStatus(shell);
    if (!status.ok) return { kind: 'failed', error: status.fault.message };
    const { found } = status.value;
    const error = findFailure(found, ids);
    if (error !== undefined) return { kind: 'failed', error };
    const running = found.nodes
      .flatMap((node) => node.running)
      .filter((each) => !each.isStartPending);
    const stopped = ids.find(
      (id) => running.filter(({ xmlId }) => xmlId === id).length < (cloned.includes(id) ? 2 : 1),
    );
    return stopped === undefined
      ? { kind: 'done', value: '' }
      : waiting(`waiting for ${stopped} to start`);
  });
}

/** Determines from the cluster's status whether the goal is reached. */
export function resourceProgress(status: CrmStatus, goal: RecipeGoal): Progress<string> {
  const { found } = status;
  const ids = [goal.replicated, ...goal.dependents];
  const error = findFailure(found, ids);
  if (error !== undefined) return { kind: 'failed', error };
  const primary = nodeWithRole(found, goal.replicated, 'Promoted');
  // An instance that has never been demoted has the role Started.
  const peer =
    nodeWithRole(found, goal.replicated, 'Unpromoted') ??
    nodeWithRole(found, goal.replicated, 'Started');
  const warning = status.cluster.resourceWarnings?.find(
    ({ resource, code }) =>
      ids.includes(resource.replace(/:\d+$/, '')) &&
      !HARMLESS_WARNINGS.has(code) &&
      !code.startsWith('unit-'),
  );
  if (warning !== undefined) return waiting(`${warning.node}: ${warning.message}`);
  if (primary === undefined) return waiting(`waiting for ${goal.replicated} to be promoted`);
  if (peer === undefined) return waiting(`waiting for ${goal.replicated} to start on both nodes`);
  const obstacle = remainingObstacle(status, goal, [primary, peer]);
  if (obstacle !== undefined) return waiting(obstacle);
  return {
    kind: 'done',
    value: `The resources run on ${primary.name} and can fail over to ${peer.name}.`,
  };
}

export function findFailure({ failures }: Cluster, ids: readonly string[]): string | undefined {
  const failure = failures.find(
    ({ resource, entry }) => ids.includes(resource.xmlId) && !isDegraded(entry),
  );
  if (failure === undefined) return undefined;
  const { resource, node, entry } = failure;
  return `${entry.operationKey} failed on ${node.name}: ${failedOperationText(entry)}; see crm resource log ${resource.xmlId}`;
}

function remainingObstacle(
  status: CrmStatus,
  { replicated, dependents }: RecipeGoal,
  [primary, peer]: readonly [ClusterNode, ClusterNode],
): string | undefined {
  const stopped = dependents.find((id) => nodeWithRole(status.found, id, 'Started') !== primary);
  if (stopped !== undefined) return `waiting for ${stopped} to start on ${primary.name}`;
  const score = parseScore(peer.attributes.get(`master-${replicated}`) ?? '0');
  if (!score.ok || score.value <= 0)
    return `waiting until ${replicated} can be promoted on ${peer.name}`;
  const ids = [replicated, ...dependents];
  const ban = placementBans(status.found).find(
    ({ resource, node, score }) =>
      node === peer &&
      score <= MINUS_INFINITY &&
      [...everyResourcePart([resource])].some(({ xmlId }) => ids.includes(xmlId)),
  );
  if (ban !== undefined) return `the constraint ${ban.id} prevents a failover to ${peer.name}`;
  if (status.cluster.controller !== 'idle') return 'waiting for the cluster to finish its actions';
  return findFailoverObstacles(status).errors[0];
}

/** Returns the node on which an instance of the primitive has this role. */
export function nodeWithRole(
  { nodes }: Cluster,
  id: string,
  role: ResourceStatusRole,
): ClusterNode | undefined {
  return nodes.find(({ running }) =>
    running.some((each) => each.xmlId === id && each.role === role && !each.isStartPending),
  );
}

function waiting(text: string): Progress<string> {
  return { kind: 'pending', text };
}
