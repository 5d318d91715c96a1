/** Scenarios for `crm volume grow`, `verify` and `secure`. */
import assert from 'node:assert/strict';
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { log, untilInSync } from './drbd.ts';
import { TILL_DIRECTORY } from './setup/templates.ts';
import {
  crm,
  diskOf,
  type Scenario,
  type ScenarioContext,
  untilFinding,
  untilRedundant,
} from './till-pair.ts';

const RESOURCE_FILE = '/etc/drbd.d/shop.res';
const GROWTH_MIB = 8;

export const startsIdentical: Scenario = async ({ hosts, primary, standby }) => {
  await expectSecured(hosts);
  assert.match(await crm(standby, 'volume status'), /^shop: replicated$/m);
  assert.match(await crm(primary, 'volume verify'), /the copies are identical/);
  return { service: 'uninterrupted' };
};

export const grows: Scenario = async ({ primary, standby }) => {
  const filesystemMib = async (): Promise<number> =>
    Number(await primary.must(`df -m --output=size ${TILL_DIRECTORY} | tail -n 1`));
  const enlarge = async (host: SystemdHost): Promise<void> => {
    const { number, mib } = await diskOf(host);
    await host.must(`lab-disk enlarge ${number} ${mib + GROWTH_MIB}`);
  };
  const before = await filesystemMib();
  await enlarge(primary);
  await crm(standby, 'volume grow shop --yes', 1);
  await enlarge(standby);
  await crm(standby, 'volume grow shop --yes');
  const after = await filesystemMib();
  // The filesystem uses a part of the new space for its own tables.
  assert.ok(after - before >= GROWTH_MIB - 2, `the filesystem grew from ${before} to ${after} MiB`);
  return { service: 'uninterrupted' };
};

export const repairsStandby: Scenario = async (context) => {
  const { hosts, primary, standby } = context;
  const expectRepaired = await corruptBlock(context, standby);
  const startUnit = 'systemctl start holdfast-volume-verify.service';
  await primary.must(startUnit);
  assert.equal((await standby.run(startUnit)).code, 1);
  assert.match(
    await standby.must('journalctl -n 10 -u holdfast-volume-verify'),
    /the copies differ in 4 KiB/,
  );
  await untilFinding(hosts, standby, 'copies-differ: .*--repair-from');
  await crm(standby, 'volume status', 1);
  await crm(standby, `volume verify shop --repair-from ${primary.name} --yes`);
  await expectRepaired();
  return { service: 'uninterrupted' };
};

export const repairsPrimary: Scenario = async (context) => {
  const { primary, standby } = context;
  const expectRepaired = await corruptBlock(context, primary);
  assert.match(await crm(standby, 'volume verify shop', 1), /the copies differ in 4 KiB/);
  await crm(standby, `volume verify shop --repair-from ${standby.name} --yes`);
  await expectRepaired();
  return { service: 'moved' };
};

export const securesLink: Scenario = async ({ hosts, primary, standby }) => {
  // Release 0.4.0 wrote the file without these settings.
  const remove = `sed -i -E '/cram-hmac-alg|shared-secret|verify-alg/d' ${RESOURCE_FILE} && chmod 644 ${RESOURCE_FILE}`;
  for (const host of hosts.all)
    await host.must(`${remove} && drbdadm adjust shop && dmesg --clear`);
  await untilFinding(hosts, primary, 'volume-link: .*crm volume secure shop');
  const output = await crm(standby, 'volume secure shop --yes');
  assert.ok(!output.includes(await expectSecured(hosts)), 'the secret was printed');
  assert.doesNotMatch(await primary.must('dmesg'), /conn\( Connected ->/);

  const network = '10.78.0.0/24';
  const change = `volume secure shop --replication-network ${network} --yes`;
  const settings = (): Promise<readonly string[]> =>
    hosts.each((host) => host.must(`cat ${RESOURCE_FILE}; drbdsetup show shop`));
  const before = await settings();
  const chain = `chain input { type filter hook input priority 0; ip saddr ${network} tcp dport 7788 drop; ip saddr ${network} tcp sport 7788 drop; }`;
  await primary.must(`nft 'table ip blocked { ${chain}; }'`);
  await crm(standby, change, 1);
  await primary.must('nft delete table ip blocked');
  assert.deepEqual(await settings(), before);
  await untilRedundant(hosts);
  await crm(standby, change);
  assert.match(await primary.must(`ss -Htn dst ${network}`), /^ESTAB.*:7788/m);
  assert.match(await primary.must('dmesg | tail -n 40'), /Peer authenticated/);
  await untilInSync(hosts);
  await crm(standby, 'setup update shop --replication-network 10.79.0.0/24 --yes');
  return { service: 'uninterrupted' };
};

/** Checks the settings in both kernels, and returns the secret. */
async function expectSecured(hosts: SystemdHosts): Promise<string> {
  const secrets: (string | undefined)[] = [];
  for (const host of hosts.all) {
    assert.equal(await host.must(`stat -c %a ${RESOURCE_FILE}`), '600\n');
    const settings = await host.must('drbdsetup show shop');
    assert.match(settings, /cram-hmac-alg[^]*verify-alg/);
    secrets.push(/shared-secret\s+"(\w{32,})"/.exec(settings)?.[1]);
  }
  const [first, second] = secrets;
  assert.ok(first !== undefined && first === second, 'the hosts do not share a secret');
  return first;
}

/** Overwrites a sector of a new file on one backing disk. Returns a check that both disks have the original again. */
async function corruptBlock(
  { hosts, primary }: ScenarioContext,
  victim: SystemdHost,
): Promise<() => Promise<void>> {
  const file = `${TILL_DIRECTORY}/sample`;
  const original = await primary.must(
    `head -c 512 /dev/urandom >${file} && sync ${file} && cksum <${file}`,
  );
  const extents = await primary.must(`filefrag -e -b512 ${file}`);
  const [, sector = ''] = /^ +0: +0\.\. +\d+: +(\d+)\.\./m.exec(extents) ?? [];
  assert.notEqual(sector, '', extents);
  const expectOriginal = async (): Promise<void> => {
    for (const host of hosts.all) {
      const { path } = await diskOf(host);
      const read = `dd if=${path} skip=${sector} count=1 iflag=direct status=none | cksum`;
      assert.equal(await host.must(read), original, `sector ${sector} is wrong on ${host.name}`);
    }
  };
  await expectOriginal();
  const { path } = await diskOf(victim);
  await victim.must(`dd if=/dev/urandom of=${path} seek=${sector} count=1 oflag=direct`);
  log(`corrupted sector ${sector} on ${victim.name}`);
  return expectOriginal;
}
