/**
 * PostgreSQL on a pair with two links. The clients use eth1, whose cable can be pulled; eth0 stands for the direct
 * cable.
 */
import {
  hostsFor,
  missingSystemdHosts,
  type SystemdHost,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';

const ADDRESS = '10.79.0.110';
const SETUP = `echo tiger | crm setup postgres --address ${ADDRESS} --password-file - --data haone`;
const HBA = '/etc/postgresql/*/main/pg_hba.conf';
const sql = (query: string) =>
  `PGPASSWORD=tiger PGCONNECT_TIMEOUT=2 psql -XAtq -h ${ADDRESS} -U postgres -c "${query}"`;
const STARTED = sql('select pg_postmaster_start_time()');
const STANDBY = sql("select client_addr from pg_stat_replication where sync_state <> 'async'");
/** Records each acknowledged commit until /tmp/stop exists. */
const WRITER = `n=0; until [ -e /tmp/stop ]; do n=$((n + 1))
  ${sql('insert into sales values ($n)')} && echo $n >>/tmp/acknowledged || echo $n >>/tmp/failed; sleep 0.2; done`;

async function formPair({ one, two }: SystemdHosts) {
  const links = '--interface eth1 --interface eth0';
  const options = (host: SystemdHost) => `${host.pduOptions} ${links}`;
  await two.authorizeOn(one);
  await one.must(`crm cluster init --name pair ${options(one)}
    crm corosync set totem.token 8000; crm corosync reload`);
  await two.must(`crm cluster join haone ${options(two)}`);
  await one.must(`cd /
    echo 'host postgres postgres 10.79.0.0/24 scram-sha-256' >>${HBA}
    runuser -u postgres -- psql -c 'create table sales (n int)'`);
}

async function warnsOfNetworkd(t: Test, { one }: SystemdHosts) {
  const file = '/etc/systemd/network/direct.network';
  await one.must(`printf '[Match]\\nName=eth0\\n[Network]\\nAddress=10.78.0.1/24\\nKeepConfiguration=yes\\n' >${file}
    systemctl start systemd-networkd`);
  await one.until('networkctl status eth0', /direct.network/);
  const plan = await one.run(`${SETUP} --dry-run`);
  t.match(plan.out, /PostgreSQL replicates over link 1 \(eth0, 10.78.0.1 and 10.78.0.2\)/);
  t.match(plan.err, `systemd-networkd removes 10.78.0.1 while eth0 has no carrier`);
  await one.must(
    `mkdir ${file}.d; printf '[Network]\\nConfigureWithoutCarrier = true\\n' >${file}.d/a.conf`,
  );
  t.notMatch((await one.run(`${SETUP} --dry-run`)).err, 'carrier');
}

async function avoidsClosedPort(t: Test, { one, two }: SystemdHosts) {
  const rule = 'to 10.78.0.1 dport 5432 prohibit';
  await two.must(`ip rule add ${rule}`);
  t.match(await one.run(`${SETUP} --dry-run`), {
    code: 0,
    out: /replicates over link 0 \(10.79.0.1 and 10.79.0.2\): its port is closed/,
  });
  await two.must(`ip rule del ${rule}`);
}

async function rollsBack(t: Test, { one, two }: SystemdHosts, fix: string) {
  const rules = await one.must(`cat ${HBA}`);
  // The port test passes, but the server of the standby cannot use the network.
  const blocked = 'uidrange $(id -u postgres)-$(id -u postgres) to 10.78.0.1 dport 5432 prohibit';
  await two.must(`ip rule add ${blocked}`);
  const failed = await one.run(`${fix} --yes`);
  t.match(failed, { code: 1, err: /were restored, and the standby streams again/ });
  t.equal(await one.must(`cat ${HBA}`), rules);
  await one.until(STANDBY, /10.79.0.2/);
  // An interrupted move leaves this state.
  await one.must(`crm --wait resource param db set addresses 'haone:10.78.0.1 hatwo:10.78.0.2'`);
  t.match(await one.run(`${fix} --yes`), { code: 1, err: /does not stream over it/ });
  await one.must('crm setup update db --yes --replication-network 10.79.0.0/24');
  await two.must(`ip rule del ${blocked}`);
}

/** The node has neither its peer nor its own replication address, as on a direct cable without a carrier. */
async function startsWithoutAddress(t: Test, { two }: SystemdHosts) {
  const started = await two.must(STARTED);
  await two.must(`crm --wait node standby haone
    crm resource param db set addresses 'haone:10.80.0.1 hatwo:10.80.0.2'
    crm --wait resource restart db-clone`);
  await two.until(sql('insert into sales values (0)'));
  t.not(await two.must(STARTED), started);
}

void t.test(
  'a database moves its replication off the cable of its clients, and then survives the loss of that cable',
  { skip: missingSystemdHosts() },
  async (t) => {
    const hosts = await hostsFor(t, { hasClientNetwork: true });
    const { one, two } = hosts;
    await hosts.each((host) => host.install('postgresql'));
    await formPair(hosts);
    await warnsOfNetworkd(t, hosts);
    await avoidsClosedPort(t, hosts);
    await one.must(`${SETUP} --yes --replication-network 10.79.0.0/24`);
    const health = await two.crm('cluster health');
    t.match(health, {
      code: 1,
      out: /WARNING: db replicates over the cable of its clients \(eth1\)/,
    });
    t.notMatch(health.out + (await two.crm('verify')).err, /second (ring )?link/);
    t.match((await two.crm('analyze')).out, 'db: no failover');
    const [fix = ''] = /crm setup update db \S+ \S+/.exec(await one.must('crm status')) ?? [];
    t.equal(fix, 'crm setup update db --replication-network haone=10.78.0.1,hatwo=10.78.0.2');

    const started = await two.must(STARTED);
    const writer = two.run(WRITER);
    await rollsBack(t, hosts, fix);
    t.match(await two.must(`${fix} --yes`), 'The standby of db streams over the new network.');
    for (const host of [one, two]) t.notMatch(await host.must('crm status'), 'cable');
    await one.until(STANDBY, /10.78.0.2/);
    await two.must('touch /tmp/stop');
    await writer;
    t.equal(await two.must(STARTED), started, 'the primary was not restarted');
    t.equal((await two.run('cat /tmp/failed')).out, '', 'no commit has failed');
    t.match(await one.must(`${fix} --yes`), 'Nothing needs to be changed.');
    await one.must(`${SETUP} --yes --replication-network 10.78.0.0/24`);
    t.notMatch((await two.crm('analyze')).out, 'no failover');

    await one.until('crm status', /^(?![^]*NOT ready)/);
    await one.setClientLink('down');
    await two.until(sql('show cluster_name'), /hatwo/);
    t.equal(
      await two.must(sql('select n from sales order by n')),
      await two.must('cat /tmp/acknowledged'),
    );
    await startsWithoutAddress(t, hosts);
    t.same(await hosts.fencings(), []);
  },
);
