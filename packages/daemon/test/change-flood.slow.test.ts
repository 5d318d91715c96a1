/**
 * Tests that a restarted daemon finds the last change, even if changes arrive too fast for each one to be renamed to
 * `cib.xml`.
 */
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { loopLimit } from '@holdfast/base/test/loop-limit.js';
import { emptyCib, encodeCibFile, PREPARED_CIB_FILES, withAttributes } from '@holdfast/cib';
import t, { type Test } from 'tap';
import { CheckpointThrottle } from '#src/storage/checkpoint-throttle.js';
import { CibFiles, CIB_FILE } from '#src/storage/cib-files.js';
import { loadStateDirectory } from '#src/storage/load-state.js';
import { StateDisk } from '#src/storage/state-disk.js';

/** Returns a CIB file whose length varies with the epoch and crosses disk block boundaries. */
function textOf(epoch: number, term = 1): string {
  const attributes = { epoch: String(epoch), 'update-client': 'x'.repeat((epoch * 3301) % 9000) };
  return encodeCibFile({ root: withAttributes(emptyCib(), attributes), term });
}

/** Returns the epoch that a new daemon would load if this one were killed now. */
function epochAfterKill(directory: string): number {
  const copy = `${directory}.copy`;
  rmSync(copy, { recursive: true, force: true });
  cpSync(directory, copy, { recursive: true });
  return Number(loadStateDirectory(copy, copy, 'now').root.attributes['epoch']);
}

const stateFolder = (t: Test): string => join(t.testdir({ state: {} }), 'state');
const cibText = (directory: string): string => readFileSync(join(directory, CIB_FILE), 'utf8');
const preparedFiles = (directory: string): string[] =>
  readdirSync(directory).filter((name) => name.startsWith('cib.prepared'));

/** Commits versions 1 to 3 without renaming any of them. */
async function floodedFiles(directory: string): Promise<CibFiles> {
  const files = new CibFiles(directory);
  await files.store(textOf(0));
  for (const epoch of [1, 2, 3]) {
    await files.prepare(textOf(epoch));
    files.commit();
  }
  return files;
}

void t.test(
  'after any sequence of steps, a kill keeps committed changes and no discarded ones',
  async (t) => {
    const directory = stateFolder(t);
    const steps = ['commit', 'refuse', 'commit and checkpoint', 'checkpoint first', 'undecided'];
    const files = await floodedFiles(directory);
    let inForce = 3;
    const wrong: string[] = [];
    for (const step of steps.flatMap((a) => steps.flatMap((b) => ['commit', a, b]))) {
      await files.prepare(textOf(inForce + 1), step !== 'undecided');
      if (step === 'checkpoint first') await files.checkpoint();
      if (step === 'refuse' || step === 'undecided') await files.discard();
      else {
        files.commit();
        inForce += 1;
      }
      if (step === 'commit and checkpoint') await files.checkpoint();
      const found = epochAfterKill(directory);
      if (found !== inForce) wrong.push(`${step}: ${found} instead of ${inForce}`);
    }
    t.same(wrong, []);
  },
);

void t.test('preparing a change never overwrites the only copy of the committed CIB', async (t) => {
  const directory = stateFolder(t);
  const files = await floodedFiles(directory);
  await files.prepare(textOf(4));
  await files.discard();
  await files.prepare(textOf(4));
  const [torn = ''] = PREPARED_CIB_FILES.map((name) => join(directory, name)).filter(
    (path) => existsSync(path) && readFileSync(path, 'utf8') === textOf(4),
  );
  writeFileSync(torn, textOf(4).slice(0, 512) + textOf(2).slice(512));
  t.equal(epochAfterKill(directory), 3);
});

void t.test(
  'storing an older version after a merge removes the newer prepared files',
  async (t) => {
    const directory = stateFolder(t);
    await (await floodedFiles(directory)).store(textOf(1));
    t.same(preparedFiles(directory), []);
    t.equal(epochAfterKill(directory), 1);
  },
);

void t.test('the committed CIB is rewritten if its files were removed', async (t) => {
  const directory = stateFolder(t);
  const files = await floodedFiles(directory);
  for (const name of preparedFiles(directory)) rmSync(join(directory, name));
  await files.prepare(textOf(4));
  files.commit();
  t.equal(epochAfterKill(directory), 4);
  for (const name of preparedFiles(directory)) rmSync(join(directory, name));
  await files.checkpoint();
  t.equal(cibText(directory), textOf(4));
});

