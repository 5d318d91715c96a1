import t from 'tap';
import { instant, nodeId } from '@holdfast/base';
import {
  quorumDeadline,
  quorumInfo,
  quorum,
  type QuorumState,
  stepQuorum,
  quorumView,
} from '@holdfast/quorum';
import { cluster, configOf, type Rules, stateOf, WINDOW_MS } from './support/cluster.ts';

void t.test(
  'a starting node waits and reports for which nodes, regardless of its stored record',
  (t) => {
    const config = configOf({ nodes: 2, twoNode: true }, 1);
    const state = quorum(config, { allSeen: true, expectedVotes: 2 });
    t.match(quorumView(state), { quorate: false, waitingFor: [2] });
    const members = [{ id: nodeId(1), info: quorumInfo(state) }];
    stepQuorum(state, { kind: 'membership', ringSeq: 4, members }, instant(0));
    t.same(quorumView(state), {
      quorate: false,
      totalVotes: 1,
      expectedVotes: 2,
      needed: 1,
      flags: ['2Node', 'WaitForAll'],
      waitingFor: [2],
      strangers: [],
      device: undefined,
    });
    t.end();
  },
);

void t.test('a node that joins a quorate partition stops waiting', (t) => {
  const nodes = cluster({ nodes: 3, wfa: true });
  for (const event of ['up 1,2,3', 'crash 3', 'crash 2', 'up 2,3']) nodes.act(event);
  t.equal(nodes.say(), '{1,2,3}:Q t3/EV3/q2');
  for (const event of ['crash 3', 'crash 2']) nodes.act(event);
  t.same(
    quorumView(stateOf(nodes.machines, 1)).waitingFor,
    [2, 3],
    'wait_for_all is rearmed when quorum is lost',
  );
  nodes.act('up 2,3');
  nodes.act('crash 2');
  nodes.act('up 2');
  t.match(quorumView(stateOf(nodes.machines, 2)), { quorate: true, waitingFor: [] });
  t.end();
});

void t.test('wait_for_all does not wait for a node without a vote', (t) => {
  const nodes = cluster({ nodes: 3, votes: [1, 1, 0], wfa: true });
  nodes.act('up 1');
  t.same(quorumView(stateOf(nodes.machines, 1)).waitingFor, [2]);
  nodes.act('up 2');
  t.equal(nodes.say(), '{1,2}:Q t2/EV2/q2');
  t.end();
});

void t.test(
  'a node removed from corosync.conf is not expected, regardless of the stored record',
  (t) => {
    const state = quorum(configOf({ nodes: 2 }, 1), { allSeen: true, expectedVotes: 3 });
    t.equal(quorumView(state).expectedVotes, 2);
    const raised = quorum(configOf({ nodes: 3, expected: 1 }, 1), {
      allSeen: true,
      expectedVotes: 3,
    });
    t.equal(
      quorumView(raised).expectedVotes,
      3,
      'the stored count is kept for nodes that the file still lists',
    );
    t.end();
  },
);

void t.test('the record is persisted once, when all nodes have first been seen', (t) => {
  const nodes = cluster({ nodes: 2, twoNode: true });
  const persisted = (): readonly unknown[] =>
    (nodes.lastEffects.get(1) ?? []).filter(({ kind }) => kind === 'persist-quorum');
  nodes.act('up 1');
  t.same(persisted(), []);
  nodes.act('up 2');
  t.same(persisted(), [{ kind: 'persist-quorum', record: { allSeen: true, expectedVotes: 2 } }]);
  nodes.act('split 1|2');
  nodes.act('split 12');
  t.same(persisted(), []);
  t.end();
});

void t.test('every membership change restarts the last_man_standing window', (t) => {
  const rules: Rules = { nodes: 5, wfa: true, lms: true };
  const states = new Map([1, 2, 3, 4, 5].map((id) => [id, quorum(configOf(rules, id), undefined)]));
  let ringSeq = 0;
  const form = (ids: readonly number[], ms: number): void => {
    ringSeq += 4;
    const members = ids.map((id) => ({ id: nodeId(id), info: quorumInfo(at(id)) }));
    for (const id of ids) stepQuorum(at(id), { kind: 'membership', ringSeq, members }, instant(ms));
  };
  const at = (id: number): QuorumState => stateOf(states, id);
  form([1, 2, 3, 4, 5], 0);
  t.equal(quorumDeadline(at(1)), undefined, 'no node is missing');
  form([1, 2, 3], 1000);
  t.equal(quorumDeadline(at(1)), 1000 + WINDOW_MS);
  form([1, 2, 3, 4], 6000);
  t.equal(quorumDeadline(at(1)), 6000 + WINDOW_MS);
  stepQuorum(at(1), { kind: 'tick' }, instant(1000 + WINDOW_MS));
  t.equal(quorumView(at(1)).expectedVotes, 5, 'not yet');
  const asked = stepQuorum(at(1), { kind: 'tick' }, instant(6000 + WINDOW_MS));
  t.match(asked, [{ kind: 'order', order: { kind: 'shrink', ringSeq: 12, expectedVotes: 4 } }]);
  t.equal(
    quorumView(at(1)).expectedVotes,
    5,
    'the votes do not shrink before the multicast is delivered',
  );
  t.equal(quorumDeadline(at(2)), undefined, 'only one node multicasts the change');
  const shrink = { kind: 'shrink', ringSeq: 12, expectedVotes: 4 };
  const input = { kind: 'order', from: nodeId(1), order: shrink } as const;
  const told = stepQuorum(at(1), input, instant(6000 + WINDOW_MS));
  t.match(told, [
    { kind: 'note', text: 'expected votes reduced from 5 to 4 (last_man_standing)' },
    { kind: 'quorum', view: { quorate: true, expectedVotes: 4, needed: 3 } },
  ]);
  t.equal(quorumDeadline(at(1)), undefined);
  t.end();
});
