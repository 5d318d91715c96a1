/** Rows that were deliberately replaced by a design decision, read from the table in README.md. */
import { readFileSync } from 'node:fs';
import type { Row } from '../row.ts';

const README = new URL('../../../acceptance/runtime/README.md', import.meta.url);
const LINE = /^\| (\d+) +\| (.+?) +\| (.+?) +\|$/gm;

export const ROWS: readonly Row[] = [...readFileSync(README, 'utf8').matchAll(LINE)].map(
  ([, number, name = '', replacedBy = '']) => ({ number: Number(number), name, replacedBy }),
);
