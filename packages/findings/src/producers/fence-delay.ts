/** The findings about the length of the fencing delay. */
import { formatDuration, listOf, milliseconds } from '@holdfast/base';
import type { SafeFenceDelay } from '@holdfast/fencing';
import type { Finding } from '@holdfast/ipc';
import { newFinding } from '../finding.ts';

export const SET_DELAY_COMMAND = 'crm fence race --set';

/** Remove in 0.8.0. */
export function withheldDelayFinding(): Finding {
  const text =
    'a split could switch off both nodes, because no fencing delay is added while one runs 0.6.0';
  return newFinding('fence-race', text, { fix: 'upgrade the other node, or set pcmk_delay_base' });
}

export function fenceDelayFindings(delay: SafeFenceDelay | undefined): readonly Finding[] {
  if (delay === undefined) return [];
  const { risk, configuredMs, shortestMs } = delay;
  const current = `the fencing delay of ${delayText(configuredMs)}`;
  const fix =
    shortestMs === null ? 'crm cluster rehearse --power-cycle --set-delay' : SET_DELAY_COMMAND;
  if (risk === 'too-short') {
    const text = `${current} is too short for the measured speed of the devices, so a network split may switch off both nodes`;
    return [newFinding('fence-delay-short', text, { fix })];
  }
  const unmeasured = delay.levels.find(({ drilledMs }) => drilledMs === null);
  // The forecast asks for this drill too, but only if the target runs a service.
  if (risk === 'unmeasured' && unmeasured !== undefined) {
    const subject = `${listOf(unmeasured.devices)} for ${unmeasured.target}`;
    const text = `no drill has measured the current settings of ${subject}, so ${current} may be too short`;
    return [
      newFinding('not-drilled', text, { subject, fix: 'crm cluster rehearse --power-cycle' }),
    ];
  }
  if (shortestMs === null || shortestMs === configuredMs) return [];
  const shortest = delayText(shortestMs);
  if (shortestMs < configuredMs)
    return [newFinding('fence-delay-long', `${current} can be shortened to ${shortest}`, { fix })];
  const text = `${current} would have to be ${shortest} to allow for a slower device or a failed level`;
  return [newFinding('fence-delay-tight', text, { fix: 'see crm fence race' })];
}

export function delayText(ms: number): string {
  return formatDuration(milliseconds(ms));
}
