/** Takes two hosts from installed packages to a proven failover, and shuts them down. */
import assert from 'node:assert/strict';
import { installMockDrbd, shutDownWithMockDrbd } from '@holdfast/harness/mock-drbd.js';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { HEARTBEAT_URL } from '../client.ts';
import { rolesOf } from '../roles.ts';
import { type Application, EXISTING_ORDERS } from './application.ts';
import { NGINX } from './nginx.ts';

export async function installApplication(
  hosts: SystemdHosts,
  application: Application,
): Promise<void> {
  await hosts.each(async (host) => {
    if (application.packages.length > 0) await host.install(...application.packages);
    await application.install?.(host);
  });
  await application.startStandalone?.(hosts);
}

/** The backend ends when the hosts are closed. */
export function startBackend({ client }: SystemdHosts, { backendCommand }: Application): void {
  if (backendCommand !== undefined) client.start(`exec ${backendCommand}`).stderr.resume();
}

export async function setUp(hosts: SystemdHosts, application: Application): Promise<void> {
  const hasVolume = application.storage.kind === 'volume';
  startBackend(hosts, application);
  await installApplication(hosts, application);
  if (hasVolume) {
    await installMockDrbd(hosts);
    const { standaloneUrl = '127.0.0.1:8080' } = application;
    for (const order of EXISTING_ORDERS)
      await hosts.two.until(`curl -fsS -m 5 -X PUT ${standaloneUrl}/orders/${order}`);
  }
  await configure(hosts, application);
  await rehearse(hosts);
  // The first heartbeat fails, because the receiver is not running yet.
  await hosts.each((host) => host.run(`crm web enable && crm web heartbeat ${HEARTBEAT_URL}`));
  await hosts.one.must('crm --force cluster stop --all');
  await (hasVolume ? shutDownWithMockDrbd(hosts) : hosts.each((host) => host.shutDown()));
}

/** Each command must name the next. nginx is configured without a recipe. */
async function configure({ one, two }: SystemdHosts, application: Application): Promise<void> {
  await two.authorizeOn(one);
  const init = `crm cluster init --name shop --address ${one.address} ${one.pduOptions}`;
  assert.match(await one.must(init), /crm cluster join/);
  const join = `crm cluster join haone --address ${two.address} ${two.pduOptions}`;
  assert.match(await two.must(join), /crm setup/);
  const output = await application.configure(two);
  if (application === NGINX) await two.until('sleep 2; crm status', /Failover: ready/);
  else assert.match(output, /crm cluster rehearse/);
}

/** The rehearsal outlives its command, whose host loses power. */
export async function rehearse(hosts: SystemdHosts, options = ''): Promise<void> {
  const { standby } = await rolesOf(hosts);
  await standby.reboot(() => standby.must(`crm cluster rehearse --power-cycle --yes ${options}`));
  for (const host of hosts.all)
    await host.until('sleep 3; crm status', /Failover: ready and proven/);
}
