/** Tests with real systemd that the cluster does not fight hooks, jobs and administrators, on services from the recipe. */
import { monotonicNow } from '@holdfast/base';
import { missingSystemdHosts, pairFor } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import {
  EVENTS,
  installUnits,
  property,
  service,
  SLEEP,
  untilActive,
  untilIdle,
} from './support.ts';

const SHOP =
  'setup service --yes --name shop --service db.service --service web.service --service bills.timer --address 10.78.0.110';
const CHECK = '--check http://10.78.0.110:8080/';
const FAILURES = /Failed Resource Actions/;

function server(port: number, unitSection = ''): string {
  return service(`ExecStart=/usr/bin/python3 -m http.server ${port} --directory /opt`, unitSection);
}

void t.test('routine work', { skip: missingSystemdHosts(), timeout: 1_200_000 }, async (t) => {
  const hosts = await pairFor(t);
  const { one, two } = hosts;
  await installUnits(hosts, {
    'db.service': service(),
    'web.service': server(8080, 'Requires=db.service\nAfter=db.service'),
    'cache.service': service(),
    'wiki.service': service(
      `ExecStart=/bin/sh -c 'while systemctl -q is-active cache; do sleep 0.5; done; exit 1'`,
    ),
    'forgotten.service': server(8081),
    'proxy.service': server(8082),
    'slow.service': service(`${SLEEP}\nExecStop=/bin/sleep 8`),
    'bills.timer': '[Timer]\nOnCalendar=yearly',
    'bills.service': '[Service]\nType=oneshot\nExecStart=/bin/sleep 600',
  });
  await one.must(`crm ${SHOP} ${CHECK}
    crm setup service --yes --name wiki --service cache.service --service wiki.service --address 10.78.0.111
    crm setup service --yes --name forgotten --service forgotten.service --address 10.78.0.112 --check http://10.78.0.112:8081/
    crm setup service --yes --name proxy --service proxy.service --address 10.78.0.113 --check http://127.0.0.1:8082/ --hot-standby
    for name in shop wiki forgotten proxy; do crm --wait resource move $name haone; crm --wait resource clear $name; done`);
  const untilPassing = () => one.until('crm status --json', /"passingChecks": \[[^\]]*"shop-/);
  await untilPassing();
  await one.must(`sleep 11; : >${EVENTS}; systemctl stop forgotten`);
  const forgottenAt = monotonicNow();
  const starts = async (unit: string) =>
    (await one.read(EVENTS)).split('\n').filter((line) => line.startsWith(`${unit}.service start`));

  await t.test('a hook stops a unit for longer than its check may fail', async (t) => {
    await one.must('systemctl stop web');
    await two.until('crm status', /web.service was stopped through systemd/);
    await one.must('sleep 35');
    t.comment(await two.run('crm status').then(({ out }) => out));
    t.same(await starts('web'), []);
    await one.must('systemctl start web');
    await untilPassing();
    t.same(await starts('web'), ['web.service start haone']);
    t.notMatch((await two.crm('status')).out, FAILURES);
  });

  await t.test('a unit that was stopped along with its requirement returns with it', async (t) => {
    await one.must('sleep 11; systemctl stop db; sleep 12; systemctl start db');
    await untilActive(one, 'web');
    t.notMatch((await two.crm('status')).out, FAILURES);
  });

  await t.test('a unit that exits because another one is stopped is not counted', async (t) => {
    await one.must('systemctl stop cache; sleep 35');
    t.match((await two.crm('status')).out, /cache.service was stopped through systemd/);
    t.same(await starts('cache'), []);
    t.notMatch((await two.crm('status')).out, FAILURES);
    await one.must('systemctl start cache');
    await untilActive(one, 'cache', 'wiki');
  });

  await t.test('the address of a hot standby leaves the stopped unit', async (t) => {
    await one.must('systemctl stop proxy');
    await two.until('ip -o address', /10\.78\.0\.113/);
    await one.must('sleep 15');
    t.same(await starts('proxy'), []);
    await one.must('systemctl start proxy');
  });

  await t.test('a crash is recovered at once, beside a running job', async (t) => {
    await untilPassing();
    await one.must(
      `systemctl start --no-block bills.service; : >${EVENTS}; systemctl kill --signal=KILL web`,
    );
    const from = monotonicNow();
    await one.until(`cat ${EVENTS}`, /web.service start haone/);
    t.ok(monotonicNow() - from < 15_000, `${monotonicNow() - from} ms`);
    await untilIdle(one);
    t.same(await property(one, 'ActiveState', 'bills.service', 'bills.timer'), [
      'activating',
      'active',
    ]);
    await one.must('systemctl stop bills.service');
  });

  await t.test('a failed update leaves stopped what another command has stopped', async (t) => {
    await untilPassing();
    const update = two.crm(`${SHOP} --check http://10.78.0.110:8089/ --update`);
    await one.until('cibadmin --query --scope resources', /:8089/);
    await one.must('crm --wait resource stop shop');
    t.match(await update, { code: 1, out: /stays stopped/ });
    await untilIdle(one);
    t.same(await property(one, 'ActiveState', 'web'), ['inactive']);
    t.notMatch(await one.must('crm configure show'), /:8089/);
    await one.must('crm --wait resource start shop');
  });

  await t.test('a unit that is never started again returns in place', async (t) => {
    await one.must(`sleep ${Math.max(0, Math.round(280 - (monotonicNow() - forgottenAt) / 1000))}`);
    await untilActive(one, 'forgotten');
    await one.must('sleep 30');
    t.match(
      await one.must('journalctl -u holdfast'),
      /starting forgotten.service, which was stopped/,
    );
    t.notMatch(await one.must('cibadmin --query --scope status'), /fail-count-forgotten/);
    t.same(await property(one, 'ActiveState', 'forgotten'), ['active']);
  });

  await t.test('the survivor starts a service whose update has lost its node', async (t) => {
    const slow = 'crm setup service --yes --name slow --address 10.78.0.114';
    await one.must(
      `${slow} --service slow.service; crm --wait resource move slow haone; crm resource clear slow`,
    );
    await installUnits(hosts, { 'other.service': service() });
    await one.must(`systemd-run ${slow} --service other.service --update`);
    await two.until('cibadmin --query --scope resources', /held by process/);
    await one.powerOff();
    const from = monotonicNow();
    await untilActive(two, 'slow');
    t.ok(monotonicNow() - from < 60_000, `${monotonicNow() - from} ms`);
  });
});
