/** Removes a secondary from the kernel, in any state of its disk. */
import { fail, ok, type Result } from '@holdfast/agent';
import {
  type DrbdResource,
  type DrbdStatus,
  isDrbdDiskLost,
  isDrbdServingPrimary,
} from '@holdfast/drbd';
import { disconnectByForce, readCopyStatus, runDrbdsetup } from './drbdadm.ts';
import type { VolumeContext } from './parameters.ts';
import { isStalled, sampleProgress } from './stalled-disk.ts';
import { pacer, withTimeLimit } from './wait.ts';

/** How long pending requests may go without progress before `down`, which would wait for them, is skipped. */
const DRAIN_MS = 10_000;
const DOWN_SHARE = 0.4;

/**
 * Returns undefined if the resource is down, or the reason why it stays in the kernel. That is not an error: a secondary
 * accepts no local writes, so fencing its node would protect nothing.
 */
export async function takeDown(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
): Promise<Result<string | undefined, string>> {
  if (isDrbdServingPrimary(status)) return ok('the primary has no other good copy');
  if (await isHanging(context, resource, status)) return ok('its disk hangs');
  const limited = withTimeLimit(context, DOWN_SHARE);
  let failure = await runDrbdsetup(limited, 'down', resource, status);
  // A primary lets its peer leave only if that marks its disk as outdated, which is impossible without a disk.
  if (failure !== undefined && !limited.isExpired() && !failure.includes('held open')) {
    await disconnectByForce(limited, resource);
    failure = await runDrbdsetup(limited, 'down', resource, status);
  }
  if (failure !== undefined)
    return limited.isExpired() || status.volumes.some(isDrbdDiskLost) ? ok(failure) : fail(failure);
  return (await readCopyStatus(context, resource)) === undefined
    ? ok(undefined)
    : fail(`${resource.name} is still up even though drbdsetup down succeeded`);
}

async function isHanging(
  context: VolumeContext,
  resource: DrbdResource,
  first: DrbdStatus,
): Promise<boolean> {
  const pause = pacer(context, DRAIN_MS);
  const wait = await sampleProgress(context, first);
  let status: DrbdStatus | undefined = first;
  while (status !== undefined && hasPendingRequests(status)) {
    if ((await sampleProgress(context, status))?.sinceMs !== wait?.sinceMs) return false;
    if (isStalled(context, wait) || !(await pause())) return true;
    status = await readCopyStatus(context, resource);
  }
  return false;
}

export function hasPendingRequests({ volumes }: DrbdStatus): boolean {
  return volumes.some(({ disk, io }) => disk !== 'Diskless' && (io?.lowerPending ?? 0) > 0);
}
