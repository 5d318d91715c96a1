/** Validates operator requests, multicasts them, and sends exactly one response to each. */
import type { AttributeRequest } from '@holdfast/attributes';
import { type Instant, nearestWord, type NodeName } from '@holdfast/base';
import { beginClusterShutdown } from './cluster-shutdown/shutdown.ts';
import { requestShutdown } from './leaving.ts';
import { updateAttributes } from './attributes/accepted-changes.ts';
import { requestFenceCleanup } from './fencing/fence-cleanup.ts';
import { fenceDevicesFor, requestFenceDrill, noFenceDeviceText } from './fencing/fence-drills.ts';
import { chooseFenceExecutor } from './fencing/fence-executor.ts';
import { proposeOperation, proposeReplacement } from './configuration/change-requests.ts';
import { confirmCommits } from './configuration/confirmation.ts';
import { seeLostConfigurations } from './configuration/lost-configurations.ts';
import {
  answerOperatorRequest,
  operatorRequestRefusal,
  refuseOperatorRequest,
} from './configuration/proposals.ts';
import type { OperatorRequest } from './inputs-and-effects.ts';
import { requestCleanup } from './operations/forget-failures.ts';
import { requestSimulatedFailure } from './operations/simulated-failure.ts';
import {
  cibNodeRef,
  type ControllerState,
  isViewMember,
  localNodeName,
  wallClockMs,
} from './state.ts';
import { emitEffect, multicastClusterCommand } from './emit-effects.ts';
import { requestSecretFile } from './secret-files.ts';
import { requestTicketChange } from './tickets/ticket-requests.ts';

/** Maximum number of requests that may be waiting for a response. */
const WAITING_MAX = 1024;

export function onOperatorRequest(
  state: ControllerState,
  id: string,
  request: OperatorRequest,
  now: Instant,
): void {
  if (state.waiting.size >= WAITING_MAX) {
    const text = `${WAITING_MAX} requests are already pending; try again later`;
    const answer = operatorRequestRefusal('not-ready', text);
    emitEffect(state, { kind: 'answer', id, answer });
    return;
  }
  state.waiting.set(id, { kind: 'sent' });
  if (request.kind === 'stop') {
    if (request.shutdown !== undefined) beginClusterShutdown(state, request.shutdown, now);
    stopHere(state, id, now);
    return;
  }
  if (state.view.kind === 'none') {
    const text = `${localNodeName(state)} has not joined a membership yet; try again in a moment`;
    refuseOperatorRequest(state, id, 'not-ready', text);
    return;
  }
  dispatchRequest(state, id, request, now);
}

function dispatchRequest(
  state: ControllerState,
  id: string,
  request: Exclude<OperatorRequest, { kind: 'stop' }>,
  now: Instant,
): void {
  switch (request.kind) {
    case 'replace-configuration':
      proposeReplacement(state, id, request, now);
      break;
    case 'change-configuration':
      proposeChange(state, id, request, now);
      break;
    case 'see-lost-configurations':
      seeLostConfigurations(state, id);
      break;
    case 'confirm-changes':
      confirmCommits(state, id, request.user, now);
      break;
    case 'set-attribute':
      setAttribute(state, id, request, now);
      break;
    case 'update-attributes':
      requestAttributeUpdate(state, id, request.update, now);
      break;
    case 'cleanup':
      if (request.node === undefined || isKnown(state, id, request.node))
        requestCleanup(state, id, request);
      break;
    case 'fail-resource':
      if (isKnown(state, id, request.node)) requestSimulatedFailure(state, id, request, now);
      break;
    case 'write-secret':
      requestSecretFile(state, id, request);
      break;
    case 'change-ticket':
      requestTicketChange(state, id, request, now);
      break;
    case 'clear-fence-history':
      requestFenceCleanup(state, id, request.node);
      break;
    case 'drill':
      if (isKnown(state, id, request.node)) requestFenceDrill(state, id, request);
      break;
    case 'fence':
    case 'confirm-fenced':
      fenceByHand(state, id, request, now);
      break;
  }
}

function proposeChange(
  state: ControllerState,
  id: string,
  { change, user, note }: OperatorRequest & { kind: 'change-configuration' },
  now: Instant,
): void {
  proposeOperation(state, id, { operation: { kind: 'change', change }, user, note }, now);
}

