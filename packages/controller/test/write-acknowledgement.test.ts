/** Tests when a change is committed, when it is acknowledged, and what its receipt guarantees. */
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

/** Returns a member that is waiting for its change to be stored on every disk. */
function storing(members = [ONE, TWO]): {
  readonly state: ControllerState;
  readonly version: string;
} {
  const state = member(members);
  const version = replicatedCibVersion(state.store);
  state.waiting.set('ask', { kind: 'storing', version, since: NOW });
  return { state, version: formatCibVersion(version) };
}

void t.test('a change is acknowledged only when it is on every disk', (t) => {
  const { state, version } = storing();
  onCibStored(state, ONE, { kind: 'stored', term: 1, version }, NOW);
  t.same(taken(state), [], 'one disk is not enough');
  onCibStored(state, TWO, { kind: 'stored', term: 0, version }, NOW);
  t.same(taken(state), [], 'the same version in an older term is not enough');
  onCibStored(state, TWO, { kind: 'stored', term: 1, version }, NOW);
  t.match(taken(state), [
    { kind: 'answer', answer: { kind: 'receipt', receipt: { durable: true, warnings: [] } } },
  ]);
  t.end();
});

void t.test('a change that could still be lost is not reported as durable', (t) => {
  const { state, version } = storing([ONE]);
  if (state.view.kind === 'agreed') state.view.authoritative = false;
  onCibStored(state, ONE, { kind: 'stored', term: 1, version }, NOW);
  answerStoredChanges(state);
  const warnings = [/stored on haone only: hatwo is not confirmed down/];
  t.match(taken(state), [{ answer: { receipt: { durable: false, warnings } } }]);
  t.end();
});

/** Proposes a change. `isInForce` returns whether it has been committed since the previous call. */
function proposed(state: ControllerState): { readonly isInForce: () => boolean } {
  const { root } = state.store;
  const patch = diffCib(root, ensureCibNodeEntry(root, { id: '7', name: nodeName('new') }));
  const { adminEpoch, epoch } = replicatedCibVersion(state.store);
  const about = { user: 'root', origin: 'haone', writtenAt: 'today' };
  const proposal = { id: 'p', base: `${adminEpoch}.${epoch}`, patch, ...about };
  onCibProposal(state, ONE, proposal, NOW);
  return { isInForce: () => taken(state).some(({ kind }) => kind === 'in-force') };
}

void t.test('a change is committed when every member has prepared it', (t) => {
  const state = member();
  const version = formatCibVersion(replicatedCibVersion(state.store));
  for (const id of [ONE, TWO]) onCibStored(state, id, { kind: 'stored', term: 1, version }, NOW);
  const { isInForce } = proposed(state);
  onCibPrepared(state, ONE, { kind: 'prepared', id: 'p', fault: undefined }, NOW);
  t.notOk(isInForce(), 'the other member can still fail to prepare');
  onCibPrepared(state, TWO, { kind: 'prepared', id: 'p', fault: undefined }, NOW);
  t.ok(isInForce());
  t.end();
});

void t.test('no change is committed until every member has stored the term', (t) => {
  const state = member();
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

void t.test(
  'a partition with half of the votes starts a term only if the other half is confirmed down',
  (t) => {
    const state = member([ONE]);
    if (state.view.kind === 'agreed') state.view.authoritative = false;
    markNodeAbsent(state.replica, HATWO);
    beginTermIfAllowed(state);
    t.same(said(state), [], 'the other node may also be running');
    markNodeDown(state.replica, { id: '2', name: HATWO });
    beginTermIfAllowed(state);
    t.match(said(state), [{ kind: 'begin-term', term: 2 }]);
    t.end();
  },
);

void t.test('a client whose request was lost in a view change gets one error', (t) => {
  const { state } = storing();
  state.waiting.set('lost', { kind: 'sent' });
  answerLostRequests(state, NOW);
  t.match(taken(state), [{ kind: 'answer', id: 'lost', answer: { fault: { code: 'lost' } } }]);
  t.same([...state.waiting.keys()], ['ask'], 'a committed change still waits to be stored');
  t.end();
});
