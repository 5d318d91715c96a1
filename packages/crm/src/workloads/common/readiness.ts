/** Waits until the resources of a recipe run on one node and could fail over to the other. */
import type { Result } from '@holdfast/base';
import type { StatusWithFindings } from '@holdfast/crm-status';
import {
  alarmingFindings,
  findingRule,
  findingsFrom,
  findingText,
  isLatentCause,
} from '@holdfast/findings';
import type { Finding } from '@holdfast/ipc';
import {
  type Cluster,
  type ClusterNode,
  everyResourcePart,
  failedOperationText,
  hotStandbys,
  isDegraded,
  primitivesOf,
  type ResourceStatusRole,
} from '@holdfast/status';
import { callDaemonFromShell, type CrmShell } from '../../core/shell.ts';
import { readCrmStatus, readStatusWithFindings } from '../../core/status.ts';
import { awaitedCheck, findUnknownCheck, watchErrorAnswers } from './check-results.ts';
import type { RecipeGoal } from './plan.ts';
import { followProgress, type Progress } from '../../change/progress.ts';
import { type CrmObject, primitiveIds } from './objects.ts';

/** Longer than the start timeouts, so that a resource that does not start is reported with its own error. */
export const STALL_MS = 6 * 60_000;

type ServedLimits = {
  /** The result of `failureKeys` for the failures that do not count. */
  readonly knownFailures?: readonly string[];
  readonly stallMs?: number;
  /** The resources whose check is new, and must pass. Any other check may also have no result. */
  readonly newChecks?: readonly string[];
  /** How long a service may answer its check with an error. The default is its time to start. */
  readonly errorMs?: number;
};

export function failureKeys({ failures }: Cluster): readonly string[] {
  return failures.map(failureKey);
}

function failureKey({ node, entry }: Cluster['failures'][number]): string {
  return `${node.name} ${entry.operationKey} ${entry.callId}`;
}

/** Waits until clients can use the service. The other node's instance may need hours for its first start. */
export function waitUntilServed(
  shell: CrmShell,
  { replicated, dependents, bootMs = 0 }: Partial<RecipeGoal> & Pick<RecipeGoal, 'dependents'>,
  {
    knownFailures = [],
    stallMs = STALL_MS + bootMs,
    newChecks = [],
    errorMs = Infinity,
  }: ServedLimits = {},
): Promise<Result<string, string>> {
  const ids = [...(replicated === undefined ? [] : [replicated]), ...dependents];
  const findLastingError = watchErrorAnswers(ids, errorMs);
  return followProgress(shell, stallMs, async (): Promise<Progress<string>> => {
    const status = await readCrmStatus(shell);
    if (!status.ok) return { kind: 'failed', error: status.fault.message };
    const { found, cluster } = status.value;
    const failures = found.failures.filter((each) => !knownFailures.includes(failureKey(each)));
    const error =
      findFailure({ failures }, ids) ??
      findUnknownCheck(cluster, newChecks) ??
      findLastingError(cluster);
    if (error !== undefined) return { kind: 'failed', error };
    if (replicated !== undefined && nodeWithRole(found, replicated, 'Promoted') === undefined)
      return waiting(withWarning(status.value, ids, `waiting for ${replicated} to be promoted`));
    const stopped = dependents.find((id) => nodeWithRole(found, id, 'Started') === undefined);
    if (stopped !== undefined) return waiting(`waiting for ${stopped} to start`);
    const isCopying = found.nodes.some(({ running }) =>
      running.some(({ xmlId, isStartPending }) => xmlId === replicated && isStartPending),
    );
    if (cluster.controller !== 'idle' && !isCopying)
      return waiting('waiting for the cluster to finish its actions');
    return awaitedCheck(status.value, ids) ?? { kind: 'done', value: '' };
  });
}

/** Like `waitUntilRedundant`, for primitives that run together and have no replica of their own. */
export function waitUntilServing(
  shell: CrmShell,
  ids: readonly string[],
): Promise<Result<string, string>> {
  return followProgress(shell, STALL_MS, async (): Promise<Progress<string>> => {
    const status = await readStatusWithFindings(shell);
    if (!status.ok) return { kind: 'failed', error: status.fault.message };
    const progress = servingProgress(status.value, ids);
    return progress.kind === 'done'
      ? examinedProgress(shell, (each) => servingProgress(each, ids))
      : progress;
  });
}

function servingProgress(status: StatusWithFindings, ids: readonly string[]): Progress<string> {
  const { found } = status;
  const error = findFailure(found, ids);
  if (error !== undefined) return { kind: 'failed', error };
  const [first = ''] = ids;
  const active = nodeWithRole(found, first, 'Started');
  if (active === undefined) return waiting(`waiting for ${first} to start`);
  const peer = found.nodes.find((node) => node !== active && node.isOnline);
  if (peer === undefined) return waiting('waiting for the other node to come online');
  const obstacle =
    hotStandbyObstacle(status, ids, peer) ??
    remainingObstacle(status, { ids, dependents: ids }, active);
  if (obstacle !== undefined) return waiting(obstacle);
  return awaitedCheck(status, ids) ?? outcome(status, active, peer);
}

/** The programs of a hot standby must also work on the node without the addresses. */
function hotStandbyObstacle(
  { found, cluster }: StatusWithFindings,
  ids: readonly string[],
  peer: ClusterNode,
): string | undefined {
  const programs = hotStandbys(found)
    .flatMap(({ clone }) => primitivesOf(clone).map(({ xmlId }) => xmlId))
    .filter((id) => ids.includes(id));
  const stopped = programs.find((id) => !hasRole(peer, id, 'Started'));
  if (stopped !== undefined) return `waiting for ${stopped} to start on ${peer.name}`;
  const check = cluster.failingChecks?.find(({ resource }) => programs.includes(resource));
  return check && `waiting for the service check of ${check.resource} to pass on both nodes`;
}

