/**
 * Probes are read-only queries that show whether a device responds. They run during a fencing delay, and after a
 * failure of fencing or of the device's resource, so that the cluster notices when the device is back.
 */
import { instant } from '@holdfast/base';
import {
  isPowerSwitch,
  deniedLoginRetryMs,
  FENCE_DEVICE_STATUS_EXIT,
  type FenceDevice,
  fenceDeviceTimeoutMs,
  powerQueryKindOf,
  proofKindOf,
} from '@holdfast/fencing';
import {
  claimDevice,
  findDevice,
  jobAwaiting,
  startDeviceRun,
  tasksToInterrupt,
} from './device-use.ts';
import { needsProbe, onDelayProbe, RESTARTS } from './fence-delay.ts';
import { activeFenceDevice, currentFenceLevel, type FenceJob } from './job.ts';
import { nextOffAt, pathOf, recordPathFailure, recordPathResponse } from './paths.ts';
import { postponePowerOn } from './power-on.ts';
import { type DeviceRunEnd, deviceRunText } from './run-results.ts';
import type { BackgroundRun, DevicePath, FencerState, StepContext } from './state.ts';
import { giveUpDevice } from './steps.ts';

/** The pauses between probes: during a delay, after fencing has failed, and after the device's resource has failed. */
const DELAY_PAUSE_MS = 1000;
const FENCING_PAUSE_MS = 2000;
export const RESOURCE_PAUSE_MS = 5000;

/** The pause after `stonith-max-attempts` failures of a device that has responded to queries all along. */
const ABANDONED_MS = 60_000;

/** The pause between cleanups of a resource that keeps failing although its device responds. It doubles. */
const FIRST_RETRY_MS = 10_000;
export const RETRY_MS_MAX = 900_000;

/**
 * An agent that hangs may not notice that its device is back, so after a timeout, probes get only a short one. Every
 * few probes get the full timeout again, for a device that is merely slow.
 */
const SHORT_TIMEOUT_MS = 9000;
const FULL_TIMEOUT_EVERY = 16;

/** A response that takes this much longer than twice the fastest one may have been retransmitted across an outage. */
const LATE_MS = 1500;

/** Returns the time at which the path's next probe can start, which is infinite if none is needed or possible. */
export function probeDueAt(state: FencerState, path: DevicePath): number {
  const device = probedDevice(state, path);
  if (device === undefined || path.run !== undefined) return Infinity;
  const dueAt = Math.max(path.nextProbeAt, neededFrom(state, path, device));
  return dueAt === Infinity || tasksToInterrupt(state, device, path) === undefined
    ? Infinity
    : dueAt;
}

/** A job keeps the settings with which it began. */
function probedDevice(state: FencerState, path: DevicePath): FenceDevice | undefined {
  const job = jobAwaiting(state, path);
  return job === undefined
    ? findDevice(state, path.device)
    : currentFenceLevel(job).find(({ id }) => id === path.device);
}

function neededFrom(state: FencerState, path: DevicePath, device: FenceDevice): number {
  const { cluster, jobs } = state;
  const { target } = path;
  if (target === undefined)
    return cluster.failedDevices.includes(device.id) ? retryAt(path, device) : Infinity;
  const job = jobs.get(target);
  const waiting = jobAwaiting(state, path);
  if (waiting !== undefined) return needsProbe(waiting, path) ? -Infinity : Infinity;
  if (job !== undefined && activeFenceDevice(job).id === device.id) return Infinity;
  const isWanted = job?.phase.kind === 'delaying' || cluster.failedTargets.includes(target);
  if (path.outage !== undefined && isWanted) return -Infinity;
  return isAbandoned(state, path) ? retryAt(path, device) : Infinity;
}

/** Returns true if the path's last "off" was unsuccessful and the cluster has no further attempt planned. */
function isAbandoned({ cluster, jobs }: FencerState, { target, attempts }: DevicePath): boolean {
  if (target === undefined) return false;
  return attempts > 0 && !jobs.has(target) && cluster.abandonedTargets.includes(target);
}

function retryAt(path: DevicePath, device: FenceDevice): number {
  const { target, attempts, attemptedAt } = path;
  if (target !== undefined) return Math.max(nextOffAt(path, device), attemptedAt + ABANDONED_MS);
  if (attempts === 0) return -Infinity;
  return attemptedAt + Math.min(RETRY_MS_MAX, FIRST_RETRY_MS * 2 ** (attempts - 1));
}

