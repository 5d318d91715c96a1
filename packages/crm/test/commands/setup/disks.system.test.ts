/** Inspects and prepares loop devices with the real tools. DRBD's kernel module is not needed. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ok } from '@holdfast/base';
import { missing } from '@holdfast/base/test/needs.js';
import type { RecipeNode } from '#src/change/nodes.js';
import { diskSteps, findDiskLosses } from '#src/workloads/volume/disk-plan.js';
import { inspectDisk, verifyDiskUnchanged } from '#src/workloads/volume/disk.js';
import { inspectDrbd } from '#src/workloads/volume/drbd.js';
import { checkMountPoint } from '#src/workloads/volume/mount-point.js';
import { inspectProgram } from '#src/workloads/units/program.js';
import t from 'tap';
import { commandsOf, createHost, type Host, resourceText } from '../../support/disk-host.js';
import { cibWith, valueOf } from '../../support/recipe-facts.js';
import { prepareVolume } from '#src/workloads/volume/prepare.js';

const skip = missing({ root: true, loopDevices: true, packages: ['drbd-utils'] });

void t.test('the content of a disk is named, and erased by the plan', { skip }, async (t) => {
  const { node, directory, device, sh, inspect } = createHost(t);
  writeFileSync(join(directory, 'drbd.d/shop.res'), resourceText(device, 9));
  const blank = await inspect();
  t.same(findDiskLosses({ source: blank, target: blank, keepsData: false }), []);
  const mbr = String.raw`printf '\0\0\0\0\203\0\0\0\0\10\0\0\0\100\0\0' | dd of="$1" bs=1 seek=446 status=none
    printf '\125\252' | dd of="$1" bs=1 seek=510 status=none
    mkfs.ext4 -qF -L inner -E offset=1048576,nodiscard "$2/disk" 8M`;
  const rows = [
    [
      'echo x | dd of="$1" bs=1M seek=37 status=none',
      /data without a known signature/,
      /^haone:data:\d+$/,
    ],
    [
      'mkfs.ext4 -qF -L "my, photos" "$1"',
      /type ext4 with the label "my, photos"/,
      /:ext4:my__photos$/,
    ],
    ['mkswap "$1"', /swap space/, /^haone:swap:\w{8}$/],
    [mbr, /MBR partition table \(partition 1: 8M inner ext4\)/, /^haone:dos:/],
  ] as const;
  for (const [script, description, token] of rows) {
    await sh(script);
    const disk = await inspect();
    const pair = { source: disk, target: disk, keepsData: false };
    t.match(findDiskLosses(pair)[0], { description, token });
    t.equal(disk.partitionNames.includes('LABEL=inner'), script === mbr);
    const steps = diskSteps(pair, 'shop');
    await sh(commandsOf(steps, 'commands'));
    t.same(
      (await inspect()).signatures.map(({ type }) => type),
      ['drbd'],
    );
    t.notOk((await verifyDiskUnchanged(node, disk)).ok, 'the change is detected');
    await sh(commandsOf(steps, 'undo'));
  }
});

void t.test('a filesystem that fills its disk keeps the data at its end', { skip }, async (t) => {
  const { node, directory, device, sh, inspect } = createHost(t);
  writeFileSync(join(directory, 'drbd.d/shop.res'), resourceText(device, 9));
  const before = await sh(`mkfs.ext4 -qF "$1"; mkdir "$2/mnt"; mount "$1" "$2/mnt"; cd "$2/mnt"
    cat /dev/zero >first || true; truncate --size=-3M first; sync -f .; cat /dev/urandom >last || true; sync -f .; rm first; cksum <last`);
  const source = await inspect();
  t.ok(source.hasExtTools);
  t.equal(source.filesystemBytes, source.sizeBytes);
  t.ok(source.minimumBytes > 0 && source.minimumBytes < source.sizeBytes);
  t.ok((await verifyDiskUnchanged(node, source)).ok);
  const steps = diskSteps({ source, target: source, keepsData: true }, 'shop');
  await sh(commandsOf(steps, 'commands'));
  const read =
    'e2fsck -fn "$1" >/dev/null; mount -t ext4 -o ro "$1" "$2/mnt"; cksum <"$2/mnt/last"';
  t.equal(await sh(read), before);
  await sh(commandsOf(steps, 'undo'));
  t.same((await inspect()).signatures, source.signatures, 'the rollback removes only the metadata');
});

void t.test('a disk that is mounted in another namespace is in use', { skip }, async (t) => {
  const { node, directory, device, sh } = createHost(t);
  await sh('mkfs.ext4 -qF "$1"; mkdir "$2/mnt"');
  const withMount = (...inner: readonly string[]): RecipeNode => {
    const script = 'mount "$1" "$2/mnt" && shift 2 && "$@"';
    const prefix = ['sh', '-c', script, 'sh', device, directory, ...inner];
    const run: RecipeNode['access']['run'] = (command) => node.access.run([...prefix, ...command]);
    return { ...node, access: { ...node.access, run } };
  };
  const mounted = valueOf(await inspectDisk(withMount(), device));
  t.same(mounted.uses, [`is mounted on ${directory}/mnt`]);
  t.match(valueOf(await checkMountPoint(withMount(), `${directory}/mnt`, mounted)), [/is mounted/]);
  t.match(await verifyDiskUnchanged(withMount(), mounted), { fault: /is mounted on/ });
  const hidden = withMount('unshare', '--mount', 'sh', '-c', 'umount "$0" && "$@"', device);
  t.match(valueOf(await inspectDisk(hidden, device)).uses, [/in use by the kernel/]);
  t.match(await inspectDisk(node, `${directory}/disk`), { fault: /is not a block device/ });
});

void t.test('existing DRBD resources, files and programs are found', { skip }, async (t) => {
  const { node, directory, device, sh, inspect } = createHost(t);
  const file = join(directory, 'drbd.d/shop.res');
  t.match(valueOf(await inspectDrbd(node, 'shop')), {
    configurationError: /^$/,
    hasResourceFile: false,
  });
  writeFileSync(file, resourceText(device, 8));
  t.match(await sh('/lib/drbd/drbdadm-84 dump shop'), /fencing +resource-and-stonith/);
  writeFileSync(file, resourceText(device, 9));
  t.match(valueOf(await inspectDrbd(node, 'shop')), {
    ...{ hostName: 'haone', hasResourceFile: true, resources: ['shop'] },
    ...{ disks: [device], minors: [93], ports: [7790] },
  });
  writeFileSync(file, 'resource shop { nonsense }');
  t.match(valueOf(await inspectDrbd(node, 'other')).configurationError, /shop.res:1/);
  t.match(valueOf(await checkMountPoint(node, directory, await inspect())), [/\(disk, drbd.d\)/]);
  const isPresent = async (command: string, user: string): Promise<boolean> =>
    valueOf(await inspectProgram(node, { kind: 'command', command, user })).isPresent;
  await sh('cp /bin/true "$2/till"');
  t.ok(await isPresent(`'${directory}/till' -v`, 'root'));
  t.notOk(await isPresent(`'${directory}/till' -v`, 'nobody'), 'the directory is private');
  t.notOk(await isPresent('no-such-program', 'root'));
});

void t.test("a replacement node's disk gets metadata once", { skip }, async (t) => {
  const [fresh, survivor] = [createHost(t), createHost(t)];
  const file = resourceText(survivor.device, 9).replace(survivor.device, fresh.device);
  writeFileSync(join(fresh.directory, 'drbd.d/shop.res'), file);
  // The machine has no DRBD module.
  writeFileSync(join(fresh.directory, 'modinfo'), '#!/bin/sh\necho 9.2.0\n', { mode: 0o755 });
  const as = (name: string, { node, directory }: Host): RecipeNode => ({
    ...node,
    name,
    access: {
      ...node.access,
      readFile: () => Promise.resolve(ok(Buffer.from(file))),
      run: (command, options) =>
        node.access.run(
          // The addresses in the file do not exist, so the port test is left out.
          command.includes(process.execPath)
            ? ['true']
            : ['env', `PATH=${directory}:/usr/sbin:/usr/bin`, ...command],
          options,
        ),
    },
  });
  const agent = { class: 'ocf', provider: 'holdfast', type: 'volume' };
  const prepare = async () =>
    valueOf(
      await prepareVolume(
        {
          nodes: [as('hatwo', survivor), as('haone', fresh)],
          cib: cibWith(),
          primitives: [],
          purpose: 'replace',
          diskOf: () => undefined,
          stamp: 'T',
        },
        { id: 'shop-volume', agent, parameters: { drbd_resource: 'shop' } },
      ),
    );
  // The step that loads the module is left out.
  await fresh.sh(commandsOf((await prepare()).steps.slice(-1), 'commands'));
  t.match((await fresh.inspect()).signatures, [{ type: 'drbd' }]);
  t.same((await survivor.inspect()).signatures, []);
  t.same((await prepare()).steps, []);
});
