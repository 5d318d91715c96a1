import t from 'tap';
import { agent } from '@holdfast/address';
import type { Outcome } from '@holdfast/agent';
import { ask, type Network, network } from './simulated-network.ts';

void t.test('start adds and announces a host address, and stop removes it', async (t) => {
  const net = network();
  t.match(await ask(net, 'monitor'), { code: 7 });
  t.match(await ask(net, 'stop'), { code: 0 });
  t.match(await ask(net, 'start'), { code: 0 });
  t.same([...net.addresses], [['10.0.0.9', '32']]);
  t.equal(net.announced(), 1);
  t.match(await ask(net, 'start'), { code: 0 }, 'twice');
  t.match(await ask(net, 'monitor'), { code: 0 });
  t.match(await ask(net, 'stop'), { code: 0 });
  t.equal(net.addresses.size, 0);
});

void t.test('start fails if another host uses the address', async (t) => {
  for (const ip of ['10.0.0.9', 'fd00::9']) {
    const net = network();
    net.isTaken = true;
    const given = { ip, nic: 'eth0' };
    t.match(await ask(net, 'start', given), { code: 1, reason: new RegExp(`${ip} is in use by`) });
    t.equal(net.addresses.size, 0, `${ip} is not left behind`);
    t.equal(net.announced(), 0);
    if (ip.includes('.'))
      t.match(await ask(net, 'start', { ...given, conflict_check: '0' }), { code: 0 });
  }
});

void t.test('the address is announced again after a link failure, and periodically', async (t) => {
  const net = network();
  await ask(net, 'start');
  const look = (more = {}): Promise<Outcome> =>
    ask(net, 'monitor', { CRM_meta_interval: '10000', ...more });
  await look();
  t.equal(net.announced(), 1, 'no announcement if nothing has changed');
  net.setLink('down', 2);
  t.match(await look(), { code: 0 }, 'the address is still configured');
  t.match(await look({ watch_link: 'true' }), { code: 1, reason: 'eth0 has no link' });
  t.equal(net.announced(), 1, 'no announcement while the link is down');
  net.setLink('up', 3);
  await look();
  await look();
  t.equal(net.announced(), 2, 'once');
  await net.host.sleep(61_000);
  await look();
  t.equal(net.announced(), 3);
  await net.host.sleep(61_000);
  await look({ announce_interval: '0' });
  t.equal(net.announced(), 3);
});

void t.test('with watch_link, a start fails on a dead link', async (t) => {
  const net = network();
  net.setLink('down', 2);
  t.match(await ask(net, 'start', { watch_link: 'true' }), { code: 1, reason: 'eth0 has no link' });
  t.equal(net.addresses.size, 0);
  t.match(await ask(net, 'start'), { code: 0 }, 'the link is not required by default');
  net.setLink('up', 3);
  t.match(await ask(net, 'start', { watch_link: 'true' }), { code: 0 });
});

void t.test('an invalid address or interface is reported', async (t) => {
  const table = [
    { given: { ip: '10.0.0.900' }, outcome: { code: 6, reason: /not an IPv4 or IPv6 address/ } },
    { given: { cidr_netmask: '64' }, outcome: { code: 6, reason: /the maximum for IPv4 is 32/ } },
    { given: { nic: 'eth7' }, outcome: { code: 5, reason: /interface eth7 does not exist/ } },
    { given: { ip: '192.168.1.9' }, outcome: { code: 5, reason: /set nic and cidr_netmask/ } },
  ];
  for (const { given, outcome } of table) t.match(await ask(network(), 'start', given), outcome);
  const net = network();
  await ask(net, 'start');
  t.match(await ask(net, 'start', { nic: 'eth1' }), {
    code: 1,
    reason: /is already configured on eth0 of this node/,
  });
});

void t.test('a failure to read the addresses is an error, not an empty list', async (t) => {
  const { host } = network();
  const blind = {
    ...host,
    run: () => Promise.resolve({ code: 1, stdout: '', stderr: 'no', failure: undefined }),
  };
  for (const task of ['monitor', 'stop', 'start']) {
    const asked = { task, resource: 'vip', parameters: { ip: '10.0.0.9' } };
    t.match(await agent.perform(asked, blind), { code: 1, reason: /could not read/ }, task);
  }
});

