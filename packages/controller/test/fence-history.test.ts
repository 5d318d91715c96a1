/** Tests that the fencing history is bounded, merges identically on all members, and tolerates a damaged file. */
import t from 'tap';
import { nodeName } from '@holdfast/base';
import type { FenceHistoryEntry, ReplicatedFenceProof } from '@holdfast/controller';
import {
  recordFenceBegin,
  countFailedFence,
  recordFenceEnds,
  formatFenceHistory,
  mergeFenceRecords,
  fenceRetryDelay,
  parseFenceHistory,
  recordFenceProof,
  hasFencePathCycledSince,
} from '#src/fencing/fence-history.js';
import { newReplicatedState, type ReplicatedState } from '#src/view/replica.js';

const a = nodeName('a');
const b = nodeName('b');

function entry(id: string, endedAtMs: number | null = null): FenceHistoryEntry {
  return {
    id,
    target: a,
    life: 'a-1',
    action: 'reboot',
    state: endedAtMs === null ? 'pending' : 'done',
    device: null,
    watchdogMs: null,
    origin: b,
    tried: [],
    originLife: 'b-1',
    byHand: false,
    detail: 'a is lost',
    progress: null,
    devices: ['pdu'],
    startedAtMs: 1,
    endedAtMs,
  };
}

function proof(atMs: number, isGood: boolean): ReplicatedFenceProof {
  const way = { target: a, device: 'pdu', executor: b, kind: 'asked' } as const;
  return { ...way, isGood, words: 'status: on', tookMs: 5, atMs, goodAtMs: null };
}

function ids({ fences }: ReplicatedState): string[] {
  return fences.map(({ id }) => id);
}

void t.test(
  'above 500 finished operations, the older half is dropped and pending ones are kept',
  (t) => {
    const state = newReplicatedState();
    recordFenceBegin(state, entry('open'));
    for (let count = 0; count < 502; count += 1) {
      recordFenceBegin(state, entry(`f${count}`));
      recordFenceEnds(state, [`f${count}`], {
        state: 'done',
        detail: '',
        devices: [],
        endedAtMs: count,
      });
    }
    const kept = ids(state);
    t.ok(kept.includes('open'));
    t.ok(kept.includes('f501'));
    t.notOk(kept.includes('f0'));
    t.ok(kept.length > 250 && kept.length <= 502, `${kept.length}`);
    t.end();
  },
);

void t.test('two histories merge to the same result in either order', (t) => {
  const mine = newReplicatedState();
  mine.fences = [entry('m1', 10), entry('m2', 30)];
  const theirs = newReplicatedState();
  theirs.fences = [entry('t1', 20), entry('m1', 10)];
  recordFenceProof(mine, proof(5, true));
  recordFenceProof(theirs, proof(9, false));
  const left = newReplicatedState();
  Object.assign(left, { fences: mine.fences, proofs: mine.proofs });
  mergeFenceRecords(left, theirs, a);
  const right = newReplicatedState();
  Object.assign(right, { fences: theirs.fences, proofs: theirs.proofs });
  mergeFenceRecords(right, mine, a);
  t.same(ids(left), ['m1', 't1', 'm2']);
  t.same(ids(right), ids(left));
  t.equal(left.proofs[0]?.atMs, 9, 'the newer path check wins');
  t.end();
});

void t.test('pending operations are merged only from the member that runs them', (t) => {
  const state = newReplicatedState();
  mergeFenceRecords(state, { fences: [entry('p')], proofs: [] }, a);
  t.same(ids(state), []);
  mergeFenceRecords(state, { fences: [entry('p')], proofs: [] }, b);
  t.same(ids(state), ['p']);
  t.end();
});

void t.test('a failed path check keeps the time of the last successful one', (t) => {
  const state = newReplicatedState();
  recordFenceProof(state, proof(5, true));
  recordFenceProof(state, proof(9, false));
  t.match(state.proofs, [{ isGood: false, atMs: 9, goodAtMs: 5 }]);
  t.end();
});

void t.test('the history survives a round trip, and a damaged file is read as empty', (t) => {
  const state = newReplicatedState();
  state.fences = [entry('m1', 10), entry('open')];
  recordFenceProof(state, proof(5, true));
  const again = parseFenceHistory(formatFenceHistory(state));
  t.same(
    again.fences.map(({ id }) => id),
    ['m1'],
    'pending operations do not survive a daemon restart',
  );
  t.same(again.proofs, state.proofs);
  for (const text of [
    undefined,
    '',
    '{',
    '[]',
    'null',
    '{"fences":5}',
    '{"fences":[5,{"id":1}]}',
  ]) {
    t.same(parseFenceHistory(text), { fences: [], proofs: [] }, text ?? 'no file');
  }
  t.end();
});

void t.test('retry delays grow to ten seconds, and the number of attempts is limited', (t) => {
  t.same(
    [1, 2, 3, 4, 5, 6, 50].map(fenceRetryDelay),
    [500, 1000, 2000, 4000, 8000, 10_000, 10_000],
  );
  const state = newReplicatedState();
  const failed = { reason: 'no answer', isHopeless: false, atMs: 100 };
  t.same(countFailedFence(state, a, failed, 2), {
    failures: 1,
    reason: 'no answer',
    nextAtMs: 600,
  });
  t.match(countFailedFence(state, a, failed, 2), { failures: 2, nextAtMs: null });
  t.match(countFailedFence(state, b, { ...failed, isHopeless: true }, 10), { nextAtMs: null });
  t.end();
});

void t.test(
  'the checks of a path are ordered by delivery, not by the clocks of their nodes',
  (t) => {
    const state = newReplicatedState();
    const cycle = (atMs: number): ReplicatedFenceProof => ({
      ...proof(atMs, true),
      kind: 'cycled',
      executor: nodeName('c'),
    });
    const isDisproved = (): boolean =>
      state.proofs.some((each) => !each.isGood && hasFencePathCycledSince(state.proofs, each));
    recordFenceProof(state, cycle(9000));
    recordFenceProof(state, proof(5000, false));
    t.notOk(isDisproved(), 'an earlier success on a fast clock');
    const absent = { ...state };
    recordFenceProof(state, cycle(1000));
    t.ok(isDisproved(), 'a later success on a slow clock');
    mergeFenceRecords(state, absent, b);
    t.ok(isDisproved(), 'a returning member does not bring the earlier result back');
    t.end();
  },
);

void t.test('the slowest drill counts only until the device is reconfigured', (t) => {
  const state = newReplicatedState();
  const drill = (drilledMs: number, drilledPath: string): void => {
    recordFenceProof(state, { ...proof(1, true), kind: 'cycled', drilledMs, drilledPath });
  };
  drill(900, 'old');
  drill(500, 'old');
  recordFenceProof(state, proof(2, true));
  t.match(state.proofs, [{ drilledMs: 900, drilledPath: 'old' }]);
  drill(200, 'new');
  t.match(state.proofs, [{ drilledMs: 200, drilledPath: 'new' }]);
  t.end();
});
