/** Records and lifts fencing incidents. Every member does this by itself. */
import { epochMs, type NodeId } from '@holdfast/base';
import { mayResourceBeActive } from '@holdfast/cib';
import {
  type FencingCulprit,
  fencingCulprits,
  isResourceFenceReason,
  readClusterStatus,
} from '@holdfast/status';
import type { ClusterCommand, ViewOffer } from '../commands.ts';
import { cibSnapshot } from '../dc/cib-snapshot.ts';
import type { OperatorRequest } from '../inputs-and-effects.ts';
import { resourceBaseName } from '../operations/operation-history.ts';
import { resourceDependenciesOf } from '../operations/resource-dependencies.ts';
import { type ControllerState, hasOtherMembers, isViewMember } from '../state.ts';
import {
  atStage,
  type FenceIncident,
  isFenceIncident,
  lossLimitOf,
  mergeIncidents,
  type NewFenceIncident,
  withIncident,
} from './incidents.ts';
import { nodeIncident } from './node-limits.ts';
import { isRequestedStop, noteFencingByHand } from './requested-stops.ts';

type FenceBegin = ClusterCommand & { kind: 'fence-begin' };

/** An operation counts when it begins, because a node that resets itself never learns of a result. */
export function countFenceIncidents(state: ControllerState, command: FenceBegin): void {
  if (command.action === 'on') return;
  if (command.byHand) {
    noteFencingByHand(state, command.target);
    return;
  }
  const ofNode = nodeIncident(state, command, command.atMs);
  for (const each of ofNode === undefined ? resourceIncidents(state, command) : [ofNode])
    state.fenceIncidents = withIncident(
      state.fenceIncidents,
      each,
      lossLimitOf(state.store.configuration),
    );
}

/**
 * Returns true if this node has lost its peers and its quorum. A replica may then be unable to stop, because its I/O is
 * suspended. Unless its start has failed too, that is no fault of the resource, and recurs only in another outage.
 */
function isCutOff(state: ControllerState): boolean {
  const { quorum, local } = state;
  return quorum.kind === 'inquorate' && local.start === 'met-peer' && !hasOtherMembers(state);
}

/** The reason names only one resource. Counting all of them keeps each from causing two operations of its own. */
function resourceIncidents(
  state: ControllerState,
  { id, target, reason, atMs }: FenceBegin,
): readonly NewFenceIncident[] {
  if (!isResourceFenceReason(reason)) return [];
  const cluster = readClusterStatus(cibSnapshot(state), epochMs(atMs));
  const life = state.replica.incarnations.get(target) ?? '';
  const attributes = state.replica.nodes.get(target)?.transientAttributes ?? {};
  const hasFailedStart = ({ resource }: FencingCulprit): boolean =>
    `fail-count-${resource}#start_0` in attributes;
  const culprits = cluster.nodes
    .flatMap((node) => (node.name === target ? fencingCulprits(cluster, node) : []))
    .filter((each) => !isCutOff(state) || hasFailedStart(each));
  const counted = culprits
    .filter((each) => hasFailedStart(each) || !isRequestedStop(state, each.transitionKey))
    .map(({ resource }) => resourceBaseName(resource));
  return culprits.map(({ resource }) => {
    const subject = resourceBaseName(resource);
    const incident = { id, cause: 'resource', subject, node: target, life, atMs } as const;
    return counted.includes(subject) ? incident : { ...incident, isRequested: true };
  });
}

export function adoptIncidents(state: ControllerState, news: readonly FenceIncident[] = []): void {
  if (news.length === 0) return;
  state.fenceIncidents = mergeIncidents([...state.fenceIncidents, ...news.filter(isFenceIncident)]);
}

export function mergeOfferedIncidents(
  state: ControllerState,
  offers: ReadonlyMap<NodeId, ViewOffer>,
): void {
  adoptIncidents(
    state,
    [...offers.values()].flatMap(({ fenceIncidents = [] }) => fenceIncidents),
  );
}

/** Returns the incidents that an administrator's cleanup lifts. The cleanup of a single operation lifts none. */
export function incidentsLiftedBy(
  state: ControllerState,
  { resource, node, operation }: OperatorRequest & { kind: 'cleanup' },
): readonly FenceIncident[] {
  if (operation !== undefined) return [];
  return lifted(
    state,
    (each) =>
      (node ?? each.node) === each.node &&
      (resource === undefined ||
        (each.cause === 'resource' && each.subject === resourceBaseName(resource))),
  );
}

/** Lifts the incidents of unseen nodes that have joined, and of deleted resources. Called at the end of every step. */
export function liftObsoleteIncidents(state: ControllerState): void {
  if (state.fenceIncidents.length === 0 || state.quorum.kind !== 'quorate') return;
  const isObsolete = ({ cause, subject, node }: FenceIncident): boolean =>
    cause === 'resource'
      ? isDeleted(state, subject)
      : cause === 'unseen' && isViewMember(state, node);
  adoptIncidents(state, lifted(state, isObsolete));
}

/** A deleted resource whose stop has failed would cause fencing again. The parts of a bundle extend the bundle's ID. */
function isDeleted({ store: { configuration }, replica }: ControllerState, id: string): boolean {
  return (
    !resourceDependenciesOf(configuration).topLevel.has(id) &&
    !configuration.resources.some((each) => each.kind === 'bundle' && id.startsWith(each.id)) &&
    ![...replica.nodes.values()].some(({ history }) =>
      history.some((each) => resourceBaseName(each.resource) === id && mayResourceBeActive(each)),
    )
  );
}

function lifted(
  { fenceIncidents }: ControllerState,
  isMeant: (incident: FenceIncident) => boolean,
): readonly FenceIncident[] {
  const meant = fenceIncidents.filter((each) => each.stage !== 'lifted' && isMeant(each));
  return atStage(meant, 'lifted');
}
