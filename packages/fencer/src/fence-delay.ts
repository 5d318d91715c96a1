import { note } from '@holdfast/base';
import { type FenceDevice, randomFenceDelay } from '@holdfast/fencing';
import type { FenceJob } from './job.ts';
import type { StepContext } from './state.ts';

/** Returns the device's delay plus the request's delay, which is applied only once per job. */
export function fenceJobDelayMs(turn: StepContext, job: FenceJob, device: FenceDevice): number {
  const { waitMs, isCapped, isUnreadable } = randomFenceDelay(device, job.target, turn.state.dice);
  if (isCapped) {
    const text = `${device.id}: pcmk_delay_base is longer than pcmk_delay_max; using pcmk_delay_max`;
    turn.effects.push(note('warning', 'fence-delay-capped', text));
  }
  if (isUnreadable) {
    const text = `${device.id}: the delay for fencing ${job.target} is invalid; using ${waitMs / 1000} s. See crm verify`;
    turn.effects.push(note('error', 'fence-delay-unreadable', text, { node: job.target }));
  }
  const own = job.hasWaited ? 0 : (job.order.delayMs ?? 0);
  job.hasWaited = true;
  return waitMs + own;
}
