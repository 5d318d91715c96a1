/** Passes an input to one of the node's state machines, and routes its effects to the others or to the driver. */
import { type Instant, nodeName } from '@holdfast/base';
import {
  type ControllerEffect,
  type ControllerInput,
  stepController,
  withImpliedUnfencing,
} from '@holdfast/controller';
import { type ExecutorEffect, type ExecutorInput, stepExecutor } from '@holdfast/executor';
import { type FencerEffect, type FencerInput, stepFencer } from '@holdfast/fencer';
import { type QuorumEffect, type QuorumInput, stepQuorum } from '@holdfast/quorum';
import type { QdeviceClientInput } from '@holdfast/qdevice';
import type { Configuration } from '@holdfast/cib';
import { type PowerMonitorInput, stepPowerMonitor } from '@holdfast/power-monitor';
import { withLoanRisk } from './borrowing/connection.ts';
import { checkedAgainstTarget, checkForFinding, distrustAdvice } from './distrusted-paths.ts';
import { changedFencerCluster } from './fencer-cluster.ts';
import { announcementIn, announcementMessage } from './neighbor.ts';
import { fencingAdvice, powerInputsFor, powerMembersOf } from './power.ts';
import type { NodeEffect, NodeInput } from './protocol.ts';
import { quorumRequestAnswer, noteWaitForAll } from './quorum-notes.ts';
import { qdeviceQuorum, replaceNodeQdevice, stepNodeQdevice } from './quorum-device.ts';
import { watchPeersEffect } from './silences.ts';
import { controllerReading, controllerVoting, type NodeMachine } from './state.ts';
import { readFencingConfig, withAgentKinds } from '@holdfast/fencing';

export const REFUSED = 'it was requested before this node was frozen';

export function toQuorum(
  state: NodeMachine,
  input: QuorumInput,
  now: Instant,
  out: NodeEffect[],
): void {
  for (const effect of stepQuorum(state.quorum, input, now)) fromQuorum(state, effect, now, out);
}

export function toQdevice(
  state: NodeMachine,
  input: QdeviceClientInput,
  now: Instant,
  out: NodeEffect[],
): void {
  for (const heard of stepNodeQdevice(state, input, now, out)) toQuorum(state, heard, now, out);
}

function fromQuorum(
  state: NodeMachine,
  effect: QuorumEffect,
  now: Instant,
  out: NodeEffect[],
): void {
  switch (effect.kind) {
    case 'quorum': {
      noteWaitForAll(state, effect.view, out);
      toController(
        state,
        { kind: 'quorum', reading: controllerReading(state.quorum, effect.view) },
        now,
        out,
      );
      toQdevice(state, qdeviceQuorum(state, effect.view), now, out);
      return;
    }
    case 'order':
      toController(state, { kind: 'order', order: { ...effect.order } }, now, out);
      return;
    case 'answer':
      out.push({ kind: 'answer', id: effect.id, answer: quorumRequestAnswer(effect) });
      return;
    case 'device-poll':
      toQdevice(state, { ...effect, kind: 'membership', yieldReason: state.yieldReason }, now, out);
      return;
    case 'device-counted':
      toQdevice(state, { ...effect, kind: 'counted' }, now, out);
      return;
    case 'take-over':
      out.push(effect);
      takeOver(state, now, out);
      return;
    case 'persist-quorum':
    case 'reread':
    case 'note':
      out.push(effect);
      return;
  }
}

/** Applies the node list of a new quorum configuration. All members do this at the same point in the message order. */
function takeOver(state: NodeMachine, now: Instant, out: NodeEffect[]): void {
  const { config } = state.quorum;
  const names = new Map([...config.names].map(([id, name]) => [id, nodeName(name)]));
  state.config = { ...state.config, names, quorum: config };
  toController(state, { kind: 'nodes', names, ...controllerVoting(config) }, now, out);
  for (const news of replaceNodeQdevice(state, out)) toQdevice(state, news, now, out);
}

/** Handles a request about votes. Such requests are multicast in the agreed order, so they require an agreed view. */
export function askQuorum(
  state: NodeMachine,
  { id, ask }: NodeInput & { kind: 'quorum-ask' },
  now: Instant,
  out: NodeEffect[],
): void {
  if (state.controller.view.kind === 'agreed') toQuorum(state, { kind: 'ask', id, ask }, now, out);
  else {
    const message = 'a new membership is being formed; try again in a moment';
    const fault = { code: 'not-ready', message } as const;
    out.push({ kind: 'answer', id, answer: { kind: 'fault', fault } });
  }
}

export function toController(
  state: NodeMachine,
  input: ControllerInput,
  now: Instant,
  out: NodeEffect[],
): void {
  for (const effect of stepController(state.controller, input, now)) {
    const announced = announcementIn(effect);
    if (announced === undefined) fromController(state, effect, now, out);
    else toPowerMonitor(state, announced, now, out);
  }
}

