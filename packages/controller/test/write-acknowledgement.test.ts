/** When a change is in force, when it is acknowledged, and what is promised of it. */
import { instant, nodeName } from '@holdfast/base';
import { diffCib, ensureCibNodeEntry, formatCibVersion } from '@holdfast/cib';
import { replicatedCibVersion } from '#src/store/cib-store.js';
import t from 'tap';
import { onCibPrepared, onCibProposal, onCibStored } from '#src/configuration/proposal-batches.js';
import {
  answerStoredChanges,
  beginTermIfAllowed,
  answerLostRequests,
} from '#src/configuration/proposals.js';
import { markNodeAbsent, markNodeDown } from '#src/view/replica.js';
import type { ControllerState } from '#src/state.js';
import { HATWO, member, ONE, said, taken, TWO } from './support/member.ts';

const NOW = instant(0);

/** A member that waits until its change is on every disk. */
function storing(members = [ONE, TWO]): {
  readonly state: ControllerState;
  readonly version: string;
} {
  const state = member(members);
  const version = replicatedCibVersion(state.store);
  state.waiting.set('ask', { kind: 'storing', version, since: NOW });
  return { state, version: formatCibVersion(version) };
}

void t.test('a change is acknowledged when every disk has it, and not before', (t) => {
  const { state, version } = storing();
  onCibStored(state, ONE, { kind: 'stored', term: 1, version }, NOW);
  t.same(taken(state), [], 'one disk is not enough');
  onCibStored(state, TWO, { kind: 'stored', term: 0, version }, NOW);
  t.same(taken(state), [], 'nor is the same version of an older term');
  onCibStored(state, TWO, { kind: 'stored', term: 1, version }, NOW);
  t.match(taken(state), [
    { kind: 'answer', answer: { kind: 'receipt', receipt: { durable: true, warnings: [] } } },
  ]);
  t.end();
});

void t.test('what could still lose is not called durable', (t) => {
  const { state, version } = storing([ONE]);
  if (state.view.kind === 'agreed') state.view.authoritative = false;
  onCibStored(state, ONE, { kind: 'stored', term: 1, version }, NOW);
  answerStoredChanges(state);
  const warnings = [/stored on haone only: hatwo is not confirmed down/];
  t.match(taken(state), [{ answer: { receipt: { durable: false, warnings } } }]);
  t.end();
});

/** A change on its way to the disks; `isInForce` tells whether that has come since the last time. */
function proposed(state: ControllerState): { readonly isInForce: () => boolean } {
  const { root } = state.store;
  const patch = diffCib(root, ensureCibNodeEntry(root, { id: '7', name: nodeName('new') }));
  const { adminEpoch, epoch } = replicatedCibVersion(state.store);
  const about = { user: 'root', origin: 'haone', writtenAt: 'today' };
  const proposal = { id: 'p', base: `${adminEpoch}.${epoch}`, patch, ...about };
  onCibProposal(state, ONE, proposal, NOW);
  return { isInForce: () => taken(state).some(({ kind }) => kind === 'in-force') };
}

void t.test('a change is in force when every member has it on disk beside the old one', (t) => {
  const state = member();
  const { isInForce } = proposed(state);
  onCibPrepared(state, ONE, { kind: 'prepared', id: 'p', fault: undefined }, NOW);
  t.notOk(isInForce(), 'the other disk may refuse it still');
  onCibPrepared(state, TWO, { kind: 'prepared', id: 'p', fault: undefined }, NOW);
  t.ok(isInForce());
  t.end();
});

void t.test('nothing is in force in a term that a member has not on its disk', (t) => {
  const state = member();
  state.protocol = 5;
  const version = formatCibVersion(replicatedCibVersion(state.store));
  const { isInForce } = proposed(state);
  for (const id of [ONE, TWO])
    onCibPrepared(state, id, { kind: 'prepared', id: 'p', fault: undefined }, NOW);
  onCibStored(state, ONE, { kind: 'stored', term: 1, version }, NOW);
  t.notOk(isInForce());
  onCibStored(state, TWO, { kind: 'stored', term: 1, version }, NOW);
  t.ok(isInForce());
  t.end();
});

void t.test('half of the votes begin a term only when the other half is proven down', (t) => {
  const state = member([ONE]);
  if (state.view.kind === 'agreed') state.view.authoritative = false;
  markNodeAbsent(state.replica, HATWO);
  beginTermIfAllowed(state);
  t.same(said(state), [], 'the other one may go on, too');
  markNodeDown(state.replica, { id: '2', name: HATWO });
  beginTermIfAllowed(state);
  t.match(said(state), [{ kind: 'begin-term', term: 2 }]);
  t.end();
});

void t.test('an asker whose words were lost with the old view is told so, once', (t) => {
  const { state } = storing();
  state.waiting.set('lost', { kind: 'sent' });
  answerLostRequests(state, NOW);
  t.match(taken(state), [{ kind: 'answer', id: 'lost', answer: { fault: { code: 'lost' } } }]);
  t.same([...state.waiting.keys()], ['ask'], 'what is in force goes on to the disks');
  t.end();
});
