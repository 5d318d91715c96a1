/**
 * The acceptance list in the gate: every row that acts by itself is acted out. Rows that a test of
 * some room carries run there; here only their names are looked up, so that none gets lost.
 */
import { readFileSync } from 'node:fs';
import t from 'tap';
import { fileOf } from '../acceptance/carried.ts';
import { judgeAll } from '../acceptance/judge.ts';
import { ROWS, ROWS_COUNT } from './rows.ts';

void t.test('each row stands once, and what carries it is there', (t) => {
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

void t.test('every row that acts by itself passes', async (t) => {
  const own = ROWS.filter((row) => 'run' in row);
  await judgeAll(own, ({ number, name, why }) => {
    t.equal(why, '', `${number} ${name}`);
  });
});
