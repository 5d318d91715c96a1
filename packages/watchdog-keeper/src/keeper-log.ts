/** The keeper's own log. A full or hung disk must not prevent the watchdog from being fed, or delay a reset. */
import { appendFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Note, wallClockNow } from '@holdfast/base';

const PENDING_MAX = 100;
const FLUSH_MS_MAX = 500;

/** One entry is written at a time, because the reads of the SBD disks need the other threads of the pool. */
let writing = Promise.resolve();
let pending = 0;

export function appendToKeeperLog(path: string, { severity, event, text }: Note): void {
  if (pending >= PENDING_MAX) return;
  pending += 1;
  const line = `${JSON.stringify({ time: wallClockNow(), severity, event, text })}\n`;
  const finish = (): void => {
    pending -= 1;
  };
  writing = writing.then(() => appendFile(path, line, { flush: true })).then(finish, finish);
}

/** Resolves when all entries are on disk, or after a short time. */
export function flushKeeperLog(): Promise<void> {
  return Promise.race([writing, sleep(FLUSH_MS_MAX)]);
}
