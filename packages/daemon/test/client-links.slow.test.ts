import { locationXml } from '@holdfast/node/test/support/failing-resources.js';
import { type HostInterface, LinkHistory, observeLink } from '@holdfast/recovery';
import t from 'tap';
import { servedPair } from './support/served-pair.ts';

const PINNED = { constraints: locationXml('site', 'a', 'INFINITY') };

/** A script lists the unplugged nodes and a duration in milliseconds for each period. A capital is a wrong VLAN. */
const ROWS = [
  ['a pulled cable', 'a:800', 'ab'],
  ['a repaired cable', 'a:800 :30000', 'ab'],
  ['a short loss', 'a:400 :20000', 'a'],
  ["the standby's cable", 'b:5000 :20000', 'a'],
  ['one cable after the other', 'a:800 :400 b:800', 'aba'],
  ['a switch reboot', 'a:400 ab:20000 a:12000 :30000', 'a'],
  ['a switch whose ports bounce', 'ab:2000 a:2000 ab:2000 :400 ab:2000 a:5000 :30000', 'a'],
  ['a port that does not return', 'ab:2000 a:25000', 'ab'],
  ['repeated short losses', 'a:200 :400 a:200 :400 a:200 :400', 'ab'],
  ['a flapping preferred node', 'a:800 :10000 a:800 :20000 a:800 :40000', 'ab', PINNED],
  ['a repaired preferred node', 'a:800 :25000', 'aba', PINNED],
  ['a banned peer', 'a:5000 :5000', 'a', { constraints: locationXml('site', 'b', '-INFINITY') }],
  [
    'an application that is banned from the peer',
    'a:800 :2000',
    'a',
    { constraints: locationXml('web', 'b', '-INFINITY') },
  ],
  ['a wrong VLAN', 'A:8000 A:8000 A:8000', 'ab'],
  ["the standby's wrong VLAN", 'B:8000 B:8000 B:8000', 'a'],
  [
    'a preferred node that is replugged in the wrong VLAN',
    'A:12000 A:12000 a:800 A:60000',
    'ab',
    PINNED,
  ],
  ['a preferred node whose VLAN is repaired', 'A:12000 A:12000 :40000', 'aba', PINNED],
  ['follow-link=false', 'a:5000', 'a', { meta: { 'follow-link': 'false' } }],
] as const;

for (const [title, script, starts, site] of ROWS)
  void t.test(title, (t) => {
    const pair = servedPair(site);
    for (const [nodes = '', ms] of script.split(' ').map((step) => step.split(':'))) {
      pair.unplugged.clear();
      pair.misplaced.clear();
      for (const node of nodes)
        (/[a-z]/.test(node) ? pair.unplugged : pair.misplaced).add(node.toLowerCase());
      pair.pass(Number(ms));
    }
    t.same([pair.starts, pair.isRunning], [starts, true]);
    t.end();
  });

void t.test('a new address starts on its preferred node, which sees it last', (t) => {
  const pair = servedPair({ hasAddress: false });
  pair.configure({ meta: { 'target-role': 'Stopped' } });
  pair.review('b');
  pair.delayed.add('a');
  pair.review('a');
  pair.configure({});
  pair.pass(400);
  t.equal(pair.starts, 'aa');
  t.end();
});

for (const [title, waitMs, starts] of [
  ['a new address leaves a node in the wrong VLAN', 0, 'aab'],
  ['a new address avoids a node whose gateway check is failing', 12_000, 'ab'],
] as const)
  void t.test(title, (t) => {
    const pair = servedPair({ hasAddress: false });
    pair.misplaced.add('a');
    pair.configure({ meta: { 'target-role': 'Stopped' } });
    pair.pass(waitMs, 500);
    pair.configure({});
    pair.pass(25_000, 500);
    t.same([pair.starts, pair.isRunning], [starts, true]);
    t.end();
  });

void t.test('a loss that the ring could not deliver is never published as down', (t) => {
  const history = new LinkHistory();
  for (const now of [0, 900])
    t.equal(
      history.next({ condition: 'no-link', published: 'up', peers: ['up'] }, now),
      'unsettled',
    );
  t.end();
});

void t.test('a VLAN on a bridge on a bond needs one working port', (t) => {
  const flags = ['LOWER_UP'];
  const port = (ifname: string, kind: string, state: string): HostInterface => ({
    ...{ ifname, flags, master: 'br0' },
    linkinfo: { info_kind: kind, info_slave_kind: 'bridge', info_slave_data: { state } },
  });
  const conditionOf = (cables: readonly boolean[], state = 'forwarding', local = 'fd00::1') =>
    observeLink(
      [
        {
          ifname: 'v7',
          flags,
          link: 'br0',
          linkinfo: { info_kind: 'vlan' },
          addr_info: [{ local, prefixlen: 64 }],
        },
        { ifname: 'br0', flags },
        ...[
          port('bond0', 'bond', state),
          port('vnet0', 'tun', 'forwarding'),
          port('veth1', 'veth', 'forwarding'),
        ],
        ...cables.map((isUp, index) => ({
          ifname: `eth${index}`,
          master: 'bond0',
          flags: isUp ? flags : [],
        })),
      ],
      { ip: 'FD00:0::9', floating: ['FD00:0::9'], nic: undefined, subnetNic: 'v7' },
    )?.condition;
  t.equal(conditionOf([false, true]), 'up');
  t.equal(conditionOf([false, false]), 'no-link');
  t.equal(conditionOf([true], 'learning'), 'no-link');
  t.equal(conditionOf([true], 'forwarding', 'fd00::9'), 'no-subnet');
  t.end();
});
