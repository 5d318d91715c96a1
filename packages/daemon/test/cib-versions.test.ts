/** Tests which earlier configurations are kept on disk, and how they are named. */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { emptyCib, encodeCibFile, withAttributes } from '@holdfast/cib';
import t, { type Test } from 'tap';
import { CibVersions, surplusCibVersions } from '#src/storage/cib-versions.js';
import { CIB_FILE } from '#src/storage/cib-files.js';
import { StateDisk } from '#src/storage/state-disk.js';

function stateFolder(t: Test): string {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-versions-'));
  t.teardown(() => {
    rmSync(directory, { recursive: true });
  });
  return directory;
}

function cibText(epoch: number, node = 'haone', colour = ''): string {
  const root = withAttributes(emptyCib(), {
    ...{ epoch: String(epoch), 'update-origin': node, 'update-user': `ann>${colour}` },
  });
  return encodeCibFile({ root, term: 1 });
}

void t.test('every stored configuration is kept and can be found by its number', async (t) => {
  const directory = stateFolder(t);
  writeFileSync(join(directory, CIB_FILE), cibText(6));
  const told: string[] = [];
  const disk = new StateDisk(
    { state: directory, run: directory },
    ({ text }) => told.push(text),
    () => undefined,
  );
  t.teardown(() => disk.close());
  await disk.carryOut({ kind: 'disk-prepare', token: 1, text: cibText(7), isKept: true });
  await disk.carryOut({ kind: 'disk-commit', token: 2 });
  await disk.carryOut({ kind: 'disk-store', token: 3, text: cibText(8) });
  await disk.carryOut({ kind: 'disk-prepare', token: 4, text: cibText(9), isKept: true });
  const { versions } = disk;
  const names = async (): Promise<readonly string[]> =>
    (await versions.list()).map(({ name }) => name);
  t.same(
    await names(),
    ['8', '7', '6'],
    'the file from an older release is included, and the uncommitted change is not',
  );
  t.same(await versions.find('7'), [{ name: '7', text: cibText(7) }]);
  t.same(await versions.find('0.8.0'), [{ name: '8', text: cibText(8) }]);
  t.same(await versions.find('70'), []);
  t.equal((await versions.list())[0]?.root.attributes['update-user'], 'ann>');

  await disk.carryOut({ kind: 'disk-store', token: 5, text: cibText(8, 'hatwo') });
  t.same(
    await names(),
    ['8@hatwo', '8@haone', '7', '6'],
    'two partitions have each created version 8',
  );
  t.equal((await versions.find('8')).length, 2);
  t.same(await versions.find('8@haone'), [{ name: '8@haone', text: cibText(8) }]);
  t.same(told, []);
});

void t.test('a version with a large unconfirmed commit is also kept', async (t) => {
  const directory = stateFolder(t);
  const disk = new StateDisk(
    { state: directory, run: directory },
    () => undefined,
    () => undefined,
  );
  t.teardown(() => disk.close());
  const undo = JSON.stringify([{ user: 'ann', undo: `<é>"${'x'.repeat(200_000)}"` }]);
  const root = withAttributes(emptyCib(), { 'unconfirmed-commits': undo, epoch: '7' });
  const text = encodeCibFile({ root, term: 1 });
  await disk.carryOut({ kind: 'disk-store', token: 1, text: cibText(8), replaced: [text] });
  t.match(disk.replacedWarnings, [/version 7@? was discarded/]);
  await disk.carryOut({ kind: 'disk-store', token: 2, text: cibText(8), isReplacedSeen: true });
  t.same(disk.replacedWarnings, []);
  t.same(
    (await disk.versions.list()).map(({ name }) => name),
    ['8', '7'],
  );
  t.same(await disk.versions.find('7'), [{ name: '7', text }]);
});

void t.test(
  'both versions are kept if a node reuses the number of a version that lost a merge',
  async (t) => {
    const directory = stateFolder(t);
    const disk = new StateDisk(
      { state: directory, run: directory },
      () => undefined,
      () => undefined,
    );
    t.teardown(() => disk.close());
    const [lost, next] = [cibText(7, 'haone', 'red'), cibText(7, 'haone', 'blue')];
    await disk.carryOut({ kind: 'disk-store', token: 1, text: lost });
    await disk.carryOut({ kind: 'disk-store', token: 2, text: cibText(6), replaced: [lost] });
    await disk.carryOut({ kind: 'disk-store', token: 3, text: next });
    await disk.carryOut({ kind: 'disk-store', token: 4, text: next, isReplacedSeen: true });
    const found = await disk.versions.find('7@haone');
    t.same(new Set(found.map(({ text }) => text)), new Set([lost, next]));
    for (const each of found) {
      t.match(each.name, /^7@haone~\w{8}$/);
      t.same(await disk.versions.find(each.name), [each]);
    }
    t.equal((await disk.versions.list()).length, 3);
  },
);

void t.test(
  'a failure to keep a version is logged once and does not fail the change',
  async (t) => {
    const directory = stateFolder(t);
    writeFileSync(join(directory, 'versions'), 'not a directory');
    const told: string[] = [];
    const versions = new CibVersions(directory, ({ text }) => told.push(text));
    writeFileSync(join(directory, CIB_FILE), cibText(7));
    await versions.keep(join(directory, CIB_FILE), cibText(7));
    await versions.keep(join(directory, CIB_FILE), cibText(7));
    t.match(told, [/could not add this configuration to the history: .*EEXIST|ENOTDIR/]);
    t.equal(told.length, 1);
  },
);

void t.test('the newest versions are kept, plus the last one of each earlier day', (t) => {
  const day = 24 * 60 * 60 * 1000;
  const files = Array.from({ length: 400 }, (_, age) => ({
    file: String(age),
    bytes: 1000,
    writtenMs: 400 * day - age * (day / 10),
  }));
  const gone = new Set(surplusCibVersions(files));
  const kept = files.filter(({ file }) => !gone.has(file)).map(({ file }) => Number(file));
  t.same(kept.slice(0, 100), [...Array(100).keys()]);
  t.same(
    kept.slice(100),
    kept.slice(100).filter((age) => age % 10 === 1),
    'one per day',
  );
  t.equal(kept.length, 100 + 19, 'for 30 days, including the days of the newest versions');
  const large = files.map((each) => ({ ...each, bytes: 30_000_000 }));
  t.equal(files.length - surplusCibVersions(large).length, 2, 'the total size is limited');
  t.same(
    surplusCibVersions([{ file: 'a', bytes: 1e9, writtenMs: 0 }]),
    [],
    'the newest version is always kept',
  );
  t.end();
});

void t.test('the versions directory stays bounded after many writes', async (t) => {
  const directory = stateFolder(t);
  const versions = new CibVersions(directory, () => undefined);
  for (let epoch = 1; epoch <= 400; epoch += 1) {
    writeFileSync(join(directory, CIB_FILE), cibText(epoch));
    await versions.keep(join(directory, CIB_FILE), cibText(epoch));
    rmSync(join(directory, CIB_FILE));
  }
  t.ok(readdirSync(join(directory, 'versions')).length <= 151);
  t.equal((await versions.list())[0]?.name, '400');
});
