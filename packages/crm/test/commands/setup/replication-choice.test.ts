/** Tests the link over which the recipes replicate. */
import { WIRINGS } from '@holdfast/base/test/interfaces.js';
import {
  chooseReplication,
  type ReplicationContext,
  type Replicator,
} from '#src/workloads/common/replication/choice.js';
import { inspectDevice, planDevice } from '#src/workloads/volume/device.js';
import { formatSteps } from '../../support/plan-text.js';
import t from 'tap';
import { cibWith, valueOf } from '../../support/recipe-facts.js';
import { CONF } from '../../support/recipe-cluster.js';
import { fixture, PLAN } from '../../support/recipe-run.js';
import { scriptedNode } from '../../support/scripted-node.js';

const [LAN, DIRECT, THIRD] = ['192.0.2.', '198.51.100.', '203.0.113.'];
const CLIENTS = { address: ['192.0.2.100'] };

type Site = Partial<Pick<ReplicationContext, 'answers' | 'clients' | 'cib'>> & {
  readonly down?: string;
  /** Further output of every probe. */
  readonly probe?: string;
};

function contextOf(
  wiring: keyof typeof WIRINGS,
  networks: readonly string[],
  { down, probe = '', ...rest }: Site = {},
): ReplicationContext {
  const node = (name: string, n: number) => ({
    ...scriptedNode(
      name,
      () =>
        `interfaces=${JSON.stringify(WIRINGS[wiring](n))}\naddress=${LAN}${n}\nhost=${name}\n${probe}`,
    ),
    address: `${networks[0] ?? ''}${n}`,
  });
  const links = networks.map((network, number) => ({
    number,
    hosts: new Map([
      ['haone', `${network}1`],
      ['hatwo', `${network}2`],
    ]),
    isUp: network !== down,
  }));
  const nodes = [node('haone', 1), node('hatwo', 2)] as const;
  return { nodes, links, cib: cibWith(), answers: CLIENTS, ...rest };
}

async function choose(context: ReplicationContext, replicator: Replicator = 'DRBD') {
  return valueOf(await chooseReplication(context, replicator));
}

void t.test('a volume avoids the LAN, even if both links are on one card', async (t) => {
  const answers = { ...CLIENTS, name: 'shop', disk: ['/dev/sdb'] };
  const probe = 'path=/dev/sdb\ndevice=/dev/sdb\ntype=disk\nsize=67108864\n';
  const facts = await inspectDevice({ ...contextOf('oneCard', [LAN, DIRECT], { probe }), answers });
  const { steps, notes } = planDevice(valueOf(facts));
  t.match(formatSteps(steps), /address 198.51.100.1:7788;[^]*address 198.51.100.2:7788;/);
  t.match(notes, [/^DRBD replicates over link 1 \(direct, .*\): it is not the clients' interface/]);
});

void t.test('the link that has the least in common with the clients is chosen', async (t) => {
  const floating = cibWith(
    '<primitive class="ocf"><instance_attributes><nvpair name="ip" value="192.0.2.9"/></instance_attributes></primitive>',
  );
  const rows: readonly (readonly [ReplicationContext, string, RegExp])[] = [
    [contextOf('twoCards', [LAN, DIRECT]), DIRECT, /link 1 .*shares no cable/],
    [contextOf('twoCards', [DIRECT, LAN]), DIRECT, /link 0 .*shares no cable/],
    [contextOf('twoCards', [LAN]), LAN, /only link/],
    [contextOf('twoCards', [LAN, DIRECT], { down: DIRECT }), LAN, /no other link is usable/],
    [
      contextOf('twoCards', [LAN, 'fd00::'], { answers: { address: ['2001:DB8::64'] } }),
      'fd00::',
      /no cable/,
    ],
    [contextOf('oneInterface', [LAN, DIRECT]), DIRECT, /not the clients' subnet/],
    [contextOf('bond', [LAN, DIRECT]), DIRECT, /same network port/],
    [
      contextOf('bridge', [LAN, DIRECT, THIRD], { answers: {}, clients: [{ nic: 'br0' }] }),
      THIRD,
      /link 2/,
    ],
    [
      contextOf('twoCards', [LAN, DIRECT], { answers: {}, probe: 'default=eth0' }),
      DIRECT,
      /no cable/,
    ],
    [contextOf('twoCards', [LAN, DIRECT], { answers: {}, cib: floating }), DIRECT, /no cable/],
    [contextOf('twoCards', [LAN, DIRECT], { answers: {} }), LAN, /not known/],
    [
      contextOf('twoCards', [LAN, DIRECT], {
        answers: { ...CLIENTS, replicationNetwork: '192.0.2.0/24' },
      }),
      LAN,
      /as --replication-network specifies/,
    ],
  ];
  for (const [context, network, note] of rows)
    t.match(await choose(context), {
      addresses: [`${network}1`, `${network}2`],
      notes: [note],
      warnings: [],
    });
});

void t.test('DRBD avoids a link whose address needs a carrier', async (t) => {
  const networkd = 'networkd=/etc/systemd/network/eth1.network\n';
  for (const [probe, network, warning] of [
    [networkd, DIRECT, /haone: systemd-networkd removes 198.51.100.1 .*take over.*eth1.network/],
    ['manager=yes\nignore-carrier=eth7', DIRECT, /set ignore-carrier=eth1/],
    ['dad=0\ndad=1', 'fd00::', /fd00::1 stays tentative/],
  ] as const) {
    const context = contextOf('twoCards', [LAN, network], { probe });
    t.match(await choose(context), {
      addresses: [`${LAN}1`],
      notes: [/link 1 is unusable without a carrier/],
      warnings: [warning, /^hatwo/],
    });
    t.match(await choose(context, 'PostgreSQL'), { addresses: [`${network}1`] });
  }
  for (const [probe, network] of [
    [`${networkd}ConfigureWithoutCarrier=true`, DIRECT],
    ['manager=yes\nignore-carrier=*', DIRECT],
    ['dad=1\nflag=nodad', 'fd00::'],
  ] as const)
    t.match(await choose(contextOf('twoCards', [LAN, network], { probe })), {
      addresses: [`${network}1`],
      warnings: [],
    });
});

void t.test(
  'a recipe receives the links of corosync.conf, and its choice is printed',
  async (t) => {
    const { shell, run } = await fixture(t, {}, false, {
      plan: ({ links = [] }) => {
        const notes = links.map(({ hosts }) => `over ${[...hosts.values()].join(' ')}`);
        return Promise.resolve({ ok: true, value: { ...PLAN, notes } });
      },
    });
    const conf = CONF.replace(/ring0_addr: 192.0.2.(\d)/g, `$&\nring1_addr: ${DIRECT}$1`);
    shell.files.set('/etc/holdfast/corosync.conf', conf);
    t.equal(await run({ dryRun: true }), 0);
    t.match(shell.said.out, 'over 192.0.2.1 192.0.2.2\nover 198.51.100.1 198.51.100.2\n');
  },
);
