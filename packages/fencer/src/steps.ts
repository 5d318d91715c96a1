/** The steps that take one target from the request to the confirmation. See job.ts for an overview. */
import { instantAfter, milliseconds, note } from '@holdfast/base';
import {
  activeFenceDevice,
  currentFenceLevel,
  currentFenceDevice,
  isSameFenceRequest,
  type FenceJob,
  type QueuedFenceRequest,
  newFenceJob,
  type FenceStep,
  recordFailure,
} from './job.ts';
import { deviceRunFailure, deviceRunText, lateRequests, noDeviceText } from './run-results.ts';
import { completeFencing, waitAgain } from './confirmation.ts';
import { beginFenceDelay, fenceJobDelayMs } from './fence-delay.ts';
import { orderLevels } from './level-order.ts';
import type { DeviceRunEnd } from './runs.ts';
import type { StepContext } from './state.ts';
import { forgetSwitchedOff, rememberSwitchedOff, switchOnNextDevice } from './switching-on.ts';
import {
  fenceDeviceFallsBackToStatus,
  type FenceDevice,
  type FenceOrder,
  isTargetListed,
  isWatchdogFenceDevice,
  isRetryableFencingFailure,
  deviceKnowsTarget,
  fenceLevelsFor,
  fencePlanFor,
  fenceDeviceOffCommand,
  powerQueryKindOf,
  type ProvenBy,
  fenceDeviceTries,
} from '@holdfast/fencing';

/** Maximum number of concurrent targets, which exceeds the number of nodes in any cluster. */
const JOBS_MAX = 64;

/** Pauses between status queries while the device still reports "on", before the next "off" attempt. */
const PROVE_PAUSES_MS = [1000, 2000] as const;

/** The pause between "off" and the status query of a drill, which shows whether the target stops responding. */
const DRILL_PAUSE_MS = milliseconds(1000);

export function beginFencing(turn: StepContext, order: FenceOrder, ids: string[]): void {
  const { target, action } = order;
  const levels = fencePlanFor(turn.state.config, order);
  const isFull = turn.state.jobs.size >= JOBS_MAX;
  if (levels.length === 0 || isFull) {
    const reason = isFull ? 'too many nodes are being fenced at once' : noDeviceText(order);
    turn.effects.push({
      kind: 'fence-failed',
      ids,
      target,
      action,
      reason,
      isHopeless: !isFull,
    });
    return;
  }
  const job = newFenceJob(order, ids, {
    levels: orderLevels(levels, order),
    ahead: [...levels],
    startedAt: turn.now,
  });
  turn.state.jobs.set(target, job);
  approach(turn, job);
}

/**
 * Begins work on the current device. If it is not known whether the device can fence the target, that is checked
 * first.
 */
function approach(turn: StepContext, job: FenceJob): void {
  const device = currentFenceDevice(job);
  if (device === undefined) return;
  job.tries = 0;
  job.triesEnd = undefined;
  const isNamed = fenceLevelsFor(turn.state.config, job.target).length > 0;
  const knowledge =
    isNamed || isWatchdogFenceDevice(device) ? 'yes' : deviceKnowsTarget(device, job.target);
  if (knowledge === 'list') job.phase = { kind: 'ready', step: 'list' };
  else if (knowledge === 'status') job.phase = { kind: 'ready', step: 'check' };
  else aim(turn, job, device);
}

/** Uses a device that can fence the target: waits for its delay, then sends the command. */
function aim(turn: StepContext, job: FenceJob, device: FenceDevice): void {
  job.isKnown = true;
  if (job.recalled !== undefined) {
    withdrawn(turn, job);
    return;
  }
  if (job.action === 'on') {
    job.phase = { kind: 'ready', step: 'on' };
    return;
  }
  const waitMs = fenceJobDelayMs(turn, job, device);
  if (isWatchdogFenceDevice(device)) waitForWatchdog(turn, job, waitMs);
  else if (waitMs === 0) job.phase = { kind: 'ready', step: 'off' };
  else beginFenceDelay(turn, job, device, waitMs);
}

function waitForWatchdog(turn: StepContext, job: FenceJob, delayMs: number): void {
  const { watchdogMs } = job.order;
  if (watchdogMs === undefined) {
    giveUpDevice(turn, job, `${job.target} is not known to have an armed watchdog`);
    return;
  }
  job.phase = {
    kind: 'watchdog',
    until: instantAfter(turn.now, milliseconds(watchdogMs + delayMs)),
  };
}

