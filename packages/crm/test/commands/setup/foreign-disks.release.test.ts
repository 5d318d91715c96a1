/** The recipes change no disk that something else uses, and remove only what they have created. */
import { closeSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import { markUpToDateCommand, parseCopyState, readFlagsCommand } from '@holdfast/drbd';
import type { RecipeNode } from '#src/change/nodes.js';
import {
  diskSteps,
  findDiskErrors,
  findDiskLosses,
  findWarningsOfDisk,
  markedDisk,
} from '#src/workloads/volume/disk-plan.js';
import { inspectDisk, verifyDiskUnchanged } from '#src/workloads/volume/disk.js';
import { runStep, undoStep } from '#src/recipes/steps.js';
import t from 'tap';
import { commandsOf, createHost, resourceText } from '../../support/disk-host.js';
import { valueOf } from '../../support/recipe-facts.js';
import type { UndoContext } from '#src/workloads/common/workload.js';

const skip = missing({
  root: true,
  loopDevices: true,
  packages: ['drbd-utils', 'xfsprogs', 'btrfs-progs'],
});
const ODD_SIZE = String(32 * 1024 * 1024 - 33 * 512);

function contextOn(node: RecipeNode, printed: string[] = []): UndoContext {
  const shell = { io: { err: (text: string) => printed.push(text) } };
  return { shell, nodes: [node, node] } as unknown as UndoContext;
}

void t.test('users that do not claim the disk are found', { skip }, async (t) => {
  const { node, device, sh, inspect } = createHost(t);
  const before = await inspect();
  const descriptor = openSync(device, 'r+');
  t.match((await inspect()).uses, [`(PID ${process.pid})`]);
  t.match(await verifyDiskUnchanged(node, before), { fault: /is open in/ });
  closeSync(descriptor);
  const loop = (await sh('losetup --find --show "$1"')).trim();
  t.same((await inspect()).uses, [`is used by the loop device ${loop}`]);
  await sh(`losetup --detach ${loop}`);
});

void t.test('a blank disk that was exchanged or written to is refused', { skip }, async (t) => {
  const { node, sh, inspect } = createHost(t);
  const planned = { ...(await inspect()), isBlank: true };
  t.ok((await verifyDiskUnchanged(node, planned)).ok);
  t.match(await verifyDiskUnchanged(node, { ...planned, path: createHost(t).device }), {
    fault: /has changed/,
  });
  await sh('echo x | dd of="$1" bs=1M seek=37 status=none');
  t.match(await verifyDiskUnchanged(node, planned), { fault: /has changed/ });
});

void t.test('a filesystem with parts on other devices is not kept', { skip }, async (t) => {
  const { sh, inspect } = createHost(t, '320M');
  const other = createHost(t, '320M').device;
  const rows = [
    ['mkfs.ext4 -qF "$1"', /^$/],
    [
      `mke2fs -qF -b 4096 -O journal_dev ${other} 8M; mkfs.ext4 -qF -b 4096 -J device=${other} "$1"`,
      /external journal/,
    ],
    ['mkfs.xfs -qf -d size=310m "$1"', /^$/],
    [`mkfs.xfs -qf -l logdev=${other},size=64m "$1"`, /external log/],
    [`mkfs.xfs -qf -r rtdev=${other} "$1"`, /realtime device/],
    [
      `mkfs.btrfs -qf "$1" ${other}; btrfs device scan --forget "$1" ${other} || true`,
      /other member disks/,
    ],
  ] as const;
  for (const [script, error] of rows) {
    await sh(script);
    const source = await inspect();
    t.match(findDiskErrors({ source, target: source, keepsData: true }).join(), error);
  }
});

for (const size of ['32M', ODD_SIZE])
  for (const create of ['v08 "$1" internal create-md', 'v09 "$1" internal create-md 1'])
    void t.test(
      `only the setup's own metadata is removed (${size}, ${create.slice(0, 3)})`,
      { skip },
      async (t) => {
        const { node, directory, device, sh, inspect } = createHost(t, size);
        writeFileSync(join(directory, 'drbd.d/shop.res'), resourceText(device, 9));
        const disk = await inspect();
        const steps = diskSteps({ source: disk, target: disk, keepsData: false }, 'shop');
        const createMetadata = `drbdmeta --force 93 ${create}`;
        await sh(commandsOf(steps, 'commands').replace(/drbdadm .*/, () => createMetadata));
        await sh(commandsOf(steps, 'undo'));
        t.has(await inspect(), { signatures: [], scan: 'blank' });

        await sh(`blkdiscard -fz "$1"; ${createMetadata}`);
        t.match(await sh(commandsOf(steps, 'undo')), 'was left unchanged');
        const target = await inspect();
        t.match(findDiskLosses({ source: disk, target, keepsData: true }), [
          { description: /DRBD metadata/ },
        ]);
        const resumed = await runStep(contextOn(node), {
          kind: 'synchronize',
          node: 'haone',
          resource: 'shop',
          device: '',
          port: 0,
          disks: [markedDisk(disk)],
        });
        t.match(resumed, { fault: /is not the disk that this setup has prepared/ });
      },
    );

void t.test('a file with other content is saved', { skip }, async (t) => {
  const { node, directory, sh } = createHost(t);
  const printed: string[] = [];
  const context = contextOn(node, printed);
  const step = {
    kind: 'file',
    node: 'haone',
    path: join(directory, 'a.res'),
    content: 'ours\n',
  } as const;
  for (const act of [runStep, undoStep]) valueOf(await act(context, step));
  t.same(printed, []);
  for (const act of [runStep, undoStep]) {
    writeFileSync(step.path, 'theirs\n');
    valueOf(await act(context, step));
  }
  t.equal(await sh('cat "$2"/a.res*'), 'theirs\ntheirs\n');
  t.match(printed, ['a.res.before-', 'a.res.undone-']);
});

void t.test('a simulated multipath claims the disk or the DRBD device', { skip }, async (t) => {
  const { node, directory, device } = createHost(t);
  const run: RecipeNode['access']['run'] = (command) =>
    node.access.run(['env', `PATH=${directory}:/usr/sbin:/usr/bin`, ...command]);
  for (const [pattern, isClaimed] of [
    ['^(ram|loop)[0-9]', true],
    ['^drbd', false],
    ['!^(sd[a-z]|nvme[0-9])', false],
  ] as const) {
    const script = `#!/bin/sh\n[ $1 = -t ] || exec ${isClaimed}\necho 'blacklist {\n\tdevnode "${pattern}"\n}'\n`;
    writeFileSync(join(directory, 'multipath'), script, { mode: 0o755 });
    const disk = valueOf(await inspectDisk({ ...node, access: { ...node.access, run } }, device));
    t.equal(disk.uses.join().includes('multipath'), isClaimed);
    t.equal(findWarningsOfDisk(disk).join().includes('multipath'), isClaimed);
  }
});

void t.test('the state of a copy is read and changed as by drbdmeta', { skip }, async (t) => {
  for (const [format, peers, option] of [
    ['v08', '', ''],
    ['v09', '1', '--node-id=1'],
  ] as const) {
    const { device, sh, inspect } = createHost(t, ODD_SIZE);
    const drbdmeta = (words: string) => sh(`drbdmeta --force - ${format} "$1" internal ${words}`);
    const disk = markedDisk(await inspect());
    const state = async () => parseCopyState(await sh(readFlagsCommand(disk)));
    await drbdmeta(`create-md ${peers}`);
    t.equal(await state(), 'inconsistent');
    await drbdmeta(`set-gi 10:20:30:40:1:0 ${option}`);
    t.equal(await state(), 'outdated');
    const before = await drbdmeta(`get-gi ${option}`);
    await sh(markUpToDateCommand(device));
    t.equal(await state(), 'copy');
    t.equal(await drbdmeta(`get-gi ${option}`), before.replace('40:1:0', '40:1:1'));
  }
  t.equal(parseCopyState(''), 'copy', 'a disk that cannot be read is kept');
});
