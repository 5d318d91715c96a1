/**
 * A job fences one target.
 *
 * The levels are tried in order. For each device of a level, the job checks that the device can fence the target,
 * waits for the delay, sends "off", and confirms that the status is off. If a device fails and its retries are
 * exhausted, the job moves to the next level, or fails if there is none.
 *
 * When all devices of a level have been off for the discharge time, the target is fenced. The job ends there, and
 * `power-on.ts` completes a reboot.
 */
import { assert, type CallId, type Instant, type NodeName } from '@holdfast/base';
import type { FenceAction, FenceDevice, FenceOrder, DeviceLevel } from '@holdfast/fencing';

/** `list`, `check` and `monitor` only query whether the device can fence the target. `power` queries the status before "off". */
export type FenceStep = 'list' | 'check' | 'monitor' | 'power' | 'off' | 'status' | 'on';

/** The time within which a device is expected to execute a command. This is the agents' default `power_timeout`. */
export const RELAY_MS_MAX = 20_000;

/** The wait before an "off". See `fence-delay.ts`. */
export type FenceDelay = {
  readonly kind: 'delaying';
  readonly since: Instant;
  readonly waitMs: number;
  /** The devices that must respond throughout the delay, and the IDs of those that currently do not. */
  readonly probed: readonly FenceDevice[];
  readonly silent: Set<string>;
  /** The end of the delay or, while a device is silent, the time at which the level fails. */
  until: Instant;
  /** The IDs of the devices whose probes have failed since the delay last began, once for each failure. */
  failures: string[];
  restarts: number;
};

export type FenceJobPhase =
  /** Ready to run a step as soon as the device is free. */
  | { readonly kind: 'ready'; readonly step: FenceStep }
  | FenceDelay
  /** Waiting for the pending "on" to reach the disk. */
  | { readonly kind: 'storing'; readonly revision: number; readonly until: Instant }
  /** The device accepted the command but still reports "on". Its status is polled again at `until`. */
  | { readonly kind: 'proving'; readonly until: Instant }
  /** All devices of the level are off, but the target may still be running. See `discharge.ts`. */
  | { readonly kind: 'discharging'; readonly until: Instant }
  /** Waiting for the target's own watchdog to reset it. */
  | { readonly kind: 'watchdog'; readonly until: Instant }
  | {
      readonly kind: 'running';
      readonly step: FenceStep;
      readonly call: CallId;
      readonly startedAt: Instant;
      readonly killAt: Instant;
    }
  /** The job is no longer needed. */
  | { readonly kind: 'over' };

export type FenceJobOutcome = 'fenced' | 'failed' | 'withdrawn';

/** A request that has not been assigned to a job yet. */
export type QueuedFenceRequest = { readonly id: string; readonly order: FenceOrder };

