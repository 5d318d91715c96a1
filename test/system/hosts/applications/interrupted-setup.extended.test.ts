/**
 * Kills a recipe in each of its steps, and repeats it from the other node each time. The result must be that of an
 * uninterrupted run on another pair.
 */
import { bootEnginePair, missingEngines } from '@holdfast/harness/engines.js';
import { drbdRefusals, installMockDrbd, MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';

const SETUPS = {
  shop: `service --name shop --service shop.service --address 10.78.0.100 --disk ${MOCK_DISK} --data new --mount /srv/shop --check http://10.78.0.100:8080/orders`,
  db: 'postgres --address 10.78.0.110 --data haone --password-file /root/password',
};

const HOST_STATE = `crm configure show shop shop-volumes shop-volume shop-filesystem shop-address shop-service db db-clone db-address
grep -v secret /etc/drbd.d/shop.res; systemctl is-enabled shop
cd /etc/postgresql/*/main; grep -hv '^ *#' start.conf pg_hba.conf; crm cluster changes`;

const CLIENT_STATE = `curl -fsS -m 5 --noproxy '*' http://10.78.0.100:8080/orders`;

async function preparePair(t: Test): Promise<SystemdHosts> {
  const hosts = await bootEnginePair();
  t.teardown(() => hosts.close());
  await installMockDrbd(hosts);
  await hosts.each(async (host) => {
    await host.install('postgresql');
    await host.write('/root/password', 'tiger\n');
    await host.write(
      '/etc/systemd/system/shop.service',
      '[Service]\nExecStart=/usr/bin/busybox httpd -f -p 8080 -h /srv/shop\n[Install]\nWantedBy=multi-user.target\n',
    );
  });
  await hosts.one.write('/srv/shop/orders', 'order 1\n');
  await hosts.one.must(`systemctl enable --now shop
    runuser -u postgres -- psql -Xqc 'create table orders as select 42 as id'`);
  return hosts;
}

async function stateOf(hosts: SystemdHosts): Promise<readonly string[]> {
  const { one, two, client } = hosts;
  const orders = "PGPASSWORD=tiger psql -XAt -h 127.0.0.1 -U postgres -c 'select id from orders'";
  const states = [one, two].map(async (host) => (await host.run(HOST_STATE)).out);
  return Promise.all([...states, client.must(CLIENT_STATE), two.must(orders)]);
}

/** Returns the number of steps, or 0 if the command has ended before it could be killed. */
async function killInStep(host: SystemdHost, options: string, step: number): Promise<number> {
  const { out } =
    await host.run(`: >/run/setup.log; crm setup ${options} --yes >/run/setup.log 2>&1 &
    until grep -v 'rolling back' /run/setup.log | grep -q '^\\[${step}/'; do
      kill -0 $! 2>/dev/null || { cat /run/setup.log; exit; }; sleep 0.02
    done
    kill -KILL $!; grep -v 'rolling back' /run/setup.log | sed -n 's|^\\[${step}/\\([0-9]*\\)\\].*|killed \\1|p'`);
  if (out.includes('is still running')) return killInStep(host, options, step);
  const count = /^killed (\d+)/.exec(out)?.[1];
  if (count === undefined) throw new Error(`step ${step} was not reached: ${out}`);
  return Number(count);
}

async function interruptEachStep(
  t: Test,
  { one, two }: SystemdHosts,
  name: string,
  options: string,
) {
  for (let step = 1, count = 1; step <= count; step += 1) {
    const [host, other] = step % 2 === 1 ? [one, two] : [two, one];
    count = await killInStep(host, options, step);
    const status = await other.until('crm cluster health || true', /is unfinished/);
    t.match(status, `--name ${name}`, `step ${step} of ${count}`);
  }
  await two.must(`crm setup ${options} --yes`);
}

void t.test('interrupted setups', { skip: missingEngines(), timeout: 1_800_000 }, async (t) => {
  let expected: readonly string[] = [];
  await t.test('without an interruption', async (t) => {
    const hosts = await preparePair(t);
    for (const options of Object.values(SETUPS)) await hosts.one.must(`crm setup ${options} --yes`);
    expected = await stateOf(hosts);
    t.same(expected.slice(2), ['order 1\n', '42\n']);
  });
  await t.test('with one in each step', async (t) => {
    const hosts = await preparePair(t);
    for (const [name, options] of Object.entries(SETUPS))
      await interruptEachStep(t, hosts, name, options);
    t.same(await stateOf(hosts), expected);
    t.same(drbdRefusals(hosts), []);
  });
});
