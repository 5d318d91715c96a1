/** A rehearsal with PostgreSQL on one node, a replicated volume (mock DRBD) on the other, and two fencing levels. */
import { drbdRefusals, installMockDrbd, MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import { missingSystemdHosts, pairFor } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { niceValues } from '../nice-values.ts';
import { readinessOn } from './shop.ts';

const sql = (query: string) =>
  `PGPASSWORD=tiger psql -XAtq -h 10.78.0.110 -U postgres -c "${query}"`;

void t.test('a rehearsal moves promoted roles', { skip: missingSystemdHosts() }, async (t) => {
  const hosts = await pairFor(t);
  const { one, two } = hosts;
  await installMockDrbd(hosts);
  await hosts.each(async (host) => {
    await host.install('nginx', 'postgresql', 'e2fsprogs');
    await host.must('systemctl disable --now nginx');
  });
  await one.must('echo host all all samenet scram-sha-256 >>/etc/postgresql/*/main/pg_hba.conf');
  await one.must(
    'crm setup postgres --address 10.78.0.110 --data haone --password-file - --yes',
    'tiger\n',
  );
  await one.must(`crm setup service --name web --service nginx.service --check http://10.78.0.111/ --data new --address 10.78.0.111 --disk ${MOCK_DISK} --mount /srv/web --yes
    crm --wait resource move web hatwo
    crm configure primitive bmc stonith:fence-ipmi params ip=${one.bmcAddress} username=admin password=secret pcmk_host_list=haone pcmk_delay_base=15s
    crm --wait configure fencing_topology haone: bmc fence-haone
    ${sql('create table sales (id serial)')}`);
  await readinessOn(one, ({ state }) => state === 'ready');
  const constraints = await one.must('cibadmin -Q -o constraints');

  await hosts.each((host) => host.must('systemd-run systemd-socket-activate -l 9100 -a true'));
  const check = `${sql('insert into sales default values returning id')} >>/srv/share/sales`;
  const moved = await one.crm(`cluster rehearse --yes --check '${check}'`);
  t.equal(moved.code, 0, moved.err);
  t.equal(
    await one.must(sql('select id from sales order by id')),
    await one.read('/srv/share/sales'),
  );

  const plan = await two.must('crm cluster rehearse --power-cycle --dry-run --json');
  t.match(plan, /110:5432.*111:80/s);
  t.notMatch(plan, ':9100', 'an unrelated server is not contacted');
  const { out } = await two.crm('cluster rehearse --yes --power-cycle');
  t.match(out, /110:5432.*haone OFF and on with bmc.*with fence-haone.*with fence-hatwo/s);
  const ended = await readinessOn(
    one,
    ({ unproven, nodes }) => nodes.length > 0 && unproven[0]?.code !== 'rehearsing',
  );
  t.match(ended, { isProven: true, unproven: [], rehearsal: { isGood: true } });
  t.match(await one.must(sql('show cluster_name')), 'haone');
  t.equal((await two.run('mountpoint /srv/web')).code, 0);
  t.equal(await one.must('cibadmin -Q -o constraints'), constraints);
  t.same(drbdRefusals(hosts), []);

  await t.test("the agents have the daemon's CPU priority, and the server has not", async (t) => {
    t.same(await niceValues(one, 'pgrep -f "js ocf:holdfast:postgres$"'), [-10]);
    t.same(await niceValues(one, 'pgrep -f "js ocf:holdfast:address$"'), [-10]);
    t.same(await niceValues(one, 'pgrep -ox postgres'), [0]);
  });

  await t.test('a switchover disconnects a client that is waiting for a result', async (t) => {
    const waiting = hosts.client.run(`timeout 90 env ${sql('select pg_sleep(600)')}`);
    await one.until(sql('select wait_event from pg_stat_activity'), /PgSleep/);
    await one.must('crm --wait resource move db-clone hatwo');
    t.match(await waiting, { code: 2, err: /terminating connection/ });
  });
});
