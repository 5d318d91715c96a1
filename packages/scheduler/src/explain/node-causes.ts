/** Explains why a node cannot run resources. */
import {
  canFenceNode,
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  everyResourcePart,
  type FailedOperation,
  hasAvailableNodeStatus,
  isFencingAvailable,
  primitivesOf,
  statusOnFailText,
  endStandbyCommand,
} from '@holdfast/status';
import { placementPreferences } from '../constraints/locations.ts';
import type { CauseRemoval } from './cause-removal.ts';
import { type DecisionCause, removalsOf, ruleCause, stating } from './cause.ts';
import { failureCause, propertyCause, stopCause } from './option-causes.ts';
import { allowRemedy, cleanupRemedy, deleteRemedy, wholeOf } from './remedies.ts';
import type { CauseStatement, ExplainedNodeState } from './statement.ts';

/** Returns the reason why the node cannot run resources, or undefined if it can. */
export function nodeStateCause(cluster: Cluster, node: ClusterNode): DecisionCause | undefined {
  if (hasAvailableNodeStatus(node)) return undefined;
  const failure = node.isStandbyOnFail ? standbyCause(cluster, node) : undefined;
  return failure ?? connectionCause(cluster, node) ?? ownStateCause(cluster, node);
}

/** Describes the `score` of the node's configuration element, which applies to every resource. */
export function nodeScoreCause({ cib }: Cluster, { name }: ClusterNode): DecisionCause {
  // A remote node that connects during this transition is initially treated as offline.
  if (!cib.configuration.nodes.some((each) => each.name === name && each.score !== undefined)) {
    return ruleCause('not-connected', name, name);
  }
  const removals = [{ kind: 'node-score', node: name }] as const;
  return {
    kind: 'node',
    id: name,
    ...stating({ kind: 'node-score', node: name }),
    remedy: undefined,
    removals,
  };
}

function ownStateCause(cluster: Cluster, node: ClusterNode): DecisionCause {
  const { name } = node;
  const [, remedy, attribute] = stateOf(node);
  const presence: CauseRemoval =
    attribute === undefined
      ? { kind: 'presence', node: name }
      : { kind: 'node-attribute', node: name, name: attribute };
  const cause = { kind: 'node', id: name, remedy } as const;
  const why = node.isUnclean ? fenceCauseOf(cluster, node) : undefined;
  return {
    ...cause,
    ...statingState(node, why?.statement),
    removals: [presence, ...(why?.removals ?? [])],
  };
}

function statingState(
  node: ClusterNode,
  because: CauseStatement | undefined,
): ReturnType<typeof stating> {
  const [state] = stateOf(node);
  return stating({ kind: 'node-state', node: node.name, state, ...(because && { because }) });
}

/**
 * Returns the first fencing reason found in the status. For a resource failure, the reason names the failed
 * operation.
 */
export function fenceCauseOf(cluster: Cluster, node: ClusterNode): DecisionCause | undefined {
  const { name, fenceCause } = node;
  const guest = guestLossCause(cluster, node);
  if (guest !== undefined) return guest;
  if (fenceCause === undefined) return undefined;
  const { code, reason, resource, constraint } = fenceCause;
  const failures = fencedFailures(cluster, node);
  const own: CauseStatement =
    failures.length > 0
      ? failureCause(failures, { remedy: undefined }).statement
      : { kind: 'fence-reason', code, reason, ...(resource !== undefined && { resource }) };
  const statement: CauseStatement =
    constraint === undefined ? own : { kind: 'via-constraint', id: constraint, cause: own };
  const removals = fenceRemovals(cluster, node);
  const cause = { kind: 'node', id: name, ...stating(statement), remedy: undefined } as const;
  return removals.length === 0 ? cause : { ...cause, removals };
}

/** A guest is fenced along with its host, or because its launcher or connection has ended while it had resources. */
function guestLossCause(cluster: Cluster, node: ClusterNode): DecisionCause | undefined {
  const code = node.fenceCause?.code;
  if (node.kind !== 'guest' || code === 'resource-failed') return undefined;
  const host = node.connection?.launcher?.active.find((each) => each.isUnclean);
  if (host !== undefined) return ownStateCause(cluster, host);
  return code === 'resource-active'
    ? node.connection && interruptionCause(cluster, node.connection)
    : undefined;
}

