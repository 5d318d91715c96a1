/** The invariants of the fencer. */
import { InvariantError } from '@holdfast/base';
import { fenceDeviceLeavesTargetOff, isWatchdogFenceDevice } from '@holdfast/fencing';
import { backgroundTasks } from './device-use.ts';
import type { FenceJob, FenceStep } from './job.ts';
import type { FencerState } from './state.ts';

/** Checks the invariants that no request or configuration can violate. The daemon runs this check after every step. */
export function checkFencerRuntimeInvariants({ jobs }: FencerState): void {
  for (const [target, job] of jobs) {
    if (job.target !== target)
      throw new InvariantError(
        `a job fences only its own target: the job for ${target} fences ${job.target}`,
      );
    if (job.phase.kind === 'watchdog' && job.order.watchdogMs === undefined)
      throw new InvariantError(
        `a job waits only for a watchdog that is known to be armed: target ${target}`,
      );
    checkPowerCommand(job);
  }
}

/** Checks all invariants of the fencer. */
export function checkFencerInvariants(state: FencerState): void {
  checkFencerRuntimeInvariants(state);
  for (const job of state.jobs.values()) {
    checkConfirmedDevices(job);
    checkCall(state, job);
    if (state.powerOns.some(({ target, run }) => target === job.target && run !== undefined))
      throw new InvariantError(`power is not restored during a job: target ${job.target}`);
  }
}

function checkPowerCommand(job: FenceJob): void {
  const { target, action, ids } = job;
  const step = nextStep(job);
  const isOffRequested = action !== 'on' && ids.length > 0;
  if (step === 'on' && action !== 'on')
    throw new InvariantError(
      `a target is not switched on while it is being fenced: ${action} of ${target}`,
    );
  if (step === 'off' && !isOffRequested)
    throw new InvariantError(
      `a target is switched off only for a pending request: ${action} of ${target}`,
    );
}

/** Returns the step that the job is running or waiting to run, or undefined if it is not going to run an agent. */
function nextStep({ phase }: FenceJob): FenceStep | undefined {
  if (phase.kind === 'delaying' || phase.kind === 'storing') return 'off';
  return phase.kind === 'ready' || phase.kind === 'running' ? phase.step : undefined;
}

/** A job succeeds when it passes the last device of a level, so it must not pass a device that may still be on. */
function checkConfirmedDevices(job: FenceJob): void {
  const { target, action } = job;
  const level = job.levels[job.level];
  if (level?.[job.device] === undefined || job.phase.kind === 'over')
    throw new InvariantError(
      `an unfinished job is working on a device: target ${target}, level ${job.level}, device ${job.device}, phase ${job.phase.kind}`,
    );
  if (action === 'on' || job.ids.length === 0) return;
  for (const device of level.slice(0, job.device)) {
    if (isWatchdogFenceDevice(device) || !fenceDeviceLeavesTargetOff(device, action)) continue;
    if (!job.confirmed.has(device.id))
      throw new InvariantError(
        `a job passes a device only after the device is confirmed off: target ${target}, device ${device.id}`,
      );
  }
}

/** Results are matched by call number, so a shared number would confirm the wrong target. */
function checkCall(state: FencerState, job: FenceJob): void {
  const { jobs, lastCall } = state;
  if (job.phase.kind !== 'running') return;
  const { call } = job.phase;
  let users = 0;
  for (const { phase } of jobs.values())
    if (phase.kind === 'running' && phase.call === call) users += 1;
  for (const { run } of backgroundTasks(state)) if (run?.call === call) users += 1;
  if (users > 1 || call > lastCall)
    throw new InvariantError(
      `each device run has its own call number: call ${call} for ${job.target}, last issued ${lastCall}`,
    );
}