export function afterFenceStep(
  turn: StepContext,
  job: FenceJob,
  ended: DeviceRunEnd & { readonly step: FenceStep },
): void {
  const failure = ended.failure ?? deviceRunFailure(ended);
  switch (ended.step) {
    case 'list':
    case 'check':
      afterAsking(turn, job, ended);
      return;
    case 'off':
      job.polls = 0;
      if (failure === undefined) afterShot(turn, job);
      else tryAgain(turn, job, failure);
      return;
    case 'status':
      if (failure === undefined) proveNextDeviceOff(turn, job, 'device');
      else if (ended.failure === undefined && ended.code === 0) askAgain(turn, job, failure);
      else tryAgain(turn, job, failure);
      return;
    case 'on':
      if (failure !== undefined && job.action === 'on') tryAgain(turn, job, failure);
      else afterOn(turn, job, failure);
      return;
  }
}

/** Continues after the agent has reported that the "off" command succeeded. */
function afterShot(turn: StepContext, job: FenceJob): void {
  const device = currentFenceDevice(job);
  if (device === undefined) return;
  job.hasSwitched = true;
  if (job.order.device !== undefined && powerQueryKindOf(device) !== undefined)
    job.phase = { kind: 'proving', until: instantAfter(turn.now, DRILL_PAUSE_MS) };
  else proveOnce(turn, job, device);
}

/**
 * Handles a `list` or `check` result. A device without a list may fall back to a status query, and one that cannot
 * fence the target is skipped.
 */
function afterAsking(
  turn: StepContext,
  job: FenceJob,
  ended: DeviceRunEnd & { readonly step: FenceStep },
): void {
  const device = currentFenceDevice(job);
  if (device === undefined) return;
  const hasAnswered = ended.failure === undefined;
  if (ended.step === 'list') {
    const isList = hasAnswered && ended.code === 0;
    if (isList && isTargetListed(ended.output, device, job.target)) aim(turn, job, device);
    else if (!isList && fenceDeviceFallsBackToStatus(device))
      job.phase = { kind: 'ready', step: 'check' };
    else giveUpDevice(turn, job, isList ? '' : `cannot list targets: ${deviceRunText(ended)}`);
    return;
  }
  if (hasAnswered && (ended.code === 0 || ended.code === 2)) aim(turn, job, device);
  else giveUpDevice(turn, job, `it does not recognize ${job.target}: ${deviceRunText(ended)}`);
}

/** Polls the status again before the next "off" attempt, because relays can be slow. */
function askAgain(turn: StepContext, job: FenceJob, failure: string): void {
  const pause = PROVE_PAUSES_MS[job.polls];
  if (pause === undefined) {
    tryAgain(turn, job, failure);
    return;
  }
  job.polls += 1;
  recordFailure(job, failure);
  job.phase = { kind: 'proving', until: instantAfter(turn.now, milliseconds(pause)) };
}

function tryAgain(turn: StepContext, job: FenceJob, failure: string): void {
  const device = currentFenceDevice(job);
  if (device === undefined) return;
  const again = job.action === 'on' ? 'on' : 'off';
  const isInTime = job.triesEnd === undefined || job.triesEnd > turn.now;
  const hasTries =
    job.tries < fenceDeviceTries(device, again) && isRetryableFencingFailure(failure);
  if (job.recalled === undefined && hasTries && isInTime) {
    recordFailure(job, failure);
    job.phase = { kind: 'ready', step: again };
    return;
  }
  giveUpDevice(turn, job, failure);
}

/**
 * Moves to the next level, or fails the job if there is none. An empty `failure` means that the device does not apply
 * to the target.
 */
function giveUpDevice(turn: StepContext, job: FenceJob, failure: string): void {
  if (failure !== '') recordFailure(job, failure);
  if (job.recalled !== undefined) {
    withdrawn(turn, job);
    return;
  }
  job.level += 1;
  job.device = 0;
  job.isReproving = false;
  const next = currentFenceDevice(job);
  if (next !== undefined) {
    if (failure !== '') {
      const text = `${job.lastFailure}; trying ${next.id} next to fence ${job.target}`;
      const fields = { node: job.target, headline: job.failedDevice ?? '' };
      turn.effects.push(note('warning', 'fence-level', text, fields));
    }
    approach(turn, job);
    return;
  }
  const { ids, target, action, failedDevice: device } = job;
  const reason = job.lastFailure === '' ? noDeviceText(job.order) : job.lastFailure;
  const isHopeless = !job.isKnown;
  turn.effects.push({ kind: 'fence-failed', ids, target, action, reason, isHopeless, device });
  finishJob(turn, job);
}

/**
 * Continues after one device is confirmed off. Moves to the level's next device; after the last one, the target is
 * fenced.
 */
