/** When the silence of a node with a watchdog is worth a proof. */
import { milliseconds, nodeId, nodeName } from '@holdfast/base';
import { emptyCib, setCibClusterProperty } from '@holdfast/cib';
import { newReplicatedCibStore } from '#src/store/cib-store.js';
import t from 'tap';
import { lostMemberResetMs } from '#src/fencing/watchdog-promises.js';
import type { ControllerState } from '#src/state.js';
import { HATWO, member, ONE } from './support/member.ts';

/** haone has lost hatwo, whose watchdog resets it after 5 s; the cluster gives it 10 s. */
function lost({ nodes = 3, policy = 'stop', isQuorate = true, isArmed = true }): ControllerState {
  const state = member([ONE]);
  const root = setCibClusterProperty(emptyCib(), 'stonith-watchdog-timeout', '10s');
  Object.assign(
    state.store,
    newReplicatedCibStore(setCibClusterProperty(root, 'no-quorum-policy', policy), 1),
  );
  const names = new Map(state.config.names);
  for (let id = 3; id <= nodes; id += 1) names.set(nodeId(id), nodeName(`n${id}`));
  const partitionRules = { ...state.config.partitionRules, isExclusive: nodes > 2 };
  state.config = { ...state.config, names, partitionRules };
  state.quorum = { quorate: isQuorate, totalVotes: 2 };
  if (isArmed) state.witness.watchdogs.set(HATWO, 5000);
  return state;
}

void t.test('a watchdog ends a node that loses its quorum, and proves nothing elsewhere', (t) => {
  t.equal(lostMemberResetMs(lost({}), HATWO), 10_000);
  t.equal(lostMemberResetMs(lost({ nodes: 2 }), HATWO), null, 'of two nodes, both go on');
  t.equal(
    lostMemberResetMs(lost({ isQuorate: false }), HATWO),
    null,
    'we may be the ones that lost it',
  );
  t.equal(lostMemberResetMs(lost({ policy: 'ignore' }), HATWO), null, 'nobody minds the quorum');
  t.equal(
    lostMemberResetMs(lost({ isArmed: false }), HATWO),
    null,
    'it never said that it has one',
  );
  t.end();
});

void t.test('a node that notices late that it is lost is given that time too', (t) => {
  const rows = [
    [{ tokenMs: milliseconds(3000) }, 10_000],
    [{ tokenMs: milliseconds(20_000) }, 25_000],
    [{ tokenMs: milliseconds(3000), deviceTimeoutMs: milliseconds(10_000) }, 15_000],
  ] as const;
  for (const [ringTimes, waitMs] of rows) {
    const state = lost({});
    state.config = { ...state.config, ringTimes };
    t.equal(lostMemberResetMs(state, HATWO), waitMs);
  }
  t.end();
});
