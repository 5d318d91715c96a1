/** A pair on which tests call ocf:holdfast:vm directly, with real libvirt on the mock DRBD. */
import {
  guestStateCommand,
  parseGuestDomain,
  planGuestLayout,
  replicatedGuestXml,
} from '@holdfast/guest';
import { shellLine } from '@holdfast/base';
import { startEngine } from '@holdfast/harness/engines.js';
import { defineMockVolume, installMockDrbd } from '@holdfast/harness/mock-drbd.js';
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';

export const CONFIG = '/etc/holdfast/guests/till.xml';
export const STATE = 'cd /var/lib/libvirt; md5sum qemu/nvram/* swtpm/*/*/*.permall';

/** The guest has no operating system, so it ignores a request to shut down. */
const DOMAIN = `<domain type='qemu'>
  <name>till</name><uuid>243fcf85-017d-4540-a630-c506b7b2194a</uuid><memory unit='MiB'>128</memory>
  <os firmware='efi'><type arch='x86_64' machine='q35'>hvm</type></os><features><acpi/></features>
  <devices>
    <disk><target dev='sda' bus='sata'/></disk><disk><target dev='vdb'/></disk>
    <tpm model='tpm-crb'><backend type='emulator' version='2.0'/></tpm>
    <serial type='file'><source path='/run/console'/></serial>
  </devices>
</domain>`;

/** Leaves the volume primary on both hosts, whose names no longer resolve. */
export async function prepareGuest(hosts: SystemdHosts): Promise<void> {
  const domain = parseGuestDomain(DOMAIN);
  if (!domain.ok) throw new Error(domain.fault);
  await startEngine(hosts, 'libvirt');
  await installMockDrbd(hosts);
  await defineMockVolume(hosts, 'till');
  const layout = planGuestLayout(['sda', 'vdb'].map((target) => ({ target, sizeBytes: 2 ** 20 })));
  await hosts.each(async (host) => {
    await host.write(CONFIG, replicatedGuestXml(domain.value, '/dev/drbd0', layout));
    await host.must(`drbdadm up till; rm -f /root/.ssh/{id_*,known_hosts,config}
      echo "127.0.0.1 localhost $HOSTNAME" >/etc/hosts`);
  });
  await hosts.one.must(
    'drbdadm primary till && drbdadm net-options --allow-two-primaries=yes till',
  );
  await hosts.two.must('drbdadm primary till');
  await hosts.one.must(shellLine(...guestStateCommand('seed', '/dev/drbd0', domain.value)));
}

/** Returns the agent's output, followed by `exit CODE`. The arguments have the form `NAME=VALUE`. */
export function callAgent(
  host: SystemdHost,
  action: string,
  ...more: readonly string[]
): Promise<string> {
  const variables = [
    ...[`config=${CONFIG}`, 'volume=till', 'shutdown_timeout=2s', 'CRM_meta_interval=10000'],
    ...['CRM_meta_allow_migrate=true', `CRM_meta_migrate_source=${host.name}`],
    `CRM_meta_migrate_target=${host.name === 'haone' ? 'hatwo' : 'haone'}`,
    ...more,
  ].map((each) => `OCF_RESKEY_${each}`);
  const agent = '/usr/lib/holdfast/current/agents/ocf/holdfast/vm';
  return host.must(
    `${shellLine('env', ...variables, agent, action)} 2>&1 && printf 'exit 0' || printf "exit $?"`,
  );
}

export async function migrate(
  from: SystemdHost,
  to: SystemdHost,
  ...more: readonly string[]
): Promise<string> {
  return [
    await callAgent(from, 'migrate_to', ...more),
    await callAgent(to, 'migrate_from'),
    await callAgent(from, 'stop'),
  ].join();
}
