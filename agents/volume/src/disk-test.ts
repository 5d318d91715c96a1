/** Tests whether the backing disks respond. */
import type { DrbdDiskTest, DrbdResource } from '@holdfast/drbd';
import type { VolumeContext } from './parameters.ts';

const TEST_MS = 3000;
const LOCKED = 75;
const FLOCK = ['flock', '--nonblock', '--conflict-exit-code', String(LOCKED)];

/**
 * A read that hangs cannot be killed. It keeps the lock, so that later tests fail without leaving more processes. Each
 * disk has its own lock, because a disk can still hang after it was replaced.
 */
export async function testDisks(
  { run, stateFolder }: VolumeContext,
  { volumes }: DrbdResource,
): Promise<DrbdDiskTest | undefined> {
  for (const { disk } of volumes) {
    const lock = `${stateFolder}/volume${disk.replaceAll('/', '-')}.lock`;
    const read = ['dd', `if=${disk}`, 'of=/dev/null', 'bs=4096', 'count=1', 'iflag=direct'];
    const { code } = await run([...FLOCK, lock, ...read], { timeoutMs: TEST_MS });
    if (code !== 0) return code === undefined || code === LOCKED ? 'stalled' : undefined;
  }
  return volumes.length === 0 ? undefined : 'working';
}
