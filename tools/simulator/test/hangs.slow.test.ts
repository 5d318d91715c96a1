/** Which node of a pair that probes with ARP is fenced after each kind of fault, and when. */
import t from 'tap';
import { simulate } from '#src/run/simulate.js';
import type { ClusterDesign, Step } from '#src/scenario/scenario.js';

const CLUSTER: ClusterDesign = {
  ...{ nodes: 2, tokenMs: 3000, links: 1, quorum: {}, resourceDefaults: {} },
  ...{ fencing: 'shared-pdu', slowestDeviceMs: 4500, hasNeighborProbes: true, isUnattended: true },
  properties: { 'fence-delay-waiver': 'true', 'stonith-timeout': '60s', 'resume-policy': 'safe' },
  delay: { node: 'haone', ms: 10_000, style: 'base' },
  resources: [{ id: 'db', kind: 'service', monitorS: 20, prefers: 'haone' }],
};

const FAULT_MS = 5000;

/** Returns the nodes that send "off", each with the number of fencing delays that it has waited. */
function orders(
  faults: readonly (string | Partial<Step>)[],
  node: string,
  design: Partial<ClusterDesign> = {},
): string {
  const peer = node === 'haone' ? 'hatwo' : 'haone';
  const steps: Step[] = [
    { atMs: 0, kind: 'slow-relays', value: '4000' },
    ...faults.map((fault) => ({
      ...{ atMs: FAULT_MS, kind: '', node, peer, forMs: 45_000 },
      ...(typeof fault === 'string' ? { kind: fault } : fault),
    })),
  ];
  const found: string[] = [];
  const cluster = { ...CLUSTER, ...design };
  const { violation } = simulate(
    { seed: 1, level: 'memberships', cluster, steps, lengthMs: 51_000 },
    (world) => {
      let lostAt = 0;
      world.on('note', ({ note }) => {
        if (note.event === 'node-lost') lostAt = world.now();
      });
      world.on('fence-ordered', (order) =>
        found.push(`${order.node} ${Math.round((world.now() - lostAt) / 10_000)}`),
      );
    },
  );
  return violation?.text ?? found.join();
}

t.equal(orders(['freeze'], 'haone'), 'hatwo 0', 'a hung node loses its delay');
t.equal(orders(['pull-cables'], 'haone'), 'hatwo 0', 'so does an unplugged one');
t.equal(orders(['isolate'], 'haone'), 'haone 0', 'the protected node wins a cut of the ring');
t.equal(orders(['cut-one-way'], 'haone'), 'haone 0', 'also in one direction');
t.equal(orders(['isolate', 'drop-arp'], 'hatwo'), 'hatwo 0', 'only one node fences without ARP');
t.equal(orders(['freeze'], 'hatwo'), 'haone 3', 'an idle node is fenced late');
t.equal(
  orders(['freeze'], 'hatwo', { resources: [{ id: 'db', kind: 'promotable', monitorS: 20 }] }),
  'haone 0',
  'a node with a replica is not',
);
for (const missesPauses of ['haone', 'hatwo']) {
  const design = { missesPauses };
  t.equal(
    orders(['freeze'], 'haone', design),
    'hatwo 1',
    `no waiver if ${missesPauses} has no clock`,
  );
  t.equal(orders(['freeze'], 'hatwo', design), 'haone 0', 'and no wait for one');
}
t.equal(
  orders([{ kind: 'standby', atMs: 0 }, 'isolate', 'drop-arp'], 'hatwo'),
  'haone 0',
  'a node in standby does not win',
);
t.equal(
  orders(['freeze'], 'hatwo', { properties: { 'stonith-timeout': '60s' } }),
  'haone 0',
  'there is no waiver by default',
);
t.equal(
  orders(['freeze'], 'hatwo', { quorum: { wait_for_all: '0' } }),
  'haone 0',
  'or without wait_for_all',
);
t.match(
  orders(['freeze'], 'hatwo', {
    arbitrator: 'ffsplit',
    arbitratorTimeoutMs: 10_000,
    quorum: { wait_for_all: '1' },
  }),
  /^haone [01]$/,
  'or with an arbitrator',
);
t.equal(
  orders([{ kind: 'ban', target: 'db', atMs: 0 }, 'freeze'], 'hatwo'),
  'haone 0',
  'or with a ban',
);
for (const fault of [
  { kind: 'pull-cables', forMs: 23_000 },
  { kind: 'freeze', forMs: 22_000 },
  { kind: 'pause', forMs: 20_000 },
  { kind: 'crash-daemon', forMs: 3000 },
])
  t.match(
    orders(['isolate', fault], 'hatwo'),
    /^haone \d$/,
    `an idle node that returns late waits: ${fault.kind}`,
  );
for (const afterMs of [6000, 6500])
  t.match(
    orders(
      ['isolate', 'drop-arp', { kind: 'pause', atMs: FAULT_MS + afterMs, forMs: 29_000 }],
      'hatwo',
    ),
    /^haone \d$/,
    `so does one that is paused just before it would use the waiver (${afterMs} ms)`,
  );