function fromController(
  state: NodeMachine,
  effect: ControllerEffect,
  now: Instant,
  out: NodeEffect[],
): void {
  switch (effect.kind) {
    case 'execute':
      if (state.trust.kind === 'void')
        toController(state, { kind: 'refused', op: effect.op }, now, out);
      else toExecutor(state, effect, now, out);
      return;
    case 'cancel':
      toExecutor(state, effect, now, out);
      return;
    case 'fence-request':
      requestFencing(state, effect, now, out);
      return;
    case 'fence-cleanup':
      toFencer(state, effect, now, out);
      return;
    case 'fence-drill':
      toFencer(state, { ...effect, kind: 'drill' }, now, out);
      return;
    case 'fence-withdraw':
      toFencer(state, { ...effect, kind: 'withdraw' }, now, out);
      return;
    case 'agreed':
      toPowerMonitor(state, powerMembersOf(state, effect), now, out);
      toQuorum(state, { ...effect, kind: 'membership' }, now, out);
      return;
    case 'order':
    case 'leaving':
      toQuorum(state, effect, now, out);
      return;
    case 'in-force':
      configureFencing(state, effect, now, out);
      return;
    case 'multicast':
    case 'disk-prepare':
    case 'disk-commit':
    case 'disk-discard':
    case 'disk-store':
    case 'persist-fences':
    case 'persist-resume':
    case 'persist-attributes':
    case 'persist-active':
    case 'secret-file':
    case 'member-message':
    case 'fenced-alive':
    case 'engage-watchdog':
    case 'alert':
    case 'schedule':
    case 'answer':
    case 'leave':
    case 'note':
      out.push(effect);
      return;
  }
}

export function configureFencing(
  state: NodeMachine,
  { configuration }: { readonly configuration: Configuration },
  now: Instant,
  out: NodeEffect[],
): void {
  const read = readFencingConfig(withImpliedUnfencing(state.controller, configuration));
  const config = withAgentKinds(read, state.fenceAgentKinds);
  toFencer(state, { kind: 'configure', config }, now, out);
  toPowerMonitor(state, { kind: 'configure', config }, now, out);
}

function requestFencing(
  state: NodeMachine,
  request: ControllerEffect & { kind: 'fence-request' },
  now: Instant,
  out: NodeEffect[],
): void {
  const { id, target } = request;
  if (state.trust.kind === 'void') {
    toController(state, { kind: 'fence-withdrawn', ids: [id], target, why: REFUSED }, now, out);
    return;
  }
  const { notes, ...advice } = fencingAdvice(state, request, now);
  out.push(...notes);
  toFencer(
    state,
    { ...request, ...advice, ...distrustAdvice(state, request), kind: 'request' },
    now,
    out,
  );
}

export function toExecutor(
  state: NodeMachine,
  input: ExecutorInput,
  now: Instant,
  out: NodeEffect[],
): void {
  for (const effect of stepExecutor(state.executor, input, now))
    fromExecutor(state, effect, now, out);
}

function fromExecutor(
  state: NodeMachine,
  effect: ExecutorEffect,
  now: Instant,
  out: NodeEffect[],
): void {
  switch (effect.kind) {
    case 'report':
      toController(state, { ...effect, callId: effect.call }, now, out);
      return;
    case 'refused':
      toController(state, effect, now, out);
      return;
    case 'run':
      out.push({ ...effect, op: withLoanRisk(state, effect.op, now) });
      return;
    case 'kill':
    case 'note':
      out.push(effect);
      return;
  }
}

export function toFencer(
  state: NodeMachine,
  input: FencerInput,
  now: Instant,
  out: NodeEffect[],
): void {
  if (input.kind !== 'cluster') updateFencerCluster(state, now, out);
  for (const effect of stepFencer(state.fencer, input, now)) fromFencer(state, effect, now, out);
}

export function updateFencerCluster(state: NodeMachine, now: Instant, out: NodeEffect[]): void {
  const cluster = changedFencerCluster(state);
  if (cluster !== undefined) toFencer(state, { kind: 'cluster', cluster }, now, out);
}

function fromFencer(
  state: NodeMachine,
  effect: FencerEffect,
  now: Instant,
  out: NodeEffect[],
): void {
  switch (effect.kind) {
    case 'fenced':
    case 'fence-failed':
    case 'fence-withdrawn':
    case 'fence-progress':
    case 'device-responds':
    case 'drilled':
      for (const input of powerInputsFor(effect)) toPowerMonitor(state, input, now, out);
      toController(state, checkedAgainstTarget(state, effect), now, out);
      return;
    case 'run-device':
    case 'kill-device':
    case 'persist-power-on':
    case 'note':
      out.push(effect);
      return;
  }
}

export function toPowerMonitor(
  state: NodeMachine,
  input: PowerMonitorInput,
  now: Instant,
  out: NodeEffect[],
): void {
  for (const effect of stepPowerMonitor(state.power, input, now)) {
    if (effect.kind === 'watch-peers') out.push(watchPeersEffect(state));
    else if (effect.kind !== 'path-finding' && effect.kind !== 'announce') out.push(effect);
    else {
      const next =
        effect.kind === 'announce' ? announcementMessage(effect) : checkForFinding(state, effect);
      if (next !== undefined) toController(state, next, now, out);
    }
  }
}
