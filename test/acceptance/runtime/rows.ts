/** The runtime acceptance list: the `ROWS` exported by the `rows-*.ts` files in this directory, sorted by number. */
import { readdirSync } from 'node:fs';
import type { Row } from '../row.ts';

export const ROWS_COUNT = 115;
/** Maximum number of rows that may be skipped because of a missing prerequisite. */
export const NEEDS_MAX = 0;

async function rowsIn(file: string): Promise<readonly Row[]> {
  const { ROWS: rows } = (await import(`./${file}`)) as { readonly ROWS: readonly Row[] };
  return rows;
}

const files = readdirSync(import.meta.dirname).filter((name) => /^rows-.+\.js$/.test(name));
const found = await Promise.all(files.map(rowsIn));

export const ROWS: readonly Row[] = found.flat().sort((a, b) => a.number - b.number);
