/**
 * Distinguishes the stops that a request has caused from those that the cluster needs by itself
 * (`docs/internals/decisions/0027-fencing-limits.md`). A demotion is treated like a stop.
 *
 * A request covers the stops that first appear in the decision after it, and one later stop of each of those resources,
 * which takes it back. A request is an event and is used up, so a lasting setting cannot cover a loop. The DC marks the
 * stops when it orders them, so that every member counts the same incidents.
 */
import type { NodeName } from '@holdfast/base';
import { type CibNodeState, mayResourceBeActive } from '@holdfast/cib';
import type { GraphAction, ResourceGraphAction } from '@holdfast/transition';
import type { ClusterCommand, StopRequest } from '../commands.ts';
import { resourceBaseName } from '../operations/operation-history.ts';
import {
  relatedResources,
  resourceDependenciesOf,
  topLevelResource,
} from '../operations/resource-dependencies.ts';
import type { ControllerState } from '../state.ts';
import { replicatedHistoryOf } from '../view/replica.ts';
import { newStopCauses } from './stop-state.ts';

/** Agents set the other transient attributes, and may change them after every reboot. */
const REQUEST_ATTRIBUTES = ['standby', 'maintenance'] as const;

function isStop(action: GraphAction): action is ResourceGraphAction {
  return action.kind === 'resource' && (action.task === 'stop' || action.task === 'demote');
}

function keyOf({ node, resource }: ResourceGraphAction): string {
  return `${node} ${resourceBaseName(resource)}`;
}

/** Limits the record to the configured resources. The stop of a deleted resource is ordered after this call. */
export function noteConfigurationChange(state: ControllerState): void {
  const { latest, mayReturn } = state.requestedStops;
  const { topLevel } = resourceDependenciesOf(state.store.configuration);
  for (const resource of mayReturn) if (!topLevel.has(resource)) mayReturn.delete(resource);
  for (const [key, { node, resource }] of latest)
    if (replicatedHistoryOf(state.replica, node, resource) === undefined) latest.delete(key);
  noteRequest(state);
}

export function noteRequest({ transitionRunner }: ControllerState): void {
  transitionRunner.stopCauses.hasRequest = true;
}

export function noteAttributeRequests(
  state: ControllerState,
  before: ReadonlyMap<NodeName, CibNodeState>,
): void {
  for (const [node, { transientAttributes }] of state.replica.nodes)
    for (const name of REQUEST_ATTRIBUTES)
      if (transientAttributes[name] !== before.get(node)?.transientAttributes[name])
        noteRequest(state);
}

/** A failed stop leads to fencing, not to further stops. */
export function noteFailure(
  { transitionRunner }: ControllerState,
  { resource, task }: Pick<ResourceGraphAction, 'resource' | 'task'>,
): void {
  if (task !== 'stop') transitionRunner.stopCauses.failed.add(resource);
}

/** An administrator's fencing moves resources without stopping them, and they may move back. */
export function noteFencingByHand(state: ControllerState, target: NodeName): void {
  for (const each of state.replica.nodes.get(target)?.history ?? [])
    if (mayResourceBeActive(each))
      state.requestedStops.mayReturn.add(resourceBaseName(each.resource));
}

/** Assigns a cause to each stop of a decision. A stop that the previous decision also had keeps its cause. */
export function classifyStops(state: ControllerState, actions: readonly GraphAction[]): void {
  const { transitionRunner: runner, requestedStops, replica, store } = state;
  const { hasRequest, failed, planned } = runner.stopCauses;
  const graph = resourceDependenciesOf(store.configuration);
  const failedTops = new Set([...failed].map((each) => topLevelResource(graph, each)));
  const recovered = new Set([...failedTops].flatMap((each) => [...relatedResources(graph, each)]));
  // A shutdown ends with the member's incarnation, so it can be read from the state. It thus survives a change of DC.
  const isRequested =
    hasRequest ||
    [...replica.nodes.values()].some(
      ({ inCluster, transientAttributes }) =>
        inCluster === true && 'shutdown' in transientAttributes,
    );
  const causeOf = (stop: ResourceGraphAction): StopRequest | undefined => {
    if (planned.has(keyOf(stop))) return planned.get(keyOf(stop));
    if (recovered.has(topLevelResource(graph, stop.resource))) return undefined;
    if (isRequested) return 'direct';
    return requestedStops.mayReturn.has(resourceBaseName(stop.resource)) ? 'return' : undefined;
  };
  runner.stopCauses = {
    ...newStopCauses(),
    planned: new Map(actions.filter(isStop).map((each) => [keyOf(each), causeOf(each)])),
  };
}

/** Returns the mark for an action that the DC is about to order. A further stop needs a cause of its own. */
export function takeStopRequest(
  { transitionRunner: { stopCauses } }: ControllerState,
  action: ResourceGraphAction,
): StopRequest | undefined {
  if (!isStop(action)) return undefined;
  const request = stopCauses.planned.get(keyOf(action));
  if (action.task === 'stop') stopCauses.planned.delete(keyOf(action));
  return request;
}

/** Records the DC's mark on every member. */
export function noteOrderedStop(
  { requestedStops: { latest, mayReturn } }: ControllerState,
  { action, transitionKey, request }: ClusterCommand & { kind: 'execute' },
): void {
  if (request === undefined) return;
  const { node, resource, task } = action;
  latest.set(`${keyOf(action)} ${task}`, { node, resource, transitionKey });
  if (request === 'direct') mayReturn.add(resourceBaseName(resource));
  else mayReturn.delete(resourceBaseName(resource));
}

export function isRequestedStop(state: ControllerState, key: string | undefined): boolean {
  return [...state.requestedStops.latest.values()].some((each) => each.transitionKey === key);
}
