/** Scenarios for `crm volume grow`, `verify` and `secure`. */
import assert from 'node:assert/strict';
import { MACHINE_NAMES, type MachineName } from '@holdfast/harness/machines.js';
import { TILL_DIRECTORY } from './customer.ts';
import {
  type DiskPair,
  REPLICATION_PREFIX,
  type Scenario,
  type ScenarioContext,
} from './disks-pair.ts';

const RESOURCE_FILE = '/etc/drbd.d/shop.res';
const GROWTH_MIB = 8;

export const startsIdentical: Scenario = async ({ pair, primary, standby }) => {
  await expectSecured(pair);
  assert.match(await pair.crm(standby, 'volume status'), /^shop: replicated$/m);
  assert.match(await pair.crm(primary, 'volume verify'), /the copies are identical/);
  return { service: 'uninterrupted' };
};

export const grows: Scenario = async ({ pair, primary, standby }) => {
  const filesystemMib = async (): Promise<number> =>
    Number(await pair.lab.must(primary, `df -m --output=size ${TILL_DIRECTORY} | tail -n 1`));
  const enlarge = async (name: MachineName): Promise<void> => {
    const { number, mib } = await pair.disk(name);
    await pair.lab.must(name, `lab-disk enlarge ${number} ${mib + GROWTH_MIB}`);
  };
  const before = await filesystemMib();
  await enlarge(primary);
  await pair.crm(standby, 'volume grow shop --yes', 1);
  await enlarge(standby);
  await pair.crm(standby, 'volume grow shop --yes');
  const after = await filesystemMib();
  // The filesystem uses a part of the new space for its own tables.
  assert.ok(after - before >= GROWTH_MIB - 2, `the filesystem grew from ${before} to ${after} MiB`);
  return { service: 'uninterrupted' };
};

export const repairsStandby: Scenario = async (context) => {
  const { pair, primary, standby } = context;
  const expectRepaired = await corruptBlock(context, standby);
  const startUnit = 'systemctl start holdfast-volume-verify.service';
  await pair.lab.must(primary, startUnit);
  assert.equal((await pair.lab.run(standby, startUnit)).code, 1);
  assert.match(
    await pair.lab.must(standby, 'journalctl -n 10 -u holdfast-volume-verify'),
    /the copies differ in 4 KiB/,
  );
  await pair.untilFinding(standby, 'copies-differ: .*--repair-from');
  await pair.crm(standby, 'volume status', 1);
  await pair.crm(standby, `volume verify shop --repair-from ${primary} --yes`);
  await expectRepaired();
  return { service: 'uninterrupted' };
};

export const repairsPrimary: Scenario = async (context) => {
  const { pair, primary, standby } = context;
  const expectRepaired = await corruptBlock(context, primary);
  assert.match(await pair.crm(standby, 'volume verify shop', 1), /the copies differ in 4 KiB/);
  await pair.crm(standby, `volume verify shop --repair-from ${standby} --yes`);
  await expectRepaired();
  return { service: 'moved' };
};

export const securesLink: Scenario = async ({ pair, primary, standby }) => {
  const { lab } = pair;
  // Release 0.4.0 wrote the file without these settings.
  const remove = `sed -i -E '/cram-hmac-alg|shared-secret|verify-alg/d' ${RESOURCE_FILE} && chmod 644 ${RESOURCE_FILE}`;
  for (const name of MACHINE_NAMES)
    await lab.must(name, `${remove} && drbdadm adjust shop && dmesg --clear`);
  await pair.untilFinding(primary, 'volume-link: .*crm volume secure shop');
  const output = await pair.crm(standby, 'volume secure shop --yes');
  assert.ok(!output.includes(await expectSecured(pair)), 'the secret was printed');
  assert.doesNotMatch(await lab.must(primary, 'dmesg'), /conn\( Connected ->/);

  const network = `${REPLICATION_PREFIX}.0/24`;
  const change = `volume secure shop --replication-network ${network} --yes`;
  const settings = (): Promise<readonly string[]> =>
    Promise.all(
      MACHINE_NAMES.map((name) => lab.must(name, `cat ${RESOURCE_FILE}; drbdsetup show shop`)),
    );
  const before = await settings();
  const chain = `chain input { type filter hook input priority 0; ip saddr ${network} ip protocol tcp drop; }`;
  await lab.must(primary, `nft 'table ip blocked { ${chain}; }'`);
  await pair.crm(standby, change, 1);
  await lab.must(primary, 'nft delete table ip blocked');
  assert.deepEqual(await settings(), before);
  await pair.untilRedundant();
  await pair.crm(standby, change);
  assert.match(await lab.must(primary, `ss -Htn dst ${network}`), /^ESTAB.*:7788/m);
  assert.match(await lab.must(primary, 'dmesg | tail -n 40'), /Peer authenticated/);
  return { service: 'uninterrupted' };
};

/** Checks the settings in both kernels, and returns the secret. */
async function expectSecured({ lab }: DiskPair): Promise<string> {
  const secrets: (string | undefined)[] = [];
  for (const name of MACHINE_NAMES) {
    assert.equal(await lab.must(name, `stat -c %a ${RESOURCE_FILE}`), '600');
    const settings = await lab.must(name, 'drbdsetup show shop');
    assert.match(settings, /cram-hmac-alg[^]*verify-alg/);
    secrets.push(/shared-secret\s+"(\w{32,})"/.exec(settings)?.[1]);
  }
  const [first, second] = secrets;
  assert.ok(first !== undefined && first === second, 'the machines do not share a secret');
  return first;
}

/** Overwrites a sector of a new file on one backing disk. Returns a check that both disks have the original again. */
async function corruptBlock(
  { pair, primary }: ScenarioContext,
  victim: MachineName,
): Promise<() => Promise<void>> {
  const { lab } = pair;
  const file = `${TILL_DIRECTORY}/sample`;
  const original = await lab.must(
    primary,
    `head -c 512 /dev/urandom >${file} && sync ${file} && cksum <${file}`,
  );
  const extents = await lab.must(primary, `filefrag -e -b512 ${file}`);
  const [, sector = ''] = /^ +0: +0\.\. +\d+: +(\d+)\.\./m.exec(extents) ?? [];
  assert.notEqual(sector, '', extents);
  const expectOriginal = async (): Promise<void> => {
    for (const name of MACHINE_NAMES) {
      const { path } = await pair.disk(name);
      const read = `dd if=${path} skip=${sector} count=1 iflag=direct status=none | cksum`;
      assert.equal(await lab.must(name, read), original, `sector ${sector} is wrong on ${name}`);
    }
  };
  await expectOriginal();
  const { path } = await pair.disk(victim);
  await lab.must(victim, `dd if=/dev/urandom of=${path} seek=${sector} count=1 oflag=direct`);
  pair.log(`corrupted sector ${sector} on ${victim}`);
  return expectOriginal;
}