void t.test('a burst of changes is not throttled, and a flood is', (t) => {
  const throttle = new CheckpointThrottle(() => undefined);
  const passed = (fromMs: number, count: number): number =>
    Array.from({ length: count }, (_, ms) => throttle.postpone(fromMs + ms)).filter((is) => !is)
      .length;
  t.equal(passed(0, 100), 100);
  t.equal(passed(100, 2000), 8);
  t.equal(passed(60_000, 200), 100);
  t.end();
});

/** Makes changes until one is not renamed to `cib.xml`. `last` is the epoch of that change. */
async function floodedDisk(t: Test) {
  const folder = stateFolder(t);
  // Freeze the throttle's clock, so that throttling also occurs on a slow disk.
  t.capture(performance, 'now', () => 0);
  const notes: string[] = [];
  const directories = { state: folder, run: join(folder, '..') };
  const disk = new StateDisk(
    directories,
    ({ text }) => notes.push(text),
    () => undefined,
  );
  t.teardown(() => disk.close());
  const prepare = (epoch: number): Promise<string | undefined> =>
    disk.carryOut({ kind: 'disk-prepare', token: 0, text: textOf(epoch), isKept: true });
  const change = async (epoch: number): Promise<void> => {
    const fault =
      (await prepare(epoch)) ?? (await disk.carryOut({ kind: 'disk-commit', token: 0 }));
    if (fault !== undefined) throw new Error(fault);
  };
  await disk.carryOut({ kind: 'disk-store', token: 0, text: textOf(0) });
  let last = 0;
  const withinLimit = loopLimit('a rename is deferred', 1000);
  while (withinLimit() && cibText(folder) === textOf(last)) await change((last += 1));
  return { folder, disk, notes, last, prepare, change };
}

void t.test(
  'the last change of a flood is eventually renamed to cib.xml and kept as a version',
  async (t) => {
    const { folder, disk, last } = await floodedDisk(t);
    t.equal(last, 101);
    await eventuallyValue(
      'the last change is a version',
      () => disk.versions.find(String(last)),
      (found) => found.length > 0,
    );
    t.equal(cibText(folder), textOf(last));
    t.same(preparedFiles(folder), []);
  },
);

void t.test('the last change is renamed to cib.xml at shutdown', async (t) => {
  const { folder, disk, last, prepare } = await floodedDisk(t);
  await prepare(last + 1);
  void disk.carryOut({ kind: 'disk-commit', token: 0 });
  await disk.close();
  t.equal(cibText(folder), textOf(last + 1));
});

void t.test(
  'if the directory is removed during a flood, the next change is stored immediately',
  async (t) => {
    const { folder, last, change } = await floodedDisk(t);
    rmSync(folder, { recursive: true });
    await change(last + 1);
    t.equal(epochAfterKill(folder), last + 1);
  },
);

void t.test('a deferred rename does not clear the disk warning', async (t) => {
  const { folder, disk, notes, last, prepare } = await floodedDisk(t);
  const [free = ''] = PREPARED_CIB_FILES.filter((name) => !existsSync(join(folder, name)));
  mkdirSync(join(folder, free));
  t.match(await prepare(last + 1), 'EISDIR');
  await eventuallyValue(
    'the last change is renamed',
    () => cibText(folder),
    (text) => text === textOf(last),
  );
  await disk.close();
  t.match(disk.warning, 'cannot write its state');
  t.notMatch(notes.join('\n'), 'is writable again');
});

void t.test('a change appears in the history as soon as it is committed', async (t) => {
  const directory = stateFolder(t);
  const ignore = (): void => undefined;
  const disk = new StateDisk({ state: directory, run: join(directory, '..') }, ignore, ignore);
  t.teardown(() => disk.close());
  await disk.carryOut({ kind: 'disk-store', token: 1, text: textOf(0) });
  await disk.carryOut({ kind: 'disk-prepare', token: 2, text: textOf(1), isKept: true });
  void disk.carryOut({ kind: 'disk-commit', token: 3 });
  t.equal((await (await disk.currentVersions()).find('1')).length, 1);
});
