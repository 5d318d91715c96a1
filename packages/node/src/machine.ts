/**
 * A complete cluster node as one state machine, composed of quorum, controller, executor, fencer and power monitor. The
 * effects of each component are routed to the others as inputs. The daemon runs this state machine with real devices,
 * and the simulator runs it with simulated ones.
 */
import type { Instant } from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import { isPowerQueryCall } from '@holdfast/power-monitor';
import { hasGivenUpDeviceVote } from '@holdfast/quorum';
import { toBorrowing, updateBorrowing } from './borrowing/connection.ts';
import { pairUpdates } from './neighbor.ts';
import { delayUpdates, powerMonitorUpdates } from './power.ts';
import type { NodeEffect, NodeInput } from './protocol.ts';
import { hasQdeviceVoteEnded } from './quorum-device.ts';
import { controllerInputFor } from './ring-events.ts';
import { ringTimesAfterReload } from './ring-times.ts';
import { onSilenceEvent, updatePeerWatch } from './silences.ts';
import type { NodeMachine } from './state.ts';
import { isViewTrusted, onViewChecked } from './view-trust.ts';
import { recordPeerFencing } from './vote-order.ts';
import { recordYielding } from './yielding.ts';
import {
  askQuorum,
  REFUSED,
  toController,
  toExecutor,
  toFencer,
  toPowerMonitor,
  toQdevice,
  configureFencing,
  toQuorum,
  updateFencerCluster,
} from './routing.ts';
import { arbitratorStanding } from '@holdfast/controller';

const VOTE_ENDED = "the arbitrator's vote has ended";

/** Processes one input at time `now` and returns the effects that the driver must perform, in order. */
export function stepNode(state: NodeMachine, input: NodeInput, now: Instant): NodeEffect[] {
  const effects: NodeEffect[] = [];
  if (input.kind === 'view-checked') {
    const { kept, isVoid } = onViewChecked(state, input.voidUpTo, effects);
    if (isVoid) refuseWaiting(state, now, effects);
    for (const each of kept) take(state, each, now, effects);
  } else if (isViewTrusted(state, input, now, effects)) take(state, input, now, effects);
  return effects;
}

function take(state: NodeMachine, input: NodeInput, now: Instant, effects: NodeEffect[]): void {
  if (hasQdeviceVoteEnded(state, now)) expireVote(state, now, effects);
  route(state, input, now, effects);
  afterInput(state, now, effects);
}

/**
 * Expires the quorum device's vote before any decision can rely on it. Quorum ends only when the ring has delivered
 * that news, and after a stall, a fencing delay may be over at once, although another partition already has the vote.
 */
function expireVote(state: NodeMachine, now: Instant, out: NodeEffect[]): void {
  toQdevice(state, { kind: 'tick' }, now, out);
  const policy = clusterOption(state.controller.store.configuration, 'no-quorum-policy');
  if (hasGivenUpDeviceVote(state.quorum) && policy !== 'ignore')
    withdrawFencing(state, VOTE_ENDED, now, out);
}

function withdrawFencing(state: NodeMachine, why: string, now: Instant, out: NodeEffect[]): void {
  for (const target of [...state.fencer.jobs.keys()])
    toFencer(state, { kind: 'withdraw', target, why }, now, out);
}

function route(state: NodeMachine, input: NodeInput, now: Instant, effects: NodeEffect[]): void {
  switch (input.kind) {
    case 'ring':
      onRingEvent(state, input, now, effects);
      break;
    case 'exited':
    case 'postponed':
    case 'own-timeout':
    case 'process-exited':
    case 'monitor-due':
      toExecutor(state, input, now, effects);
      break;
    case 'device-result':
      (isPowerQueryCall(input.call) ? toPowerMonitor : toFencer)(state, input, now, effects);
      break;
    case 'power-on-stored':
      toFencer(state, input, now, effects);
      break;
    case 'fence-agent-kinds':
    case 'presence':
      onHostFact(state, input, now, effects);
      break;
    case 'silent':
    case 'heard':
    case 'paused':
    case 'neighbor-result':
    case 'loan-result':
      onObservation(state, input, now, effects);
      break;
    case 'quorum-ask':
      askQuorum(state, input, now, effects);
      break;
    case 'qdevice':
      toQdevice(state, input.input, now, effects);
      break;
    case 'reread':
      state.stagedQdevice = input.qdevice;
      toQuorum(state, input, now, effects);
      break;
    case 'clock':
    case 'disk':
    case 'resume-stored':
    case 'secret-file-end':
    case 'member-message':
    case 'unfencing-agents':
    case 'watchdog-armed':
    case 'drilled':
    case 'scheduled':
    case 'request':
      toController(state, input, now, effects);
      break;
    case 'token-time':
      toController(state, ringTimesAfterReload(state, input.tokenMs), now, effects);
      break;
    case 'view-checked':
      break;
    case 'tick':
      tick(state, now, effects);
  }
}

