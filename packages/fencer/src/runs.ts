/** The agent runs of a job. A run starts when its device is free, and ends with a result or a timeout. */
import { instantAfter, type Instant, milliseconds } from '@holdfast/base';
import { claimDevice, startDeviceRun } from './device-use.ts';
import { activeFenceDevice, currentFenceDevice, type FenceJob, type FenceStep } from './job.ts';
import { pathOf, recordPathFailure, recordPathResponse } from './paths.ts';
import { needsPowerQuery, preparePowerOn } from './power-on.ts';
import { type DeviceRunEnd, deviceRunText } from './run-results.ts';
import type { FencerState, StepContext } from './state.ts';
import {
  isPowerSwitch,
  FENCE_DEVICE_STATUS_EXIT,
  type FenceDevice,
  supportsFenceStatus,
  fenceDeviceOffCommand,
  fenceDeviceTimeoutMs,
  proofKindOf,
} from '@holdfast/fencing';

/** The longest wait for the pending "on" to be stored. A failing disk must not prevent fencing. */
const STORE_MS_MAX = milliseconds(1000);

/** The agent action for each step. `pcmk_<action>_action` overrides it. */
const ACTIONS: Readonly<Record<FenceStep, string>> = {
  list: 'list',
  check: 'status',
  monitor: 'monitor',
  power: 'status',
  off: 'off',
  status: 'status',
  on: 'on',
};

/** Starts the job's next step if the device is free and the job does not have to wait for other jobs. */
export function runNextFenceStep(turn: StepContext, job: FenceJob): void {
  const { phase } = job;
  const device = currentFenceDevice(job);
  if (phase.kind !== 'ready' || device === undefined) return;
  if (phase.step === 'off' && turn.state.withdrawnAt !== undefined) return;
  if (waitsForOthers(turn.state, job) || !claimDevice(turn, device, job)) return;
  const step = phase.step === 'off' && needsPowerQuery(job, device) ? 'power' : phase.step;
  if (step === 'off' && preparePowerOn(turn, job, device)) {
    const until = instantAfter(turn.now, STORE_MS_MAX);
    job.phase = { kind: 'storing', revision: turn.state.powerOnRevision, until };
    return;
  }
  const timeoutMs = Math.max(1, endOf(turn, job, device, step) - turn.now);
  const action = actionOf(job, device, step);
  const run = startDeviceRun(turn, { device, action, target: job.target, timeoutMs });
  remember(turn, job, device, step);
  job.phase = { kind: 'running', step, ...run };
}

/** Records what the end of a step shows about its device. */
export function recordStepEnd(
  turn: StepContext,
  job: FenceJob,
  ended: DeviceRunEnd & { readonly step: FenceStep; readonly startedAt: Instant },
): void {
  const { step, code, startedAt } = ended;
  const device = activeFenceDevice(job);
  const path = pathOf(turn, device.id, job.target);
  const isOff = ACTIONS[step] === 'status' && code === FENCE_DEVICE_STATUS_EXIT.off;
  if (ended.failure === undefined && (code === 0 || isOff)) recordPathResponse(path, turn.now);
  else recordPathFailure(turn, path, { startedAt, failure: deviceRunText(ended), isProbe: false });
  if (code === FENCE_DEVICE_STATUS_EXIT.on) job.offSince = undefined;
  if (step !== 'off') return;
  job.unsettled.set(device.id, turn.now);
  path.attemptedAt = turn.now;
  if (isPowerSwitch(device)) path.attempts += 1;
  // A heuristic switches nothing, so it may be repeated indefinitely.
  else if (proofKindOf(device) === 'condition') path.attempts = 1;
}

/** Returns the agent action for a step. SBD agents are sent "reboot" instead of "off". */
function actionOf(job: FenceJob, device: FenceDevice, step: FenceStep): string {
  return step === 'off' ? fenceDeviceOffCommand(device, job.action).action : ACTIONS[step];
}

/** Counts the attempt, and records the time from which responses count toward the confirmation. */
function remember({ now }: StepContext, job: FenceJob, device: FenceDevice, step: FenceStep): void {
  if (step === 'off' || step === 'on') job.tries += 1;
  if (step === 'status') {
    job.askingSince ??= now;
    job.provingSince ??= now;
  }
  if (step !== 'off') return;
  job.offAt = now;
  aimed(job, device);
  if (fenceDeviceOffCommand(device, job.action).worth === 'exit-code') job.provingSince ??= now;
}

/** Records that the device is about to switch off the target, which invalidates earlier status queries. */
function aimed(job: FenceJob, device: FenceDevice): void {
  if (supportsFenceStatus(device) && !job.touched.includes(device)) job.touched.push(device);
  if (job.device === 0) {
    job.provingSince = undefined;
    job.askingSince = undefined;
  }
  job.isReproving = false;
  job.offSince = undefined;
}

/** Returns the deadline of a step. All attempts of one "off" share a timeout; every other step has its own. */
function endOf(turn: StepContext, job: FenceJob, device: FenceDevice, step: FenceStep): Instant {
  const action = actionOf(job, device, step);
  const own = instantAfter(turn.now, fenceDeviceTimeoutMs(device, action, turn.state.config));
  const isTried = step === 'off' || (step === 'on' && job.action === 'on');
  if (!isTried) return own;
  job.triesEnd ??= own;
  return job.triesEnd;
}

/** Without `concurrent-fencing`, only the oldest job may proceed. */
function waitsForOthers(state: FencerState, job: FenceJob): boolean {
  if (state.config.isConcurrent !== false) return false;
  const [oldest] = state.jobs.values();
  return oldest !== job;
}
