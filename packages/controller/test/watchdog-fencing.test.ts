/** Tests when a lost node can be assumed to have been reset by its watchdog. */
import { milliseconds, nodeId, nodeName } from '@holdfast/base';
import { emptyCib, setCibClusterProperty } from '@holdfast/cib';
import { newReplicatedCibStore } from '#src/store/cib-store.js';
import t from 'tap';
import { lostMemberResetMs } from '#src/fencing/watchdog-promises.js';
import type { ControllerState } from '#src/state.js';
import { HATWO, member, ONE } from './support/member.ts';
import { countedQuorum } from '#src/quorum-status.js';

/**
 * Returns a state in which haone has lost hatwo. The watchdog of hatwo resets it after 5 s, and the cluster waits 10
 * s.
 */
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
  state.quorum = countedQuorum({ quorate: isQuorate, totalVotes: 2 });
  if (isArmed) state.witness.watchdogs.set(HATWO, 5000);
  return state;
}

void t.test('watchdog fencing is assumed only if the lost node must have lost quorum', (t) => {
  t.equal(lostMemberResetMs(lost({}), HATWO), 10_000);
  t.equal(
    lostMemberResetMs(lost({ nodes: 2 }), HATWO),
    null,
    'in a two-node cluster, both nodes keep running',
  );
  t.equal(
    lostMemberResetMs(lost({ isQuorate: false }), HATWO),
    null,
    'the local partition may be the one without quorum',
  );
  t.equal(lostMemberResetMs(lost({ policy: 'ignore' }), HATWO), null, 'quorum loss is ignored');
  t.equal(
    lostMemberResetMs(lost({ isArmed: false }), HATWO),
    null,
    'the node never reported a watchdog',
  );
  t.end();
});

void t.test('the wait includes the time that a node needs to detect its isolation', (t) => {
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
