/** Gives up a standby's disk that keeps hanging, because the service pauses each time until the primary drops its peer. */
import { type Identity, resourceIdentity } from '@holdfast/agent';
import {
  type DrbdResource,
  type DrbdStatus,
  type DrbdWait,
  hasDrbdGoodPeer,
  isDrbdConnected,
} from '@holdfast/drbd';
import { readPeerDiskCondition } from './disk-report.ts';
import { runDrbdsetup } from './drbdadm.ts';
import { writeFailedDisk } from './failed-disk.ts';
import type { VolumeContext } from './parameters.ts';
import { withTimeLimit } from './wait.ts';

const HANGS_MAX = 3;
const WINDOW_MS = 60 * 60_000;
const DETACH_SHARE = 0.25;

type Hang = { readonly volume: number; readonly sinceMs: number };

function historyOf(context: VolumeContext): Identity<{ readonly hangs: readonly Hang[] }> {
  return resourceIdentity(context, 'hangs');
}

async function readRecentHangs(context: VolumeContext): Promise<readonly Hang[]> {
  const { hangs = [] } = (await historyOf(context).recall()) ?? {};
  return hangs.filter(({ sinceMs }) => context.monotonicNow() - sinceMs < WINDOW_MS);
}

/** Counts a stall once it has lasted long enough for the primary to drop the connection. */
export async function countHang(
  context: VolumeContext,
  status: DrbdStatus,
  { volume, sinceMs }: DrbdWait,
): Promise<void> {
  if (status.role === 'Primary' || isDrbdConnected(status)) return;
  const earlier = (await readRecentHangs(context)).filter((each) => each.sinceMs !== sinceMs);
  await historyOf(context).remember({ hangs: [...earlier, { volume, sinceMs }] });
}

/**
 * Call this while the disk responds. The detach is not forced, so it abandons no request, and DRBD refuses it if the
 * primary has lost its own disk in the meantime. Returns whether it was attempted.
 */
export async function detachIfUnreliable(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
): Promise<boolean> {
  const hasPrimary = status.peers.some(({ role }) => role === 'Primary');
  if (context.isProbe || context.parameters.disk_timeout === 0 || !hasPrimary) return false;
  const hangs = await readRecentHangs(context);
  if (hangs.length < HANGS_MAX || !hasDrbdGoodPeer(status)) return false;
  if ((await readPeerDiskCondition(context)) !== undefined) return false;
  const reason = `it hung ${hangs.length} times within an hour`;
  context.log('warning', `detaching the disk of ${resource.name}: ${reason}`);
  const volumes = status.volumes.filter(({ volume }) => hangs.some((one) => one.volume === volume));
  const limited = withTimeLimit(context, DETACH_SHARE);
  const failure = await runDrbdsetup(limited, 'detach', resource, { ...status, volumes });
  await historyOf(context).forget();
  if (failure === undefined) await writeFailedDisk(context, { reason, isSuperseded: true });
  else context.log('warning', failure);
  return true;
}
