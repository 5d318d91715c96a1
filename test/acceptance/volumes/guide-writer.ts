/** Writes numbered lines to the guide's disk, each followed by fsync, until the host goes down. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';
import { eventually } from '@holdfast/base/test/eventually.js';
import { KERNEL_WAIT, type SystemdHost } from '@holdfast/harness/systemd-hosts.js';
import { MOUNT_POINT } from './guide-setup.ts';

/** Enough lines to confirm that the writer is making progress. */
const FIRST_LINES = 5;

/** Returns once the first lines are acknowledged, with a check that a host has all acknowledged lines. */
export async function writeSynced(on: SystemdHost): Promise<(host: SystemdHost) => Promise<void>> {
  const file = `${MOUNT_POINT}/${randomUUID()}`;
  const loop = `while echo $((++n)) >>${file} && sync ${file} && echo $n; do sleep 0.1; done`;
  const acknowledged: string[] = [];
  createInterface({ input: on.start(loop).stdout }).on('line', (line) => acknowledged.push(line));
  await eventually(`${on.name} writes`, () => acknowledged.length >= FIRST_LINES, KERNEL_WAIT);
  return async (host) => {
    const stored = (await host.read(file)).split('\n');
    assert.deepEqual(stored.slice(0, acknowledged.length), acknowledged);
  };
}
