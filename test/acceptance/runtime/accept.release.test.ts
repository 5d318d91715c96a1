/**
 * Runs the runtime acceptance list in the release check. Rows with their own scenario run here. Rows covered by
 * a package test run in that package, and this file only checks that the named tests still exist.
 */
import { readFileSync } from 'node:fs';
import t from 'tap';
import { fileOf } from '../carried.ts';
import { judgeAll } from '../judge.ts';
import { ROWS, ROWS_COUNT } from './rows.ts';

void t.test('row numbers are unique, and the tests that rows refer to exist', (t) => {
  const numbers = ROWS.map(({ number }) => number);
  t.same(numbers, [...new Set(numbers)]);
  t.ok(numbers.every((number) => number >= 1 && number <= ROWS_COUNT));
  for (const row of ROWS) {
    if (!('carriedBy' in row)) continue;
    for (const [file, test] of row.carriedBy) {
      const text = readFileSync(fileOf(file), 'utf8');
      t.ok(text.includes(test), `${row.number}: ${file} has "${test}"`);
    }
  }
  t.end();
});

void t.test('every row with its own scenario passes', async (t) => {
  const own = ROWS.filter((row) => 'run' in row);
  await judgeAll(own, ({ number, name, why }) => {
    t.equal(why, '', `${number} ${name}`);
  });
});