void t.test("a node's ring address is rejected and never removed", async (t) => {
  for (const [ip, node] of [
    ['10.0.0.1', 'haone'],
    ['10.0.0.2', 'hatwo'],
    ['fd00::0002', 'hatwo'],
  ] as const) {
    const net = network();
    const given = { ip, nic: 'eth0' };
    t.match(await ask(net, 'monitor', given), { code: 7 });
    for (const task of ['start', 'validate-all'])
      t.match(await ask(net, task, given), { code: 6, reason: `the ring address of ${node}` });
    t.match(await ask(net, 'stop', given), { code: 0 });
    t.notOk(net.host.commands.some((each) => /^ip address (delete|replace)/.test(each)));
  }
});

void t.test('an invalid or reserved address fails the start, but not the stop', async (t) => {
  for (const ip of ['10.0.0.900', '0.0.0.0', '127.0.0.1', '224.0.0.5', '0::1', 'ff02::1']) {
    const net = network();
    t.match(await ask(net, 'start', { ip }), { code: 6 }, ip);
    t.match(await ask(net, 'stop', { ip }), { code: 0 });
    t.same(net.host.commands, []);
  }
});

void t.test(
  'failed announcements and conflict checks are warnings until they succeed',
  async (t) => {
    const net = network();
    const codes = async (task: string) =>
      (await ask(net, task, { CRM_meta_interval: task === 'start' ? '0' : '10000' })).warnings?.map(
        ({ code }) => code,
      );
    net.isPerlMissing = true;
    for (const task of ['start', 'monitor'])
      t.same(await codes(task), ['conflict-check-failed', 'announcement-failed'], task);
    net.isPerlMissing = false;
    t.equal(await codes('monitor'), undefined);
    net.isTaken = true;
    await net.host.sleep(61_000);
    t.same(await codes('monitor'), ['address-conflict'], 'a conflict that arises later');
  },
);

void t.test('an address with a prefix length or a zone is refused in words', async (t) => {
  t.match(await ask(network(), 'start', { ip: '10.0.0.9/24' }), {
    code: 6,
    reason: /set ip=10.0.0.9 cidr_netmask=24$/,
  });
  t.match(await ask(network(), 'start', { ip: 'fe80::9%eth0' }), { code: 6 });
});

void t.test('the announcement does not depend on /sys', async (t) => {
  const made = network();
  await ask(made, 'start');
  t.match(
    made.host.commands.findLast((each) => each.includes('@frames')),
    / 2 52:54:00:00:00:01 /,
  );
});

void t.test('the network and broadcast addresses of a subnet are rejected', async (t) => {
  const rows = [
    [{ ip: '10.0.0.0' }, 'network address of 10.0.0.0/24'],
    [{ ip: '10.0.0.255' }, 'broadcast address of 10.0.0.0/24'],
    [{ ip: '10.0.0.255', cidr_netmask: '16' }, 'broadcast address of 10.0.0.0/24'],
    [{ ip: '192.168.7.64', cidr_netmask: '26' }, 'network address of 192.168.7.64/26'],
    [{ ip: '192.168.7.7', cidr_netmask: '30' }, 'broadcast address of 192.168.7.4/30'],
  ] as const;
  for (const [given, reason] of rows) {
    const net = network();
    const parameters = { nic: 'eth0', ...given };
    for (const task of ['validate-all', 'start'])
      t.match(await ask(net, task, parameters), { code: 6, reason });
    t.equal(net.addresses.size, 0);
    t.match(await ask(net, 'monitor', parameters), { code: 7 });
    t.match(await ask(net, 'stop', parameters), { code: 0 });
    net.addresses.set(given.ip, '32');
    t.match(await ask(net, 'stop', parameters), { code: 0 });
    t.equal(net.addresses.size, 0, 'stop removes an address that was added earlier');
  }
});

void t.test('host addresses that end in 0 or 255 are accepted', async (t) => {
  const rows = [
    { ip: '192.168.7.0', cidr_netmask: '31' },
    { ip: '192.168.7.255', cidr_netmask: '31' },
    { ip: '10.0.0.255', cidr_netmask: '32' },
    { ip: '192.168.6.255', cidr_netmask: '23' },
    { ip: '192.168.7.0', cidr_netmask: '23' },
    { ip: '192.168.7.0' },
    { ip: 'fd00:0:0:1::', cidr_netmask: '16' },
  ];
  for (const given of rows)
    t.match(await ask(network(), 'start', { nic: 'eth0', ...given }), { code: 0 }, given.ip);
  const net = network();
  net.addresses.set('10.0.0.254', '31');
  t.match(await ask(net, 'validate-all', { ip: '10.0.0.255' }), { code: 0 }, 'a /31 of the node');
});

