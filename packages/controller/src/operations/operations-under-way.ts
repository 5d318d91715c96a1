/**
 * Tracks, on every member, the operations that have been ordered and have not finished.
 *
 * At a view change, each member lists in its offer the operations that it is still running. A new DC orders no
 * conflicting action on a resource until these have finished (C6.7.1).
 */
import { instantAfter, type Instant, milliseconds, type NodeId } from '@holdfast/base';
import {
  type Cib,
  clusterOption,
  type CibNodeState,
  parseBoolean,
  type ResourceHistory,
} from '@holdfast/cib';
import { isStateChangingOperation } from '@holdfast/executor';
import type { GraphAction, ResourceGraphAction } from '@holdfast/transition';
import { withLocalRecordTimes } from '../clocks/local-times.ts';
import type { JoinOfferOperation, ViewOffer } from '../commands.ts';
import { type ControllerState, localNodeName, nodeNameOf } from '../state.ts';
import { resourceBaseName } from './operation-history.ts';
import { mayBeOrdered, mayProbeRenamed } from './resource-dependencies.ts';
import type { OperationUnderWay } from '../view/view-state.ts';

/**
 * Registers an operation once the DC's request for it has been delivered. Must be called before the resource's history
 * is updated.
 */
export function beginOperation(
  state: ControllerState,
  transitionKey: string,
  action: ResourceGraphAction,
  now: Instant,
): void {
  const { node, resource, task, timeoutMs, startDelayMs } = action;
  if (action.intervalMs > 0) return;
  const history = state.replica.nodes.get(node)?.history ?? [];
  const before = history.find((each) => each.resource === resource) ?? null;
  const limitMs = (action.timeoutLimitMs ?? timeoutMs) + startDelayMs;
  state.agreement.underWay.set(transitionKey, {
    node,
    resource,
    task,
    since: now,
    limitMs,
    before,
    isCarried: false,
    isHidden: parseBoolean(action.parameters['CRM_meta_record_pending'] ?? '') === false,
  });
}

/**
 * Returns the operations that this member is running, for its offer. Notifications are omitted because no action
 * needs to wait for them.
 */
export function joinOfferOperations(
  { local, agreement: { underWay } }: ControllerState,
  now: Instant,
): readonly JoinOfferOperation[] {
  return [...underWay].flatMap(([transitionKey, operation]) => {
    if (!local.running.has(transitionKey) || operation.task === 'notify') return [];
    const { resource, task, since, limitMs, before } = operation;
    return [{ transitionKey, resource, task, limitMs, before, ageMs: now - since }];
  });
}

/** Rebuilds the operations in progress from the offers of a new view. */
export function takeOverOperations(
  state: ControllerState,
  offers: ReadonlyMap<NodeId, ViewOffer>,
  now: Instant,
): void {
  for (const [id, { running = [], cores }] of offers) {
    const node = nodeNameOf(state, id);
    if (cores !== undefined) state.agreement.cores.set(node, cores);
    for (const { transitionKey, ageMs, ...operation } of running) {
      const since = instantAfter(now, milliseconds(-ageMs));
      state.agreement.underWay.set(transitionKey, {
        ...operation,
        ...{ node, since, isCarried: true, isHidden: false },
      });
    }
  }
}

/** Returns true if the operation was carried over from an earlier view, or is being announced in this node's offer. */
export function isFromEarlierView(
  { view, agreement: { underWay } }: ControllerState,
  key: string,
): boolean {
  return view.kind === 'joining' || underWay.get(key)?.isCarried === true;
}

/** Returns the time at which an operation without a result is considered lost. */
function isLostAt(state: ControllerState, { since, limitMs }: OperationUnderWay): Instant {
  const delayMs = clusterOption(state.store.configuration, 'cluster-delay');
  return instantAfter(since, milliseconds(limitMs + delayMs));
}

/** Returns the operations in progress that were ordered in an earlier view, by this or a previous DC. */
function carriedOperations(state: ControllerState, now: Instant): readonly OperationUnderWay[] {
  return [...state.agreement.underWay.values()].filter(
    (operation) => operation.isCarried && isLostAt(state, operation) > now,
  );
}

/**
 * Returns the latest time until which the action must wait for an operation ordered by a previous DC, or undefined if
 * it need not wait.
 */
