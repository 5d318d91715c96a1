/** Edits, deletes and copies files on two nodes at random, and kills some of the copies. */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { deepStrictEqual, ok } from 'node:assert';
import { missing } from '@holdfast/base/test/needs.js';
import { OVERWRITTEN } from '#src/host/files/selection.js';
import * as fc from 'fast-check';
import t, { type Test } from 'tap';
import { createFilePair } from '../support/file-pair.js';

const NAMES = ['a', 'b', 'sub/c'] as const;
/** The copy is killed at the call whose number is in /mnt/fuse. */
const FUSE = `for name in sync xargs tar flock getent; do cat >/mnt/bin/$name <<END; chmod +x /mnt/bin/$name; done
#!/bin/sh
if [ -e /mnt/fuse ]; then
  read left </mnt/fuse; echo \\$((left - 1)) >/mnt/fuse
  pid=\\$PPID; while [ \\$left = 0 ] && read _ _ _ parent _ </proc/\\$pid/stat && [ \\$pid != ${process.pid} ]; do
    [ \\$parent != ${process.pid} ] || kill -9 \\$pid; pid=\\$parent
  done
fi
[ $name = sync ] || PATH=/usr/bin:/bin exec $name "\\$@"
END`;

const edit = fc.record({
  node: fc.constantFrom(0, 1),
  name: fc.constantFrom(...NAMES),
  isDeletion: fc.constantFrom(false, false, true),
});

const round = fc.record({
  edits: fc.array(edit, { minLength: 1, maxLength: 3 }),
  from: fc.constantFrom(0, 1),
  overruled: fc.constantFrom([], [], ['deleted'] as const, OVERWRITTEN),
  /** Happens between the comparison and the copy. */
  lateEdit: fc.option(edit, { freq: 2 }),
  killedAt: fc.option(fc.nat(15), { freq: 2 }),
  losesBaseline: fc.constantFrom(false, false, false, false, true),
});

type Edit = typeof edit extends fc.Arbitrary<infer Value> ? Value : never;
type Round = typeof round extends fc.Arbitrary<infer Value> ? Value : never;

const read = (path: string): string => (existsSync(path) ? readFileSync(path, 'utf8') : '');
const versionsOn = (root: string): string[] => NAMES.map((name) => read(`${root}/app/${name}`));

function savedOn(root: string): readonly string[] {
  const top = `${root}/var/backups/holdfast`;
  return (existsSync(top) ? readdirSync(top) : []).flatMap((each) =>
    versionsOn(`${top}/${each}/mnt`),
  );
}

async function play(t: Test, rounds: readonly Round[]): Promise<void> {
  const pair = createFilePair(t);
  await pair.begin(`mkdir sub; echo first >a; ${FUSE}`);
  const rootOf = (node: number): string => (node === 0 ? pair.one : pair.two).root;
  /** The versions that both nodes have had. Every edit makes a new version. */
  const common = new Set(['', 'first\n']);
  let edits = 0;
  const apply = ({ node, name, isDeletion }: Edit): void => {
    if (isDeletion) rmSync(`${rootOf(node)}/app/${name}`, { force: true });
    else writeFileSync(`${rootOf(node)}/app/${name}`, `${name} ${(edits += 1)}\n`);
  };
  for (const { from, overruled, lateEdit, killedAt, losesBaseline, ...step } of rounds) {
    const [direction, root] = [from === 0 ? pair : pair.back, rootOf(1 - from)];
    step.edits.forEach(apply);
    if (losesBaseline) rmSync(`${root}/var/lib/holdfast/baselines`, { recursive: true });
    const planned = await direction.plan(overruled);
    const source = versionsOn(rootOf(from));
    if (lateEdit !== null) apply(lateEdit);
    const [before, sourceBefore] = [versionsOn(root), versionsOn(rootOf(from))];
    if (killedAt !== null) writeFileSync(`${root}/fuse`, `${killedAt}\n`);
    const copied = await direction.copy(planned);
    rmSync(`${root}/fuse`, { force: true });
    ok(copied.ok || killedAt !== null || lateEdit !== null, 'an undisturbed copy succeeds');
    // A comparison rolls an interrupted copy back. A finished copy has recorded itself.
    if (!copied.ok) await direction.compare();
    const after = versionsOn(root);
    const isPlanned = (name = ''): boolean =>
      planned.copies.some(({ path }) => path === `/mnt/app/${name}`);
    const whole = before.map((text, index) => (isPlanned(NAMES[index]) ? source[index] : text));
    const isWhole = copied.ok || after.join() !== before.join();
    deepStrictEqual(after, isWhole ? whole : before, 'all files are switched, or none');
    deepStrictEqual(versionsOn(rootOf(from)), sourceBefore, 'the source is not changed');
    for (const text of before.filter((each, index) => each !== after[index])) {
      ok(text === '' || savedOn(root).includes(text), `${text} has a saved copy`);
      ok(common.has(text) || overruled === OVERWRITTEN, `${text} is replaced only on request`);
    }
    for (const text of after) if (sourceBefore.includes(text)) common.add(text);
  }
}

void t.test('no version is lost', { skip: missing({ root: true }) }, async (t) => {
  const rounds = fc.array(round, { minLength: 3, maxLength: 6 });
  await t.resolves(
    fc.assert(
      fc.property(rounds, (each) => play(t, each)),
      { numRuns: 15, seed: Number(process.env['DRAWS'] ?? 1) },
    ),
  );
});
