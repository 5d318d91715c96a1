/** Fence agent runs. A run starts when its device is free, and ends with a result or a timeout. */
import { instantAfter, type CallId, callId, type Instant, milliseconds } from '@holdfast/base';
import { currentFenceDevice, type FenceJob, type FenceJobPhase, type FenceStep } from './job.ts';
import type { FencerState, StepContext } from './state.ts';
import {
  type FenceDevice,
  supportsFenceStatus,
  fenceDeviceActionLimit,
  fenceDeviceOffCommand,
  fenceDeviceTimeoutMs,
  fenceDeviceParametersFor,
} from '@holdfast/fencing';

export const FENCE_DEVICE_TIMED_OUT = 'it did not respond in time';

export type DeviceRunEnd = {
  readonly call: CallId;
  readonly code: number;
  readonly output: string;
  /** Set if the run produced no result, with the reason. */
  readonly failure: string | undefined;
};

/** The agent action for each step. `pcmk_<action>_action` overrides it. */
const ACTIONS: Readonly<Record<FenceStep, string>> = {
  list: 'list',
  check: 'status',
  off: 'off',
  status: 'status',
  on: 'on',
};

/** Starts the job's next step if the device is free and the job does not have to wait for other jobs. */
export function runNextFenceStep(turn: StepContext, job: FenceJob): void {
  const { phase } = job;
  const device = currentFenceDevice(job);
  if (phase.kind !== 'ready' || device === undefined) return;
  if (isFenceDeviceBusy(turn.state, device) || waitsForOthers(turn.state, job)) return;
  const killAt = endOf(turn, job, device, phase);
  const action = actionOf(job, device, phase.step);
  const call = startDeviceRun(turn, {
    device,
    step: phase.step,
    action,
    target: job.target,
    killAt,
  });
  remember(turn, job, device, phase.step);
  job.phase = { kind: 'running', step: phase.step, call, killAt };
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
}

/** Returns the deadline of a step. All attempts of one "off" share a timeout; every other step has its own. */
function endOf(
  turn: StepContext,
  job: FenceJob,
  device: FenceDevice,
  phase: FenceJobPhase & { kind: 'ready' },
): Instant {
  const action = actionOf(job, device, phase.step);
  const own = instantAfter(turn.now, fenceDeviceTimeoutMs(device, action, turn.state.config));
  const isTried = phase.step === 'off' || (phase.step === 'on' && job.action === 'on');
  if (!isTried) return own;
  job.triesEnd ??= own;
  return job.triesEnd;
}

export function startDeviceRun(
  turn: StepContext,
  what: {
    readonly device: FenceDevice;
    readonly step: FenceStep;
    readonly action: string;
    readonly target: FenceJob['target'];
    readonly killAt: Instant;
    readonly isDrill?: true;
  },
): CallId {
  const { device, step, action, target, killAt } = what;
  turn.state.lastCall += 1;
  const call = callId(turn.state.lastCall);
  const told =
    step === 'list'
      ? { ...fenceDeviceParametersFor(device, target), plug: target }
      : fenceDeviceParametersFor(device, target);
  turn.effects.push({
    kind: 'run-device',
    call,
    run: {
      device: device.id,
      agent: device.agent,
      action: device.parameters[`pcmk_${action}_action`] ?? action,
      target,
      ...told,
      ...(what.isDrill && { isDrill: true }),
      timeoutMs: milliseconds(Math.round(killAt - turn.now)),
    },
  });
  return call;
}

/** Returns true if the device has reached its `pcmk_action_limit` of concurrent runs, including drills. */
export function isFenceDeviceBusy(state: FencerState, device: FenceDevice): boolean {
  const limit = fenceDeviceActionLimit(device);
  if (limit === undefined) return false;
  let running = state.drills.filter(
    (drill) => drill.run !== undefined && drill.device === device.id,
  ).length;
  for (const job of state.jobs.values()) {
    if (job.phase.kind === 'running' && currentFenceDevice(job)?.id === device.id) running += 1;
  }
  return running >= limit;
}

/** Without `concurrent-fencing`, only the oldest job may proceed. */
function waitsForOthers(state: FencerState, job: FenceJob): boolean {
  if (state.config.isConcurrent !== false) return false;
  const [oldest] = state.jobs.values();
  return oldest !== job;
}
