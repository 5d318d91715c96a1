/** Tests that when another member takes over a failed fencing operation, the first failure is counted only once. */
import { nodeName } from '@holdfast/base';
import t from 'tap';
import type { ClusterCommand } from '#src/commands.js';
import { pendingFences, recordFenceBegin } from '#src/fencing/fence-history.js';
import { onFenceEnd } from '#src/fencing/fence-lifecycle.js';
import { restoreFences } from '#src/fencing/fences-across-views.js';
import type { ControllerState } from '#src/state.js';
import { markMember } from '#src/view/replica.js';
import { HAONE, HATWO, member, ONE, said, TWO } from './support/member.ts';

const target = nodeName('hathree');
const FAILURE: ClusterCommand & { kind: 'fence-end' } = {
  ...{ kind: 'fence-end', ids: ['f'], target, outcome: 'failed', by: 'device', life: null },
  ...{ devices: [], detail: 'no answer', isHopeless: false, tookMs: 0, atMs: 9 },
  failedDevice: null,
};

/** Returns a state in which haone has failed to fence the target and hatwo has taken over. */
function takenOver(): ControllerState {
  const state = member();
  const own = { history: [], transientAttributes: {} };
  markMember(state.replica, { id: ONE, name: HAONE, incarnation: 'haone-1' }, own);
  markMember(state.replica, { id: TWO, name: HATWO, incarnation: 'hatwo-1' }, own);
  recordFenceBegin(state.replica, {
    ...{ id: 'f', target, life: 'hathree-1', action: 'off', state: 'pending', device: null },
    ...{ watchdogMs: null, origin: HATWO, tried: [HAONE], originLife: 'hatwo-1', byHand: true },
    ...{ detail: 'asked', progress: null, devices: [], startedAtMs: 1, endedAtMs: null },
  });
  return state;
}

void t.test('a repeated failure is not attributed to the member that took over', (t) => {
  const state = takenOver();
  state.agreement.expectedFenceEnds.add('f');
  onFenceEnd(state, HAONE, FAILURE);
  t.match(
    pendingFences(state.replica),
    [{ origin: HATWO, tried: [HAONE] }],
    'the operation continues',
  );
  t.equal(state.agreement.expectedFenceEnds.size, 0, 'the earlier result is no longer awaited');
  onFenceEnd(state, HATWO, FAILURE);
  t.same(pendingFences(state.replica), [], 'a failure on the current member ends the operation');
  t.end();
});

void t.test('a failure that the new view already knows about is not resent', (t) => {
  const state = takenOver();
  state.local.deliveredFenceEnds = [FAILURE];
  restoreFences(state, new Map(), 10);
  t.same(said(state), []);
  t.end();
});
