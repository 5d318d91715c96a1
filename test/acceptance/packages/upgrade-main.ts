/**
 * Entry point of `npm run accept -- upgrade`. Creates a cluster with the package of the previous release, and follows
 * both procedures of the manual's page on upgrades.
 */
import assert from 'node:assert/strict';
import { installedVersion } from '@holdfast/base/installation';
import { missingEngines } from '@holdfast/harness/engines.js';
import {
  formPair,
  missingKernelHosts,
  missingSystemdHosts,
  type SystemdHost,
  type SystemdHosts,
  untilPairOnline,
  withHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { LATEST_RELEASE, missingRelease } from '../../compatibility/build-release.ts';
import { runAcceptanceList } from '../program.ts';
import type { Row } from '../row.ts';
import { upgradeClassicPair, upgradeOutdatedPair } from './drbd-upgrade.ts';
import { upgradeMigratedPair, upgradeProject } from './recipe-upgrade.ts';
import { upgradeUnsafeDatabase } from './unsafe-upgrade.ts';
import { ADDRESS, installRelease } from './upgrade-steps.ts';

const CONFIGURATION = `primitive address ocf:holdfast:address params ip=${ADDRESS} op monitor interval=5s
primitive web systemd:nginx op monitor interval=5s
primitive late systemd:late op monitor interval=5s
primitive shop ocf:holdfast:service params command="/usr/bin/sleep 99999" op monitor interval=5s
group site address web late shop
commit
`;
/** This order must not become a cycle at shutdown. */
const LATE_UNIT = '[Unit]\nAfter=multi-user.target\n[Service]\nExecStart=/usr/bin/sleep infinity\n';
const SHOW_PIDS = "systemctl show -P MainPID nginx late; pgrep -xf '/usr/bin/sleep 99999'";

type Procedure = (hosts: SystemdHosts, active: SystemdHost) => Promise<void>;

/** Waits until the services have started and a client reaches them. Returns their host. */
async function untilServing(hosts: SystemdHosts): Promise<SystemdHost> {
  await untilPairOnline(hosts);
  await hosts.one.must('crm_resource --wait');
  const started = /shop\s.*Started (\w+)/;
  const [, name = ''] = started.exec(await hosts.one.until('crm_mon -1', started)) ?? [];
  await hosts.client.until(`curl -s --noproxy '*' -m 2 http://${ADDRESS}/`, new RegExp(name));
  assert.doesNotMatch(await hosts.one.must('crm_mon -1f'), /fail/i);
  return hosts.host(name);
}

const restartInTurn: Procedure = async (hosts, active) => {
  // The services move to the old daemon first, and then back to the new one.
  for (const host of [active, ...hosts.all.filter((each) => each !== active)]) {
    await host.must('systemctl restart holdfast');
    assert.notEqual((await untilServing(hosts)).name, host.name, 'the services have not moved');
  }
};

const restartInMaintenance: Procedure = async (hosts, active) => {
  const pids = await active.must(SHOW_PIDS);
  for (const host of hosts.all) {
    await host.must('crm configure property maintenance-mode=true; systemctl restart holdfast');
    await untilPairOnline(hosts);
    await host.must('crm --wait configure property maintenance-mode=false');
    await untilServing(hosts);
    assert.equal(await active.must(SHOW_PIDS), pids, 'a service was restarted');
  }
};

/** The package recognizes the release of a running daemon by its directory. */
async function assertSkipIsRefused(host: SystemdHost): Promise<void> {
  const folder = '/usr/lib/holdfast/0.5.0-test';
  await host.must(`mkdir ${folder}
    systemd-run --unit=outdated sh -c 'sleep infinity; :' ${folder}/lib/holdfastd.js`);
  await assert.rejects(host.install('/srv/holdfast/holdfast_*'), /holdfastd 0\.5 is running/);
  await host.must(`systemctl stop outdated; rmdir ${folder}`);
}

async function upgrade(procedure: Procedure): Promise<void> {
  await withHosts({ isInstalled: false }, async (hosts) => {
    await installRelease(hosts);
    await hosts.each(async (host) => {
      await host.install('nginx');
      await host.write('/etc/systemd/system/late.service', LATE_UNIT);
      await host.must('systemctl disable --now nginx; hostname >/var/www/html/index.html');
    });
    await formPair(hosts);
    await hosts.one.must('crm --wait configure', CONFIGURATION);
    const active = await untilServing(hosts);

    await assertSkipIsRefused(active);
    const pids = await active.must(SHOW_PIDS);
    await hosts.each((host) => host.install('/srv/holdfast/holdfast_*'));
    assert.equal(await active.must(SHOW_PIDS), pids, 'the installation restarted a service');
    assert.match(await active.must('crm status'), new RegExp(`version ${LATEST_RELEASE.version}`));

    await procedure(hosts, active);
    for (const host of hosts.all) {
      const daemon = await host.must('ps -o args= "$(systemctl show -P MainPID holdfast)"');
      assert.match(daemon, new RegExp(`/holdfast/${installedVersion()}-`));
    }
    await active.reboot();
    assert.notEqual((await untilServing(hosts)).name, active.name, 'the services have not moved');
    assert.deepEqual(await hosts.fencings(), [], 'a node was fenced');
  });
}

function row(number: number, how: string, procedure: Procedure): Row {
  const name = `from ${LATEST_RELEASE.version}, ${how}, followed by a reboot`;
  const needs = missingSystemdHosts(['nginx']) || missingRelease(LATEST_RELEASE);
  return needs === false
    ? { number, name, run: () => upgrade(procedure) }
    : { number, name, needs };
}

function unsafeRow(
  number: number,
  subject: string,
  missing: string | false,
  run: () => Promise<void>,
): Row {
  const name = `${subject}, configured with ${LATEST_RELEASE.version}: protected after the upgrade`;
  const needs = missing || missingRelease(LATEST_RELEASE);
  return needs === false ? { number, name, run } : { number, name, needs };
}

const rows = [
  row(1, 'one node at a time', restartInTurn),
  row(2, 'in maintenance mode', restartInMaintenance),
  unsafeRow(
    3,
    'fencing, PostgreSQL and a unit',
    missingSystemdHosts(['postgresql']),
    upgradeUnsafeDatabase,
  ),
  unsafeRow(4, 'ocf:linbit:drbd on real DRBD', missingKernelHosts(), upgradeClassicPair),
  unsafeRow(5, "DRBD's fence constraint on real DRBD", missingKernelHosts(), upgradeOutdatedPair),
  unsafeRow(
    6,
    "Corosync 2's ring, Redis without a disk and an outlet at 0 W",
    missingSystemdHosts(['redis-server']),
    upgradeMigratedPair,
  ),
  unsafeRow(7, 'a database file inside a container', missingEngines(), upgradeProject),
];
await runAcceptanceList({ name: 'upgrade', rows, count: rows.length, needsMax: 0, atOnce: 1 });
