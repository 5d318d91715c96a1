/** Applies the rules for stalled disks to pairs of samples that were recorded from DRBD 8.4 under a writer. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { GOLDEN } from '@holdfast/base/test/needs.js';
import { parseProcDrbd } from '#src/proc-status.js';
import { chooseDrbdStallAction, watchDrbdProgress } from '#src/stall.js';

const RESOURCE = {
  name: 'shop',
  hosts: ['n1', 'n2'],
  host: 'n1',
  volumes: [{ volume: 0, minor: 0, disk: '/dev/mapper/disk0' }],
  isGuarded: true,
};

const CASES = [
  ['primary-disk-hangs.primary', { own: 'stalled', peer: 'working' }, 'detach'],
  ['standby-disk-hangs.primary', { own: 'working', peer: 'stalled' }, 'disconnect'],
  ['standby-disk-hangs.standby', {}, 'wait'],
  ['hanging-disk-detached.standby', {}, undefined],
  ['resynchronization.primary', {}, undefined],
] as const;

void t.test('a recorded stall is detected, and blamed on the right disk', (t) => {
  for (const [name, tests, action] of CASES) {
    const text = readFileSync(join(GOLDEN, 'drbd8', `${name}.txt`), 'utf8');
    const [first, second] = text
      .split(/^@ .*\n/m)
      .slice(1)
      .map((sample) => parseProcDrbd(sample, RESOURCE));
    assert(first !== undefined && second !== undefined, name);
    const waits = watchDrbdProgress(watchDrbdProgress([], first, 0), second, 60_000);
    const stall = waits.find(({ sinceMs }) => sinceMs === 0);
    t.equal(stall && chooseDrbdStallAction(second, stall, tests), action, name);
  }
  t.end();
});
