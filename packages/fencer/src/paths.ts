/** Records how each device has responded for a target, across the attempts to fence it. */
import { instant, type Instant, type NodeName } from '@holdfast/base';
import {
  type FenceDevice,
  hasCustomPowerCommands,
  isRetryableFencingFailure,
} from '@holdfast/fencing';
import { killBackgroundRun } from './device-use.ts';
import { FENCE_DEVICE_TIMED_OUT } from './run-results.ts';
import type { DevicePath, FencerState, StepContext } from './state.ts';

/** A device that has failed for this long is unreachable. A shorter failure may be a login that was in use. */
const UNREACHABLE_MS = 5000;

/** A failure that is older than this says nothing about the present. */
const FAILURE_AGE_MS_MAX = 180_000;

/**
 * An "off" that a responding device does not confirm may have power-cycled the target. After a number of such
 * commands, further ones are spaced by a pause that doubles, and end after about a day.
 */
const UNSPACED_OFFS = { standard: 60, custom: 2 } as const;
const SPACED_OFFS = 12;
const FIRST_OFF_PAUSE_MS = 20_000;

export function findPath(
  { paths }: FencerState,
  device: string,
  target: NodeName | undefined,
): DevicePath | undefined {
  return paths.find((path) => path.device === device && path.target === target);
}

/** Returns the path's record, creating it if necessary. */
export function pathOf(
  { state, now }: StepContext,
  device: string,
  target: NodeName | undefined,
): DevicePath {
  const known = findPath(state, device, target);
  if (known !== undefined) return known;
  const path: DevicePath = {
    kind: 'path',
    device,
    target,
    run: undefined,
    nextProbeAt: now,
    fastestMs: undefined,
    outage: undefined,
    returnedAt: undefined,
    attempts: 0,
    attemptedAt: now,
    lastFailure: '',
  };
  state.paths.push(path);
  return path;
}

export function forgetPaths(turn: StepContext, isMeant: (path: DevicePath) => boolean): void {
  for (const path of turn.state.paths.filter(isMeant)) killBackgroundRun(turn, path);
  turn.state.paths = turn.state.paths.filter((path) => !isMeant(path));
}

type FailedRun = {
  readonly startedAt: Instant;
  readonly failure: string;
  readonly isProbe: boolean;
};

export function recordPathFailure(
  { state, now }: StepContext,
  path: DevicePath,
  run: FailedRun,
): void {
  const { since, lastFailedAt, hasProbeFailed, timeouts, denials } = path.outage ?? {
    since: run.startedAt,
    lastFailedAt: now,
    hasProbeFailed: false,
    timeouts: 0,
    denials: 0,
  };
  path.outage = {
    since: run.startedAt - lastFailedAt < FAILURE_AGE_MS_MAX ? since : run.startedAt,
    lastFailedAt: now,
    hasProbeFailed: hasProbeFailed || run.isProbe,
    timeouts: run.failure === FENCE_DEVICE_TIMED_OUT ? timeouts + 1 : 0,
    denials: isRetryableFencingFailure(run.failure) ? 0 : denials + 1,
  };
  if (!run.isProbe) return;
  path.attempts = 0;
  // The outage also explains a failure of the device's resource, so its next cleanup need not wait.
  const ofResource = findPath(state, path.device, undefined);
  if (ofResource !== undefined) ofResource.attempts = 0;
}

/** Records that the power monitor has found the device to be unreachable. */
export function recordUnreachable(turn: StepContext, path: DevicePath): void {
  const startedAt = instant(turn.now - UNREACHABLE_MS - 1);
  recordPathFailure(turn, path, { startedAt, failure: '', isProbe: true });
}

export function recordPathResponse(path: DevicePath, now: Instant): void {
  if (isUnreachable(path, now)) path.returnedAt = now;
  path.outage = undefined;
}

export function isUnreachable({ outage }: DevicePath, now: Instant): boolean {
  if (outage === undefined || now - outage.lastFailedAt > FAILURE_AGE_MS_MAX) return false;
  return outage.lastFailedAt - outage.since >= UNREACHABLE_MS;
}

/** Returns the earliest time for another automatic "off", which is infinite if no more may be sent. */
export function nextOffAt({ attempts, attemptedAt }: DevicePath, device: FenceDevice): number {
  const spaced = attempts - UNSPACED_OFFS[hasCustomPowerCommands(device) ? 'custom' : 'standard'];
  if (spaced < 0) return attemptedAt;
  return spaced < SPACED_OFFS ? attemptedAt + FIRST_OFF_PAUSE_MS * 2 ** spaced : Infinity;
}
