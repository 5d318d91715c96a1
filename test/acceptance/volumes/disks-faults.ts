/** Scenarios in which a disk or the filesystem fails. No command is run to restore the service. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { assertAsInGuide } from '../guide/transcript.ts';
import { log, untilDrbd } from './drbd.ts';
import {
  crm,
  diskOf,
  type Scenario,
  type ScenarioContext,
  setDisk,
  untilFinding,
  untilStarted,
  volumeFindings,
} from './till-pair.ts';

/** Longer than the default `disk_timeout` plus two monitor intervals. */
const SLOW_MS = 80_000;
/** At least one monitor of the volume runs in this time. */
const MONITORS_MS = 20_000;

export const standbyFails: Scenario = async ({ hosts, customer, primary, standby }) => {
  await setDisk(standby, 'failing');
  await expectLostDisk(hosts, standby);
  await customer.untilServed();
  await standby.reboot();
  await untilStarted(hosts, standby);
  await expectLostDisk(hosts, standby);
  await expectNeverAttached(standby);
  await customer.untilServed();
  assert.match(
    await crm(standby, `volume replace-disk shop --node ${primary.name} --yes`, 1),
    /only good copy/,
  );
  await replaceWithOtherDisk(hosts, standby);
  return { service: 'uninterrupted' };
};

export const primaryFails: Scenario = async (context) => {
  const { hosts, primary } = context;
  await setDisk(primary, 'failing-writes');
  await untilMoved(context);
  await expectLostDisk(hosts, primary);
  const { number, mib } = await diskOf(primary);
  await primary.must(`lab-disk new ${number} ${mib}`);
  const replace = `volume replace-disk shop --node ${primary.name} --yes`;
  await crm(primary, `${replace} --no-wait`);
  assert.doesNotMatch(await crm(primary, replace), /create-md/);
  return { service: 'moved' };
};

export const standbyHangs: Scenario = async ({ hosts, customer, primary, standby }) => {
  await setDisk(standby, 'hanging');
  await untilFinding(hosts, standby, 'disk-stalled');
  await customer.untilServed();
  await crm(primary, 'volume status', 1);
  await crm(primary, `--wait node standby ${standby.name}`);
  await crm(primary, `--wait node online ${standby.name}`);
  await customer.untilServed();
  await setDisk(standby, 'healthy');
  return { service: 'uninterrupted' };
};

/** The stop must outlast the blocked writes, although systemd gives up after a few seconds. */
export const standbyHangsDuringStop: Scenario = async ({ customer, primary, standby }) => {
  const directory = '/run/systemd/system/till.service.d';
  await primary.must(
    `mkdir -p ${directory} && printf '[Service]\\nTimeoutStopSec=2\\n' >${directory}/short.conf && systemctl daemon-reload`,
  );
  await setDisk(standby, 'hanging');
  await crm(primary, '--wait resource restart shop');
  await customer.untilServed();
  await setDisk(standby, 'healthy');
  return { service: 'restarted' };
};

/** Earlier rows may have caused some of the three hangs. */
export const standbyKeepsHanging: Scenario = async ({ hosts, customer, primary, standby }) => {
  for (let hang = 1; hang <= 3; hang += 1) {
    await setDisk(standby, 'hanging');
    await untilDrbd(primary, / ro:Primary\/Unknown /);
    await sleep(MONITORS_MS);
    await setDisk(standby, 'healthy');
    await untilDrbd(standby, /cs:Connected /);
    await sleep(MONITORS_MS);
    if ((await standby.must('cat /proc/drbd')).includes('ds:Diskless/')) break;
  }
  await expectLostDisk(hosts, standby);
  await customer.untilServed();
  await standby.must('drbdadm adjust shop');
  return { service: 'uninterrupted' };
};

export const primaryHangs: Scenario = async (context) => {
  const { hosts, customer, primary, standby } = context;
  await setDisk(primary, 'hanging');
  await untilFinding(hosts, primary, 'disk-stalled');
  await untilMoved(context);
  await untilFinding(hosts, primary, 'reboot-required');
  await crm(standby, 'volume status', 1);
  // The kernel's own shutdown may wait for the disk forever.
  await primary.must('systemctl stop holdfast && sync -f /');
  await primary.powerOff();
  await primary.powerOn();
  await untilStarted(hosts, primary);
  await expectLostDisk(hosts, primary);
  await expectNeverAttached(primary);
  await customer.untilServed();
  await replaceWithOtherDisk(hosts, primary);
  return { service: 'moved' };
};