export function formerDcOperationDeadline(
  state: ControllerState,
  action: GraphAction,
  now: Instant,
): Instant | undefined {
  if (action.kind !== 'resource' || state.agreement.underWay.size === 0) return undefined;
  const found = carriedOperations(state, now).find(
    (each) =>
      isInTheWay(each, action) ||
      mayDependOn(state, action, each) ||
      mayProbeRenamed(state.store.configuration, action, each),
  );
  return found === undefined ? undefined : isLostAt(state, found);
}

const ACTIVATING: ReadonlySet<string> = new Set(['start', 'promote', 'migrate_to']);

/**
 * Returns true if the action activates a resource that may be ordered after the operation's resource. The transition
 * does not contain that ordering: the scheduler treats a start in progress as complete, and a resource whose stop or
 * demotion is in progress as still running (see `dcVisibleCib`).
 */
function mayDependOn(
  { store }: ControllerState,
  action: ResourceGraphAction,
  operation: OperationUnderWay,
): boolean {
  if (!ACTIVATING.has(action.task) || !isStateChangingOperation(operation.task)) return false;
  const [own, other] = [resourceBaseName(action.resource), resourceBaseName(operation.resource)];
  return own !== other && mayBeOrdered(store.configuration, own, other);
}

const PROMOTION: ReadonlySet<string> = new Set(['promote', 'demote']);

/**
 * Returns true if the operation blocks the action. Clone instances on different nodes block each other only if both
 * are being promoted or demoted.
 */
function isInTheWay(operation: OperationUnderWay, action: ResourceGraphAction): boolean {
  if (resourceBaseName(operation.resource) !== resourceBaseName(action.resource)) return false;
  if (operation.node === action.node) return true;
  const isClone = action.parameters['CRM_meta_clone'] !== undefined;
  return !isClone || (PROMOTION.has(operation.task) && PROMOTION.has(action.task));
}

/** Operations whose pending history entry still reflects the resource's state. */
const TELLING: ReadonlySet<string> = new Set(['start', 'monitor', 'migrate_to', 'migrate_from']);

/**
 * Returns the CIB that the scheduler should use.
 *
 * A pending stop hides the fact that the resource is still running, and a pending promote hides the fact that it has
 * not been promoted yet, so dependent actions would not wait. The history from before the operation is therefore used.
 * The same action is then scheduled again and waits for the one in progress. This applies to the operations of earlier
 * views and to those of draining transitions.
 */
export function dcVisibleCib(state: ControllerState, cib: Cib, now: Instant): Cib {
  const draining = state.transitionRunner.draining
    .flatMap(({ inFlight }) => [...inFlight.keys()])
    .flatMap((key) => state.agreement.underWay.get(key) ?? [])
    .filter(({ task }) => task !== 'notify');
  return withRecordsBefore(
    state,
    cib,
    [...carriedOperations(state, now), ...draining].filter(({ task }) => !TELLING.has(task)),
  );
}

/** Returns the CIB as shown to clients, without the pending operations that have `record-pending=false`. */
export function clientVisibleCib(state: ControllerState, cib: Cib): Cib {
  return withRecordsBefore(
    state,
    cib,
    [...state.agreement.underWay.values()].filter(({ isHidden }) => isHidden),
  );
}

function withRecordsBefore(
  state: ControllerState,
  cib: Cib,
  hidden: readonly OperationUnderWay[],
): Cib {
  if (hidden.length === 0) return cib;
  const nodes = cib.status.nodes.map((node) =>
    hidden
      .filter((each) => each.node === node.name)
      .reduce((shown, each) => withRecordBefore(state, shown, each), node),
  );
  return { ...cib, status: { ...cib.status, nodes } };
}

function withRecordBefore(
  state: ControllerState,
  node: CibNodeState,
  operation: OperationUnderWay,
): CibNodeState {
  const { resource, before } = operation;
  const record: readonly ResourceHistory[] =
    before === null ? [] : [withLocalRecordTimes(state, node.name, before)];
  const history = node.history.flatMap((each) => (each.resource === resource ? record : [each]));
  return { ...node, history };
}

/** Returns the operations in progress on all nodes, local ones first, for status output. */
export function operationsUnderWay(state: ControllerState): readonly OperationUnderWay[] {
  const here = localNodeName(state);
  return [...state.agreement.underWay.values()].sort(
    (one, other) => Number(other.node === here) - Number(one.node === here),
  );
}
