/** Tests with real daemons that an address follows the clients' network. The ring uses eth0, and the clients eth1. */
import { execFileSync } from 'node:child_process';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { clusterFor, type TestCluster } from '@holdfast/harness/cluster.js';
import { createNamespaceHosts, missingNamespaces } from '@holdfast/harness/namespaces.js';
import t, { type Test } from 'tap';

const skip = missingNamespaces() ?? missing({ packages: ['resource-agents'] });
const GATEWAY = 3;

type Site = {
  readonly cluster: TestCluster;
  /** Runs `ip` on a host, or on the switch. */
  readonly ip: (host: number | 'hub', words: string) => void;
  readonly shows: (pattern: RegExp, command?: string) => Promise<string>;
};

async function startSite(t: Test, prepare: (site: Site) => void, resources: string): Promise<Site> {
  const hosts = createNamespaceHosts(GATEWAY, 2);
  const cluster = clusterFor(t, { hosts });
  const [enter = '', namespace = ''] = hosts.enter(1);
  const site: Site = {
    cluster,
    ip: (host, words) => {
      execFileSync(enter, [namespace.replace(/1$/, String(host)), 'ip', ...words.split(' ')]);
    },
    shows: async (pattern, command = 'status') => {
      let text = '';
      const matches = async (): Promise<true | string> => {
        text = (await cluster.node('hatwo').crm(command)).out;
        return pattern.test(text) || text;
      };
      await eventually(`crm ${command} shows ${String(pattern)}`, matches, {
        timeoutMs: 45_000,
        intervalMs: 500,
      });
      return text;
    },
  };
  prepare(site);
  await cluster.start();
  const configuration = `property stonith-enabled=false\nrsc_defaults follow-link=true\n${resources}\ncommit\n`;
  t.match(await cluster.node('hatwo').crm('configure', configuration), { code: 0 });
  return site;
}

void t.test(
  'the gateway decides which port is in the wrong VLAN',
  { skip, timeout: 240_000 },
  async (t) => {
    const { cluster, ip, shows } = await startSite(
      t,
      ({ ip }) => {
        for (const host of [1, 2, GATEWAY]) ip(host, `address add fd78::${host}/64 dev eth1 nodad`);
        ip(GATEWAY, 'address add fe80::3/64 dev eth1 nodad');
        for (const host of [1, 2]) ip(host, 'route add default via 10.78.1.3');
        // The switch responds to ARP for the gateway's address on a port that has left the bridge, as a Linux router does.
        ip(GATEWAY, 'address delete 10.78.1.3/24 dev eth1');
        ip('hub', 'address add 10.78.1.3/24 dev br1');
        ip(2, 'route add default via fe80::3 dev eth1');
      },
      `primitive four ocf:holdfast:address params ip=10.78.1.10 op monitor interval=10s
primitive six ocf:holdfast:address params ip=fd78::10 op monitor interval=10s
location four-first four 100: haone
location six-first six 100: haone`,
    );
    const runOn = (node: string) =>
      shows(new RegExp(`four\\s.*Started ${node}\\n.*six\\s.*Started ${node}`));
    await runOn('haone');

    const faultAt = performance.now();
    ip('hub', 'link set p1n1 nomaster');
    const status = await runOn('hatwo');
    t.comment(`moved after ${Math.round(performance.now() - faultAt)} ms`);
    t.match(
      status,
      /haone has no link for four \(the gateway 10.78.1.3 responds to hatwo, but not to haone\)/,
    );
    t.notMatch(status, /NOT being served/);
    await shows(/the gateway fe80::3 responds only to other nodes/, 'explain six');

    const starts = (): number =>
      cluster
        .node('haone')
        .log()
        .match(/(four|six) (start on haone|stop on hatwo): exit/g)?.length ?? 0;
    const before = starts();
    await cluster.node('haone').stop('SIGTERM');
    cluster.node('haone').start();
    await shows(/haone has no link for four/);
    t.same(
      [before > 0, starts()],
      [true, before],
      'a restart of the preferred node moves and stops nothing',
    );

    ip('hub', 'link set p1n1 master br1');
    await runOn('haone');

    ip('hub', 'address flush dev br1');
    ip('hub', 'link set p1n2 nomaster');
    const undecided = await shows(
      /hatwo cannot reach haone on the network of four, and no gateway responds/,
    );
    t.match(undecided, /four\s.*Started haone/);
    t.match(undecided, /Services: running, but may be unreachable/);
  },
);

void t.test('an address starts when its network appears', { skip, timeout: 120_000 }, async (t) => {
  const { ip, shows } = await startSite(
    t,
    ({ ip }) => {
      for (const host of [1, 2]) {
        ip('hub', `link set p1n${host} down`);
        ip(host, 'address flush dev eth1');
      }
    },
    `primitive plain ocf:holdfast:address params ip=10.78.1.10
primitive stacked ocf:holdfast:address params ip=10.78.2.10 nic=lan cidr_netmask=24
primitive debian ocf:heartbeat:IPaddr2 params ip=10.78.1.11
primitive typo ocf:holdfast:address params ip=10.87.1.10`,
  );
  const failed = await shows(/(?: start on ha\w+ returned.*){8}/s);
  t.match(failed, /restore the link of eth1, or set nic and cidr_netmask/);

  const connect = (host: number): void => {
    ip('hub', `link set p1n${host} up`);
    ip(host, `address add 10.78.1.${host}/24 dev eth1`);
    ip(host, 'link add link eth1 name lan up type macvlan');
  };
  const linkAt = performance.now();
  connect(2);
  await shows(/plain\s.*Started hatwo\n.*stacked\s.*Started hatwo\n.*debian\s.*Started hatwo/);
  t.comment(`started after ${Math.round(performance.now() - linkAt)} ms`);
  connect(1);
  const status = await shows(/^(?!.*(plain|stacked|debian) start on)/s);
  t.match(status, /no interface on this node is in the subnet of 10.87.1.10/);
});
