/** The closing table, with one line for each step. The log has the table of all checks. */
import { type PromiseRow, wrapText } from '../report.ts';
import { type Line, markSpan } from './style.ts';

/** A step that failed shows its first failed check instead of its summary, on at most this many lines. */
const FAILURE_LINES_MAX = 3;

export function drawSummary(
  rows: readonly PromiseRow[],
  summaries: ReadonlyMap<string, string>,
  width: number,
): Line[] {
  const names = [...new Set(rows.map(({ name }) => name))];
  const label = (name: string): string => name.replace(/^\d+ /, '');
  const nameWidth = Math.max(...names.map((name) => label(name).length)) + 2;
  return names.flatMap((name) => {
    const checks = rows.filter((row) => row.name === name);
    const describe = ({ promise, measured }: PromiseRow): string => `${promise}: ${measured}`;
    const failure = checks.find(({ held }) => !held);
    const text =
      failure === undefined
        ? (summaries.get(name) ?? checks.map(describe).join('; '))
        : describe(failure);
    const wrapped = wrapText(text, width - nameWidth - 3);
    const lines = [
      ...wrapped.slice(0, FAILURE_LINES_MAX - 1),
      wrapped.slice(FAILURE_LINES_MAX - 1).join(' '),
    ];
    return lines
      .filter((line) => line !== '')
      .map((line, row): Line =>
        row === 0
          ? [
              [' ', 'plain'],
              markSpan(failure === undefined),
              [` ${label(name).padEnd(nameWidth)}`, 'bold'],
              [line, 'plain'],
            ]
          : [[' '.repeat(nameWidth + 3) + line, 'plain']],
      );
  });
}
