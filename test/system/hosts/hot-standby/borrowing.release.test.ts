/** Tests the borrowing of addresses, as a client sees it. The outages are printed, and judged only by the order of events. */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  missingSystemdHosts,
  type SystemdHost,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';
import {
  ADDRESS,
  bootShop,
  countEvents,
  hasAddress,
  type Roles,
  type Seen,
  seenSince,
  startClient,
  untilSettled,
} from './site.ts';

const IPV6 = 'fd78::100';
const SECOND = '10.79.0.100';
const DATABASE = '10.78.0.110';
const BORROWED = '"address-borrowed"';
const TROUBLE = '"op-failed".*"resource":"shop-|"loan-failed"|address-conflict';

type Outcome = Roles & Seen & { readonly fencings: number; readonly loans: number };
type Fault = (roles: Roles) => Promise<unknown>;

const signalDaemon = (host: SystemdHost, signal: string): Promise<string> =>
  host.must(`systemctl kill --kill-whom main --signal ${signal} holdfast`);

/** Applies a fault, and waits until the cluster is whole again and only one node has the address. */
async function observe(t: Test, hosts: SystemdHosts, fault: Fault, ip = ADDRESS): Promise<Outcome> {
  const roles = await untilSettled(hosts);
  const count = async (): Promise<readonly [number, number]> => [
    (await hosts.fencings()).length,
    await countEvents(roles.standby, BORROWED),
  ];
  const [fencings, loans] = await count();
  const sinceMs = Date.now();
  await sleep(500);
  await fault(roles);
  const { standby } = await untilSettled(hosts);
  const seen = await seenSince(hosts, sinceMs, ip);
  const after = await count();
  t.comment(`served by ${seen.course}; longest outage ${seen.outageMs} ms`);
  t.notOk(await hasAddress(standby, ip), 'only the owner has the address');
  t.same(
    await hosts.pair.each((host) => countEvents(host, TROUBLE)),
    [0, 0],
    'no failure or conflict is logged',
  );
  return { ...roles, ...seen, fencings: after[0] - fencings, loans: after[1] - loans };
}

async function disconnect(host: SystemdHost, lengthMs: number): Promise<void> {
  await host.cut();
  await sleep(lengthMs);
  await host.mend();
}

/** Drops the ring's datagrams, but neither ARP nor the requests of clients. Returns a function that ends this. */
async function cutRing(hosts: SystemdHosts): Promise<() => Promise<unknown>> {
  const chain = 'chain input { type filter hook input priority 0; udp dport 5405-5412 drop; }';
  await hosts.pair.each((host) => host.must('nft -f -', `table inet ring {\n${chain}\n}\n`));
  return () => hosts.pair.each((host) => host.run('nft delete table inet ring'));
}

/** Applies a fault that lasts until a node is fenced. Returns the time at which that was noticed. */
async function untilFenced(hosts: SystemdHosts, fault: () => Promise<unknown>): Promise<number> {
  const before = (await hosts.fencings()).length;
  await fault();
  for (let count = 0; count < 1800; count += 1) {
    if ((await hosts.fencings()).length > before) return Date.now();
    await sleep(100);
  }
  throw new Error('no node was fenced');
}

async function testShortFaults(t: Test, hosts: SystemdHosts): Promise<void> {
  for (const lengthMs of [2000, 4500])
    await t.test(`the owner is disconnected for ${lengthMs} ms`, async (t) => {
      const seen = await observe(t, hosts, ({ owner }) => disconnect(owner, lengthMs));
      const { owner, standby } = seen;
      t.has(seen, { fencings: 0, loans: 1 });
      t.same(seen.servers, [owner.name, standby.name, owner.name]);
    });
  const harmless: Readonly<Record<string, Fault>> = {
    'the standby is disconnected': ({ standby }) => disconnect(standby, 3500),
    'the ring is cut': async () => {
      const restoreRing = await cutRing(hosts);
      await sleep(3500);
      await restoreRing();
    },
    "the owner's daemon is frozen": async ({ owner }) => {
      await signalDaemon(owner, 'STOP');
      await sleep(3500);
      await signalDaemon(owner, 'CONT');
    },
  };
  for (const [name, fault] of Object.entries(harmless))
    await t.test(`${name} for 3500 ms`, async (t) => {
      const { servers, owner, fencings } = await observe(t, hosts, fault);
      t.same([servers, fencings], [[owner.name], 0]);
    });
  await t.test('each node loses 20% of its packets for 30 s', async (t) => {
    const chain =
      'chain in { type filter hook ingress device eth0 priority 0; numgen random mod 5 0 drop; }';
    const seen = await observe(t, hosts, async () => {
      await hosts.pair.each((host) => host.must('nft -f -', `table netdev loss {\n${chain}\n}\n`));
      await sleep(30_000);
      await hosts.pair.each((host) => host.must('nft delete table netdev loss'));
    });
    t.has(seen, { fencings: 0, loans: 0 });
  });
}

