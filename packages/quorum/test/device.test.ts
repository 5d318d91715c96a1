/** Tests when nodes wait for the vote of a quorum device, and when that vote expires. */
import t from 'tap';
import { instant } from '@holdfast/base';
import { isQuorumAwaitingDevice, type QuorumEffect, quorumView } from '@holdfast/quorum';
import { type Cluster, configOf, type Rules, stateOf } from './support/cluster.ts';
import { delivery, nodeAfter, play, step } from './support/steps.ts';

const PAIR: Rules = { nodes: 2, device: 1 };

function countedBy(nodes: Cluster, id: number): QuorumEffect[] {
  return (nodes.lastEffects.get(id) ?? []).filter(({ kind }) => kind === 'device-counted');
}

void t.test(
  'a node that has lost its peer is not quorate until it has a vote for its new ring',
  (t) => {
    const nodes = play(PAIR, 'up 1,2', 'ack 1,2', 'split 1|2');
    t.equal(nodes.say(), '{1}:– t1/EV3/q2; {2}:– t1/EV3/q2');
    t.ok(
      isQuorumAwaitingDevice(stateOf(nodes.machines, 1)),
      'running resources continue while the vote is pending',
    );
    nodes.act('nack 2');
    t.notOk(isQuorumAwaitingDevice(stateOf(nodes.machines, 2)), 'the wait ends after a NACK');
    nodes.act('ack 1');
    t.equal(nodes.say(), '{1}:Q t2/EV3/q2; {2}:– t1/EV3/q2');
    t.end();
  },
);

void t.test('nodes do not wait for a device whose vote makes no difference', (t) => {
  const rows = [
    {
      rules: PAIR,
      events: ['up 1,2', 'ack 1,2', 'split 1|2', 'split 12'],
      then: '{1,2}:Q t2/EV3/q2',
    },
    {
      rules: { nodes: 4, device: 1 },
      events: ['up 1,2,3,4', 'ack 1,2,3,4', 'split 1|234'],
      then: '{1}:– t1/EV5/q3; {2,3,4}:Q t3/EV5/q3',
    },
  ];
  for (const { rules, events, then } of rows) {
    const nodes = play(rules, ...events);
    t.equal(nodes.say(), then);
    const counts = [...nodes.lastEffects.values()].flat().filter(({ kind }) => kind === 'quorum');
    t.ok(counts.length > 0, 'the vote count is reported immediately');
  }
  t.end();
});

void t.test('wait_for_all waits for nodes, not for the device', (t) => {
  const rules = { ...PAIR, wfa: true };
  t.equal(play(rules, 'up 1,2').say(), '{1,2}:Q t2/EV3/q2', 'the device is absent');
  t.equal(
    play(rules, 'up 1', 'ack 1').say(),
    '{1}:– t2/EV2/q2',
    "the device's vote does not replace a node",
  );
  t.end();
});

void t.test('a waiting node reports when the vote of the device is all that it lacked', (t) => {
  const node = nodeAfter({ ...PAIR, wfa: true }, 'up 1');
  const vote = (cast: string) => step(node, delivery({ kind: 'device', ringSeq: 4, cast }));
  t.strictSame(['no', 'yes', 'yes', 'no'].map(vote), [
    ['device-counted'],
    ['– t2/EV2', 'device-counted', 'persist-quorum'],
    ['device-counted'],
    ['– t1/EV2', 'device-counted'],
  ]);
  t.end();
});

void t.test('a lost device is reported to waiting members even if quorum is unchanged', (t) => {
  const nodes = play(PAIR, 'up 1,2', 'ack 1,2', 'split 1|2', 'ack 1', 'split 12');
  const { ringSeq } = stateOf(nodes.machines, 1);
  nodes.give(1, { kind: 'device', cast: 'none', ringSeq });
  t.match(countedBy(nodes, 1), [{ cast: 'none' }]);
  t.equal(nodes.say(), '{1,2}:Q t2/EV3/q2');
  t.end();
});

void t.test('a vote that is revoked before it is counted does not persist', (t) => {
  const nodes = play(PAIR, 'up 1,2', 'ack 1,2', 'split 1|2');
  const { ringSeq } = stateOf(nodes.machines, 1);
  // Both are multicast before either is delivered.
  nodes.hold(() => {
    nodes.give(1, { kind: 'device', cast: 'yes', ringSeq });
    nodes.give(1, { kind: 'device', cast: 'none', ringSeq });
  });
  t.equal(nodes.say(), '{1}:– t1/EV3/q2; {2}:– t1/EV3/q2');
  t.match(countedBy(nodes, 1), [{ cast: 'yes' }, { cast: 'none' }]);
  t.end();
});

void t.test('a vote expires at the time that the client specifies', (t) => {
  const nodes = play(PAIR, 'up 1');
  const { ringSeq } = stateOf(nodes.machines, 1);
  nodes.give(1, { kind: 'device', cast: 'yes', ringSeq, until: instant(1000) });
  t.ok(quorumView(stateOf(nodes.machines, 1)).quorate);
  nodes.act('wait 1000');
  t.notOk(quorumView(stateOf(nodes.machines, 1)).quorate);
  t.end();
});

void t.test('a device that is removed by a reload is no longer expected', (t) => {
  const nodes = play(PAIR, 'up 1,2', 'ack 1,2');
  for (const id of [1, 2]) {
    const config = configOf({ nodes: 2, twoNode: true }, id);
    nodes.files.set(id, { kind: 'config', config, digests: {} });
  }
  nodes.act('reload');
  t.equal(nodes.say(), '{1,2}:Q t2/EV2/q1');
  const sent = step(stateOf(nodes.machines, 1), { kind: 'tick' }, 600_000);
  t.strictSame(sent, ['send device none'], 'its last vote still expires');
  t.end();
});
