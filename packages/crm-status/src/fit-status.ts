/** Fits status output to the terminal width by aligning columns and wrapping long lines with a hanging indent. */
import { wrapHelpText } from '@holdfast/base';

export function fitStatusText(text: string, columns: number): string {
  const fitted: string[] = [];
  let table: string[] = [];
  for (const line of text.split('\n')) {
    if (line.includes('\t')) {
      table.push(line);
      continue;
    }
    // A group's title appears among its members' rows, but is not a table row itself.
    if (table.length > 0 && /^ +\* /.test(line)) {
      table.push(line);
      continue;
    }
    fitted.push(...alignRows(table, columns), line);
    table = [];
  }
  return [...fitted, ...alignRows(table, columns)]
    .map((line) => wrapStatusLine(line, columns))
    .join('\n');
}

/** Aligns tab-separated lines as a table. If any row would be too long, single spaces are used instead. */
function alignRows(lines: readonly string[], columns: number): readonly string[] {
  const rows = lines.map((line) => line.split(/\t ?/).map((cell) => cell.trimEnd()));
  const widths: number[] = [];
  for (const cells of rows) {
    if (cells.length === 1) continue;
    for (const [at, { length }] of cells.entries()) widths[at] = Math.max(widths[at] ?? 0, length);
  }
  const aligned = rows.map((cells) =>
    cells.length === 1
      ? (cells[0] ?? '')
      : cells
          .map((cell, at) => cell.padEnd(widths[at] ?? 0))
          .join('  ')
          .trimEnd(),
  );
  if (aligned.every(({ length }) => length <= columns)) return aligned;
  return rows.map((cells) => cells.filter((cell) => cell !== '').join(' '));
}

function wrapStatusLine(line: string, columns: number): string {
  if (line.length <= columns) return line;
  const [head = ''] = /^ *(\* )?/.exec(line) ?? [];
  const text = wrapHelpText(line.slice(head.length), columns - head.length);
  return `${head}${text.replaceAll('\n', `\n${' '.repeat(head.length)}`)}`;
}