function onRingEvent(
  state: NodeMachine,
  { event }: NodeInput & { kind: 'ring' },
  now: Instant,
  effects: NodeEffect[],
): void {
  if (event.kind === 'regular') recordYielding(state, now);
  const next = controllerInputFor(state, event);
  if (next !== undefined) toController(state, next, now, effects);
}

function onObservation(
  state: NodeMachine,
  input: Extract<
    NodeInput,
    { kind: 'silent' | 'heard' | 'paused' | 'neighbor-result' | 'loan-result' }
  >,
  now: Instant,
  effects: NodeEffect[],
): void {
  if (input.kind === 'loan-result') toBorrowing(state, input, now, effects);
  else if (
    input.kind === 'paused' ||
    input.kind === 'neighbor-result' ||
    onSilenceEvent(state, input, now, effects)
  )
    toPowerMonitor(state, input, now, effects);
}

/** The controller receives these facts in `exchangeResumeFacts`. */
function onHostFact(
  state: NodeMachine,
  input: NodeInput & { kind: 'fence-agent-kinds' | 'presence' },
  now: Instant,
  effects: NodeEffect[],
): void {
  if (input.kind === 'presence') {
    state.peerAnswers = new Map(state.peerAnswers).set(input.peer, input.answer);
    return;
  }
  state.fenceAgentKinds = input.cuts;
  configureFencing(state, state.controller.store, now, effects);
}

function afterInput(state: NodeMachine, now: Instant, effects: NodeEffect[]): void {
  trustAgain(state, now, effects);
  exchangeResumeFacts(state, now, effects);
  recordPeerFencing(state);
  for (const input of state.trust.kind === 'sure' ? delayUpdates(state, now) : [])
    toFencer(state, input, now, effects);
  updateFencerCluster(state, now, effects);
  for (const input of powerMonitorUpdates(state)) toPowerMonitor(state, input, now, effects);
  for (const input of pairUpdates(state)) toPowerMonitor(state, input, now, effects);
  const report = updateBorrowing(state, now, effects);
  if (report !== undefined) toController(state, report, now, effects);
  for (const input of updatePeerWatch(state, now, effects))
    toPowerMonitor(state, input, now, effects);
}

function exchangeResumeFacts(state: NodeMachine, now: Instant, out: NodeEffect[]): void {
  const { controller, qdevice, fenceAgentKinds: agentKinds, peerAnswers: answers } = state;
  const { resume } = controller;
  const listing = qdevice?.listing;
  if (listing !== resume.listing || agentKinds !== resume.agentKinds || answers !== resume.answers)
    toController(state, { kind: 'resume-facts', listing, agentKinds, answers }, now, out);
  if (qdevice?.quorum !== undefined && qdevice.quorum.standing !== arbitratorStanding(controller))
    toQdevice(state, { ...qdevice.quorum, kind: 'quorum' }, now, out);
}

function tick(state: NodeMachine, now: Instant, out: NodeEffect[]): void {
  const input = { kind: 'tick' } as const;
  toQdevice(state, input, now, out);
  toQuorum(state, input, now, out);
  if (state.trust.kind === 'sure') {
    toExecutor(state, input, now, out);
    toFencer(state, input, now, out);
    toPowerMonitor(state, input, now, out);
  }
  toController(state, input, now, out);
  toBorrowing(state, input, now, out);
}

/**
 * Refuses pending resource and fencing operations that were requested in a view that is no longer valid. They will be
 * scheduled again in the next view.
 */
function refuseWaiting(state: NodeMachine, now: Instant, out: NodeEffect[]): void {
  toExecutor(state, { kind: 'refuse-waiting' }, now, out);
  withdrawFencing(state, REFUSED, now, out);
}

/** Resumes pending work after the members have agreed on a newer view and counted its votes. */
function trustAgain(state: NodeMachine, now: Instant, out: NodeEffect[]): void {
  const { trust, ringSeq, controller: control } = state;
  if (trust.kind !== 'void' || ringSeq <= trust.upTo) return;
  if (control.view.kind !== 'agreed' || control.quorum.kind === 'pending') return;
  state.trust = { kind: 'sure' };
  toExecutor(state, { kind: 'tick' }, now, out);
  toFencer(state, { kind: 'tick' }, now, out);
}
