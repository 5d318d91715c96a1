/** Entry point of `npm run accept -- setup-service`, which tests what the recipe does to existing data on real DRBD. */
import assert from 'node:assert/strict';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { bootCopy } from '../host-pool.ts';
import { findPrimary, log, query } from './drbd.ts';
import { runKernelRows } from './rows.ts';
import {
  EMPTY_PAIR,
  FAULTY_DISK,
  FAULTY_DISK_MIB,
  SETUP_TILL,
  TILL_DIRECTORY,
} from './setup/templates.ts';

const NEW_TILL = `${SETUP_TILL} --data new --service till.service`;

async function overwritesAndRemoves(hosts: SystemdHosts): Promise<void> {
  const { one, two } = hosts;
  await hosts.each((host) => host.must('systemctl enable --quiet till'));
  await one.must(`mkfs.ext4 -qF -L old ${FAULTY_DISK}
    install -d -o till ${TILL_DIRECTORY}; echo kept >${TILL_DIRECTORY}/existing`);
  const refused = await two.run(`${NEW_TILL} 2>&1`);
  assert.equal(refused.code, 107, refused.out);
  const overwrite = '--overwrite haone:ext4:old';
  assert.ok(refused.out.trimEnd().endsWith(overwrite), refused.out);
  log(await two.must(`${NEW_TILL} ${overwrite}`));
  assert.match(await one.read('/proc/drbd'), / ds:UpToDate\/UpToDate /);
  for (const host of hosts.all) await host.must('! systemctl is-enabled till');
  const active = await findPrimary(hosts);
  assert.equal(await query(active, `cat ${TILL_DIRECTORY}/existing`), 'kept');
  await hosts.peerOf(active).must(`! touch ${TILL_DIRECTORY}/stray`);

  assert.match(await one.must('crm setup remove shop --yes'), /has an equal copy/);
  for (const host of hosts.all) assert.equal(await query(host, onDisk('cat existing')), 'kept');
  await eraseAll(hosts);
}

async function keepsFilesystem(hosts: SystemdHosts): Promise<void> {
  const { one, two } = hosts;
  // The first file pushes the second one to the end of the disk, where DRBD will put its metadata.
  const fill = `cat /dev/zero >first || true; truncate --size=-3M first; sync
    cat /dev/urandom >last || true; sync; rm first`;
  await two.must(`mkfs.ext4 -qF -L old ${FAULTY_DISK}; ${onDisk(fill)}`);
  const checksum = await two.must(onDisk('cksum <last'));
  const { code, out } = await one.run(`${SETUP_TILL} --data hatwo --service /usr/bin/false 2>&1`);
  log(out);
  assert.equal(code, 1);
  assert.match(
    out,
    /SHRINK the filesystem[^]*both copies are up to date[^]*shop-service_start_0 failed/,
  );
  log(await two.must('crm setup service --undo --yes'));
  assert.doesNotMatch(await one.must('crm configure show; ls /etc/drbd.d'), /shop/);
  for (const host of hosts.all) {
    await host.must(`wipefs --quiet --all --types drbd ${FAULTY_DISK}`);
    assert.equal(await host.must(onDisk('cksum <last')), checksum);
  }
  await eraseAll(hosts);
}

async function skipsFirstCopy(hosts: SystemdHosts): Promise<void> {
  log(await hosts.one.must(`dmesg --clear; ${NEW_TILL}`));
  const kernelLog = await hosts.one.must('dmesg');
  assert.match(kernelLog, /skip initial sync/);
  assert.doesNotMatch(kernelLog, /will sync [1-9]/);
  const active = await findPrimary(hosts);
  const standby = hosts.peerOf(active);
  await active.must(
    `echo kept >${TILL_DIRECTORY}/note; crm --wait resource move shop ${standby.name}`,
  );
  assert.equal(await query(standby, `cat ${TILL_DIRECTORY}/note`), 'kept');
}

/** Returns a script that runs `script` in the filesystem on the backing disk. */
function onDisk(script: string): string {
  return `mount -t ext4 ${FAULTY_DISK} /mnt; (cd /mnt; ${script}); umount /mnt`;
}

function eraseAll(hosts: SystemdHosts): Promise<unknown> {
  return hosts.each((host) =>
    host.must(`rm -rf /etc/drbd.d/shop.res* ${TILL_DIRECTORY}.before-holdfast-*
      lab-disk new 0 ${FAULTY_DISK_MIB}`),
  );
}

await runKernelRows({
  name: 'setup-service',
  boot: () => bootCopy(EMPTY_PAIR),
  rows: [
    {
      name: 'a used disk is formatted only after a confirmation, and a removal keeps both copies',
      act: overwritesAndRemoves,
    },
    {
      name: 'a setup that keeps a full-size filesystem fails at the service, and is rolled back',
      act: keepsFilesystem,
    },
    {
      name: 'two blank disks are not copied, and the filesystem works on both nodes',
      act: skipsFirstCopy,
      spendsHosts: true,
    },
  ],
});
