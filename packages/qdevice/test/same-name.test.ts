/** Tests two clusters with the same name that use one arbitrator. */
import t from 'tap';
import { type WiredNode, WiredPair } from './support/wired-pair.ts';

function firstPair(): { net: WiredPair; one: WiredNode; two: WiredNode } {
  const net = new WiredPair();
  const [one, two] = [net.add(1, { identity: 'a1,a2' }), net.add(2, { identity: 'a1,a2' })];
  for (const node of net.nodes) net.ring(node, 4, [1, 2]);
  net.run(1000);
  return { net, one, two };
}

void t.test('a second cluster does not take the place of a dead node', (t) => {
  const rows = [
    { changes: { identity: 'b1,b2' }, report: /^another cluster named "spec" uses this arb/ },
    { changes: {}, report: /if this persists, another cluster named "spec"/ },
  ];
  for (const { changes, report } of rows)
    for (const isRestarted of [false, true]) {
      const { net, one, two } = firstPair();
      const foreign = net.add(2, changes);
      net.ring(foreign, 900, [1, 2]);
      two.isCut = true;
      if (isRestarted) {
        net.stopServer();
        net.startServer();
      }
      net.ring(one, 8, [1]);
      net.run(40_000);
      t.equal(one.casts.at(-1)?.cast, 'yes', JSON.stringify({ changes, isRestarted }));
      t.match(foreign.state.trouble, report);
    }
  t.end();
});

void t.test('members of one cluster are admitted across versions and node changes', (t) => {
  const rows = [
    { why: 'a downgraded node', self: 2, changes: {} },
    { why: 'a node with another list of addresses', self: 2, changes: { identity: 'a1,a3' } },
  ];
  for (const { why, self, changes } of rows) {
    const { net, one, two } = firstPair();
    two.isCut = true;
    net.ring(one, 8, [1]);
    net.run(13_000);
    const returned = net.add(self, changes);
    for (const node of [returned, one]) net.ring(node, 12, [1, 2]);
    net.run(3000);
    t.equal(returned.casts.at(-1)?.cast, 'yes', why);
  }
  const net = new WiredPair();
  const [upgraded, old] = [net.add(1, { identity: 'a1,a2' }), net.add(2)];
  net.ring(upgraded, 8, [1]);
  net.ring(old, 8, [2]);
  net.run(1000);
  t.equal(old.state.phase.kind, 'ready', 'a node that is not upgraded yet, during a split');
  t.end();
});