/** Runs the address on haone, stops it there, and returns a function that counts the later ARP checks. */
async function release(net: Network): Promise<() => number> {
  await ask(net, 'start', { CRM_meta_on_node: 'haone' });
  await net.host.sleep(60_000);
  await ask(net, 'monitor', { CRM_meta_on_node: 'haone', CRM_meta_interval: '10000' });
  await ask(net, 'stop', { CRM_meta_on_node: 'haone' });
  const checks = (): number => net.host.commands.filter((each) => each.includes('exit 3')).length;
  const before = checks();
  return () => checks() - before;
}

void t.test('after a planned move, the first monitor checks for a duplicate address', async (t) => {
  const net = network();
  const checks = await release(net);
  net.isTaken = true;
  t.match(await ask(net, 'start', { CRM_meta_on_node: 'hatwo' }), { code: 0 });
  t.equal(checks(), 0, 'clients do not wait for the check');
  t.match(
    net.host.commands.findLast((each) => each.includes('@frames')),
    / 1 30$/,
    'one packet',
  );
  const monitor = { CRM_meta_on_node: 'hatwo', CRM_meta_interval: '10000' };
  t.match(await ask(net, 'monitor', monitor), {
    code: 0,
    warnings: [{ code: 'address-conflict' }],
  });
  t.equal(checks(), 1);
});

void t.test('every other start checks for a duplicate address first', async (t) => {
  const onOtherNode = { CRM_meta_on_node: 'hatwo' };
  const cases = [
    ['a restart on the same node', { CRM_meta_on_node: 'haone' }, 0],
    ['a changed address', { ...onOtherNode, ip: '10.0.0.8' }, 0],
    ['a later start', onOtherNode, 2001],
    ['a start outside the cluster', {}, 0],
  ] as const;
  for (const [name, parameters, pauseMs] of cases) {
    const net = network();
    await release(net);
    await net.host.sleep(pauseMs);
    net.isTaken = true;
    t.match(await ask(net, 'start', parameters), { code: 1, reason: /is in use by/ }, name);
  }
  const net = network();
  await ask(net, 'start', { CRM_meta_on_node: 'haone' });
  net.isTaken = true;
  await release(net);
  t.match(await ask(net, 'start', onOtherNode), { code: 1 }, 'a conflict that was already known');

  const unmonitored = network();
  await ask(unmonitored, 'start', { CRM_meta_on_node: 'haone' });
  await unmonitored.host.sleep(121_000);
  await ask(unmonitored, 'stop', { CRM_meta_on_node: 'haone' });
  unmonitored.isTaken = true;
  t.match(await ask(unmonitored, 'start', onOtherNode), { code: 1 }, 'a check that is too old');

  const stuck = network();
  await ask(stuck, 'start', { CRM_meta_on_node: 'haone' });
  stuck.addresses.delete = () => false;
  t.match(await ask(stuck, 'stop', { CRM_meta_on_node: 'haone' }), { code: 1 });
  stuck.addresses.clear();
  stuck.isTaken = true;
  t.match(await ask(stuck, 'start', onOtherNode), { code: 1 }, 'a stop that failed');
});

void t.test(
  'a monitor restores a removed address only while the cluster wants it here',
  async (t) => {
    const net = network();
    const look = (restore = 'true'): Promise<Outcome> =>
      ask(net, 'monitor', { CRM_meta_interval: '10000', CRM_meta_restore: restore });
    t.match(await look(), { code: 7 }, 'never started');
    await ask(net, 'start');
    net.addresses.clear();
    t.match(await look('false'), { code: 7 }, 'unmanaged');
    net.setLink('down', 2);
    t.match(await look(), { code: 0, warnings: [{ code: 'link-down' }] });
    net.setLink('up', 3);
    net.isTaken = true;
    t.match(await look(), { code: 1, reason: /in use/ });
    t.equal(net.addresses.size, 0);
    net.isTaken = false;
    t.match(await look(), { code: 0 });
    t.same([net.addresses.size, net.announced()], [1, 2]);
    await ask(net, 'stop');
    t.match(await look(), { code: 7 }, 'stopped');
  },
);
