/** The fencer's current activity, for status output. */
import type { Instant, NodeName } from '@holdfast/base';
import {
  currentFenceDevice,
  fencingInFlight,
  type FenceDelay,
  type FenceJob,
  type FenceStep,
} from './job.ts';
import { whyPowerOnWaits } from './power-on.ts';
import type { FencerState, StepContext } from './state.ts';
import type { FencerProgress } from '@holdfast/fencing';

export type FencerActivity = {
  readonly target: NodeName;
  readonly doing: string;
  readonly until: Instant | undefined;
};

export function fencerActivity(state: FencerState): readonly FencerActivity[] {
  return [...state.jobs.values()].map((job) => {
    const { words, until } = progressOf(job);
    return { target: job.target, doing: words, until };
  });
}

/** Returns a warning for each node whose power should have been restored by now. */
export function powerOnWarnings(state: FencerState): readonly string[] {
  return state.powerOns.flatMap((record) => {
    const { target, device, failure, isOnlyForMember } = record;
    const why = (isOnlyForMember ? undefined : whyPowerOnWaits(state, record)) ?? failure;
    if (why === undefined || state.jobs.has(target)) return [];
    return `${device} has not confirmed that ${target} is powered on again: ${why}; this will be retried automatically`;
  });
}

/** Returns the devices that are in use for a fencing operation, a drill or the restoration of power. */
export function fenceDevicesInUse({ jobs, drills, powerOns }: FencerState): readonly string[] {
  const active = [...jobs.values()].filter(({ phase }) => phase.kind !== 'delaying');
  const ids = active.flatMap((job) => currentFenceDevice(job)?.id ?? []);
  const restoring = powerOns.filter(({ run }) => run !== undefined);
  return [...ids, ...[...drills, ...restoring].map(({ device }) => device)];
}

function progressOf(job: FenceJob): FencerProgress {
  const device = currentFenceDevice(job)?.id ?? 'no device';
  const last = job.lastFailure === '' ? '' : ` (last error: ${job.lastFailure})`;
  const recalled = job.recalled === undefined ? '' : '; no further attempts';
  const base = { device, fencingInFlight: fencingInFlight(job), until: undefined };
  const { phase } = job;
  switch (phase.kind) {
    case 'over':
      return { ...base, phase: 'queued', words: 'ends' };
    case 'ready':
    case 'storing':
      return { ...base, phase: 'queued', words: `waiting for ${device}${last}` };
    case 'delaying':
      return {
        ...base,
        phase: 'delaying',
        words: `${delayText(phase, device)}${last}`,
        until: phase.until,
      };
    case 'proving':
      return {
        ...base,
        phase: 'proving',
        words: `${device} will be queried again shortly${last}${recalled}`,
        until: phase.until,
      };
    case 'discharging':
      return {
        ...base,
        phase: 'proving',
        words: `${device} reports off; waiting for the power supply of ${job.target} to drain`,
        until: phase.until,
      };
    case 'watchdog':
      return {
        ...base,
        phase: 'delaying',
        words: `waiting for ${job.target} to be reset by its watchdog`,
        until: phase.until,
      };
    case 'running': {
      const running = runningProgress(job, phase.step, device);
      const words = `${running.words}${last}${recalled}`;
      return { ...base, phase: running.phase, words, until: phase.killAt };
    }
  }
}

function runningProgress(
  { target, tries }: FenceJob,
  step: FenceStep,
  device: string,
): Pick<FencerProgress, 'phase' | 'words'> {
  if (['list', 'check', 'monitor', 'power'].includes(step))
    return { phase: 'asking', words: `${device}: checking whether it can fence ${target}` };
  const words = `${device}: ${step}, attempt ${tries}`;
  return { phase: step === 'on' ? 'switching-on' : 'running', words };
}

function delayText({ silent }: FenceDelay, device: string): string {
  return silent.size === 0
    ? `waiting for the fencing delay on ${device} to expire`
    : `waiting for ${[...silent].join(' and ')} to respond`;
}

/** Reports the progress that has changed since the last report. `before` holds the jobs at the start of this step. */
export function reportFencingProgress(
  { state, effects }: StepContext,
  before: ReadonlyMap<NodeName, FenceJob>,
): void {
  for (const target of before.keys()) {
    if (!state.jobs.has(target))
      effects.push({ kind: 'fence-progress', target, progress: undefined });
  }
  for (const [target, job] of state.jobs) {
    const progress = progressOf(job);
    const words = `${progress.words} ${progress.until ?? ''} ${progress.fencingInFlight}`;
    if (words === job.told) continue;
    job.told = words;
    const ending = job.offSince !== undefined && { endingIds: [...job.ids] };
    effects.push({ kind: 'fence-progress', target, progress: { ...progress, ...ending } });
  }
}
