/** Tests whether the backing disks respond. */
import { DIRECT_IO_COMMAND } from '@holdfast/base';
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
  { run, stateFolder, monotonicNow }: VolumeContext,
  { volumes }: DrbdResource,
): Promise<DrbdDiskTest | undefined> {
  for (const { disk } of volumes) {
    const lock = `${stateFolder}/volume${disk.replaceAll('/', '-')}.lock`;
    const read = [...DIRECT_IO_COMMAND, 'test', disk, '0', '4096'];
    const from = monotonicNow();
    const { code } = await run([...FLOCK, lock, ...read], { timeoutMs: TEST_MS });
    if (code === LOCKED) return 'stalled';
    // A program that is not installed has no exit code either.
    if (code === undefined && monotonicNow() - from >= TEST_MS / 2) return 'stalled';
    if (code !== 0) return undefined;
  }
  return volumes.length === 0 ? undefined : 'working';
}
