/** Tests how a node loads its state directory at startup. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { emptyCib, encodeCibFile, PREPARED_CIB_FILES, withAttributes } from '@holdfast/cib';
import t from 'tap';
import { CibFiles, CIB_FILE, LAST_GOOD_CIB_FILE } from '#src/storage/cib-files.js';
import { loadStateDirectory } from '#src/storage/load-state.js';
import { readConfText } from '#src/config/node-configuration.js';
import { StateDisk } from '#src/storage/state-disk.js';

void t.test('a damaged configuration is replaced by the last good one', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-state-'));
  t.teardown(() => {
    rmSync(directory, { recursive: true });
  });
  const text = (epoch: string): string =>
    encodeCibFile({ root: withAttributes(emptyCib(), { epoch }), term: 3 });
  writeFileSync(join(directory, CIB_FILE), text('8').replace('epoch="8"', 'epoch="9"'));
  writeFileSync(join(directory, LAST_GOOD_CIB_FILE), text('7'));
  const load = (): ReturnType<typeof loadStateDirectory> =>
    loadStateDirectory(directory, directory, 'now');
  const { root, term, trouble } = load();
  t.same([root.attributes['epoch'], term], ['7', 3]);
  t.match(trouble, [
    /cib\.xml is corrupt: .*saved as .*cib\.xml\.damaged-now/,
    /using the last good configuration, .*, instead/,
  ]);
  t.same(readdirSync(directory).sort(), [LAST_GOOD_CIB_FILE, `${CIB_FILE}.damaged-now`]);

  writeFileSync(join(directory, LAST_GOOD_CIB_FILE), 'edited by hand');
  t.match(load().trouble.at(-1), /copied from another member/);
  t.end();
});

void t.test(
  'a configuration that lost a merge is kept, and reported until it is acknowledged',
  async (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'holdfast-state-'));
    t.teardown(() => {
      rmSync(directory, { recursive: true });
    });
    const ours = encodeCibFile({
      root: withAttributes(emptyCib(), { epoch: '7', 'update-origin': 'haone' }),
      term: 1,
    });
    const text = encodeCibFile({ root: emptyCib(), term: 3 });
    const openDisk = async (): Promise<StateDisk> => {
      const disk = new StateDisk(
        { state: directory, run: directory },
        () => undefined,
        () => undefined,
      );
      t.teardown(() => disk.close());
      // The initial scan of the directory completes before this write.
      t.equal(await disk.carryOut({ kind: 'disk-store', token: 1, text }), undefined);
      return disk;
    };
    const disk = await openDisk();
    t.same(disk.replacedWarnings, []);
    await disk.carryOut({ kind: 'disk-store', token: 2, text, replaced: [ours] });
    const name = readdirSync(directory).find((each) => each.startsWith('cib.replaced-')) ?? '';
    t.equal(readFileSync(join(directory, name), 'utf8'), ours);
    t.match(disk.replacedWarnings, [
      /version 7@haone was discarded; to see how it differs, run crm configure diff 7@haone/,
    ]);
    t.equal((await openDisk()).replacedWarnings.length, 1, 'the warning survives a restart');
    t.equal(
      loadStateDirectory(directory, directory, 'now').term,
      3,
      'the losing configuration is never loaded',
    );
    const seen = await openDisk();
    await seen.carryOut({ kind: 'disk-store', token: 3, text, isReplacedSeen: true });
    t.same(seen.replacedWarnings, []);
    t.notOk(existsSync(join(directory, name)));
    t.same(
      await seen.versions.find('7@haone'),
      [{ name: '7', text: ours }],
      'the version remains in the history',
    );
  },
);

void t.test(
  'a starting daemon loads the last prepared change, but never a discarded one',
  async (t) => {
    const directory = t.testdir();
    const textOf = (epoch: number, term = 1): string =>
      encodeCibFile({ root: withAttributes(emptyCib(), { epoch: String(epoch) }), term });
    const load = (): string | undefined =>
      loadStateDirectory(directory, directory, 'now').root.attributes['epoch'];
    const files = new CibFiles(directory);
    await files.store(textOf(0));
    await files.prepare(textOf(1), false);
    t.equal(load(), '0', 'a change that is not marked as kept is ignored');
    await new CibFiles(directory).prepare(textOf(1));
    t.equal(load(), '1', 'a kept change is loaded, because it may have been acknowledged');
    t.equal(readFileSync(join(directory, CIB_FILE), 'utf8'), textOf(1));

    const next = new CibFiles(directory);
    await next.prepare(textOf(2));
    await next.discard();
    t.equal(load(), '1');
    await next.prepare(textOf(2));
    next.commit();
    await next.checkpoint();
    t.equal(next.stored, textOf(2));
    t.equal(readFileSync(join(directory, CIB_FILE), 'utf8'), textOf(2));
    await next.prepare(textOf(3));
    await next.store(textOf(2, 2));
    t.equal(load(), '2', 'a full store supersedes earlier prepared changes');

    const [side] = PREPARED_CIB_FILES;
    writeFileSync(join(directory, side), textOf(9, 1));
    t.equal(load(), '2', 'a prepared file from an older term is ignored');
    writeFileSync(join(directory, side), textOf(9, 2).slice(0, -10));
    t.equal(load(), '2', 'a truncated prepared file is ignored');
  },
);

void t.test('discard also removes a file whose write failed', async (t) => {
  const directory = t.testdir();
  const files = new CibFiles(directory);
  const side = join(directory, PREPARED_CIB_FILES[0]);
  symlinkSync('/dev/full', side);
  await t.rejects(files.prepare(encodeCibFile({ root: emptyCib(), term: 1 })), { code: 'ENOSPC' });
  t.ok(existsSync(side), 'the file may exist, partly or completely written');
  await files.discard();
  t.notOk(existsSync(side));
});

void t.test('no new change is prepared while a rename keeps failing', async (t) => {
  const directory = t.testdir();
  const textOf = (epoch: number): string =>
    encodeCibFile({ root: withAttributes(emptyCib(), { epoch: String(epoch) }), term: 1 });
  const files = new CibFiles(directory);
  const inTheWay = join(directory, CIB_FILE);
  await files.prepare(textOf(1));
  mkdirSync(join(inTheWay, 'x'), { recursive: true });
  files.commit();
  await t.rejects(files.checkpoint());
  await t.rejects(files.prepare(textOf(2)), 'it would take the place of what is in force');
  rmSync(inTheWay, { recursive: true });
  await files.prepare(textOf(2));
  t.equal(readFileSync(inTheWay, 'utf8'), textOf(1));
});

void t.test('a prepared change is stored even if its file was removed', async (t) => {
  const directory = t.testdir();
  const text = encodeCibFile({ root: emptyCib(), term: 1 });
  const files = new CibFiles(directory);
  await files.prepare(text);
  rmSync(join(directory, PREPARED_CIB_FILES[0]));
  files.commit();
  await files.checkpoint();
  t.equal(readFileSync(join(directory, CIB_FILE), 'utf8'), text);
  await files.store(text);
});

void t.test('manually saved files are decoded according to their encoding', async (t) => {
  const directory = t.testdir();
  const text = '<cib epoch="4"><!-- für später --><configuration/></cib>';
  const cibFile = join(directory, CIB_FILE);
  const load = (): ReturnType<typeof loadStateDirectory> =>
    loadStateDirectory(directory, directory, 'now');
  writeFileSync(cibFile, `\ufeff${text}`, 'utf16le');
  t.match(load(), { root: { attributes: { epoch: '4' } }, trouble: [] });
  writeFileSync(cibFile, text, 'latin1');
  t.match(load().trouble[0], /cib\.xml is corrupt: line 1 contains bytes that are not valid UTF-8/);

  const conf = join(directory, 'corosync.conf');
  writeFileSync(conf, '\ufefftotem {\r\n}\r\n', 'utf16le');
  t.same(await readConfText(conf), { ok: true, value: 'totem {\r\n}\r\n' });
  writeFileSync(conf, 'name: für', 'latin1');
  t.match(
    await readConfText(conf),
    { ok: true, value: 'name: f\ufffdr' },
    'the invalid byte is replaced, and the parser refuses it in a value',
  );
});
