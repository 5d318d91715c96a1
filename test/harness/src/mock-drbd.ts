/**
 * Mock DRBD commands over a loop device that two systemd hosts share. See scripts/mock-drbd/drbd.sh.
 * Hosts with their own kernels have the real DRBD and the same disks, so these functions work on either kind.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellLine } from '@holdfast/base';
import { CHECKOUT } from './paths.ts';
import type { SystemdHost, SystemdHosts } from './systemd-hosts.ts';

const SCRIPTS = join(CHECKOUT, 'test/harness/scripts/mock-drbd');

const DEVICE_LIST = '/etc/tmpfiles.d/mock-drbd.conf';

const KERNEL_REFUSAL = /^.*(Split-Brain|Multiple primaries not allowed|Device is held open).*$/gm;

/** The blank disk of each host, for the option `--disk` of a recipe. */
export const MOCK_DISK = '/dev/disk/by-id/test-disk';
export const SECOND_MOCK_DISK = '/dev/disk/by-id/second-disk';

/** Each disk has 1 GiB, and allows one resource. */
export async function installMockDrbd(hosts: SystemdHosts, diskCount: 1 | 2 = 1): Promise<void> {
  if (hosts.site.hasOwnKernels) return;
  const disks = [MOCK_DISK, SECOND_MOCK_DISK].slice(0, diskCount);
  const names = ['device', ...hosts.all.map(({ name }) => name)];
  const devices = disks.flatMap((_, minor) => names.map((name) => `${minor}/${name}`));
  await hosts.client.must(shellLine('bash', join(SCRIPTS, 'devices.sh'), ...devices));
  await hosts.each((host) => host.must(shellLine('bash', '/srv/share/drbd/install.sh', ...disks)));
}

/** Defines a synchronized resource on /dev/drbd0, with the fencing and handlers of the recipes. It is not up. */
export async function defineMockVolume(hosts: SystemdHosts, name: string): Promise<void> {
  const launcher = (await hosts.one.must("dpkg -L holdfast | grep -m1 '/holdfast-exec$'")).trim();
  const sections = hosts.all.map(
    (host, index) => `  on ${host.name} {
    node-id ${index};
    device /dev/drbd0;
    disk "${MOCK_DISK}";
    address ${host.address}:7788;
    meta-disk internal;
  }`,
  );
  const text = `resource "${name}" {
  net { protocol C; fencing resource-and-stonith; }
  disk { on-io-error detach; }
  options { auto-promote no; }
  handlers {
    fence-peer "${launcher} /usr/lib/drbd/crm-fence-peer.9.sh";
    unfence-peer "${launcher} /usr/lib/drbd/crm-unfence-peer.9.sh";
  }
${sections.join('\n')}
}
`;
  await hosts.each(async (host) => {
    await host.write(`/etc/drbd.d/${name}.res`, text);
    await host.must(`drbdadm create-md ${name}; drbdadm new-current-uuid ${name}`);
  });
}

/**
 * Shuts the hosts down, and adds the mock's data to the disks that `saveDisks` copies. The hosts forget the numbers of
 * their loop devices, which may later belong to another site, and Holdfast does not start until they have new ones.
 */
export async function shutDownWithMockDrbd(hosts: SystemdHosts): Promise<void> {
  if (hosts.site.hasOwnKernels) {
    await hosts.each((host) => host.shutDown());
    return;
  }
  await hosts.each(async (host) => {
    const condition = `[Unit]\nConditionPathExists=${DEVICE_LIST}\n`;
    await host.write('/etc/systemd/system/holdfast.service.d/mock-drbd.conf', condition);
    await host.must(`rm ${DEVICE_LIST}`);
    await host.shutDown();
  });
  await hosts.client.must(`cd /run/site; mkdir disks/drbd
    find share/drbd -type b -exec sync {} +
    cp --sparse=always *.img disks/drbd`);
}

/** Recreates synchronized volumes from a snapshot that followed `shutDownWithMockDrbd`, and starts Holdfast. */
export async function restoreMockDrbd(
  hosts: SystemdHosts,
  snapshot: string,
  diskCount: 1 | 2 = 1,
): Promise<void> {
  if (hosts.site.hasOwnKernels) return;
  await hosts.client.must('cp "$(cat)"/drbd/*.img /run/site', snapshot);
  await installMockDrbd(hosts, diskCount);
  for (let minor = 0; minor < diskCount; minor += 1)
    writeFileSync(join(hosts.share, `drbd/${minor}/has-data`), '');
  await hosts.each((host) => host.must('systemctl start --no-block holdfast'));
}

/** Returns the attempts to promote a second primary, and to demote a device that was in use. */
export function drbdRefusals({ all, share, site }: SystemdHosts): readonly string[] {
  if (site.hasOwnKernels)
    return all.flatMap((host) => host.consoleLog().match(KERNEL_REFUSAL) ?? []);
  const path = join(share, 'drbd/refusals');
  return existsSync(path) ? readFileSync(path, 'utf8').trimEnd().split('\n') : [];
}

/** Makes a host hang, and discards its unflushed writes to the volume. The host keeps its power. */
export async function crashHost({ client, site }: SystemdHosts, host: SystemdHost): Promise<void> {
  await host.hang();
  if (site.hasOwnKernels) return;
  await client.must(shellLine('/usr/bin/python3', join(SCRIPTS, 'discard-writes.py'), host.name));
}

/** Cuts a host's power. Unlike `powerOff`, this closes no connection and flushes nothing to the volume. */
export async function cutPower(hosts: SystemdHosts, host: SystemdHost): Promise<void> {
  await crashHost(hosts, host);
  await host.powerOff();
}
