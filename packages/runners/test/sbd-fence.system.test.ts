/**
 * Tests that SBD agents run only against nodes that watch their disks, and that a drill needs a node that reads its
 * slot.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { milliseconds } from '@holdfast/base';
import { installedAgentModule } from '@holdfast/base/installation';
import { eventually } from '@holdfast/base/test/eventually.js';
import type { SbdDiskId } from '@holdfast/fencing';
import { createSbdDisk, openSbdDisk, readSbdDiskUuid, type SbdDisk } from '@holdfast/sbd';
import t, { type Test } from 'tap';
import { type Harness, harness } from './support.js';

const SECOND = milliseconds(1000);
const TIMES = {
  watchdogMs: SECOND,
  allocateMs: milliseconds(0),
  loopMs: SECOND,
  msgwaitMs: SECOND,
};

type Shared = { readonly h: Harness; readonly disk: SbdDisk; readonly id: SbdDiskId };

async function sharedDisk(t: Test): Promise<Shared> {
  const sbdDisks: SbdDiskId[] = [];
  const h = harness({
    plugins: [installedAgentModule('fence-sbd')],
    fence: { fence_sbd: '#!/bin/sh\nexit 0\n' },
    sbdDisks,
  });
  const path = join(h.root, 'disk');
  writeFileSync(path, Buffer.alloc(1024 * 1024));
  await createSbdDisk(path, TIMES);
  const disk = await openSbdDisk(path);
  if (!disk.ok) throw new Error(disk.fault);
  await disk.value.allocate('haone');
  t.teardown(() => Promise.all([h.close(), disk.value.close()]));
  const id = { path, uuid: await readSbdDiskUuid(path) };
  sbdDisks.push(id);
  return { h, disk: disk.value, id };
}

async function messageOn(disk: SbdDisk): Promise<string | undefined> {
  const mail = await disk.read(0);
  return mail.ok ? mail.value?.word : mail.fault;
}

/** Waits for the message and clears the slot, as a node does with a test message. */
async function clearWhen(disk: SbdDisk, word: string): Promise<void> {
  await eventually(`the slot holds ${word}`, async () => (await messageOn(disk)) === word);
  await disk.write(0, { word: 'clear', from: '' });
}

void t.test('no agent fences a node that watches no disk or a different disk', async (t) => {
  const { h, disk, id } = await sharedDisk(t);
  const run = { plug: 'haone', parameters: { plug: 'haone', devices: id.path }, action: 'reboot' };
  for (const agent of ['fence-sbd', 'fence_sbd']) {
    const none = await h.fence({ ...run, agent, sbdWatched: [] });
    t.match(none, { code: 1, output: /haone is not monitoring any shared disk/ }, agent);
    const other = await h.fence({ ...run, agent, sbdWatched: [{ ...id, uuid: 'ff' }] });
    t.match(other, { code: 1, output: /but the device writes to/ }, agent);
  }
  t.equal(await messageOn(disk), 'clear');
  const sbdWatched = [{ ...id, path: '/alias' }];
  t.match(await h.fence({ ...run, agent: 'fence-sbd', sbdWatched }), { code: 0 });
  t.equal(await messageOn(disk), 'reset');
});

void t.test('a drill succeeds only if its test message is consumed', async (t) => {
  const { h, disk, id } = await sharedDisk(t);
  const parameters = { plug: 'haone', devices: id.path };
  const drill = { agent: 'fence-sbd', action: 'status', plug: 'haone', parameters };
  const [consumed] = await Promise.all([
    h.fence({ ...drill, isDrill: true }),
    clearWhen(disk, 'test'),
  ]);
  t.match(consumed, { code: 0, output: 'test message consumed' });
  t.match(await h.fence({ ...drill, isDrill: true }), { code: 1, output: /did not consume/ });
  await disk.write(0, { word: 'reset', from: 'hatwo' });
  t.match(await h.fence({ ...drill, isDrill: true }), { code: 1, output: /it was fenced/ });
  t.equal(await messageOn(disk), 'reset', 'a fencing message is never overwritten');
});

void t.test(
  "external/sbd uses the node's disks and does not rewrite an erased message",
  async (t) => {
    const { h, disk } = await sharedDisk(t);
    const parameters = { plug: 'haone', crashdump: 'true' };
    const run = { agent: 'external/sbd', action: 'reboot', plug: 'haone', parameters };
    const [erased] = await Promise.all([h.fence(run), clearWhen(disk, 'crashdump')]);
    t.match(erased, { code: 1, output: /the message for haone was overwritten/ });
    t.equal(await messageOn(disk), 'clear', 'a node that has restarted is not reset again');
    const end = await h.fence(run);
    t.equal(end.code, 0, end.output);
    t.equal(await messageOn(disk), 'crashdump');
    t.match(await h.runners.metadata('stonith:external/sbd'), 'sbd_device');
  },
);
