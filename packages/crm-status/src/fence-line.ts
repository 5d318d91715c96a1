/** Formats a fencing history entry as human-readable text. */
import { formatDuration, milliseconds } from '@holdfast/base';
import type { FenceRecord } from '@holdfast/ipc';

/** Returns one line with the action, target, executor, result, devices and duration. */
export function fenceHistoryLine(entry: FenceRecord): string {
  const { action, target, origin, state, detail, devices, startedAtMs, endedAtMs, progress } =
    entry;
  const when = new Date(endedAtMs ?? startedAtMs).toISOString().replace(/\.\d+Z$/, 'Z');
  const by = devices.length === 0 ? '' : ` using ${devices.join(', ')}`;
  const took =
    endedAtMs === null
      ? ''
      : ` in ${formatDuration(milliseconds(Math.max(0, endedAtMs - startedAtMs)))}`;
  const words = {
    pending: 'is in progress',
    done: 'succeeded',
    failed: 'FAILED',
    withdrawn: 'was withdrawn',
  } as const;
  const now = progress === null ? '' : `; current step: ${progress.words}`;
  const more = `${detail === '' ? '' : `: ${detail}`}${now}`;
  return `${when} ${action} of ${target} by ${origin} ${words[state]}${by}${took}${more}`;
}
