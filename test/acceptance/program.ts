/**
 * Command-line runner for an acceptance list. Prints the result of each row and reports whether the list as a whole
 * passes.
 */
import type { ProgramOptionKind, ProgramOptions } from '@holdfast/base/options';
import { COUNT, runTool } from '@holdfast/harness/command.js';
import { AT_ONCE, judgeAll, type Verdict } from './judge.ts';
import type { Row } from './row.ts';

export type AcceptanceList = {
  /** Name of the list, such as `fencing` in `npm run accept -- fencing`. */
  readonly name: string;
  readonly rows: readonly Row[];
  /** Total number of rows, including those not yet implemented. */
  readonly count: number;
  /** Maximum number of rows that may be skipped because of a missing prerequisite. */
  readonly needsMax: number;
  /** Number of rows that run at the same time, if it differs from the default. */
  readonly atOnce?: number;
  /** Returns a text to print after the last row. */
  readonly summary?: () => string;
  /** An option that changes how the rows run. `select` returns the rows for its value. */
  readonly option?: {
    readonly name: `--${string}`;
    readonly kind: ProgramOptionKind;
    readonly help: string;
    readonly select: (value: string) => readonly Row[];
  };
};

type Option = `--${string}`;

function line({ number, name, is, why, tookMs }: Verdict): string {
  const took = is === 'needs' || is === 'replaced' ? '' : ` (${(tookMs / 1000).toFixed(1)} s)`;
  const reason =
    why === '' ? '' : `\n                ${why.trim().replaceAll('\n', '\n                ')}`;
  return `${String(number).padStart(4)}  ${is.padEnd(8)}  ${name}${took}${reason}\n`;
}

export async function runAcceptanceList(list: AcceptanceList): Promise<void> {
  const { name, count, atOnce = AT_ONCE, option } = list;
  const columns = [...new Set(list.rows.flatMap(({ column }) => column ?? []))];
  const columnHelp = `  --column NAME  run only the rows of ${columns.join(', ')}; may be repeated, and adds to --row\n`;
  const usage = `npm run accept -- ${name} [OPTION]…

  --row N        run only this row, from 1 to ${count}; may be repeated
${columns.length > 0 ? columnHelp : ''}  --at-once N    the number of rows that run at the same time (default: ${atOnce})
  --json         print a JSON object as the last line
${option?.help ?? ''}
The exit code is 1 if a row fails or is missing, if no row was run, or if too many rows lack a prerequisite.
`;
  const kinds = {
    '--row': { from: 1, to: count },
    '--column': { oneOf: columns },
    '--at-once': COUNT,
    '--json': 'flag',
    ...(option && { [option.name]: option.kind }),
  } as const;
  await runTool<Option>(usage, kinds, (words) => {
    const [value] = option === undefined ? [] : words.texts(option.name);
    const rows = value === undefined ? undefined : option?.select(value);
    return acceptAll(rows === undefined ? list : { ...list, rows, count: rows.length }, words);
  });
}

async function acceptAll(
  { rows, count, needsMax, atOnce, summary }: AcceptanceList,
  words: ProgramOptions<Option>,
): Promise<boolean> {
  const only = new Set([
    ...words.texts('--row').map(Number),
    ...rows
      .filter(({ column = '' }) => words.texts('--column').includes(column))
      .map(({ number }) => number),
  ]);
  const chosen = rows.filter(({ number }) => only.size === 0 || only.has(number));
  const print = (verdict: Verdict): unknown => process.stdout.write(line(verdict));
  const alone = chosen.filter(({ isAlone }) => isAlone === true);
  const together = chosen.filter((row) => !alone.includes(row));
  const verdicts = [
    ...(await judgeAll(together, print, words.number('--at-once') ?? atOnce)),
    ...(await judgeAll(alone, print, 1)),
  ];
  process.stdout.write(summary?.() ?? '');
  const countOf = (is: Verdict['is']): number => verdicts.filter((each) => each.is === is).length;
  const wanted = only.size === 0 ? count : only.size;
  const missing = wanted - chosen.length;
  const passed = countOf('passed');
  const needs = countOf('needs');
  const replaced = countOf('replaced');
  const isHeld =
    passed > 0 && passed + needs + replaced === wanted && needs <= (only.size === 0 ? needsMax : 0);
  process.stdout.write(
    `\n${passed} of ${wanted} passed, ${countOf('FAILED')} failed, ${needs} lack a prerequisite, ${replaced} differ by design, ${missing} missing\n`,
  );
  if (words.has('--json'))
    process.stdout.write(
      `${JSON.stringify({ held: isHeld, passed, needs, replaced, rows: verdicts })}\n`,
    );
  return isHeld;
}