export function runProbes(turn: StepContext): void {
  const { state, now } = turn;
  for (const device of state.cluster.failedDevices) pathOf(turn, device, undefined);
  for (const { phase, target } of state.jobs.values())
    for (const { id } of phase.kind === 'delaying' ? phase.probed : []) pathOf(turn, id, target);
  // The longest wait comes first, so that the paths of one device take turns.
  for (const path of state.paths.toSorted((a, b) => a.nextProbeAt - b.nextProbeAt)) {
    const device = probedDevice(state, path);
    if (device === undefined || probeDueAt(state, path) > now) continue;
    claimDevice(turn, device, path);
    const action = probeAction(device, path);
    const timeoutMs = Math.min(
      fenceDeviceTimeoutMs(device, action, state.config),
      shortTimeoutMs(path),
      // A probe that a job is waiting for must not outlast the "off" that it stands in for.
      jobAwaiting(state, path) ? fenceDeviceTimeoutMs(device, 'off', state.config) : Infinity,
    );
    path.run = startDeviceRun(turn, { device, action, target: path.target, timeoutMs });
  }
}

function probeAction(device: FenceDevice, { target }: DevicePath): string {
  const hasStatus = isPowerSwitch(device) && proofKindOf(device) === 'status';
  return target !== undefined && hasStatus ? 'status' : 'monitor';
}

function shortTimeoutMs({ outage, fastestMs }: DevicePath): number {
  const isFull =
    outage === undefined ? fastestMs === undefined : outage.timeouts % FULL_TIMEOUT_EVERY === 0;
  return isFull ? Infinity : SHORT_TIMEOUT_MS + 3 * (fastestMs ?? 0);
}

export function onProbeResult(
  turn: StepContext,
  path: DevicePath,
  ended: DeviceRunEnd & BackgroundRun,
): void {
  const device = probedDevice(turn.state, path);
  if (device === undefined) return;
  const isStatus = probeAction(device, path) === 'status';
  const isGood = ended.code === 0 || (isStatus && ended.code === FENCE_DEVICE_STATUS_EXIT.off);
  const failure = ended.failure ?? (isGood ? undefined : `it failed with ${deviceRunText(ended)}`);
  if (failure === undefined) onResponse(turn, path, device, turn.now - ended.startedAt);
  else {
    recordPathFailure(turn, path, { startedAt: ended.startedAt, failure, isProbe: true });
    const job = jobAwaiting(turn.state, path);
    if (job !== undefined && !onDelayProbe(turn, job, device, { failure }))
      giveUpDevice(turn, job, failure, device);
  }
  path.nextProbeAt = instant(turn.now + pauseMs(turn.state, path, device));
}

function onResponse(
  turn: StepContext,
  path: DevicePath,
  device: FenceDevice,
  tookMs: number,
): void {
  const { state, now, effects } = turn;
  const { target, fastestMs = tookMs } = path;
  const hasReturned = path.outage?.hasProbeFailed === true;
  recordPathResponse(path, now);
  path.fastestMs = Math.min(fastestMs, tookMs);
  const job = jobAwaiting(state, path);
  if (job !== undefined) {
    onDelayProbe(turn, job, device, { isLate: tookMs > 2 * fastestMs + LATE_MS });
    return;
  }
  if (!hasReturned && neededFrom(state, path, device) > now) return;
  effects.push({ kind: 'device-responds', device: device.id, target });
  if (target === undefined) {
    path.attempts += 1;
    path.attemptedAt = now;
    return;
  }
  postponePowerOn(turn, target);
  const other = state.jobs.get(target);
  if (other !== undefined) leaveFailingLevel(turn, other);
}

/** Stops waiting for a level that has already failed, because a device of another level is back. */
function leaveFailingLevel(turn: StepContext, job: FenceJob): void {
  const failing = turn.state.paths.find(
    (path) => path.outage?.hasProbeFailed === true && jobAwaiting(turn.state, path) === job,
  );
  if (failing !== undefined)
    giveUpDevice(turn, job, 'it does not respond', probedDevice(turn.state, failing));
}

function pauseMs(state: FencerState, path: DevicePath, device: FenceDevice): number {
  const { outage, target } = path;
  if (outage !== undefined && outage.denials > 0) return deniedLoginRetryMs(outage.denials);
  if (target === undefined) return RESOURCE_PAUSE_MS;
  const phase = jobAwaiting(state, path)?.phase;
  if (phase?.kind !== 'delaying') return FENCING_PAUSE_MS;
  const isFrequent = powerQueryKindOf(device) !== undefined && phase.restarts < RESTARTS.rare;
  if (outage !== undefined || isFrequent) return DELAY_PAUSE_MS;
  // A device that is not queried may have only one login, which the other node needs in order to win the race.
  return Math.max(DELAY_PAUSE_MS, phase.waitMs / 2);
}
