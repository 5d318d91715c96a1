/** A pair with PostgreSQL, an application and a Samba share, and its loss and rebuild. It runs on real and mock DRBD. */
import assert from 'node:assert/strict';
import { MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import {
  type SystemdHost,
  type SystemdHosts,
  untilPairOnline,
} from '@holdfast/harness/systemd-hosts.js';
import { codeBlocks, readSection } from '../install/pages.ts';
import { log } from './drbd.ts';

export const PACKAGES = ['postgresql', 'samba', 'smbclient'];

const [SHOP, FILES, DATABASE] = ['10.78.0.100', '10.78.0.101', '10.78.0.110'];
const ARCHIVE = '/root/cluster.tar.gz';
const PSQL = `PGPASSWORD=tiger PGCONNECT_TIMEOUT=20 psql -XAt -h ${DATABASE} -U postgres`;
const SMB = `smbclient -N //${FILES}/files -c`;
const ORDERS = '1|tea\n2|cake\n';

export const SETUP_DATABASE = `echo tiger | crm setup postgres --address ${DATABASE} --data new --password-file - --yes`;
export const SETUP_SHOP = `crm setup service --name shop --service shop.service --address ${SHOP} --check tcp://${SHOP}:8080 --yes`;
export const SETUP_FILES = `crm setup service --name files --service smbd.service --address ${FILES} --check tcp://${FILES}:445 --disk ${MOCK_DISK} --mount /srv/files --data new --yes`;

const SHOP_PROGRAM = `import http.server, subprocess
class Orders(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        orders = subprocess.check_output("${PSQL} -c 'table orders'", shell=True)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(orders)
http.server.ThreadingHTTPServer(("", 8080), Orders).serve_forever()
`;

/** Installs what a backup of the cluster does not contain. */
async function installSoftware(host: SystemdHost): Promise<void> {
  await host.install(...PACKAGES);
  await host.write('/opt/shop.py', SHOP_PROGRAM);
  await host.must(
    String.raw`printf '[files]\npath = /srv/files\nguest ok = yes\nforce user = root\nread only = no\n' >>/etc/samba/smb.conf`,
  );
}

export async function openShop(hosts: SystemdHosts): Promise<void> {
  const { one, two } = hosts;
  await hosts.each(async (host) => {
    await installSoftware(host);
    await host.write(
      '/etc/systemd/system/shop.service',
      '[Service]\nExecStart=/usr/bin/python3 /opt/shop.py\n[Install]\nWantedBy=multi-user.target\n',
    );
  });
  for (const recipe of [SETUP_DATABASE, SETUP_SHOP, SETUP_FILES]) await two.must(recipe);
  await one.must(`${PSQL} -c "create table orders as values (1, 'tea'), (2, 'cake')"
    echo paid >invoice; ${SMB} 'put invoice'`);
  await expectData(hosts);
}

export async function expectData({ client, two }: SystemdHosts): Promise<void> {
  assert.equal(await client.until(`curl -fsS --noproxy '*' -m 30 ${SHOP}:8080`), ORDERS);
  assert.equal(await two.until(`${SMB} 'get invoice copy' >&2 && cat copy`), 'paid\n');
}

export async function findFileServer(hosts: SystemdHosts): Promise<SystemdHost> {
  return (await hosts.one.run('mountpoint /srv/files')).code === 0 ? hosts.one : hosts.two;
}

async function backUp(hosts: SystemdHosts): Promise<void> {
  await hosts.two.must(`crm cluster backup --force /srv/share/cluster.tar.gz
    PGPASSWORD=tiger pg_dumpall -h ${DATABASE} -U postgres >/srv/share/db.sql`);
  await (await findFileServer(hosts)).must('tar -C /srv/files -cf /srv/share/files.tar .');
}

/** Runs the manual's commands up to `crm setup rebuild`, and returns the output of the restore. */
async function restoreCluster(hosts: SystemdHosts, option = ''): Promise<string> {
  const [common = ''] = readSection('docs/operate/backup.md', 'Rebuilding both nodes').split('###');
  const [restore = '', ...rest] = codeBlocks(common, 'sh');
  const [output = ''] = await hosts.each((host) =>
    host.must(`cp /srv/share/cluster.tar.gz ${ARCHIVE}\n${restore.trim()} ${option}`),
  );
  await untilPairOnline(hosts);
  for (const block of rest) await hosts.one.must(block);
  return output;
}

/** Returns the output, and runs the command that starts the applications after `restoreData`. */
async function rebuild(
  hosts: SystemdHosts,
  restoreData: () => Promise<unknown>,
  options = '',
): Promise<string> {
  const { one } = hosts;
  await one.until('crm status', /run crm setup rebuild/);
  const output = await one.must(`crm setup rebuild --yes ${options}`);
  log(output.slice(output.indexOf('[1/')));
  for (const host of hosts.all) await host.must('! systemctl is-active shop smbd');
  await restoreData();
  await one.must(/^ +(crm resource start .*)$/m.exec(output)?.[1] ?? 'false');
  await expectData(hosts);
  return output;
}

/** `installDisks` gives the new machines their blank disks. */
export async function loseAndRebuild(
  hosts: SystemdHosts,
  installDisks?: () => Promise<unknown>,
): Promise<void> {
  const { one, two } = hosts;
  await backUp(hosts);
  await hosts.each((host) => host.powerOff());
  await hosts.each((host) => host.wipe());
  await hosts.each(installSoftware);
  await installDisks?.();
  await one.authorizeOn(two);
  assert.match(await restoreCluster(hosts), /crm setup rebuild$/m);

  for (const recipe of [SETUP_DATABASE, SETUP_FILES])
    assert.match((await one.run(recipe)).err, /neither node has the data.*crm setup rebuild/);
  await rebuild(hosts, async () => {
    assert.equal(await hosts.client.must(`${PSQL} -c "select to_regclass('orders')"`), '\n');
    await two.must(`${PSQL} -f /srv/share/db.sql`);
    await (await findFileServer(hosts)).must('tar -C /srv/files -xpf /srv/share/files.tar');
  });
  await one.until('crm status', /Failover: ready/);
  log(await one.must('crm cluster rehearse --yes'));
  await one.until('crm status', /Last rehearsal: passed/);
  await expectData(hosts);
  for (const recipe of [SETUP_DATABASE, SETUP_SHOP, SETUP_FILES])
    assert.match(await two.must(`${recipe} --json`), /"changed": false/);
  assert.match((await one.crm('setup rebuild --yes')).err, /nothing to rebuild/);
}

/** The first node, which would create the empty storage, loses its data. */
export async function rebuildWithOneCopy(hosts: SystemdHosts): Promise<void> {
  const { one } = hosts;
  await one.until('crm status', /Failover: ready/);
  await backUp(hosts);
  await one.must('crm --wait node standby haone; crm --force cluster stop --all');
  await one.must(`rm -r /var/lib/postgresql/db /var/lib/postgresql/db.*
    echo photos | dd of=${MOCK_DISK} conv=fsync; wipefs --quiet --all ${MOCK_DISK}`);
  await restoreCluster(hosts, '--force');
  const { code, err } = await one.crm('setup rebuild --yes');
  assert.equal(code, 107, err);
  const consent = /--overwrite haone:data:\w+$/m.exec(err)?.[0] ?? '';
  const output = await rebuild(hosts, () => Promise.resolve(), consent);
  assert.match(output, /db has the database that was found on hatwo/);
  assert.match(output, /\/srv\/files has the data that was found on hatwo/);
  assert.doesNotMatch(output, /mkfs|hatwo: erase/);
  await one.until('crm status', /Failover: ready/);
}