export function proveNextDeviceOff(turn: StepContext, job: FenceJob, by: ProvenBy): void {
  if (by === 'device') rememberSwitchedOff(turn, job);
  job.device += 1;
  const next = currentFenceDevice(job);
  if (next !== undefined) {
    if (job.recalled !== undefined) withdrawn(turn, job);
    else if (job.isReproving) proveOnce(turn, job, next);
    else approach(turn, job);
    return;
  }
  if (by === 'device' && recheckLevel(turn, job)) return;
  job.recalled = undefined;
  const late = lateRequests(job, by);
  job.ids = job.ids.filter((id) => !late.includes(id));
  if (job.ids.length > 0) completeFencing(turn, job, by);
  if (late.length > 0) {
    if (by === 'watchdog') waitAgain(turn, job, late);
    else proveAgain(turn, job, late);
    return;
  }
  if (job.action === 'off' || by === 'watchdog') finishJob(turn, job);
  else switchOnNextDevice(turn, job, finishJob);
}

/**
 * Queries the devices once more after several of them have been switched off. A node with two power supplies is off
 * only while both outlets are, and an operator or another partition may have switched the first one on again in the
 * meantime. Returns false if no further query is needed.
 */
function recheckLevel(turn: StepContext, job: FenceJob): boolean {
  const queried = currentFenceLevel(job).filter(
    (device) => fenceDeviceOffCommand(device, job.action).worth === 'status',
  );
  if (!job.hasSwitched || queried.length < 2) return false;
  queryLevelAgain(turn, job);
  return true;
}

/**
 * Queries all devices of the level again on behalf of requests that arrived late. No power commands are sent as long
 * as all devices report "off".
 */
function proveAgain(turn: StepContext, job: FenceJob, late: string[]): void {
  job.ids = late;
  job.tries = 0;
  job.triesEnd = undefined;
  queryLevelAgain(turn, job);
}

function queryLevelAgain(turn: StepContext, job: FenceJob): void {
  job.device = 0;
  job.polls = 0;
  job.hasSwitched = false;
  job.provingSince = undefined;
  job.askingSince = undefined;
  job.isReproving = true;
  const first = currentFenceDevice(job);
  if (first !== undefined) proveOnce(turn, job, first);
}

/** Queries the device's status again, or skips the device if it cannot be queried. */
function proveOnce(turn: StepContext, job: FenceJob, device: FenceDevice): void {
  if (fenceDeviceOffCommand(device, job.action).worth === 'status')
    job.phase = { kind: 'ready', step: 'status' };
  else proveNextDeviceOff(turn, job, 'device');
}

/** Ends a withdrawn job. For a reboot, the devices that the job switched off are switched on again. */
function withdrawn(turn: StepContext, job: FenceJob): void {
  const { ids, target, recalled = '' } = job;
  turn.effects.push({ kind: 'fence-withdrawn', ids, target, why: recalled });
  job.ids = [];
  job.recalled = undefined;
  job.device = -1;
  if (job.action === 'reboot') switchOnNextDevice(turn, job, finishJob);
  else finishJob(turn, job);
}

/** Continues with the next device after an "on". Once the target is confirmed off, a failed "on" is only logged. */
function afterOn(turn: StepContext, job: FenceJob, failure: string | undefined): void {
  if (failure !== undefined) {
    const device = activeFenceDevice(job).id;
    const text = `${device} could not power ${job.target} back on: ${failure}`;
    turn.effects.push(note('warning', 'power-on-failed', text));
  } else forgetSwitchedOff(turn, job);
  switchOnNextDevice(turn, job, finishJob);
}

/** Removes the finished job, and starts a new one for the requests that arrived after its result. */
function finishJob(turn: StepContext, job: FenceJob): void {
  turn.state.jobs.delete(job.target);
  startQueuedFenceRequests(turn, job.later);
}

/**
 * Starts the queued requests. Identical ones are merged into one job, and the others wait for it in order of arrival.
 */
export function startQueuedFenceRequests(
  turn: StepContext,
  later: readonly QueuedFenceRequest[],
): void {
  const [first] = later;
  if (first === undefined) return;
  const equal = later.filter(({ order }) => isSameFenceRequest(order, first.order));
  const rest = later.filter(({ order }) => !isSameFenceRequest(order, first.order));
  const ids = equal.map(({ id }) => id);
  beginFencing(turn, first.order, ids);
  const job = turn.state.jobs.get(first.order.target);
  if (job === undefined) startQueuedFenceRequests(turn, rest);
  else job.later.push(...rest);
}
