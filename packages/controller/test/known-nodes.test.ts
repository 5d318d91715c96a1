/** Tests that the scheduler considers a lost node even if the configuration does not list it. */
import t from 'tap';
import { cibSnapshot } from '#src/dc/cib-snapshot.js';
import { markMember, markNodeAbsent, markNodeDown } from '#src/view/replica.js';
import { HAONE, HATWO, member, ONE, TWO } from './support/member.ts';

void t.test('the scheduler sees every node that may be running resources', (t) => {
  const state = member([ONE]);
  const names = (): readonly string[] =>
    cibSnapshot(state).configuration.nodes.map(({ name }) => name);
  const own = { history: [], transientAttributes: {} };
  markMember(state.replica, { id: ONE, name: HAONE, incarnation: 'haone-1' }, own);
  markMember(state.replica, { id: TWO, name: HATWO, incarnation: 'hatwo-1' }, own);
  markNodeAbsent(state.replica, HATWO);
  t.same(names(), ['haone', 'hatwo'], 'hatwo crashed before its node entry was recreated');
  markNodeDown(state.replica, { id: '2', name: HATWO });
  t.same(names(), ['haone']);
  t.end();
});
