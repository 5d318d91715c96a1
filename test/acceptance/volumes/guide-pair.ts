/** Sets up the cluster from the DRBD guide, with LINBIT's agent and handlers, and queries its state. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import {
  bootHosts,
  type SystemdHost,
  type SystemdHosts,
  untilPairOnline,
} from '@holdfast/harness/systemd-hosts.js';
import { findPrimary, IN_SYNC, log, untilDrbd, untilInSync } from './drbd.ts';
import { drbdSetup, FAILOVER_UNIT, MOUNT_POINT } from './guide-setup.ts';

const SERVICE_UNIT = 'two-node-ha-k8s.service';
export const RESOURCE_FILE = '/etc/drbd.d/r0.res';

export const SETUP = drbdSetup();

/** Runs the guide's commands verbatim in a shell, as a reader would. */
export function bootGuidePair(): Promise<SystemdHosts> {
  log(`using ${SETUP.source}`);
  return bootHosts({ hasOwnKernel: true, diskMiB: 64 }, async (hosts) => {
    await hosts.each(install);
    await untilDrbd(hosts.one, /cs:Connected .* ds:Inconsistent\/Inconsistent /);
    // Both disks are empty and therefore identical, so skip the initial synchronization.
    await hosts.one.must('drbdadm -- --clear-bitmap new-current-uuid r0');
    await untilDrbd(hosts.one, IN_SYNC);
    await hosts.one.must('drbdadm primary r0; mkfs.ext4 -q /dev/drbd0; drbdadm secondary r0');
    for (const host of hosts.all) await host.must('drbdadm down r0');
    await hosts.each((host) => host.must('systemctl enable --quiet --now holdfast; sync'));
    await untilPairOnline(hosts);
    for (const block of SETUP.configure)
      await hosts.one.must(`sudo() { "$@"; }\nDRBD_MOUNT_DIR=${MOUNT_POINT}\n${block}`);
  });
}

async function install(host: SystemdHost): Promise<void> {
  const unit = readFileSync(join(CHECKOUT, 'test/acceptance/volumes', SERVICE_UNIT), 'utf8');
  await host.write(`/etc/systemd/system/${SERVICE_UNIT}`, unit);
  await host.write(`/etc/systemd/system/${FAILOVER_UNIT}.service`, SETUP.failoverUnit);
  await host.write('/etc/holdfast/corosync.conf', SETUP.corosyncConf);
  await host.write(RESOURCE_FILE, SETUP.resource);
  // This is the guide's name for the backing disk.
  await host.write('/etc/udev/rules.d/60-lodrbd.rules', 'KERNEL=="ubdb", SYMLINK+="lodrbd"\n');
  await host.must(`udevadm control --reload; udevadm trigger --settle --name-match=/dev/ubdb
    mkdir ${MOUNT_POINT}; modprobe drbd; drbdadm create-md --force r0; drbdadm up r0`);
}

/** The guide configures no fencing. The delay lets haone win if the cable is cut. */
export async function enableFencing(hosts: SystemdHosts): Promise<void> {
  if ((await hosts.one.must('crm configure show')).includes('bmc-haone')) return;
  const devices = hosts.all.map(
    ({ name, bmcAddress }) =>
      `primitive bmc-${name} stonith:fence-ipmi params pcmk_host_list=${name} ip=${bmcAddress} username=admin password=secret`,
  );
  await hosts.one.must(
    'crm configure',
    `${devices.join(' pcmk_delay_base=15s\n')}\nproperty stonith-enabled=true\ncommit\n`,
  );
}

/** Waits until the host has mounted the disk, and has started the service. */
export async function untilServing(host: SystemdHost): Promise<void> {
  await host.until(
    `tail -n 1 ${MOUNT_POINT}/served-by | grep -x ${host.name} && systemctl is-active ${FAILOVER_UNIT}`,
  );
}

/** Waits until both hosts run and the disks are in sync. Returns the host that runs the service. */
export async function untilSettled(hosts: SystemdHosts): Promise<SystemdHost> {
  await untilInSync(hosts);
  const active = await findPrimary(hosts);
  await untilServing(active);
  return active;
}
