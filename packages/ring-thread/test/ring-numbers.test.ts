import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Note } from '@holdfast/base';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import t from 'tap';
import { beginRingIncarnation, readNumberFile } from '#src/number-files.js';
import { RingNumbers } from '#src/ring-numbers.js';

function newDirectory(): { folder: string; path: string; copy: string; notes: Note[] } {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-numbers-'));
  mkdirSync(join(folder, 'state'));
  const notes: Note[] = [];
  return { folder, path: join(folder, 'state/ring-seq'), copy: join(folder, 'ring-seq'), notes };
}

void t.test('after a restart, ring numbers are higher than every number used before', async (t) => {
  const { folder, path, copy, notes } = newDirectory();
  writeFileSync(path, '42\n');
  const numbers = new RingNumbers({ path, copy }, readNumberFile(path), (told) => notes.push(told));
  for (let seq = 43; seq < 100_000; seq += 1000) {
    numbers.use(seq);
    t.ok(readNumberFile(copy) > seq, 'the copy is updated immediately');
  }
  await eventuallyValue(
    'the reserved number is stored',
    () => readNumberFile(path),
    (seen) => seen > 99_043,
  );
  t.ok(readNumberFile(path) > 99_043, 'the file on disk is updated soon afterward');
  t.equal(readFileSync(path, 'utf8').length, 17, 'the file never grows');
  t.same(notes, []);
  numbers.close();
  rmSync(folder, { recursive: true });
});

void t.test('without a copy, a number is written to disk before it is used', (t) => {
  const { folder, path, notes } = newDirectory();
  const numbers = new RingNumbers({ path, copy: undefined }, 0, (told) => notes.push(told));
  numbers.use(7);
  t.ok(readNumberFile(path) > 7);
  numbers.close();
  rmSync(folder, { recursive: true });
  t.end();
});

void t.test(
  'a ring forms even if nothing can be written, and the error is logged once',
  async (t) => {
    const { folder, notes } = newDirectory();
    const files = { path: join(folder, 'none/ring-seq'), copy: join(folder, 'none/copy') };
    const numbers = new RingNumbers(files, 0, (told) => notes.push(told));
    for (const seq of [5, 9, 20_000]) numbers.use(seq);
    await sleep(50);
    t.match(notes, [{ severity: 'error', text: /could not write the ring number: ENOENT/ }]);
    t.equal(notes.length, 1);
    numbers.close();
    rmSync(folder, { recursive: true });
  },
);

void t.test('the incarnation number increases even if one of its two files is lost', (t) => {
  const { folder, path, copy } = newDirectory();
  const first = beginRingIncarnation(path, 1000, copy);
  t.equal(first, 1000);
  rmSync(path);
  t.equal(beginRingIncarnation(path, 10, copy), 1001, 'the clock was ahead, and the disk is new');
  rmSync(copy);
  t.equal(beginRingIncarnation(path, 10, copy), 1002);
  rmSync(folder, { recursive: true });
  t.end();
});
