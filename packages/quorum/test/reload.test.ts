/** Tests what a reload of corosync.conf changes (T6.30, T6.32). */
import { quorumView } from '@holdfast/quorum';
import t from 'tap';
import { type Cluster, configOf, type Rules, stateOf } from './support/cluster.ts';
import { delivery, effectsOn, nodeAfter, play, step } from './support/steps.ts';

function reload(nodes: Cluster, fileOf: (id: number) => Rules): Cluster {
  for (const id of nodes.machines.keys()) {
    const config = configOf(fileOf(id), id);
    nodes.files.set(id, { kind: 'config', config, digests: config.digests });
  }
  nodes.act('reload');
  return nodes;
}

void t.test('a reload changes only what differs in the file', (t) => {
  const [three, waiting] = [{ nodes: 3 }, { nodes: 3, wfa: true }];
  const rows: [string, Rules, string[], Rules, string][] = [
    ['lowered votes stay', three, ['up 1', 'expected 1'], three, '{1}:Q t1/EV1/q1'],
    ['the wait continues', waiting, ['up 1,2'], waiting, '{1,2}:– t2/EV3/q2'],
    ['wait_for_all is removed', waiting, ['up 1,2'], three, '{1,2}:Q t2/EV3/q2'],
    ['a node gains a vote', three, ['up 1,2'], { nodes: 3, votes: [2, 1, 1] }, '{1,2}:Q t3/EV4/q3'],
  ];
  for (const [why, rules, events, file, count] of rows)
    t.equal(reload(play(rules, ...events), () => file).say(), count, why);
  t.end();
});

void t.test('every member logs the outcome of a reload', (t) => {
  const outcome = (digestOf: (id: number) => string) => {
    const nodes = play({ nodes: 3, digests: { quorum: 'old', totem: 'old' } }, 'up 1,2,3');
    reload(nodes, (id) => ({ nodes: 3, digests: { quorum: digestOf(id), totem: digestOf(id) } }));
    t.strictSame(quorumView(stateOf(nodes.machines, 2)).strangers, []);
    return effectsOn(nodes, 2).slice(2);
  };
  t.matchOnly(
    outcome(() => 'new'),
    ['take-over', /^notice reload: reloaded on /, 'Q t3/EV3'],
  );
  t.matchOnly(outcome(String), [
    /^error reload: .* n2 differs in quorum and totem; n3 differs in/,
    'Q t3/EV3',
  ]);
  t.end();
});

void t.test('the results of an aborted reload are ignored', (t) => {
  const aborted = play({ nodes: 3 }, 'up 1,2', 'reload');
  const of = stateOf(aborted.machines, 1).reload?.of ?? '';
  aborted.act('crash 2');
  t.match(effectsOn(aborted, 1), [/^refused: /, /^warning reload: .* nothing was reloaded/]);
  for (const events of ['up 1,2; reload; crash 2', 'up 1,2; reload; crash 2; reload']) {
    const node = nodeAfter({ nodes: 3 }, events);
    t.strictSame(step(node, { kind: 'reread', of, reading: { kind: 'fault', text: 'x' } }), []);
    const order = { kind: 'reread', of, fault: 'x', digests: {}, running: {} };
    t.strictSame(step(node, delivery(order)), []);
  }
  t.end();
});