function fencedFailures({ failures }: Cluster, node: ClusterNode): readonly FailedOperation[] {
  const failed = node.fenceCause?.code === 'resource-failed' ? node.fenceCause.resource : undefined;
  return failures.filter(({ resource, node: at }) => at === node && resource.id === failed);
}

function fenceRemovals(cluster: Cluster, node: ClusterNode): readonly CauseRemoval[] {
  const { name, fenceCause } = node;
  const removals: CauseRemoval[] = fencedFailures(cluster, node).map(({ entry }) => ({
    kind: 'operation',
    node: name,
    key: entry.operationKey,
  }));
  if (fenceCause?.constraint !== undefined) {
    removals.push({ kind: 'constraint', id: fenceCause.constraint });
  }
  if (fenceCause?.code === 'requested') {
    removals.push({ kind: 'node-attribute', node: name, name: 'terminate' });
  }
  if (fenceCause?.code === 'no-quorum') removals.push({ kind: 'quorum' });
  if (fenceCause?.code === 'membership' || fenceCause?.code === 'resource-active') {
    removals.push({ kind: 'presence', node: name });
  }
  return removals;
}

/** Returns the cause if a failed operation with `on-fail=standby` put the node on standby. */
function standbyCause(cluster: Cluster, node: ClusterNode): DecisionCause | undefined {
  const failures = cluster.failures.filter((each) => {
    const { task, intervalMs } = each.entry;
    return (
      each.node === node &&
      statusOnFailText(cluster, each.resource, task, intervalMs)?.toLowerCase() === 'standby'
    );
  });
  const [first] = failures;
  if (first === undefined) return undefined;
  return failureCause(failures, cleanupRemedy(first.resource, node.name), 'standby');
}

/** A remote or guest node is available only while its connection resource and that resource's launcher are running. */
function connectionCause(cluster: Cluster, node: ClusterNode): DecisionCause | undefined {
  const { name, kind, connection } = node;
  if (kind === 'member' || node.isStandby || node.isMaintenance) return undefined;
  if (connection === undefined) return ruleCause('no-connection', name, name);
  const cause = interruptionCause(cluster, connection);
  return cause && { ...cause, ...statingState(node, cause.statement) };
}

/** Returns the reason why a connection resource or its launcher is not running. */
function interruptionCause(
  cluster: Cluster,
  connection: ClusterResource,
): DecisionCause | undefined {
  for (const each of [connection.launcher, connection]) {
    if (each === undefined) continue;
    const stop = stopCause(cluster, each);
    // The connection is being stopped because the node is shutting down, so the stop is an effect, not a cause.
    if (stop !== undefined) return stop.kind === 'rule' ? undefined : stop;
    const failures = cluster.failures.filter(({ resource }) => resource === each);
    if (failures.length > 0) return failureCause(failures, cleanupRemedy(each));
  }
  const { id } = connection.launcher ?? connection;
  const stated = stating({ kind: 'connection', resource: id });
  return { kind: 'resource', id, ...stated, remedy: undefined, behind: id };
}

function stateOf(
  node: ClusterNode,
): readonly [state: ExplainedNodeState, remedy: string | undefined, attribute?: string] {
  const { name, kind } = node;
  if (node.isUnclean) {
    return [node.isOnline ? 'must-be-fenced' : 'lost', undefined];
  }
  if (!node.isOnline) {
    return ['offline', kind === 'member' ? `crm cluster start (on ${name})` : undefined];
  }
  if (node.isPending) return ['pending', undefined];
  if (node.isLeaving) return ['shutting-down', undefined];
  if (node.isStandby) return ['standby', endStandbyCommand(node), 'standby'];
  return ['maintenance', `crm node ready ${name}`, 'maintenance'];
}

/**
 * Explains why no action can run on a node. The cause consists of the node's state and the reason why it has not been
 * fenced. Changing either one removes the cause.
 */
