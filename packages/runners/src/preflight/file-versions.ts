/** Tells whether a file has changed, without reading it. The daemon and the process of `bulk.ts` share this module. */
import type { Stats } from 'node:fs';
import { wallClockNow } from '@holdfast/base';

const TICK_MS = 20;

export function statsVersion({
  dev,
  ino,
  size,
  ctimeMs,
}: Pick<Stats, 'dev' | 'ino' | 'size' | 'ctimeMs'>): string {
  return `${dev}:${ino}:${size}:${ctimeMs}`;
}

/** Call this before reading a file. A second change within the same clock tick would leave the version unchanged. */
export function isSettled({ ctimeMs }: Pick<Stats, 'ctimeMs'>): boolean {
  return Math.abs(wallClockNow() - ctimeMs) > TICK_MS;
}
