/**
 * The fencer: turns fencing requests into device runs, and completes each request with a confirmation or a failure. A
 * target counts as confirmed off only if a device reports "off" when queried, an administrator confirms that it is
 * off, or its watchdog timeout has elapsed.
 */

import {
  earliestInstant,
  type Instant,
  milliseconds,
  type NodeName,
  note,
  prng,
  redactSecrets,
} from '@holdfast/base';
import { beginDrill, clearDrills, expireDrills, onFencerDrillResult, runDrills } from './drill.ts';
import { endFenceDelay } from './fence-delay.ts';
import {
  activeFenceDevice,
  currentFenceLevel,
  isSameFenceRequest,
  fencingInFlight,
  type FenceJob,
} from './job.ts';
import type { FencerEffect, FencerInput } from './protocol.ts';
import { type DeviceRunEnd, runNextFenceStep, FENCE_DEVICE_TIMED_OUT } from './runs.ts';
import type { FencerState, StepContext } from './state.ts';
import {
  afterFenceStep,
  beginFencing,
  proveNextDeviceOff,
  startQueuedFenceRequests,
} from './steps.ts';
import { reportFencingProgress } from './view.ts';
import type { FenceOrder, FencingConfig } from '@holdfast/fencing';

/** Maximum number of requests per job. */
const IDS_MAX = 256;

export function fencer(config: FencingConfig, seed: number): FencerState {
  return {
    config,
    dice: prng(seed),
    jobs: new Map(),
    switchedOff: new Map(),
    drills: [],
    lastCall: 0,
  };
}

export function stepFencer(state: FencerState, input: FencerInput, now: Instant): FencerEffect[] {
  const effects: FencerEffect[] = [];
  const turn: StepContext = { state, now, effects };
  const before = new Map(state.jobs);
  take(turn, input);
  for (const job of state.jobs.values()) {
    clearDrills(turn, job);
    runNextFenceStep(turn, job);
  }
  runDrills(turn);
  reportFencingProgress(turn, before);
  return effects;
}

function take(turn: StepContext, input: FencerInput): void {
  switch (input.kind) {
    case 'configure':
      turn.state.config = input.config;
      break;
    case 'request':
      request(turn, input.id, orderOf(input));
      break;
    case 'drill':
      beginDrill(turn, input);
      break;
    case 'device-result':
      onResult(turn, { ...input, failure: input.timedOut ? FENCE_DEVICE_TIMED_OUT : undefined });
      break;
    case 'confirm':
      confirm(turn, input.target);
      break;
    case 'withdraw':
      withdraw(turn, input.target, input.why);
      break;
    case 'power-lost':
      endFenceDelay(turn, turn.state.jobs.get(input.target));
      break;
    case 'tick':
      expire(turn);
      expireDrills(turn);
      break;
  }
}

function orderOf(input: FencerInput & { kind: 'request' }): FenceOrder {
  const { target, action, delayMs, device, watchdogMs, isSbdLast } = input;
  const { preferredDevices, unresponsiveDevices } = input;
  return {
    target,
    action,
    delayMs,
    device,
    watchdogMs,
    isSbdLast,
    preferredDevices,
    unresponsiveDevices,
  };
}

export function fencerDeadline(state: FencerState): Instant | undefined {
  const drills = state.drills.map((drill) => drill.run?.killAt);
  return earliestInstant(...[...state.jobs.values()].map(dueOf), ...drills);
}

function dueOf({ phase }: FenceJob): Instant | undefined {
  switch (phase.kind) {
    case 'ready':
    case 'over':
      return undefined;
    case 'delaying':
    case 'proving':
    case 'watchdog':
      return phase.until;
    case 'running':
      return phase.killAt;
  }
}

function request(turn: StepContext, id: string, order: FenceOrder): void {
  const { target, action } = order;
  const job = turn.state.jobs.get(target);
  if (job === undefined) {
    beginFencing(turn, order, [id]);
    return;
  }
  if (job.ids.length + job.later.length >= IDS_MAX) {
    const reason = `${IDS_MAX} requests to fence ${target} are already pending`;
    const failed = { ids: [id], target, action, reason, isHopeless: false };
    turn.effects.push({ kind: 'fence-failed', ...failed });
  } else if (job.ids.length > 0 && isSameFenceRequest(job.order, order)) {
    job.ids.push(id);
    job.askedAt.set(id, turn.now);
    job.recalled = undefined;
  } else {
    job.later.push({ id, order });
    if (isOnlySwitchingOn(job) && order.action !== 'on') leaveOff(turn, job);
  }
}

/** Returns true if the target is confirmed off and only the best-effort power-on remains. */
function isOnlySwitchingOn(job: FenceJob): boolean {
  return job.action === 'reboot' && job.ids.length === 0;
}

/**
 * Abandons the power-on. A hung "on" must not delay the next fencing operation, because after a split the slower side
 * loses the fence race.
 */
function leaveOff(turn: StepContext, job: FenceJob): void {
  if (job.phase.kind === 'running')
    turn.effects.push({ kind: 'kill-device', call: job.phase.call });
  job.phase = { kind: 'over' };
  continueFenceJob(turn, job);
}