function setAttribute(
  state: ControllerState,
  id: string,
  request: OperatorRequest & { kind: 'set-attribute' },
  now: Instant,
): void {
  const { node, name, value, lifetime } = request;
  if (lifetime === 'reboot') {
    const update = { kind: 'set', name: { exact: name }, node, value } as const;
    requestAttributeUpdate(state, id, update, now);
  } else if (isKnown(state, id, node)) {
    const about = { node, id: cibNodeRef(state, node).id, name, value };
    const operation = { kind: 'set-node-attribute', ...about } as const;
    proposeOperation(state, id, { operation, user: request.user }, now);
  }
}

function requestAttributeUpdate(
  state: ControllerState,
  id: string,
  update: AttributeRequest,
  now: Instant,
): void {
  const node = update.kind === 'set' ? update.node : undefined;
  if (node !== undefined && !state.replica.nodes.has(node)) {
    if (!isKnown(state, id, node)) return;
    const text = `cannot set a transient attribute for ${node}, which has not joined since the cluster started; wait until ${node} is online, or set a permanent attribute`;
    refuseOperatorRequest(state, id, 'refused', text);
    return;
  }
  updateAttributes(state, id, update, now);
}

function fenceByHand(
  state: ControllerState,
  id: string,
  request: OperatorRequest & { kind: 'fence' | 'confirm-fenced' },
  now: Instant,
): void {
  // A node that was removed from corosync.conf may still be running.
  const configured = state.store.configuration.nodes.map(({ name }) => name);
  if (!configured.includes(request.node) && !isKnown(state, id, request.node)) return;
  if (request.kind === 'fence') {
    if (!hasExecutor(state, id, request)) return;
    const view = state.view.kind === 'none' ? '' : state.view.id;
    state.waiting.set(id, { kind: 'fencing', target: request.node, view });
    multicastClusterCommand(state, {
      kind: 'fence-ask',
      id,
      target: request.node,
      action: request.action,
      device: request.device ?? null,
      origin: localNodeName(state),
    });
    return;
  }
  if (isViewMember(state, request.node)) {
    refuseOperatorRequest(
      state,
      id,
      'unsafe',
      `${request.node} is not off: it is a cluster member and is responding`,
    );
    return;
  }
  multicastClusterCommand(
    state,
    {
      kind: 'fence-confirm',
      target: request.node,
      by: request.by,
      atMs: wallClockMs(state, now),
    },
    id,
  );
}

/**
 * Returns true if the fencing request can be executed, and refuses it otherwise. A named device must be able to fence
 * the target, and unfencing requires the target to be a member.
 */
function hasExecutor(
  state: ControllerState,
  id: string,
  { node: target, action, device }: OperatorRequest & { kind: 'fence' },
): boolean {
  if (device !== undefined && !fenceDevicesFor(state, target).includes(device)) {
    refuseOperatorRequest(state, id, 'refused', noFenceDeviceText(target, device));
    return false;
  }
  if (chooseFenceExecutor(state, { target, action, device }, []) !== undefined) return true;
  const text = `${target} is not a member, and a node must run its own "on" action (provides=unfencing); start holdfastd on that node, and it will be unfenced before anything else runs`;
  refuseOperatorRequest(state, id, 'unsafe', text);
  return false;
}

/**
 * Starts the shutdown of this node. The DC moves all resources away and then approves the shutdown (C6.3). A node
 * that has not joined a view has no DC to ask and nothing to move, so it leaves immediately.
 */
function stopHere(state: ControllerState, id: string, now: Instant): void {
  state.waiting.set(id, { kind: 'stopping' });
  state.leavingSince ??= now;
  state.releases.stayOut = undefined;
  if (state.view.kind === 'none') {
    answerOperatorRequest(state, id, {
      kind: 'outcome',
      text: `${localNodeName(state)} had not joined a membership; holdfastd is stopping`,
    });
    emitEffect(state, { kind: 'leave' });
    return;
  }
  requestShutdown(state, now);
}

function isKnown(state: ControllerState, id: string, node: NodeName): boolean {
  const names = [...state.config.names.values()];
  if (names.includes(node)) return true;
  const near = nearestWord(node, names);
  const hint = near === undefined ? `known nodes: ${names.join(', ')}` : `did you mean ${near}?`;
  refuseOperatorRequest(state, id, 'unknown-node', `unknown node ${node}; ${hint}`);
  return false;
}
