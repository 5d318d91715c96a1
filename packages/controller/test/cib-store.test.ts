/** Tests that the CIB store keeps the committed state and the on-disk state apart, however events interleave. */
import { nodeName } from '@holdfast/base';
import {
  diffCib,
  emptyCib,
  encodeCibFile,
  ensureCibNodeEntry,
  formatCibVersion,
} from '@holdfast/cib';
import {
  isCibStored,
  stepReplicatedCibStore,
  newReplicatedCibStore,
  type ReplicatedCibStoreState,
  replicatedCibVersion,
} from '#src/store/cib-store.js';
import type { ReplicatedCibStoreEffect } from '#src/store/store-inputs-and-effects.js';
import t from 'tap';

/** Creates a store in term 1, with helpers that propose a change and complete a disk request. */
function bench(isKept = true): {
  readonly state: ReplicatedCibStoreState;
  readonly propose: (id: string, node: string, base?: string) => ReplicatedCibStoreEffect[];
  readonly disk: (
    effects: readonly ReplicatedCibStoreEffect[],
    failure?: string,
  ) => ReplicatedCibStoreEffect[];
} {
  const state = newReplicatedCibStore(emptyCib(), 1);
  return {
    state,
    propose: (id, node, base) => {
      const { adminEpoch, epoch } = replicatedCibVersion(state);
      const patch = diffCib(
        state.root,
        ensureCibNodeEntry(state.root, { id: node, name: nodeName(node) }),
      );
      const about = { user: 'root', origin: 'haone', writtenAt: 'today' };
      const proposal = { id, base: base ?? `${adminEpoch}.${epoch}`, patch, ...about };
      const batch = { id, proposals: [proposal], isKept };
      return stepReplicatedCibStore(state, { kind: 'propose', ...batch });
    },
    disk: (effects, failure) => {
      const asked = effects.find((effect) => effect.kind.startsWith('disk-'));
      if (asked === undefined || !('token' in asked)) throw new Error('the disk was not asked');
      return stepReplicatedCibStore(state, { kind: 'disk', token: asked.token, failure });
    },
  };
}

function kinds(effects: readonly ReplicatedCibStoreEffect[]): readonly string[] {
  return effects.map(({ kind }) => kind).sort();
}

void t.test(
  'a change is prepared in a side file, counts as stored at commit, and is then renamed',
  (t) => {
    const { state, propose, disk } = bench();
    const before = formatCibVersion(replicatedCibVersion(state));
    const prepared = propose('p', 'new');
    t.same(kinds(prepared), ['disk-prepare']);
    t.equal(formatCibVersion(replicatedCibVersion(state)), before, 'nothing has changed yet');
    t.match(disk(prepared), [{ kind: 'prepared', id: 'p', fault: undefined }]);
    const committed = stepReplicatedCibStore(state, { kind: 'commit', id: 'p' });
    t.same(kinds(committed), ['disk-commit', 'in-force', 'stored']);
    t.ok(isCibStored(state), 'a restarted daemon finds the change under either file name');
    t.same(disk(committed), [], 'no effect depends on the rename');
    t.end();
  },
);

void t.test('if the term is not yet on every disk, a commit needs a separate write', (t) => {
  const { state, propose, disk } = bench(false);
  const prepared = propose('p', 'new');
  t.match(prepared, [{ kind: 'disk-prepare', isKept: false }]);
  disk(prepared);
  const committed = stepReplicatedCibStore(state, { kind: 'commit', id: 'p' });
  t.same(kinds(committed), ['disk-store', 'in-force']);
  t.same(kinds(disk(committed)), ['stored']);
  t.end();
});

void t.test('a failed rename is retried as a full write', (t) => {
  const { state, propose, disk } = bench();
  disk(propose('p', 'new'));
  const committed = stepReplicatedCibStore(state, { kind: 'commit', id: 'p' });
  t.match(disk(committed, 'EROFS'), [{ kind: 'note', event: 'cib-not-stored' }]);
  const again = stepReplicatedCibStore(state, { kind: 'retry' });
  t.match(again, [{ kind: 'disk-store', text: /uname="new"/ }]);
  t.match(
    disk(again),
    [{ kind: 'stored' }],
    'stored is reported again, in case a new view has begun',
  );
  t.end();
});

void t.test('a discarded change is removed from disk, and the result is reported', (t) => {
  const { state, propose, disk } = bench();
  disk(propose('p', 'new'));
  const discarded = stepReplicatedCibStore(state, { kind: 'discard', id: 'p' });
  t.same(kinds(discarded), ['disk-discard']);
  t.match(disk(discarded, 'EROFS'), [{ kind: 'discarded', id: 'p', fault: 'EROFS' }]);
  t.same(
    stepReplicatedCibStore(state, { kind: 'commit', id: 'p' }),
    [],
    'a later commit is ignored',
  );

  const busy = stepReplicatedCibStore(state, { kind: 'begin-term', term: 2 });
  t.same(propose('q', 'other'), [], 'the disk is busy with another write');
  t.match(stepReplicatedCibStore(state, { kind: 'discard', id: 'q' }), [
    { kind: 'discarded', id: 'q', fault: undefined },
  ]);
  t.same(kinds(disk(busy)), ['stored'], 'the discarded change never reaches the disk');
  t.end();
});

