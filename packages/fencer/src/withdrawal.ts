/** Ends the requests for a target early. */
import { instantAfter, milliseconds, type NodeName, note } from '@holdfast/base';
import {
  activeFenceDevice,
  currentFenceLevel,
  type FenceJob,
  type FenceJobPhase,
  fencingInFlight,
} from './job.ts';
import { isPowerSwitch } from '@holdfast/fencing';
import { requirePowerOn } from './power-on.ts';
import type { StepContext } from './state.ts';
import { withdrawn } from './steps.ts';

/** The time that a killed agent needs to exit and to free its login. */
const AGENT_EXIT_MS = milliseconds(200);

/**
 * Withdraws the requests to fence a target. Requests that have not reached a device end immediately. A command that
 * was already sent to a device cannot be recalled, so the job finds out whether it was executed, but sends no other.
 */
export function withdraw(turn: StepContext, target: NodeName, why: string): void {
  const job = turn.state.jobs.get(target);
  if (job === undefined) return;
  if (turn.state.jobs.size > 1) turn.state.withdrawnAt = turn.now;
  endLater(turn, job, why);
  if (!fencingInFlight(job)) return;
  job.recalled = why;
  if (turn.state.cluster.members.includes(target)) requirePowerOn(turn, target);
  if (job.touched.length > 0) {
    if (job.phase.kind === 'running') stopSwitchingOff(turn, job, job.phase);
    else if (!['proving', 'discharging', 'watchdog'].includes(job.phase.kind)) askOnce(job);
    return;
  }
  if (job.phase.kind === 'running')
    turn.effects.push({ kind: 'kill-device', call: job.phase.call });
  const text = `fencing of ${target} was withdrawn: ${why}`;
  turn.effects.push(note('notice', 'fence-withdrawn', text, { node: target }));
  withdrawn(turn, job);
}

/** Kills an agent that may still be retransmitting "off". */
function stopSwitchingOff(
  { effects, now }: StepContext,
  job: FenceJob,
  phase: FenceJobPhase & { kind: 'running' },
): void {
  const device = activeFenceDevice(job);
  if (phase.step !== 'off' || !isPowerSwitch(device)) return;
  effects.push({ kind: 'kill-device', call: phase.call });
  job.unsettled.set(device.id, now);
  job.phase = { kind: 'proving', until: instantAfter(now, AGENT_EXIT_MS) };
}

/** Between two steps, queries the most recently used device to find out whether the target is off. */
function askOnce(job: FenceJob): void {
  const last = job.touched.at(-1);
  const index = currentFenceLevel(job).findIndex((device) => device === last);
  // An earlier level may have used a later device of this one. Moving forward would skip devices that are still on.
  if (index >= 0 && index < job.device) job.device = index;
  job.phase = { kind: 'ready', step: 'status' };
}

function endLater(turn: StepContext, job: FenceJob, why: string): void {
  const ids = job.later.filter(({ order }) => order.action !== 'on').map(({ id }) => id);
  job.later = job.later.filter(({ order }) => order.action === 'on');
  if (ids.length > 0) turn.effects.push({ kind: 'fence-withdrawn', ids, target: job.target, why });
}