export type FenceJob = {
  readonly target: NodeName;
  readonly action: FenceAction;
  readonly order: FenceOrder;
  /** The requests that this job serves. Empty once they have been answered. */
  ids: string[];
  /** The arrival times of the requests that joined after the job started. */
  readonly askedAt: Map<string, Instant>;
  /**
   * Start time of the first query or command that counts toward the confirmation, or undefined if there has been
   * none.
   */
  provingSince: Instant | undefined;
  /**
   * Like `provingSince`, but for status queries only. These queries do not count as confirmation for requests that
   * arrived after this time.
   */
  askingSince: Instant | undefined;
  /** Whether all devices have reported "off" and are being queried again. */
  isReproving: boolean;
  /** The time since which all devices of the level have been off. Another command, or the status "on", resets it. */
  offSince: Instant | undefined;
  /**
   * Requests that differ from this job's request or that arrived after its result. They are handled by a separate job.
   */
  later: QueuedFenceRequest[];
  readonly startedAt: Instant;
  /** The manual operations that switched off the target before this job, and that a reboot therefore overrides. */
  readonly earlierManualOffs: readonly string[];
  levels: readonly DeviceLevel[];
  /** The levels that have neither been tried nor bypassed, in the configured order. */
  readonly ahead: DeviceLevel[];
  level: number;
  device: number;
  tries: number;
  /** The shared deadline for all "off" attempts on the current device, or undefined before the first attempt. */
  triesEnd: Instant | undefined;
  /** The time of the last "off" command. */
  offAt: Instant | undefined;
  /** Number of repeated status queries since the last "off". */
  polls: number;
  /** Devices that may already have acted. Withdrawing the request cannot undo that. */
  touched: FenceDevice[];
  /** Whether the target had power before the first "off", by device. Queried only for `staysOffIfOff`. */
  readonly hadPower: Map<string, boolean>;
  /** The IDs of the devices that have confirmed "off". */
  readonly confirmed: Set<string>;
  /** The devices whose last "off" is unconfirmed, with the latest time at which it can have been sent. */
  readonly unsettled: Map<string, Instant>;
  /** The reason for the withdrawal, if the request was withdrawn while a device was already acting on it. */
  recalled: string | undefined;
  /** The delay that has not been served yet, which begins as the request's own. */
  owedDelayMs: number;
  /** The time that the job has spent in delays. */
  delayedMs: number;
  /** The part of the delays that lets the target fence first, and may change while the job runs. */
  yieldMs: number;
  /** The longest delay of a level so far, which every retry and every later level waits for as well. */
  longestDelayMs: number;
  /** Whether any device was found to be able to fence the target. */
  isKnown: boolean;
  /** The error message of the last failed attempt, or an empty string. */
  lastFailure: string;
  /** The device that `lastFailure` is about. */
  failedDevice: string | undefined;
  phase: FenceJobPhase;
  /** The progress that was last reported. */
  told: string;
};

export function newFenceJob(
  order: FenceOrder,
  ids: string[],
  plan: Pick<FenceJob, 'levels' | 'ahead' | 'startedAt' | 'earlierManualOffs'>,
): FenceJob {
  return {
    target: order.target,
    action: order.action,
    order,
    ids,
    askedAt: new Map(),
    provingSince: undefined,
    askingSince: undefined,
    isReproving: false,
    offSince: undefined,
    later: [],
    ...plan,
    level: 0,
    device: 0,
    tries: 0,
    triesEnd: undefined,
    offAt: undefined,
    delayedMs: 0,
    polls: 0,
    touched: [],
    hadPower: new Map(),
    confirmed: new Set(),
    unsettled: new Map(),
    recalled: undefined,
    owedDelayMs: (order.delayMs ?? 0) + (order.yieldMs ?? 0),
    yieldMs: order.yieldMs ?? 0,
    longestDelayMs: 0,
    isKnown: false,
    lastFailure: '',
    failedDevice: undefined,
    phase: { kind: 'over' },
    told: '',
  };
}

export function currentFenceDevice(job: FenceJob): FenceDevice | undefined {
  return job.levels[job.level]?.[job.device];
}

/** Returns the devices of the current level. A job ends when it has no level left. */
export function currentFenceLevel(job: FenceJob): DeviceLevel {
  const level = job.levels[job.level];
  assert(level !== undefined, 'an unfinished fence job has a current level');
  return level;
}

/** Returns the device on which the job is running a step or has just run one. */
export function activeFenceDevice(job: FenceJob): FenceDevice {
  const device = currentFenceDevice(job);
  assert(device !== undefined, 'a fence job that runs a step has a current device');
  return device;
}

/** Returns true if one job can serve both requests. */
export function isSameFenceRequest(a: FenceOrder, b: FenceOrder): boolean {
  return a.target === b.target && a.action === b.action && a.device === b.device;
}

/** Returns true if the job may still power off the target. Once the target is confirmed off, this returns false. */
export function fencingInFlight(job: FenceJob): boolean {
  return job.action !== 'on' && job.ids.length > 0;
}

export function recordFailure(
  job: FenceJob,
  failure: string,
  device = activeFenceDevice(job),
): void {
  job.failedDevice = device.id;
  job.lastFailure = `${job.failedDevice}: ${failure}`;
}
