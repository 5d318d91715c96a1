/** Moves a job through its levels and devices, from the request to its end. See job.ts for an overview. */
import { instantAfter, milliseconds, note } from '@holdfast/base';
import {
  activeFenceDevice,
  currentFenceLevel,
  currentFenceDevice,
  isSameFenceRequest,
  type FenceJob,
  type FenceJobOutcome,
  type QueuedFenceRequest,
  newFenceJob,
  recordFailure,
} from './job.ts';
import { noDeviceText } from './run-results.ts';
import { beginFenceDelay, fenceJobDelayMs } from './fence-delay.ts';
import { distrustedDeviceOf, orderLevels } from './level-order.ts';
import { manualOffsBefore } from './manual-offs.ts';
import { findPath, forgetPaths, nextOffAt, pathOf, recordUnreachable } from './paths.ts';
import { releasePowerOn } from './power-on.ts';
import type { StepContext } from './state.ts';
import {
  type FenceDevice,
  type FenceOrder,
  isWatchdogFenceDevice,
  deviceKnowsTarget,
  fenceLevelsFor,
  fencePlanFor,
} from '@holdfast/fencing';

/** Maximum number of concurrent targets, which exceeds the number of nodes in any cluster. */
const JOBS_MAX = 64;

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
    earlierManualOffs: manualOffsBefore(turn.state, order),
  });
  turn.state.jobs.set(target, job);
  for (const id of order.unreachableDevices ?? [])
    if (findPath(turn.state, id, target) === undefined)
      recordUnreachable(turn, pathOf(turn, id, target));
  approach(turn, job);
}

/**
 * Begins work on the current device. If it is not known whether the device can fence the target, that is checked
 * first.
 */
export function approach(turn: StepContext, job: FenceJob): void {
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
export function aim(turn: StepContext, job: FenceJob, device: FenceDevice): void {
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
  const distrusted = distrustedDeviceOf(currentFenceLevel(job), job.order);
  if (distrusted !== undefined) {
    const finding = isWatchdogFenceDevice(distrusted)
      ? `it did not reset ${job.target} in a drill`
      : `it has shown no power for ${job.target} while that node was running, or its settings name the wrong switch`;
    const earlier = job.lastFailure === '' ? '' : `; ${job.lastFailure}`;
    giveUpDevice(turn, job, `it cannot confirm fencing, because ${finding}${earlier}`, distrusted);
  } else if (isWatchdogFenceDevice(device)) waitForWatchdog(turn, job, waitMs);
  else prepareOff(turn, job, waitMs);
}

export function prepareOff(turn: StepContext, job: FenceJob, waitMs: number): void {
  const device = activeFenceDevice(job);
  const path = pathOf(turn, device.id, job.target);
  if (job.order.isManual === true || nextOffAt(path, device) <= turn.now)
    beginFenceDelay(turn, job, waitMs);
  else {
    const pause = `${path.attempts} off commands were not confirmed, so further ones are held back until later or until crm resource cleanup`;
    giveUpDevice(turn, job, `${path.lastFailure}; ${pause}`);
  }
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

/**
 * Moves to the next level, or fails the job if there is none. An empty `failure` means that the device does not apply
 * to the target.
 */
export function giveUpDevice(
  turn: StepContext,
  job: FenceJob,
  failure: string,
  failed?: FenceDevice,
): void {
  if (failure !== '') recordFailure(job, failure, failed);
  if (job.recalled !== undefined) {
    withdrawn(turn, job);
    return;
  }
  job.level += 1;
  job.device = 0;
  job.isReproving = false;
  job.offSince = undefined;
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
  finishJob(turn, job, 'failed');
}

export function withdrawn(turn: StepContext, job: FenceJob): void {
  const { ids, target, recalled = '' } = job;
  turn.effects.push({ kind: 'fence-withdrawn', ids, target, why: recalled });
  finishJob(turn, job, 'withdrawn');
}

/** Removes the finished job, and starts a new one for the requests that arrived after its result. */
export function finishJob(turn: StepContext, job: FenceJob, outcome: FenceJobOutcome): void {
  turn.state.jobs.delete(job.target);
  if (outcome !== 'failed') forgetPaths(turn, ({ target }) => target === job.target);
  releasePowerOn(turn, job, outcome);
  startQueuedFenceRequests(turn, job.later);
}

/**
 * Starts the queued requests. Identical ones are merged into one job, and the others wait for it in order of arrival.
 */
function startQueuedFenceRequests(turn: StepContext, later: readonly QueuedFenceRequest[]): void {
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
