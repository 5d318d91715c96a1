/** Tests that a join proposes the networks that both nodes share. */
import { eventually } from '@holdfast/base/test/eventually.js';
import {
  hostsFor,
  missingSystemdHosts,
  type SystemdHost,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';

const JOIN = 'crm cluster join haone --fence manual';
const options = { skip: missingSystemdHosts() };

/** The direct cable has no carrier during `init`, as if the second node were still off. Both nodes have a local bridge. */
async function firstNode(t: Test): Promise<SystemdHosts> {
  const hosts = await hostsFor(t, { hasClientNetwork: true });
  const { one, two } = hosts;
  await hosts.each((host) =>
    host.must(`ip link add guests up type bridge
      ip link add guest0 up master guests type veth peer name guest1; ip link set guest1 up
      ip address add 192.168.100.${host.outlet}/24 dev guests`),
  );
  await two.authorizeOn(one);
  await one.setClientLink('down');
  await one.until('ip link show eth1', /NO-CARRIER/);
  await one.must('crm cluster init --fence manual');
  await one.setClientLink('up');
  await one.until('ip link show eth1', /state UP/);
  return hosts;
}

async function linksOf(host: SystemdHost): Promise<readonly string[]> {
  const { ring } = JSON.parse(await host.must('crm cluster status --json')) as {
    ring: { links: { address: string; state: string }[] };
  };
  return ring.links.map(({ address, state }) => `${address} ${state}`);
}

/** Joins on a terminal, accepts every default, and returns the screen. */
async function joinOnTerminal(host: SystemdHost): Promise<string> {
  const terminal = host.start(`script -qec "${JOIN}" /dev/null`);
  let screen = '';
  for await (const chunk of terminal.stdout) {
    screen += String(chunk);
    if (/\[yes\]: *\S*$/.test(String(chunk))) terminal.stdin.write('\r');
  }
  return screen;
}

void t.test(
  'without a terminal, a join prints the command that adds the link',
  options,
  async (t) => {
    const { one, two } = await firstNode(t);
    const commands = (await two.must(JOIN)).match(/crm corosync link add .*/g);
    t.same(await linksOf(one), ['10.78.0.2 up']);
    t.same(commands, [
      'crm corosync link add haone=10.79.0.1 hatwo=10.79.0.2 && crm corosync push && crm corosync reload',
    ]);
    await two.must(commands?.[0] ?? '');
    await eventually('the link is up', async () => (await linksOf(one)).includes('10.79.0.2 up'));
    t.same(await linksOf(one), ['10.78.0.2 up', '10.79.0.2 up']);
  },
);

void t.test('on a terminal, a join adds the link', options, async (t) => {
  const { one, two } = await firstNode(t);
  const screen = await joinOnTerminal(two);
  t.match(screen, 'haone (10.79.0.1) and this host (10.79.0.2 on eth1) share another network');
  t.notMatch(screen, /192\.168\.100|link add|does not reach/);
  t.same(await linksOf(two), ['10.78.0.1 up', '10.79.0.1 up']);
  t.equal(
    await one.read('/etc/holdfast/corosync.conf'),
    await two.read('/etc/holdfast/corosync.conf'),
  );
});

void t.test('a new link that does not work is reported', options, async (t) => {
  const { client, two } = await firstNode(t);
  await client.must('ip link set hatwo-1 nomaster');
  const screen = await joinOnTerminal(two);
  t.match(screen, 'hatwo has joined the cluster');
  t.match(screen, 'link 1 does not reach haone at 10.79.0.1');
});
