/** Powers the target back on after the confirmation, using the level's devices one after the other. */
import { milliseconds } from '@holdfast/base';
import { activeFenceDevice, currentFenceLevel, currentFenceDevice, type FenceJob } from './job.ts';
import type { StepContext } from './state.ts';
import { type FenceDevice, fenceDeviceLeavesTargetOff } from '@holdfast/fencing';

/** Moves to the level's next device that should be switched on, or finishes the job if there is none. */
export function switchOnNextDevice(
  turn: StepContext,
  job: FenceJob,
  finish: (turn: StepContext, job: FenceJob) => void,
): void {
  do job.device += 1;
  while (isNotFor(job, currentFenceDevice(job)));
  if (currentFenceDevice(job) !== undefined) {
    job.tries = 0;
    job.triesEnd = undefined;
    job.phase = { kind: 'ready', step: 'on' };
    return;
  }
  if (job.ids.length > 0) {
    const devices = currentFenceLevel(job).map(({ id }) => id);
    const { ids, target, action, startedAt } = job;
    const tookMs = milliseconds(turn.now - startedAt);
    const proof = { by: 'device', provingSince: undefined } as const;
    turn.effects.push({ kind: 'fenced', ids, target, action, devices, tookMs, ...proof });
    job.ids = [];
  }
  finish(turn, job);
}

/**
 * Returns true if a reboot must not switch this device on: the device's reboot action is "off", its "on" action is
 * unfencing that the target performs itself, or the device did not leave the target powered off.
 */
function isNotFor(job: FenceJob, device: FenceDevice | undefined): boolean {
  if (device === undefined || job.action !== 'reboot') return false;
  return (
    device.parameters['pcmk_reboot_action'] === 'off' ||
    device.isUnfencing === true ||
    !fenceDeviceLeavesTargetOff(device, job.action) ||
    !job.touched.includes(device)
  );
}

/** Records that the current device has just reported "off". */
export function rememberSwitchedOff({ state }: StepContext, job: FenceJob): void {
  const device = currentFenceDevice(job);
  if (
    device === undefined ||
    job.action === 'on' ||
    !fenceDeviceLeavesTargetOff(device, job.action)
  )
    return;
  const cut = state.switchedOff.get(job.target) ?? new Set();
  state.switchedOff.set(job.target, cut.add(device.id));
}

/** Records that the current device has just been switched on. */
export function forgetSwitchedOff({ state }: StepContext, job: FenceJob): void {
  const cut = state.switchedOff.get(job.target);
  cut?.delete(activeFenceDevice(job).id);
  if (cut?.size === 0) state.switchedOff.delete(job.target);
}

/** Adds the devices left switched off by earlier levels or fencing operations to the list of devices to switch on. */
export function addSwitchedOffDevices({ state }: StepContext, job: FenceJob): void {
  const level = currentFenceLevel(job);
  const cut = state.switchedOff.get(job.target) ?? new Set();
  const more = state.config.devices.filter(
    (device) => cut.has(device.id) && !level.some(({ id }) => id === device.id),
  );
  if (more.length === 0) return;
  job.touched.push(...more);
  job.levels = [...job.levels, [...level, ...more]];
  job.level = job.levels.length - 1;
}
