/**
 * Tracks, on every member, the operations that have been ordered and have not finished.
 *
 * At a view change, each member lists in its offer the operations that it is still running. The DC then takes
 * them over (`dc/take-over.ts`, C6.7.1).
 */
import {
  instantAfter,
  type Instant,
  milliseconds,
  type NodeId,
  type NodeName,
} from '@holdfast/base';
import { type Cib, type CibNodeState, parseBoolean, type ResourceHistory } from '@holdfast/cib';
import type { ResourceGraphAction } from '@holdfast/transition';
import { withLocalRecordTimes } from '../clocks/local-times.ts';
import type { JoinOfferOperation, ViewOffer } from '../commands.ts';
import { withUnprobedMembers } from '../safe-mode.ts';
import { type ControllerState, localNodeName, nodeNameOf } from '../state.ts';
import { isOnRecordAsPromoted } from './operation-history.ts';
import type { OperationUnderWay } from '../view/view-state.ts';
import { replicatedHistoryOf } from '../view/replica.ts';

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
  if (action.intervalMs === 0)
    state.agreement.underWay.set(transitionKey, newOperation(state, action, now));
}

function newOperation(
  state: ControllerState,
  action: ResourceGraphAction,
  since: Instant,
): OperationUnderWay {
  const { node, resource, task, timeoutMs, startDelayMs, parameters } = action;
  const isPlainClone = 'CRM_meta_clone' in parameters && !('CRM_meta_promoted_max' in parameters);
  const isPromotedOn = (other: NodeName): boolean =>
    other !== node && isOnRecordAsPromoted(replicatedHistoryOf(state.replica, other, resource));
  return {
    node,
    resource,
    task,
    since,
    limitMs: (action.timeoutLimitMs ?? timeoutMs) + startDelayMs,
    before: replicatedHistoryOf(state.replica, node, resource) ?? null,
    action,
    isReconstructed: false,
    configuration: state.store.configuration,
    isJoiningClone:
      task === 'start' && (isPlainClone || [...state.replica.nodes.keys()].some(isPromotedOn)),
    isCarried: false,
  };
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
  known: ReadonlyMap<string, OperationUnderWay>,
  now: Instant,
): void {
  for (const [id, { running = [], cores }] of offers) {
    const node = nodeNameOf(state, id);
    if (cores !== undefined) state.agreement.cores.set(node, cores);
    for (const offered of running) {
      const { transitionKey: key, ageMs, before } = offered;
      const since = instantAfter(now, milliseconds(-ageMs));
      const operation = known.get(key) ?? {
        ...newOperation(state, reconstructedAction(state, node, offered), since),
        isReconstructed: true,
      };
      state.agreement.underWay.set(key, { ...operation, since, before, isCarried: true });
    }
  }
}

/** Returns an action that occupies the same resource and nodes as the operation. It is never run or recorded. */
function reconstructedAction(
  { replica }: ControllerState,
  node: NodeName,
  { transitionKey, resource, task, limitMs }: JoinOfferOperation,
): ResourceGraphAction {
  const pending = replicatedHistoryOf(replica, node, resource)?.ops.find(
    (each) => each.transitionKey === transitionKey,
  );
  return {
    kind: 'resource',
    id: 0,
    after: [],
    priority: 0,
    node,
    resource,
    task,
    agent: { class: '', provider: '', type: '' },
    intervalMs: milliseconds(0),
    timeoutMs: milliseconds(limitMs),
    startDelayMs: milliseconds(0),
    parameters: {
      CRM_meta_migrate_source: pending?.migrateSource ?? node,
      CRM_meta_migrate_target: pending?.migrateTarget ?? node,
    },
    targetRc: 0,
    opDigest: undefined,
  };
}

/** Returns true if the operation was carried over from an earlier view, or is being announced in this node's offer. */
export function isFromEarlierView(
  { view, agreement: { underWay } }: ControllerState,
  key: string,
): boolean {
  return view.kind === 'joining' || underWay.get(key)?.isCarried === true;
}

/** Operations whose pending history entry still reflects the resource's state. */
const TELLING: ReadonlySet<string> = new Set(['start', 'monitor', 'migrate_to', 'migrate_from']);

/**
 * Returns the CIB that the scheduler should use.
 *
 * A pending stop hides the fact that the resource is still running, and a pending promote hides the fact that it has
 * not been promoted yet, so dependent actions would not wait. The history from before the operation is therefore used.
 * The same action is then scheduled again, and is deferred until the one in progress has finished.
 */
export function dcVisibleCib(state: ControllerState, cib: Cib): Cib {
  const draining = state.transitionRunner.draining
    .flatMap(({ inFlight }) => [...inFlight.keys()])
    .flatMap((key) => state.agreement.underWay.get(key) ?? [])
    .filter(({ task }) => task !== 'notify' && !TELLING.has(task));
  return withRecordsBefore(state, cib, draining);
}

/** Returns the CIB as shown to clients, without the pending operations that have `record-pending=false`. */
export function clientVisibleCib(state: ControllerState, cib: Cib): Cib {
  return withRecordsBefore(
    state,
    withUnprobedMembers(state, cib),
    [...state.agreement.underWay.values()].filter(
      ({ action }) => parseBoolean(action.parameters['CRM_meta_record_pending'] ?? '') === false,
    ),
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
