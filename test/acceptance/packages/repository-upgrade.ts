/** Upgrades a pair with a Compose project from the repository, as the guide describes it, while a client writes. */
import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { installedVersion } from '@holdfast/base/installation';
import { installMockDrbd } from '@holdfast/harness/mock-drbd.js';
import {
  type SystemdHost,
  type SystemdHosts,
  untilPairOnline,
  withHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { LATEST_RELEASE, releasedPackage } from '../../compatibility/build-release.ts';
import { statusOf } from '../host-pool.ts';
import { Client } from '../served/client.ts';
import { rolesOf } from '../served/roles.ts';
import { EXISTING_ORDERS } from '../served/setup/application.ts';
import { COMPOSE } from '../served/setup/compose.ts';
import { installApplication } from '../served/setup/steps.ts';
import { IN_SYNC, log, untilDrbd } from '../volumes/drbd.ts';
import { builtRelease, manualCommands, serveRepositories } from './repository.ts';
import { PACKAGES } from './script-rows.ts';

const ORDER_INTERVAL_MS = 500;
const STEADY_MS = 8000;

/** Returns a directory with the packages of the previous release. */
async function previousPackages(): Promise<string> {
  const [directory, release] = [join(PACKAGES, 'previous'), await builtRelease()];
  mkdirSync(directory);
  copyFileSync(await releasedPackage(LATEST_RELEASE), join(directory, 'holdfast.deb'));
  for (const name of readdirSync(release).filter((each) => each.endsWith('_amd64.deb')))
    copyFileSync(join(release, name), join(directory, name));
  return directory;
}

async function setUpPrevious(hosts: SystemdHosts): Promise<void> {
  const { one, two } = hosts;
  log(`installing ${LATEST_RELEASE.version} and starting the Compose project`);
  await hosts.each((host) => host.install('/srv/holdfast/*.deb'));
  await installApplication(hosts, COMPOSE);
  await installMockDrbd(hosts);
  for (const order of EXISTING_ORDERS)
    await two.until(`curl -fsS -m 5 -X PUT 127.0.0.1:8080/orders/${order}`);
  log('creating the cluster and the service');
  await two.authorizeOn(one);
  // The long token keeps a busy machine from causing fencing.
  await one.must(`crm cluster init --name shop --address ${one.address} ${one.pduOptions}
    crm corosync set totem.token 8000
    crm corosync reload`);
  await two.must(`crm cluster join haone --address ${two.address} ${two.pduOptions}`);
  await COMPOSE.configure(two);
}

async function assertDaemonVersion(host: SystemdHost, version: string): Promise<void> {
  const daemon = await host.must('ps -o args= "$(systemctl show -P MainPID holdfast)"');
  assert.match(daemon, new RegExp(`/holdfast/${version}-`));
}

async function untilReady(hosts: SystemdHosts, client: Client): Promise<void> {
  await untilPairOnline(hosts);
  for (const host of hosts.all) await host.until('crm status', /Failover: ready/);
  await client.untilServedFor(STEADY_MS);
}

async function upgrade(hosts: SystemdHosts): Promise<void> {
  const client = new Client(hosts, ORDER_INTERVAL_MS);
  await untilReady(hosts, client);
  const { active, standby } = await rolesOf(hosts);
  const containers = await active.must(COMPOSE.identityCommand);
  for (const host of [active, standby]) {
    log(`installing from the repository on ${host.name}`);
    await host.must(manualCommands());
    await assertDaemonVersion(host, LATEST_RELEASE.version);
  }
  assert.equal(await active.must(COMPOSE.identityCommand), containers, 'a container restarted');
  // The service moves to the old daemon first, and then back to the new one.
  for (const host of [active, standby]) {
    log(`restarting the daemon on ${host.name}`);
    await host.must('systemctl restart holdfast');
    await untilReady(hosts, client);
    await assertDaemonVersion(host, installedVersion());
    assert.notEqual((await rolesOf(hosts)).active.name, host.name, 'the service has not moved');
  }
  log(`crm setup update\n${await active.must('crm setup update --yes')}`);
  await untilReady(hosts, client);
  if (hosts.site.hasOwnKernels) await hosts.each((host) => untilDrbd(host, IN_SYNC));
  assert.deepEqual(await hosts.fencings(), [], 'a node was fenced');
  const written = client.observations.filter(({ kind }) => kind === 'written').length;
  assert.deepEqual(await client.lostOrders(EXISTING_ORDERS), [], 'orders were lost');
  log(`all ${written} acknowledged orders can be read`);
  log(await active.until('crm status', /^(?![^]*crm setup update)[^]*Failover: ready/));
}

export async function upgradeFromRepository(hasOwnKernel: boolean): Promise<void> {
  const options = { hasOwnKernel, hasEngines: true, hasClientNetwork: true, diskMiB: 256 };
  const packages = await previousPackages();
  await withHosts({ ...options, isInstalled: false, packages }, async (hosts) => {
    await serveRepositories(hosts);
    try {
      await setUpPrevious(hosts);
      await upgrade(hosts);
    } catch (cause) {
      log(await statusOf(hosts));
      throw cause;
    }
  });
}
