/** The sites of docs/operate/fence-devices.md#fencing-virtual-machines. */
import assert from 'node:assert/strict';
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { domainOf, LIBVIRT_PACKAGES, startLibvirt } from './libvirt.ts';
import { initAndJoin, type Site } from './site.ts';
import { addWatchdogLevel } from './watchdog-sites.ts';

const COMMON = { options: { count: 3 }, packages: ['fence-agents', ...LIBVIRT_PACKAGES] } as const;

/** Answers the prompts of ssh-copy-id. */
const ASKPASS = '#!/bin/sh\ncase $1 in *password*) echo tea ;; *) echo yes ;; esac\n';

const ownHypervisor = ({ outlet }: SystemdHost): string => `10.78.0.${30 + outlet}`;

function installPackages(hosts: SystemdHosts): Promise<unknown> {
  return hosts.each((host) =>
    host === hosts.three ? startLibvirt(hosts) : host.install('fence-agents'),
  );
}

async function authorize(node: SystemdHost, ...addresses: readonly string[]): Promise<void> {
  await node.write('/root/askpass', ASKPASS, 0o755);
  await node.must(`export SSH_ASKPASS=/root/askpass SSH_ASKPASS_REQUIRE=force
    ssh-keygen -t ed25519 -N '' -f /root/.ssh/fence
    for address in ${addresses.join(' ')}; do ssh-copy-id -i /root/.ssh/fence anna@$address; done`);
}

async function refuses(node: SystemdHost, command: string, error: RegExp): Promise<void> {
  const { code, err } = await node.crm(command);
  assert.match(err, error);
  assert.equal(code, 64);
  assert.equal(await node.exists('/etc/holdfast/corosync.conf'), false);
}

/** Makes the usual mistakes on the way, and follows the advice. */
async function formOnOneHypervisor(hosts: SystemdHosts): Promise<void> {
  const { one, two, three } = hosts;
  const init = `cluster init --address ${one.address} --fence libvirt --fence-address ${three.address} --fence-user anna`;
  await refuses(one, init, /fence_virsh is not installed/);
  await installPackages(hosts);
  await authorize(one, three.address);
  const { err } = await one.crm(init);
  assert.match(err, /these machines: vm-haone, vm-hatwo\n[^]*fence-haone set plug MACHINE/);
  await one.must(`crm resource param fence-haone set plug ${domainOf(one)}`);

  const join = `cluster join haone --fence-plug ${domainOf(two)}`;
  await two.authorizeOn(one);
  await refuses(two, join, /ssh-copy-id -i \/root\/\.ssh\/fence anna@/);
  await authorize(two, three.address);
  assert.doesNotMatch(await two.must(`crm ${join}`), /outlet/);
}

const ONE_HYPERVISOR: Site = {
  ...COMMON,
  name: 'one libvirt hypervisor',
  form: formOnOneHypervisor,
  complete: ({ one }) => one.until('crm status --json', /"shared-hypervisor"/),
  losePower: (node, { three }) => three.must(`virsh destroy ${domainOf(node)}`),
  // Fencing starts the domain again.
  restorePower: (node) => node.untilBooted(),
};

const TWO_HYPERVISORS: Site = {
  ...COMMON,
  name: 'two libvirt hypervisors',
  form: async (hosts) => {
    const nodes = [hosts.one, hosts.two];
    const addresses = nodes.map(ownHypervisor);
    await installPackages(hosts);
    for (const each of addresses) await hosts.three.must(`ip address add ${each}/32 dev eth0`);
    for (const node of nodes) await authorize(node, ...addresses);
    await initAndJoin(
      hosts,
      (node) =>
        `--fence libvirt --fence-address ${ownHypervisor(node)} --fence-user anna --fence-plug ${domainOf(node)}`,
    );
  },
  complete: addWatchdogLevel,
  losePower: (node, { three }) =>
    three.must(`ip address delete ${ownHypervisor(node)}/32 dev eth0
      virsh destroy ${domainOf(node)}`),
  restorePower: (node, { three }) =>
    three.must(`virsh start ${domainOf(node)}
      ip address add ${ownHypervisor(node)}/32 dev eth0`),
};

export const VIRTUAL_SITES = [ONE_HYPERVISOR, TWO_HYPERVISORS];