export function unreachableCause(cluster: Cluster, node: ClusterNode): DecisionCause | undefined {
  const [state, unfenced] = [nodeStateCause(cluster, node), unfencedCause(cluster, node)];
  if (state === undefined || unfenced === undefined) return state;
  const removals = removalsOf([state, unfenced]);
  return {
    ...state,
    ...stating({ kind: 'unfenced', cause: state.statement, because: unfenced.statement }),
    removals,
  };
}

/** Returns the reason why a lost node is not being fenced, or undefined if it can be fenced or does not need to be. */
function unfencedCause(cluster: Cluster, node: ClusterNode): DecisionCause | undefined {
  if (!node.isUnclean || canFenceNode(cluster, node)) return undefined;
  const { options } = cluster;
  if (!options.isFencing) return propertyCause('stonith-enabled', 'false');
  if (!isFencingAvailable(cluster)) {
    return { ...ruleCause('no-fence-device', 'stonith-enabled'), kind: 'property' };
  }
  return noQuorumCause(cluster);
}

export function noQuorumCause({ options }: Cluster): DecisionCause {
  const stated = stating({ kind: 'no-quorum', policy: options.quorumPolicy });
  const removals = [{ kind: 'quorum' }] as const;
  return { kind: 'property', id: 'no-quorum-policy', ...stated, remedy: undefined, removals };
}

/**
 * Returns the cause if lack of quorum prevents a start, or undefined if the partition is quorate or quorum is not
 * required.
 */
export function quorumCause(
  cluster: Cluster,
  resource: ClusterResource,
): DecisionCause | undefined {
  const { isQuorate, quorumPolicy } = cluster.options;
  const [first = resource] = primitivesOf(resource);
  if (isQuorate || first.requires === 'nothing') return undefined;
  if (quorumPolicy === 'ignore' || quorumPolicy === 'fence') return undefined;
  // An active resource may still move, unless the quorum policy is `stop`.
  if (quorumPolicy !== 'stop' && first.active.length > 0) return undefined;
  return noQuorumCause(cluster);
}

/** Explains why a resource has no score for a node, or why constraints that name other nodes exclude this one. */
export function missingEntryCauses(
  cluster: Cluster,
  node: ClusterNode,
  resource: ClusterResource,
): readonly DecisionCause[] {
  const exclusive = EXCLUSIVE.get(resource) ?? exclusiveConstraints(cluster, resource);
  EXCLUSIVE.set(resource, exclusive);
  if (exclusive.length > 0) return exclusive;
  if (cluster.options.isSymmetric) return [undiscoveredCause(node)];
  const id = wholeOf(resource).xmlId;
  const cause = propertyCause('symmetric-cluster', 'false');
  return [
    {
      ...cause,
      ...stating({ kind: 'opt-in', resource: id }),
      ...allowRemedy(id, node.name),
    },
  ];
}

/** Finding these causes evaluates every constraint, and they are the same for all nodes. */
const EXCLUSIVE = new WeakMap<ClusterResource, readonly DecisionCause[]>();

const DISCOVERY = 'resource-discovery-enabled';

function undiscoveredCause({ name, attributes }: ClusterNode): DecisionCause {
  if (!attributes.has(DISCOVERY)) return ruleCause('not-a-node', name, name);
  const removals = [{ kind: 'node-attribute', node: name, name: DISCOVERY }] as const;
  const stated = stating({ kind: 'discovery-disabled', node: name });
  return { kind: 'attribute', id: name, ...stated, remedy: undefined, removals };
}

/**
 * Returns the resource's constraints with `resource-discovery=exclusive`, which exclude all nodes that they do not
 * name.
 */
function exclusiveConstraints(
  cluster: Cluster,
  resource: ClusterResource,
): readonly DecisionCause[] {
  return cluster.cib.configuration.constraints.flatMap((constraint) => {
    if (constraint.kind !== 'location' || constraint.discovery !== 'exclusive') return [];
    const isMeant = placementPreferences(cluster, constraint).some((each) =>
      everyResourcePart([each.resource]).includes(resource),
    );
    if (!isMeant) return [];
    const { id } = constraint;
    const stated = stating({ kind: 'constraint', id, effect: 'exclusive-discovery' });
    const removals = [{ kind: 'constraint', id }] as const;
    return [{ kind: 'constraint', id, ...stated, ...deleteRemedy(cluster, id), removals }];
  });
}