/** Handles the end of a device run. Results of abandoned calls are ignored. */
function onResult(turn: StepContext, ended: DeviceRunEnd): void {
  if (onFencerDrillResult(turn, ended)) return;
  for (const job of turn.state.jobs.values()) {
    if (job.phase.kind === 'running' && job.phase.call === ended.call) {
      const { step: run } = job.phase;
      // The output of `list` is only parsed and never logged, so it is not redacted. Masking could hide the target's
      // name.
      const isRead = run === 'list' && ended.code === 0;
      const secrets = isRead ? {} : activeFenceDevice(job).parameters;
      const output = redactSecrets(ended.output, secrets);
      afterFenceStep(turn, job, { ...ended, output, step: run });
      return;
    }
  }
}

/** Handles an administrator's confirmation, which satisfies every request to power off or reboot the target. */
function confirm(turn: StepContext, target: NodeName): void {
  const job = turn.state.jobs.get(target);
  if (job === undefined) return;
  const startedAt = job.startedAt;
  for (const action of ['reboot', 'off'] as const) {
    const ids = takeRequests(turn, job, action);
    if (ids.length === 0) continue;
    const tookMs = milliseconds(turn.now - startedAt);
    const proof = { devices: [], by: 'human', provingSince: undefined } as const;
    turn.effects.push({ kind: 'fenced', ids, target, action, tookMs, ...proof });
  }
  continueFenceJob(turn, job);
}

/**
 * Withdraws the requests to fence a target. Requests that have not reached a device end immediately. A command that
 * was already sent to a device cannot be recalled, so its result is awaited, but no further device is used.
 */
function withdraw(turn: StepContext, target: NodeName, why: string): void {
  const job = turn.state.jobs.get(target);
  if (job === undefined) return;
  if (fencingInFlight(job) && job.touched.length > 0) {
    job.recalled = why;
    endLater(turn, job, why);
    if (job.phase.kind === 'ready' || job.phase.kind === 'delaying') askOnce(job);
    return;
  }
  const ids = (['reboot', 'off'] as const).flatMap((each) => takeRequests(turn, job, each));
  if (ids.length > 0) {
    const text = `fencing of ${target} was withdrawn: ${why}`;
    turn.effects.push(note('notice', 'fence-withdrawn', text, { node: target }));
    turn.effects.push({ kind: 'fence-withdrawn', ids, target, why });
  }
  continueFenceJob(turn, job);
}

/** Between two steps, queries the most recently used device to find out whether the target is off. */
function askOnce(job: FenceJob): void {
  const last = job.touched.at(-1);
  const index = currentFenceLevel(job).findIndex((device) => device === last);
  // An earlier level may have used a later device of this one. Moving forward would skip devices that are still on.
  if (index >= 0 && index < job.device) job.device = index;
  job.phase = { kind: 'ready', step: 'status' };
}

function endLater(turn: StepContext, job: FenceJob, why: string): void {
  const ids = job.later.filter(({ order }) => order.action !== 'on').map(({ id }) => id);
  job.later = job.later.filter(({ order }) => order.action === 'on');
  if (ids.length > 0) turn.effects.push({ kind: 'fence-withdrawn', ids, target: job.target, why });
}

/** Removes the unanswered requests for `action` from the target's job, and kills any device run for them. */
function takeRequests(
  turn: StepContext,
  job: FenceJob,
  action: FenceOrder['action'],
): readonly string[] {
  const taken = job.later.filter(({ order }) => order.action === action).map(({ id }) => id);
  job.later = job.later.filter(({ order }) => order.action !== action);
  if (job.action !== action || job.ids.length === 0) return taken;
  const ids = [...job.ids, ...taken];
  job.ids = [];
  if (job.phase.kind === 'running') {
    turn.effects.push({ kind: 'kill-device', call: job.phase.call });
  }
  job.phase = { kind: 'over' };
  return ids;
}

/** If the job has no requests left, removes it and starts the target's queued requests. */
function continueFenceJob(turn: StepContext, job: FenceJob): void {
  if (job.phase.kind !== 'over') return;
  turn.state.jobs.delete(job.target);
  startQueuedFenceRequests(turn, job.later);
}

function expire(turn: StepContext): void {
  for (const job of [...turn.state.jobs.values()]) {
    const { phase } = job;
    const due = dueOf(job);
    if (due === undefined || due > turn.now) continue;
    switch (phase.kind) {
      case 'delaying':
        endFenceDelay(turn, job);
        break;
      case 'proving':
        job.phase = { kind: 'ready', step: 'status' };
        break;
      case 'watchdog':
        proveNextDeviceOff(turn, job, 'watchdog');
        break;
      case 'running': {
        const { call, step: run } = phase;
        turn.effects.push({ kind: 'kill-device', call });
        afterFenceStep(turn, job, {
          call,
          code: 1,
          output: '',
          failure: FENCE_DEVICE_TIMED_OUT,
          step: run,
        });
        break;
      }
      case 'ready':
      case 'over':
        break;
    }
  }
}