/** DRBD may make the kernel panic if an abandoned request succeeds. */
export const respondsTooLate: Scenario = async (context) => {
  const { hosts, customer, primary } = context;
  const { number } = await diskOf(primary);
  await setDisk(primary, 'hanging');
  await untilMoved(context);
  const { length } = primary.consoleLog();
  await primary.run(`lab-disk set ${number} healthy && sleep 5`);
  const hasPanicked = primary.consoleLog().includes('Kernel panic', length);
  log(`the kernel of ${primary.name} has ${hasPanicked ? '' : 'not '}panicked`);
  await customer.untilServed();
  await untilStarted(hosts, primary);
  await expectLostDisk(hosts, primary);
  await primary.must('drbdadm adjust shop');
  return { service: 'moved', ...(hasPanicked && { mayBeFenced: [primary] }) };
};

/** DRBD cannot mark a disk that returns errors, so its metadata still claims current data. */
export const returnsStale: Scenario = async (context) => {
  const { hosts, customer, primary, standby } = context;
  await setDisk(primary, 'failing');
  await untilMoved(context);
  await setDisk(primary, 'healthy');
  await blackOut(hosts);
  await customer.untilServed();
  await expectLostDisk(hosts, primary);
  await expectNeverAttached(primary);
  await primary.must('drbdadm adjust shop');
  // The forced promotion after the blackout has erased DRBD's record of the common generation.
  await untilDrbd(primary, /cs:StandAlone /);
  await crm(standby, `volume resolve shop --keep ${standby.name} --yes`);
  return { service: 'moved' };
};

/** The daemons are frozen, so that neither records the failure before the blackout. */
export const returnsUnnoticed: Scenario = async ({ hosts, customer, primary }) => {
  const freeze = 'systemctl kill --signal STOP --kill-whom main holdfast';
  await hosts.each((host) => host.must(freeze));
  await setDisk(primary, 'failing');
  await untilDrbd(primary, / ds:Diskless\//);
  await customer.untilServed();
  await setDisk(primary, 'healthy');
  await blackOut(hosts);
  await customer.untilServed();
  return { service: 'anywhere' };
};

async function blackOut(hosts: SystemdHosts): Promise<void> {
  log('cutting the power of both hosts');
  await hosts.each((host) => host.powerOff());
  await hosts.each((host) => host.powerOn());
}

export const disksAreSlow: Scenario = async ({ hosts, customer, standby }) => {
  for (const host of hosts.all) await setDisk(host, 'slow');
  try {
    const endMs = performance.now() + SLOW_MS;
    while (performance.now() < endMs) {
      await sleep(5000);
      assert.equal(await volumeFindings(standby), '');
    }
    await Promise.all([crm(standby, 'volume status'), customer.untilServed()]);
  } finally {
    for (const host of hosts.all) await setDisk(host, 'healthy');
  }
  return { service: 'uninterrupted' };
};

export const turnsReadOnly: Scenario = async (context) => {
  const { primary, standby } = context;
  await primary.must(
    'mount -o remount,errors=remount-ro /dev/drbd0 && echo test >/sys/fs/ext4/drbd0/trigger_fs_error',
  );
  assert.match(await primary.must('dmesg | tail'), /Remounting filesystem read-only/);
  await untilMoved(context);
  assert.match(await standby.must('dumpe2fs -h /dev/drbd0'), /^Filesystem state: +clean$/m);
  assert.match(await crm(standby, 'status'), /shop-filesystem .*read-only/i);
  await crm(standby, '--wait resource cleanup');
  return { service: 'moved' };
};

async function untilMoved({ customer, standby }: ScenarioContext): Promise<void> {
  await untilDrbd(standby, / ro:Primary\//);
  await customer.untilServed();
  log(`${standby.name} serves: ${await customer.audit(standby)}`);
}

async function expectLostDisk(hosts: SystemdHosts, host: SystemdHost): Promise<void> {
  const command = `crm volume replace-disk shop --node ${host.name}`;
  await untilFinding(hosts, host, `disk-lost: .*${command}`);
  const status = await crm(host, 'volume status', 1);
  assert.ok(status.includes(command), status);
}

async function expectNeverAttached(host: SystemdHost): Promise<void> {
  assert.doesNotMatch(await host.must('dmesg | grep drbd || true'), /Attaching/);
}

/** The old disk keeps its fault until the command has finished. */
async function replaceWithOtherDisk(hosts: SystemdHosts, host: SystemdHost): Promise<void> {
  const { number, mib } = await diskOf(host);
  const path = `/dev/mapper/disk${1 - number}`;
  await host.must(`lab-disk new ${1 - number} ${mib}`);
  const command = `volume replace-disk shop --node ${host.name} --disk ${path} --yes`;
  assertAsInGuide('replace', `crm ${command}`, await crm(hosts.peerOf(host), command));
  assert.match(await host.must('cat /proc/drbd'), / ds:UpToDate\/UpToDate /);
  assert.equal((await diskOf(host)).path, path);
  await host.must(`lab-disk set ${number} failing`);
}
