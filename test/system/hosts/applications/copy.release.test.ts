/** Takes over the data of Debian's MariaDB, and removes that setup and one of PostgreSQL. */
import { bootEnginePair, missingEngines } from '@holdfast/harness/engines.js';
import { drbdRefusals, installMockDrbd, MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';

const SETUP = `setup service --disk ${MOCK_DISK} --mount /var/lib/mysql --address 10.78.0.100 --service mariadb.service --yes`;
const ROWS = 'mariadb -Ne "select group_concat(id) from shop.sales"';

/** Returns the commands that the removal has printed for the use of the data. */
function printedCommands(output: string): string {
  return /run on hatwo:\n((?: {2}.*\n)+)/.exec(output)?.[1] ?? 'false';
}

async function takeOver(t: Test, { one, two }: SystemdHosts): Promise<void> {
  await one.must(`systemctl start mariadb
    mariadb -e "create database shop; create table shop.sales (id int); insert into shop.sales values (1)"
    systemctl stop mariadb
    cd /var/lib/mysql; truncate -s 20M sparse; ln sparse link
    setfattr -n user.z -v 1 sparse; setfattr -n user.a -v ${'x'.repeat(200)} sparse; setfacl -m d:u:nobody:r .`);
  const describe = 'cd /var/lib/mysql; getfacl . sparse; getfattr -d sparse; stat -c "%h %s" link';
  const before = await one.must(describe);
  t.match(await two.crm(`${SETUP} --data new`), { code: 1, err: /they differ.*--copy-from/ });
  await two.must(`crm ${SETUP} --data new --copy-from haone; crm --wait resource move mysql hatwo`);
  t.equal(await two.must(describe), before);
  t.ok(Number(await two.must('stat -c %b /var/lib/mysql/sparse')) < 100, 'holes are kept');
  t.match(await two.must(`mariadb -e "insert into shop.sales values (2)"; ${ROWS}`), /^1,2$/m);
  t.match(await one.must('ls /var/lib/mysql.before-holdfast-*/shop'), /sales\.ibd/);
  t.match((await one.run('touch /var/lib/mysql/file')).err, /not permitted/);
}

async function upgradePackage(t: Test, { one, two }: SystemdHosts): Promise<void> {
  const reinstall = 'DEBIAN_FRONTEND=noninteractive apt-get install -y --reinstall mariadb-server';
  t.match(await one.must(reinstall), /written to \/var\/lib\/mysql without its volume/);
  t.equal(await one.must('ls -A /var/lib/mysql; pgrep mariadbd || true'), '');
  t.match((await one.run('touch /var/lib/mysql/file')).err, /not permitted/);
  t.match(await two.must(ROWS), /^1,2$/m);
}

async function removeVolume(t: Test, { one, two, site }: SystemdHosts): Promise<void> {
  await one.must('crm resource unmanage mysql');
  t.match(await one.crm('setup remove mysql --yes'), { code: 1, err: /is not managed/ });
  await one.must('crm resource manage mysql');
  const output = await one.must('crm setup remove mysql --yes');
  t.notMatch(await one.must('crm configure show'), /mysql/);
  await one.must('touch /var/lib/mysql/file; rm /var/lib/mysql/file');
  // Unlike DRBD, the mock does not write to the backing disk.
  if (!site.hasOwnKernels) await two.must(`e2image -ra /srv/share/drbd/0/device ${MOCK_DISK}`);
  t.match(
    await two.must(`${printedCommands(output)} ls /var/lib/mysql/shop; umount /var/lib/mysql`),
    /sales\.ibd/,
  );
  const [consent = ''] =
    /--overwrite haone:[\w:.-]+/.exec((await one.crm(`${SETUP} --data hatwo`)).err) ?? [];
  await one.must(`crm ${SETUP} --data hatwo ${consent}; crm --wait resource move mysql haone`);
  t.match(await one.must(ROWS), /^1,2$/m);
}

async function removeDatabase(t: Test, { one, two }: SystemdHosts): Promise<void> {
  const sql = (query: string): string => `runuser -u postgres -- psql -XAtq -c "${query}"`;
  await one.must(
    'crm setup postgres --address 10.78.0.110 --data haone --password-file - --yes',
    'tiger\n',
  );
  await one.must('crm --wait resource move db-clone hatwo');
  await two.must(
    `${sql('create table sales as select 1 as id')}; crm --wait resource stop db-clone`,
  );
  const output = await one.must('crm setup remove db --yes');
  t.notMatch(
    await one.must('cibadmin -Q -o configuration; find /var/lib/pacemaker/lrm/secrets -type f'),
    /\bdb\b/,
  );
  await two.must(printedCommands(output));
  t.match(await two.must(sql('insert into sales values (2); select sum(id) from sales')), /^3$/m);
  t.match(await two.must(sql('select count(*) from pg_replication_slots')), /^0$/m);
}

void t.test('existing data', { skip: missingEngines() }, async (t) => {
  const hosts = await bootEnginePair();
  t.teardown(() => hosts.close());
  await installMockDrbd(hosts);
  await hosts.each((host) => host.install('postgresql'));
  await t.test('MariaDB keeps its data', (t) => takeOver(t, hosts));
  await t.test('apt upgrades MariaDB on the standby', (t) => upgradePackage(t, hosts));
  await t.test('a removed volume can be mounted, and set up again', (t) => removeVolume(t, hosts));
  await t.test('a removed database runs without the cluster', (t) => removeDatabase(t, hosts));
  t.same(drbdRefusals(hosts), []);
});
