/** Formats amounts of data, and the progress of a resynchronization or a verification. */
import { formatDuration, milliseconds } from '@holdfast/base';
import type { DrbdProgress } from './status.ts';

const KIB = 1024;

export function formatVolumeBytes(bytes: number): string {
  const units = ['KiB', 'MiB', 'GiB', 'TiB'];
  let value = bytes / KIB;
  let unit = 0;
  for (; value >= KIB && unit < units.length - 1; unit += 1) value /= KIB;
  return `${Number(value.toFixed(value < 10 ? 1 : 0))} ${units[unit] ?? ''}`;
}

/** Returns a parenthesis with a leading space, or an empty string if the progress is unknown. */
export function describeDrbdProgress(progress: DrbdProgress | undefined): string {
  if (progress === undefined) return '';
  const { percent, bytesPerSecond, remainingSeconds = 0 } = progress;
  const parts = [
    `${Math.floor(percent)}% done`,
    ...(bytesPerSecond === undefined ? [] : [`${formatVolumeBytes(bytesPerSecond)}/s`]),
    ...(remainingSeconds > 0
      ? [`about ${formatDuration(milliseconds(remainingSeconds * 1000))} remaining`]
      : []),
  ];
  return ` (${parts.join(', ')})`;
}
