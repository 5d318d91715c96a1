/** Watches a copy whose state one reading cannot decide. This needs neither the daemon nor a particular agent. */
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow, ok, type Result } from '@holdfast/base';
import {
  type DrbdCopy,
  type DrbdHost,
  type DrbdObservedCopy,
  findDrbdProblems,
  findDrbdStalls,
  readDrbdStatus,
  watchDrbdHostProgress,
  watchDrbdProgress,
} from '@holdfast/drbd';

export type ObservationClock = {
  readonly now: () => number;
  readonly sleep: (ms: number) => Promise<unknown>;
};

const FIRST_PAUSE_MS = 200;
const PAUSE_MS_MAX = 1000;

/** Pending requests may be a stall, and DRBD can count blocks as out of sync just before it changes its state. */
export function needsObservation({ status }: DrbdCopy): boolean {
  if (status === undefined) return false;
  const kinds = findDrbdProblems(status).map(({ kind }) => kind);
  // A resynchronization nearly always has requests pending, and shows its own progress.
  if (kinds.includes('resynchronizing')) return false;
  return kinds.includes('differences') || watchDrbdProgress([], status, 0).length > 0;
}

/** Reads the status again, until every volume that had requests pending has made progress or counts as stalled. */
export async function observeCopy(
  host: DrbdHost,
  copy: DrbdCopy,
  clock: ObservationClock = { now: monotonicNow, sleep },
): Promise<Result<DrbdObservedCopy, string>> {
  if (copy.status === undefined) return ok(copy);
  const startMs = clock.now();
  let waits = watchDrbdProgress([], copy.status, startMs);
  for (let pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
    await clock.sleep(pauseMs);
    const read = await readDrbdStatus(host, copy.resource);
    if (!read.ok) return read;
    const status = read.value;
    if (status === undefined) return ok({ ...copy, status });
    waits = (await watchDrbdHostProgress(host, waits, status, clock.now())).filter(
      ({ sinceMs }) => sinceMs === startMs,
    );
    const stalls = findDrbdStalls(waits, clock.now());
    if (stalls.length === waits.length) return ok({ ...copy, status, stalls });
  }
}
