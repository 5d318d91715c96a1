/** A tiny emulated guest for hosts on which `startEngine` has started libvirt. See scripts/guest/main.c. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellLine } from '@holdfast/base';
import { CHECKOUT } from './paths.ts';
import type { SystemdHost, SystemdHosts } from './systemd-hosts.ts';

export type GuestOptions = {
  /** Defaults to haone. */
  readonly host?: SystemdHost;
  /** The guest ignores the request to shut down. */
  readonly isDeaf?: boolean;
  /** The disk is the raw file /srv/share/NAME.img instead of /var/lib/libvirt/images/NAME.qcow2. */
  readonly isShared?: boolean;
  /** The guest fills this much of its 64 MiB when it boots, because zeros migrate in no time. */
  readonly filledMiB?: number;
  /** The guest serves HTTP at this IPv4 address, on the bridge that `createGuestBridge` creates. */
  readonly address?: string;
  /** More XML for the `devices` element. */
  readonly devices?: string;
};

/** Creates the disk and a persistent domain on one host. The guest is not started. */
export async function defineGuest(
  hosts: SystemdHosts,
  name: string,
  options: GuestOptions = {},
): Promise<void> {
  const { host = hosts.one, isDeaf = false, isShared = false, filledMiB = 0 } = options;
  const build = join(CHECKOUT, 'test/harness/scripts/guest/build.sh');
  const settings = [Number(isDeaf), filledMiB, options.address ?? 0].map(String);
  await hosts.client.must(shellLine('bash', build, `/run/site/share/${name}.img`, ...settings));
  const image = `/srv/share/${name}.img`;
  const disk = isShared ? image : `/var/lib/libvirt/images/${name}.qcow2`;
  if (!isShared) await host.must(shellLine('qemu-img', 'convert', '-O', 'qcow2', image, disk));
  await host.must('virsh define <(cat)', domainXml(name, disk, options));
}

/** Makes an interface of each host a port of the new bridge br0, which takes over its address. This survives a reboot. */
export async function createGuestBridge(hosts: SystemdHosts, port: 'eth0' | 'eth1'): Promise<void> {
  const path = '/etc/network/interfaces';
  const stanza = `auto br0
iface br0 inet static
  pre-up ip link add br0 address $(ip -brief link show ${port} | awk '{ print $3 }') type bridge
  pre-up ip link set ${port} up master br0
  post-down ip link delete br0`;
  await hosts.each(async (host) => {
    const text = (await host.read(path)).replace(`auto ${port}\niface ${port} inet static`, stanza);
    await host.must(`cat >${path}; ip address flush ${port}; ifup br0`, text);
  });
}

/** Returns the guest's output on a host: B for each boot, a dot twice a second, and S for each clean shutdown. */
export function guestOutput({ share }: SystemdHosts, host: SystemdHost, name: string): string {
  const path = join(share, `serial-${host.name}`, name);
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}

export function guestBoots(hosts: SystemdHosts, name: string): number {
  return hosts.all.flatMap((host) => guestOutput(hosts, host, name).match(/B/g) ?? []).length;
}

/** Without `shareable`, the file locks of the hosts' common kernel would hide a second owner. */
function domainXml(name: string, disk: string, options: GuestOptions): string {
  const { isShared = false, devices = '', address } = options;
  const card = `<interface type='bridge'><source bridge='br0'/><model type='ne2k_pci'/><rom enabled='no'/></interface>`;
  return `<domain type='qemu'>
  <name>${name}</name>
  <memory unit='MiB'>64</memory>
  <os><type arch='x86_64' machine='pc'>hvm</type></os>
  <features><acpi/></features>
  <devices>
    <emulator>/usr/bin/qemu-system-x86_64</emulator>
    <disk type='file'>
      <driver type='${isShared ? 'raw' : 'qcow2'}'/>
      <source file='${disk}'/>
      <target dev='vda'/>
      ${isShared ? '<shareable/>' : ''}
    </disk>
    <serial type='file'><source path='/var/log/guests/${name}' append='on'/></serial>
    <controller type='usb' model='none'/>
    <memballoon model='none'/>
    ${address === undefined ? '' : card}
    ${devices}
  </devices>
</domain>`;
}