async function testLastingFaults(t: Test, hosts: SystemdHosts): Promise<void> {
  const lasting: Readonly<Record<string, Fault>> = {
    'the owner loses power': ({ owner }) => owner.powerOff(),
    'the owner hangs': ({ owner }) => owner.hang(),
    "the owner's daemon stays frozen": ({ owner }) => signalDaemon(owner, 'STOP'),
  };
  for (const [name, fault] of Object.entries(lasting))
    await t.test(name, async (t) => {
      const seen = await observe(t, hosts, (roles) =>
        roles.owner.reboot(() => untilFenced(hosts, () => fault(roles))),
      );
      t.same(seen.servers, [seen.owner.name, seen.standby.name]);
    });
  await t.test('the ring stays cut', async (t) => {
    const { servers } = await observe(t, hosts, async () => {
      let restoreRing = (): Promise<unknown> => Promise.resolve();
      await untilFenced(hosts, async () => (restoreRing = await cutRing(hosts)));
      await sleep(3000);
      await restoreRing();
    });
    t.ok(servers.length <= 2, 'the address moves at most once');
  });
}

/** The lab drops the requests to the PDU, so that no fencing can succeed. */
async function testSilentPdu(t: Test, hosts: SystemdHosts): Promise<void> {
  const chain = 'chain input { type filter hook input priority 0; udp dport 161 drop; }';
  const seen = await observe(t, hosts, async ({ owner, standby }) => {
    await hosts.client.must('nft -f -', `table ip pdu {\n${chain}\n}\n`);
    await owner.hang();
    await standby.until('crm_mon -1', /UNCLEAN/);
    await sleep(20_000);
    const status = (await standby.crm('status')).out;
    t.notMatch(status, 'NOT being served');
    t.comment((await standby.crm('status services')).out);
    t.match(status, `shop-address is borrowed by ${standby.name}`);
    t.ok(await hasAddress(standby), 'the loan lasts');
    await hosts.client.must('nft delete table ip pdu');
    await standby.until('crm_resource --locate -r shop-address', new RegExp(standby.name));
    await standby.until('crm resource cleanup');
  });
  t.same(seen.servers, [seen.owner.name, seen.standby.name]);
}

async function testIpv6(t: Test, hosts: SystemdHosts): Promise<void> {
  await hosts.three.must('ip address add fd78::3/64 dev eth0 nodad');
  await hosts.one
    .must(`crm configure primitive shop-ipv6 ocf:holdfast:address params ip=${IPV6} nic=eth0 cidr_netmask=64
    crm configure primitive shop-second ocf:holdfast:address params ip=${SECOND}
    crm configure modgroup shop-addresses add shop-ipv6
    crm --wait configure modgroup shop-addresses add shop-second`);
  await startClient(hosts, IPV6);
  const short = await observe(
    t,
    hosts,
    async ({ owner, standby }) => {
      await owner.setClientLink('down');
      await owner.cut();
      await standby.until(`ip -o address show to ${SECOND}`, /eth1/);
      await sleep(1000);
      await owner.setClientLink('up');
      await owner.mend();
    },
    IPV6,
  );
  t.has(short, { fencings: 0, loans: 1 });
  const seen = await observe(t, hosts, ({ owner }) => owner.reboot(() => owner.hang()), IPV6);
  t.same(seen.servers, [seen.owner.name, seen.standby.name]);
  t.equal(seen.loans, 1);
}