void t.test(
  'the side file is not renamed over the CIB if another write has happened since',
  (t) => {
    const { state, propose, disk } = bench();
    disk(propose('p', 'new'));
    const stored = stepReplicatedCibStore(state, { kind: 'begin-term', term: 2 });
    t.same(kinds(stored), ['disk-store'], 'storing the term reuses the side file');
    disk(stored);
    const committed = stepReplicatedCibStore(state, { kind: 'commit', id: 'p' });
    t.same(kinds(committed), ['disk-store', 'in-force']);
    const written = committed.find((effect) => effect.kind === 'disk-store');
    t.match(written?.text, /term="2"[^]*uname="new"/, 'the complete committed CIB is written');
    t.end();
  },
);

void t.test('a change based on a different version is rejected without writing', (t) => {
  const { propose } = bench();
  t.match(propose('p', 'new', '0.99'), [{ kind: 'refused', id: 'p', isStale: true }]);
  t.end();
});

void t.test('a disk error fails the prepare step', (t) => {
  const { state, propose, disk } = bench();
  t.match(disk(propose('p', 'new'), 'ENOSPC'), [{ kind: 'prepared', id: 'p', fault: 'ENOSPC' }]);
  t.same(kinds(stepReplicatedCibStore(state, { kind: 'discard', id: 'p' })), ['disk-discard']);
  t.same(
    stepReplicatedCibStore(state, { kind: 'commit', id: 'p' }),
    [],
    'a discarded change cannot be committed',
  );
  t.end();
});

void t.test("installing another member's CIB invalidates prepared changes", (t) => {
  const { state, propose, disk } = bench();
  disk(propose('p', 'new'));
  const root = ensureCibNodeEntry(emptyCib(), { id: '9', name: nodeName('theirs') });
  disk(stepReplicatedCibStore(state, { kind: 'install', term: 3, root }));
  t.same(stepReplicatedCibStore(state, { kind: 'commit', id: 'p' }), []);
  t.equal(state.root, root);
  t.end();
});

void t.test('a losing configuration is backed up before it is replaced', (t) => {
  const { state, disk } = bench();
  const ours = encodeCibFile({ root: state.root, term: state.term });
  const theirs = ensureCibNodeEntry(emptyCib(), { id: '9', name: nodeName('theirs') });
  const install = { kind: 'install', term: 3, root: theirs, isOursKept: true } as const;
  const refused = stepReplicatedCibStore(state, install);
  t.match(refused, [{ kind: 'in-force' }, { kind: 'disk-store', replaced: [ours] }]);
  disk(refused, 'ENOSPC');
  const again = stepReplicatedCibStore(state, { kind: 'retry' });
  t.match(
    again,
    [{ kind: 'disk-store', replaced: [ours] }],
    'the backup is retried after a disk error',
  );
  disk(again);
  const later = stepReplicatedCibStore(state, { kind: 'begin-term', term: 4 });
  t.match(later, [{ kind: 'disk-store' }]);
  t.notMatch(later, [{ replaced: [ours] }], 'the backup is written only once');
  t.end();
});

void t.test('a commit does not overwrite a losing configuration that is not backed up yet', (t) => {
  const { state, propose, disk } = bench();
  const ours = encodeCibFile({ root: state.root, term: state.term });
  const theirs = ensureCibNodeEntry(emptyCib(), { id: '9', name: nodeName('theirs') });
  const install = { kind: 'install', term: 3, root: theirs, isOursKept: true } as const;
  disk(stepReplicatedCibStore(state, install), 'ENOSPC');
  disk(propose('p', 'new'));
  const committed = stepReplicatedCibStore(state, { kind: 'commit', id: 'p' });
  t.match(committed, [{ kind: 'in-force' }, { kind: 'disk-store', replaced: [ours] }]);
  disk(committed);
  t.same(state.replaced, []);
  t.ok(isCibStored(state));
  t.end();
});

void t.test(
  '"stored" is reported only when everything is on disk, and failed writes are retried',
  (t) => {
    const { state, propose, disk } = bench();
    disk(propose('p', 'new'));
    const first = stepReplicatedCibStore(state, { kind: 'commit', id: 'p' });
    const second = stepReplicatedCibStore(state, { kind: 'begin-term', term: 2 });
    t.same(second, [], 'one write at a time');
    const next = disk(first);
    t.same(kinds(next), ['disk-store'], 'the rename alone does not store the new term');
    t.match(disk(next, 'EROFS'), [{ kind: 'note', event: 'cib-not-stored' }]);
    t.notOk(isCibStored(state));
    const again = stepReplicatedCibStore(state, { kind: 'retry' });
    t.same(kinds(again), ['disk-store']);
    t.match(disk(again), [{ kind: 'stored', term: 2 }]);
    t.end();
  },
);
