/** Tests the form of the guide. `npm run accept -- guide` runs its commands. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import t from 'tap';

const WORDS_MAX = 1200;

const read = (page: string): string => readFileSync(join(CHECKOUT, 'docs', page), 'utf8');

void t.test('every page of the guide is short', (t) => {
  for (const name of readdirSync(join(CHECKOUT, 'docs/guide'))) {
    const words = read(`guide/${name}`)
      .split(/\s+/)
      .filter((word) => /\w/.test(word));
    t.ok(words.length <= WORDS_MAX, `${name} has ${words.length} words`);
  }
  t.end();
});

void t.test('the page about the status shows the screens that the shop really prints', (t) => {
  for (const name of ['healthy', 'frozen-application'])
    t.match(read('guide/status.md'), read(`../test/system/hosts/shop/screens/${name}.txt`), name);
  t.end();
});

void t.test('every finding code links to its entry', (t) => {
  const rows = read('reference/findings.md')
    .split('\n')
    .filter((line) => line.startsWith('| `'));
  t.ok(rows.length > 0);
  t.same(
    rows.filter((row) => !/\]\(\S+\) \|$/.test(row)),
    [],
  );
  t.end();
});
