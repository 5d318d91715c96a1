/** Runs the probes of the volume maintenance commands with the real tools on loop devices, without DRBD's module. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import { probeNode } from '#src/change/nodes.js';
import { PROBE_FILESYSTEM, readFilesystem } from '#src/workloads/volume/maintenance/grow-facts.js';
import { inspectNewDisk } from '#src/workloads/volume/maintenance/new-disk.js';
import { findResources, readPair } from '#src/workloads/volume/maintenance/pair.js';
import t from 'tap';
import { createHost, resourceText } from '../support/disk-host.js';
import { errorsOf, MIB, valueOf } from '../support/recipe-facts.js';
import { volumeNodes } from '../support/volume-nodes.js';

const skip = missing({
  root: true,
  loopDevices: true,
  packages: ['drbd-utils', 'xfsprogs', 'btrfs-progs'],
});

void t.test('only unused metadata counts as the rest of a replacement', { skip }, async (t) => {
  const { node, directory, device, sh } = createHost(t);
  writeFileSync(join(directory, 'drbd.d/shop.res'), resourceText(device, 9));
  // The dd of uutils cannot read a block device directly.
  const dd = '#!/bin/sh\ncase $* in *iflag=*direct*) exit 1 ;; esac\nexec /bin/dd "$@"\n';
  writeFileSync(join(directory, 'dd'), dd, { mode: 0o755 });
  const { PATH = '' } = process.env;
  process.env['PATH'] = `${directory}:${PATH}`;
  t.teardown(() => (process.env['PATH'] = PATH));
  const { shell, n1, n2 } = await volumeNodes(t, '01-in-sync');
  const [source] = valueOf(await readPair([n1, n2], 'shop'));
  const [resource = source.resource] = valueOf(await findResources(node, 'shop'));
  const pair = [{ node, resource, status: undefined }, source] as const;
  const inspect = (disk = device) =>
    inspectNewDisk(
      shell.place.shell,
      pair,
      { volume: 0, minor: 93, disk },
      { path: device, hasDisk: false },
    );
  t.match(valueOf(await inspect()), { isPrepared: false, target: { scan: 'blank' } });
  await sh('drbdadm create-md --force shop/0');
  t.match(valueOf(await inspect()), { isPrepared: true });
  await sh('drbdmeta --force - v09 "$1" internal set-gi --node-id=1 1234567812345678');
  t.match(valueOf(await inspect()), { isPrepared: false });
  t.match(errorsOf(await inspect('/dev/gone')), 'belongs to another DRBD volume');
  await sh('truncate --size=0 "$2/disk"; losetup --set-capacity "$1"');
  t.match(errorsOf(await inspect()), 'cannot be read');
});

for (const type of ['ext4', 'xfs', 'btrfs']) {
  void t.test(`${type} is measured and grown`, { skip }, async (t) => {
    const { node, directory, device, sh } = createHost(t, '320M');
    const target = `"$2/it's wär"`;
    const mount = `mount "$1" ${target}`;
    await sh(
      `mkdir ${target}; mkfs.${type} -q "$1"; truncate --size=400M "$2/disk"; losetup --set-capacity "$1"`,
    );
    const measure = async (options = '') => {
      const script = `${mount} ${options} || exit; device=$1\n${PROBE_FILESYSTEM}`;
      return readFilesystem(valueOf(await probeNode(node, script, [device, directory])), device);
    };
    const before = await measure();
    t.match(before, { bytes: 320 * MIB, isWritable: true });
    // Containers lack the capability that ext4 needs to grow online. The virtual machines test that.
    const prepare = type === 'ext4' ? 'e2fsck -fp "$1"' : mount;
    await sh(`${prepare}; ${before?.growCommand ?? 'false'}`);
    t.match(await measure(), { bytes: 400 * MIB });
    t.match(await measure('-o ro'), { isWritable: false });
  });
}

void t.test('a disk that hangs is neither detached nor used as the source', async (t) => {
  const replace = async (node: string): Promise<object> => {
    const { run, log } = await volumeNodes(t, '14-primary-disk-hangs');
    return { ...(await run(`replace-disk shop --yes --node ${node}`)), log };
  };
  t.match(await Promise.all(['n1', 'n2'].map(replace)), [
    { code: 1, err: /reboot n1/, log: [] },
    { code: 1, err: /n2 may have the only good copy/, log: [] },
  ]);
});
