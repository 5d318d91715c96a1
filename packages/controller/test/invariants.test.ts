/** Tests that the invariant checks detect a corrupted state. */
import { instant } from '@holdfast/base';
import { expectViolations } from '@holdfast/base/test/violations.js';
import { readCibVersion } from '@holdfast/cib';
import t from 'tap';
import { checkControllerInvariants, checkControllerRuntimeInvariants } from '#src/invariants.js';
import type { ControllerState } from '#src/state.js';
import { markMember, markNodeDown } from '#src/view/replica.js';
import { HAONE, HATWO, member, ONE, TWO } from './support/member.ts';

const PEER = { id: '2', name: HATWO };

/** Returns the DC of a pair while it waits for the scheduler. */
function scheduling(members = [ONE, TWO]): ControllerState {
  const state = member(members);
  for (const [id, name] of state.config.names)
    if (members.includes(id))
      markMember(state.replica, { id, name, incarnation: name }, state.local.own);
  state.transitionRunner.phase = { kind: 'scheduling', seq: 1 };
  return state;
}

void t.test('the daemon detects a decision outside an agreed view', (t) => {
  const batch = { id: 'change', proposals: [], since: instant(0), prepared: new Map() };
  expectViolations(t, scheduling, checkControllerRuntimeInvariants, [
    ['a view that is agreed and counted', (s) => (s.view = { kind: 'none' })],
    ['a view that is agreed and counted', (s) => Object.assign(s.quorum, { kind: 'pending' })],
    ['only the DC runs a transition', (s) => (s.replica.seniority = [TWO, ONE])],
    [
      'does not outlive its view',
      (s) => {
        s.transitionRunner.phase = { kind: 'idle' };
        s.view = { kind: 'none' };
        s.ring.batch = batch;
      },
    ],
    [
      'belongs to the current batch',
      (s) => (s.store.prepared = { id: 'change', root: s.store.root, token: 1, isKept: true }),
    ],
    ['a disk job is in progress', (s) => (s.store.busy = true)],
  ]);
});

void t.test('the full check detects disagreement within the controller', (t) => {
  const newer = { ...readCibVersion(member().store.root), epoch: 99 };
  const fence = { id: 'f', state: 'pending', target: HAONE, origin: HATWO, originLife: 'earlier' };
  expectViolations(t, scheduling, checkControllerInvariants, [
    [
      'a member is never recorded as absent or confirmed off: hatwo',
      (s) => {
        markNodeDown(s.replica, PEER);
      },
    ],
    ['listed as down only if it has left or was fenced: hatwo', (s) => s.witness.down.add(HATWO)],
    [
      'left resources running is not down',
      (s) => [s.witness.down.add(HATWO), s.witness.left.set(HATWO, 'hatwo')],
    ],
    ['from exactly the members', (s) => (s.replica.seniority = [ONE])],
    [
      'a stored version never exceeds the committed one',
      (s) => s.ring.stored.set(TWO, { term: 1, version: newer }),
    ],
    [
      'the last queued write',
      (s) => Object.assign(s.store, { busy: true, jobs: [{ kind: 'commit', version: newer }] }),
    ],
    [
      'may still power off a member',
      (s) => (s.agreement.fencesInFlight = [{ executor: HAONE, target: HATWO }]),
    ],
    ['assigned to a running member', (s) => Object.assign(s.replica, { fences: [fence] })],
    ['saved for rollback', (s) => s.local.before.set('1:1:0:haone', undefined)],
    ['has withdrawn its promise', (s) => (s.witness.isDisarming = true)],
    ['only while the node is leaving', (s) => s.waiting.set('request', { kind: 'stopping' })],
  ]);
});

void t.test('the full check detects a wrong record of an absent node', (t) => {
  expectViolations(t, () => scheduling([ONE]), checkControllerInvariants, [
    [
      'only if the witness rule confirms it: hatwo',
      (s) => {
        markNodeDown(s.replica, PEER);
      },
    ],
    [
      'never recorded as a member',
      (s) => {
        markMember(s.replica, { id: TWO, name: HATWO, incarnation: 'hatwo' }, s.local.own);
      },
    ],
  ]);
});
