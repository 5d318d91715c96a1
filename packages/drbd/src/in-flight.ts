/** Reads the block layer's count of requests in flight. Unlike DRBD's counters, it tells reads from writes. */
import type { DrbdHost } from './ask.ts';
import { type DrbdWait, watchDrbdProgress } from './stall.ts';
import type { DrbdStatus } from './status.ts';

export function drbdInFlightPath(minor: number): string {
  return `/sys/block/drbd${minor}/inflight`;
}

export function hasDrbdWritesInFlight(text: string | undefined): boolean {
  return Number(text?.trim().split(/\s+/)[1]) > 0;
}

/** Calls `watchDrbdProgress` with the counts of a host. Only a volume that was already waiting needs its count. */
export async function watchDrbdHostProgress(
  host: DrbdHost,
  before: readonly DrbdWait[],
  status: DrbdStatus,
  nowMs: number,
): Promise<readonly DrbdWait[]> {
  const writing = new Set<number>();
  for (const { volume, minor } of status.volumes) {
    if (minor === undefined || !before.some((wait) => wait.volume === volume)) continue;
    const { stdout } = await host.run(['cat', drbdInFlightPath(minor)]);
    if (hasDrbdWritesInFlight(stdout)) writing.add(volume);
  }
  return watchDrbdProgress(before, status, nowMs, ({ volume }) => writing.has(volume));
}
