/** Follows docs/operate/routine.md#shutting-down-on-battery with Debian's NUT, its dummy driver and a PostgreSQL pair. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import {
  missingSystemdHosts,
  pairFor,
  type SystemdHost,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';

const MANUAL = readFileSync(join(CHECKOUT, 'docs/operate/routine.md'), 'utf8');
const ADDRESS = '10.78.0.110';
const sql = (query: string) =>
  `PGCONNECT_TIMEOUT=3 PGPASSWORD=tiger psql -XAtq -h ${ADDRESS} -U postgres -c "${query}"`;
const ROWS = sql('select count(*) from sales');
const QUICK_OPTIONS = '--timeout 30s --restart-after 5s';
const QUICK = `env -i /usr/sbin/crm cluster shutdown ${QUICK_OPTIONS}`;

/** The UPS is attached to hatwo, so the database's primary calls the hook first. */
async function installNut(hosts: SystemdHosts) {
  const { two } = hosts;
  await two.install('nut-server');
  await two.must(`cd /etc/nut
    echo 'ups.status: OL' >battery.dev
    printf '[battery]\\ndriver = dummy-ups\\nport = battery.dev\\n' >ups.conf
    echo 'LISTEN 0.0.0.0' >upsd.conf
    printf '[monitor]\\npassword = secret\\nactions = SET\\nupsmon primary\\n' >upsd.users
    echo MODE=netserver >nut.conf
    systemctl reset-failed
    systemctl restart nut-driver-enumerator nut-server`);
  await two.until('upsc battery@127.0.0.1 ups.status', /OL/);
  await hosts.each(async (host) => {
    const monitor = `MONITOR battery@${two.address} 1 monitor secret ${host === two ? 'primary' : 'secondary'}`;
    await host.write(
      '/etc/nut/upsmon.conf',
      `${monitor}\n${/^SHUTDOWNCMD.*/m.exec(MANUAL)?.[0] ?? ''}\n`,
    );
    await host.must(
      'sed -i s/MODE=none/MODE=netclient/ /etc/nut/nut.conf; systemctl reset-failed; systemctl restart nut-monitor',
    );
  });
}

async function drainBattery({ two, all }: SystemdHosts) {
  await two.until('upsc -c battery@127.0.0.1 | wc -l', /2/);
  await two.must('upsrw -s "ups.status=OB LB" -u monitor -p secret battery@127.0.0.1');
  for (const host of all)
    await eventually(`${host.name} is off`, async () => !(await host.isOn()), {
      timeoutMs: 180_000,
      intervalMs: 500,
    });
}

async function untilReplicating(host: SystemdHost) {
  await host.until(sql('select sync_state from pg_stat_replication'), /^(sync|quorum)/);
}

void t.test(
  'a pair on a UPS',
  { skip: missingSystemdHosts(['nut-server']), timeout: 1_200_000 },
  async (t) => {
    const hosts = await pairFor(t);
    const { one, two } = hosts;
    await hosts.each((host) => host.install('postgresql', 'nut-client'));
    await installNut(hosts);
    await one.must(
      'echo host all all samenet scram-sha-256 | tee -a /etc/postgresql/*/main/pg_hba.conf',
    );
    await one.must(
      `crm setup postgres --address ${ADDRESS} --data haone --password-file - --yes`,
      'tiger\n',
    );
    await one.must(sql('create table sales as select generate_series(1, 100)'));

    await t.test('both hosts power off, and the database returns with the power', async (t) => {
      await drainBattery(hosts);
      await hosts.each((host) => host.powerOn());
      await one.until(ROWS, /^100$/m);
      for (const host of hosts.all)
        t.match(await host.must('crm cluster status'), /Cluster shutdown: .*, clean/);
      t.match(await one.must(sql('show cluster_name')), 'haone');
      t.notMatch(await two.read('/var/log/holdfast/holdfast.log'), /promote on hatwo/);
    });

    await t.test('hosts that stay up start again, even if a command was killed', async (t) => {
      await untilReplicating(one);
      await one.must(`${QUICK} >/dev/null 2>&1 &
      until crm cluster status | grep -q 'shutting down'; do kill -0 $!; done; kill -9 $!`);
      await two.must(`echo 'SHUTDOWN_OPTIONS="${QUICK_OPTIONS}"' >>/etc/default/holdfast
      systemctl start holdfast-shutdown.service
      sed -i /^SHUTDOWN_OPTIONS/d /etc/default/holdfast`);
      t.match((await two.run('pg_isready')).out, /no response/, 'the hook waits for the stop');
      t.match(await two.must('systemctl cat holdfast-restart.timer'), /OnActiveSec=35s/);
      await one.until('! systemctl is-active holdfast');
      await one.until(ROWS, /^100$/m);
      t.notMatch(await one.must('crm fence history'), /haone|hatwo/);
    });

    await t.test('the primary resumes if the standby never boots again', async (t) => {
      await one.must('crm configure property resume-delay=30s');
      await untilReplicating(one);
      await drainBattery(hosts);
      two.holdBoot();
      await one.powerOn();
      await one.until(ROWS, /^100$/m);
      t.match(await one.must(`${sql('insert into sales values (0)')}; ${ROWS}`), '101');
      await two.powerOn();
    });

    await t.test('a standby that keeps its power takes over', async (t) => {
      await untilReplicating(one);
      await one.must(QUICK.replace('5s', '15s'));
      await one.shutDown();
      t.match(await two.until(ROWS), '101');
    });
  },
);
