/** Upgrades a pair with a Compose project and PostgreSQL from the repository, by the changelog's steps, while clients write. */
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
import { ADDRESS, psql, Writer } from './upgrade-steps.ts';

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
  await hosts.each((host) => host.install('/srv/holdfast/*.deb', 'postgresql'));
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
  await two.must(
    `echo tiger | crm setup postgres --address ${ADDRESS} --data new --synchronous yes --password-file - --yes`,
  );
  await hosts.client.until(psql('create table if not exists orders (n int)'));
}

async function assertDaemonVersion(host: SystemdHost, version: string): Promise<void> {
  const daemon = await host.must('ps -o args= "$(systemctl show -P MainPID holdfast)"');
  assert.match(daemon, new RegExp(`/holdfast/${version}-`));
}

/** The steps under "After the upgrade" that apply to this pair. */
async function completeUpgrade(
  hosts: SystemdHosts,
  untilReady: () => Promise<void>,
): Promise<void> {
  const run = async (command: string): Promise<void> => {
    log(`${command}\n${await hosts.one.must(command)}`);
    await untilReady();
  };
  await run('crm verify; crm status services; crm cluster health');
  await run('crm setup update --yes');
  await run('crm volume secure shop');
  await hosts.each((host) => host.must('systemctl enable --now holdfast-volume-verify.timer'));
}

async function upgrade(hosts: SystemdHosts, writer: Writer): Promise<void> {
  const client = new Client(hosts, ORDER_INTERVAL_MS);
  const untilReady = async (): Promise<void> => {
    await untilPairOnline(hosts);
    for (const host of hosts.all) await host.until('crm status', /Failover: ready/);
    await Promise.all([client.untilServedFor(STEADY_MS), writer.untilServed()]);
  };
  await untilReady();
  const { active, standby } = await rolesOf(hosts);
  const containers = await active.must(COMPOSE.identityCommand);
  for (const host of [active, standby]) {
    log(`installing from the repository on ${host.name}`);
    await host.must(manualCommands());
    await assertDaemonVersion(host, LATEST_RELEASE.version);
  }
  assert.equal(await active.must(COMPOSE.identityCommand), containers, 'a container restarted');
  for (const host of [standby, active]) {
    log(`restarting the daemon on ${host.name}`);
    await host.must('systemctl restart holdfast');
    await untilReady();
    await assertDaemonVersion(host, installedVersion());
    assert.notEqual((await rolesOf(hosts)).active.name, host.name, 'the service has not moved');
  }
  await completeUpgrade(hosts, untilReady);
  if (hosts.site.hasOwnKernels) await hosts.each((host) => untilDrbd(host, IN_SYNC));
  assert.deepEqual(await hosts.fencings(), [], 'a node was fenced');
  const written = client.observations.filter(({ kind }) => kind === 'written').length;
  assert.deepEqual(await client.lostOrders(EXISTING_ORDERS), [], 'orders were lost');
  log(`all ${written} acknowledged orders of the project can be read`);
  await writer.stop();
  writer.assertStored(await hosts.client.must(psql('select n from orders')));
  log(await active.until('crm status', /^(?![^]*crm setup update)[^]*Failover: ready/));
}

export async function upgradeFromRepository(hasOwnKernel: boolean): Promise<void> {
  const options = { hasOwnKernel, hasEngines: true, hasClientNetwork: true, diskMiB: 256 };
  const packages = await previousPackages();
  await withHosts({ ...options, isInstalled: false, packages }, async (hosts) => {
    await serveRepositories(hosts);
    try {
      await setUpPrevious(hosts);
      const writer = new Writer((order) =>
        hosts.client.run(psql(`insert into orders values (${order})`)),
      );
      await upgrade(hosts, writer).finally(() => writer.stop());
    } catch (cause) {
      log(await statusOf(hosts));
      throw cause;
    }
  });
}
