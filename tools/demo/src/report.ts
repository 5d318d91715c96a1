/** The expected and measured result of each check, as a table or as JSON. */

export type PromiseRow = {
  /** The name of the step, such as `4 pulled plug`. */
  readonly name: string;
  readonly promise: string;
  readonly measured: string;
  readonly held: boolean;
};

export type DemoReport = { readonly steps: readonly PromiseRow[]; readonly held: boolean };

/** The width of the table of all checks in the log and in a pipe. */
export const TABLE_WIDTH = 132;

/** Returns the report. It passes only if there is at least one check and all checks passed. */
export function demoReportOf(rows: readonly PromiseRow[]): DemoReport {
  return { steps: rows, held: rows.length > 0 && rows.every((row) => row.held) };
}

/** Formats `name`, `promise` and `measured` as columns, wrapped to `width` characters. */
export function formatPromiseTable(rows: readonly PromiseRow[], width: number): string {
  const nameWidth = Math.max('step'.length, ...rows.map((row) => row.name.length));
  const heldWidth = 'held'.length;
  const rest = Math.max(40, width - nameWidth - heldWidth - 9);
  const promiseWidth = Math.floor(rest / 2);
  const widths = [nameWidth, promiseWidth, rest - promiseWidth, heldWidth];
  const lines = [
    rowOf(['step', 'promise', 'measured', 'held'], widths),
    widths.map((each) => '─'.repeat(each)).join('─┼─'),
  ];
  let before: string | undefined;
  for (const { name, promise, measured, held } of rows) {
    lines.push(
      rowOf([name === before ? '' : name, promise, measured, held ? 'yes' : 'NO'], widths),
    );
    before = name;
  }
  return lines.join('\n');
}

function rowOf(cells: readonly string[], widths: readonly number[]): string {
  const wrapped = cells.map((cell, index) => wrapText(cell, widths[index] ?? 1));
  const height = Math.max(...wrapped.map((lines) => lines.length));
  return Array.from({ length: height }, (_, line) =>
    wrapped
      .map((lines, index) => (lines[line] ?? '').padEnd(widths[index] ?? 1))
      .join(' │ ')
      .trimEnd(),
  ).join('\n');
}

export function wrapText(text: string, width: number): string[] {
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(' ')) {
    const longer = line === '' ? word : `${line} ${word}`;
    if (longer.length > width && line !== '') {
      lines.push(line);
      line = word;
    } else line = longer;
  }
  lines.push(line);
  return lines;
}

export function formatSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(2)} s`;
}