/** The last preflight results may date from the middle of the setup. */
export async function examinedProgress(
  shell: CrmShell,
  judge: (status: StatusWithFindings) => Progress<string>,
): Promise<Progress<string>> {
  await callDaemonFromShell(shell, 'resource.preflight', {});
  const status = await readStatusWithFindings(shell);
  return status.ok ? judge(status.value) : { kind: 'failed', error: status.fault.message };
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
export function resourceProgress(status: StatusWithFindings, goal: RecipeGoal): Progress<string> {
  const { found } = status;
  const ids = [goal.replicated, ...goal.dependents];
  const error = findFailure(found, ids);
  if (error !== undefined) return { kind: 'failed', error };
  const primary = nodeWithRole(found, goal.replicated, 'Promoted');
  // An instance that has never been demoted has the role Started.
  const peer =
    nodeWithRole(found, goal.replicated, 'Unpromoted') ??
    nodeWithRole(found, goal.replicated, 'Started');
  if (primary === undefined)
    return waiting(withWarning(status, ids, `waiting for ${goal.replicated} to be promoted`));
  if (peer === undefined)
    return waiting(
      withWarning(status, ids, `waiting for ${goal.replicated} to start on both nodes`),
    );
  const obstacle = remainingObstacle(status, { ids, dependents: goal.dependents }, primary);
  if (obstacle !== undefined) return waiting(obstacle);
  return awaitedCheck(status, ids) ?? outcome(status, primary, peer);
}

function outcome(
  { findings }: StatusWithFindings,
  primary: ClusterNode,
  peer: ClusterNode,
): Progress<string> {
  const isReady = findingsFrom('no-failover', findings).every(isLatentCause);
  const outlook = isReady ? ` and can fail over to ${peer.name}` : ', but failover is NOT ready';
  const weaknesses = alarmingFindings(findings).map((each) => `WARNING: ${findingText(each)}`);
  return {
    kind: 'done',
    value: [...weaknesses, `The resources run on ${primary.name}${outlook}.`].join('\n'),
  };
}

/** An agent's warning usually says why its instance is not in its role yet. */
function withWarning(
  { cluster }: Pick<StatusWithFindings, 'cluster'>,
  ids: readonly string[],
  text: string,
): string {
  const warning = cluster.resourceWarnings?.find(
    ({ resource, isHarmless }) => ids.includes(resourceIdOf(resource)) && isHarmless !== true,
  );
  return warning === undefined ? text : `${text}; ${warning.node}: ${warning.message}`;
}

export function findFailure(
  { failures }: Pick<Cluster, 'failures'>,
  ids: readonly string[],
): string | undefined {
  const failure = failures.find(
    ({ resource, entry }) => ids.includes(resource.xmlId) && !isDegraded(entry),
  );
  if (failure === undefined) return undefined;
  const { resource, node, entry } = failure;
  return `${entry.operationKey} failed on ${node.name}: ${failedOperationText(entry)}; see crm resource log ${resource.xmlId}`;
}

function remainingObstacle(
  status: StatusWithFindings,
  { ids, dependents }: Pick<RecipeGoal, 'dependents'> & { readonly ids: readonly string[] },
  primary: ClusterNode,
): string | undefined {
  const { cluster, failover, findings } = status;
  const stopped = dependents.find((id) => !hasRole(primary, id, 'Started'));
  if (stopped !== undefined) return `waiting for ${stopped} to start on ${primary.name}`;
  const awaited = findingsFrom('no-failover', findings).find(
    (each) => findingRule(each.code).isLasting !== true && concerns(status, each, ids),
  );
  // The text of an agent's warning states its age, which would pass for progress.
  if (awaited?.agentCode !== undefined) return `${awaited.subject} reports ${awaited.agentCode}`;
  if (awaited !== undefined) return awaited.text;
  const isBusy = cluster.controller !== 'idle' || failover?.isCurrent === false;
  return isBusy ? 'waiting for the cluster to finish its actions' : undefined;
}

/** A recipe does not wait for the problems of other services. */
function concerns(
  { found, failover }: StatusWithFindings,
  { subject }: Finding,
  ids: readonly string[],
): boolean {
  const parts = everyResourcePart(found.resources).filter(
    ({ xmlId }) => xmlId === resourceIdOf(subject),
  );
  const affected =
    parts.length > 0
      ? parts.flatMap(primitivesOf).map(({ xmlId }) => xmlId)
      : (failover?.nodes ?? []).flatMap(({ lost }) => lost);
  return affected.some((id) => ids.includes(id));
}

/** A subject may name an instance, as `db:0` or `db on hatwo` does. */
function resourceIdOf(subject: string): string {
  return subject.replace(/(:\d+)?( .*)?$/, '');
}

/** Returns the node on which an instance of the primitive has this role. */
export function nodeWithRole(
  { nodes }: Cluster,
  id: string,
  role: ResourceStatusRole,
): ClusterNode | undefined {
  return nodes.find((node) => hasRole(node, id, role));
}

function hasRole({ running }: ClusterNode, id: string, role: ResourceStatusRole): boolean {
  return running.some((each) => each.xmlId === id && each.role === role && !each.isStartPending);
}

function waiting(text: string): Progress<string> {
  return { kind: 'pending', text };
}
