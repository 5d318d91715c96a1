/** The delay before a device switches off its target. */
import { instantAfter, milliseconds, note } from '@holdfast/base';
import { fenceAgentDelayMs, type FenceDevice, randomFenceDelay } from '@holdfast/fencing';
import { currentFenceLevel, type FenceJob } from './job.ts';
import type { StepContext } from './state.ts';

/**
 * Returns the device's delay, plus that of the request, which applies once. The delays of bypassed levels are added,
 * because they would otherwise no longer protect the target in a fence race.
 */
export function fenceJobDelayMs(turn: StepContext, job: FenceJob, device: FenceDevice): number {
  let waitMs = deviceDelayMs(turn, job, device) + (job.hasWaited ? 0 : (job.order.delayMs ?? 0));
  job.hasWaited = true;
  const passed = job.ahead.splice(0, job.ahead.indexOf(currentFenceLevel(job)) + 1);
  const bypassed = passed.filter((level) => job.levels.indexOf(level) > job.level);
  for (const level of bypassed)
    waitMs += Math.max(
      ...level.map((each) => deviceDelayMs(turn, job, each) + fenceAgentDelayMs(each)),
    );
  return waitMs;
}

function deviceDelayMs(turn: StepContext, job: FenceJob, device: FenceDevice): number {
  const { waitMs, isCapped, isUnreadable } = randomFenceDelay(device, job.target, turn.state.dice);
  if (isCapped) {
    const text = `${device.id}: pcmk_delay_base is longer than pcmk_delay_max; using pcmk_delay_max`;
    turn.effects.push(note('warning', 'fence-delay-capped', text));
  }
  if (isUnreadable) {
    const text = `${device.id}: the delay for fencing ${job.target} is invalid; using ${waitMs / 1000} s. See crm verify`;
    turn.effects.push(note('error', 'fence-delay-unreadable', text, { node: job.target }));
  }
  return waitMs;
}

export function beginFenceDelay(
  turn: StepContext,
  job: FenceJob,
  device: FenceDevice,
  waitMs: number,
): void {
  const { now, effects } = turn;
  job.phase = { kind: 'delaying', since: now, until: instantAfter(now, milliseconds(waitMs)) };
  const text = `${device.id} is waiting ${waitMs} ms before fencing ${job.target}`;
  effects.push(note('notice', 'fence-delay', text, { node: job.target }));
}

/** Ends the job's delay, if it is in one. A delay ends early only if the target has no power. */
export function endFenceDelay({ now, effects }: StepContext, job: FenceJob | undefined): void {
  if (job?.phase.kind !== 'delaying') return;
  const { since, until } = job.phase;
  const fields = { node: job.target, tookMs: Math.round(now - since) };
  const text =
    now < until
      ? `skipping the remaining ${Math.round(until - now)} ms of the fencing delay, because ${job.target} has no power`
      : `the fencing delay for ${job.target} has expired`;
  effects.push(note('info', 'fence-delay-ended', text, fields));
  job.phase = { kind: 'ready', step: 'off' };
}