async function testWithoutFencing(t: Test, hosts: SystemdHosts): Promise<void> {
  await hosts.one.must(`crm configure rsc_defaults multiple-active=stop_unexpected
    crm --force --wait configure property stonith-enabled=false`);
  const seen = await observe(t, hosts, async ({ owner, standby }) => {
    await owner.cut();
    await standby.until('crm_resource --locate -r shop-address', new RegExp(standby.name));
    await sleep(2000);
    await owner.mend();
  });
  t.has(seen, { fencings: 0, loans: 1 });
  t.equal(seen.servers.at(-1), (await untilSettled(hosts)).owner.name);
}

async function testDaemonEnd(t: Test, hosts: SystemdHosts): Promise<void> {
  const { owner, standby } = await untilSettled(hosts);
  await owner.cut();
  await standby.until(`ip -o address show to ${ADDRESS}`, /eth0/);
  await signalDaemon(standby, 'KILL');
  await standby.until(
    'grep "the daemon that borrowed it has ended" /var/log/holdfast/holdfast.log',
  );
  t.notOk(await hasAddress(standby));
  await owner.mend();
}

void t.test('interruptions of a hot standby', { skip: missingSystemdHosts() }, async (t) => {
  const hosts = await bootShop(t);
  await testShortFaults(t, hosts);
  await testLastingFaults(t, hosts);
  await t.test('IPv6, and addresses on two interfaces', (t) => testIpv6(t, hosts));
  await t.test('the PDU is silent', (t) => testSilentPdu(t, hosts));
  await t.test('a lasting split without fencing', (t) => testWithoutFencing(t, hosts));
  await t.test('a restarted daemon removes its loans', (t) => testDaemonEnd(t, hosts));
});

void t.test(
  'a hot standby returns before the fencing, and a database after it',
  { skip: missingSystemdHosts() },
  async (t) => {
    const hosts = await bootShop(t);
    const { one, three } = hosts;
    const sql = (query: string): string =>
      `PGCONNECT_TIMEOUT=2 PGPASSWORD=tiger timeout 5 psql -XAtq -h ${DATABASE} -U postgres -c "${query}"`;
    await hosts.each((host) => host.install('postgresql'));
    await one.must(
      'echo host all all samenet scram-sha-256 | tee -a /etc/postgresql/*/main/pg_hba.conf',
    );
    await one.must(
      `crm setup postgres --address ${DATABASE} --data haone --password-file - --yes`,
      'tiger\n',
    );
    await one.must(
      'crm --wait resource move shop-addresses haone; crm --wait resource clear shop-addresses; crm postgres wait',
    );
    await three.must(sql('create table sales (id int)'));
    const insert = sql(
      "insert into sales values ($id) returning id, current_setting('cluster_name'), (extract(epoch from now()) * 1000)::bigint",
    );
    await three.write(
      '/root/writer',
      `for id in $(seq 100000); do ${insert} >>/run/written; sleep 0.1; done\n`,
    );
    await three.must('systemd-run --unit writer bash /root/writer');
    await three.until('grep -c haone /run/written', /\d\d/);
    const sinceMs = Date.now();
    const fencedAtMs = await untilFenced(hosts, () => one.hang());
    await three.until('grep hatwo /run/written');
    await three.must('systemctl stop writer');
    const proxy = await seenSince(hosts, sinceMs);
    const written = (await three.read('/run/written'))
      .trim()
      .split('\n')
      .map((line) => line.split('|'));
    const resumedAtMs = Number(written.find(([, node]) => node?.includes('hatwo'))?.[2]);
    t.comment(
      `outage of the proxy ${proxy.outageMs} ms; fencing after ${fencedAtMs - sinceMs} ms; database after ${resumedAtMs - sinceMs} ms`,
    );
    t.equal(proxy.servers.at(-1), 'hatwo');
    t.ok(proxy.movedAtMs < fencedAtMs, 'the proxy returns before the fencing');
    t.ok(resumedAtMs > fencedAtMs, 'the database waits for the fencing');
    const stored = (await three.must(sql('select id from sales'))).split('\n');
    t.same(
      written.filter(([id = '']) => !stored.includes(id)),
      [],
      'no acknowledged row is lost',
    );
  },
);
