/** A program's help as structured data, from which `--help`, manual pages and completion are generated. */

/** A command or option, such as `keygen` or `--root DIR`, and its description. */
export type HelpRow = readonly [name: string, help: string];

export type ProgramHelp = {
  readonly name: string;
  /** A short description without a final period, such as `one node of a Holdfast cluster`. */
  readonly summary: string;
  /** The usage lines, each starting with the program name. */
  readonly uses: readonly string[];
  /** The program's commands and options. */
  readonly rows: readonly HelpRow[];
};

const WIDTH = 80;

export function formatProgramHelp({ name, summary, uses, rows }: ProgramHelp): string {
  const lines = [`${name}: ${summary}`, '', ...uses.map((use) => `  ${use}`), ''];
  return `${[...lines, ...formatHelpRows(rows)].join('\n')}\n`;
}

/** Formats rows as two columns, wrapping each description with a hanging indent. */
export function formatHelpRows(rows: readonly HelpRow[]): readonly string[] {
  const longest = Math.max(0, ...rows.map(([name]) => name.length));
  const indent = Math.min(longest, 26) + 4;
  return rows.map(([name, help]) => {
    const text = wrapHelpText(help, WIDTH - indent).replaceAll('\n', `\n${' '.repeat(indent)}`);
    const head = `  ${name}`;
    return head.length + 2 > indent
      ? `${head}\n${' '.repeat(indent)}${text}`
      : `${head.padEnd(indent)}${text}`;
  });
}

/** Wraps text to at most `width` characters per line, preserving existing line breaks. */
export function wrapHelpText(
  text: string,
  width: number = WIDTH,
  measure: (text: string) => number = ({ length }) => length,
): string {
  return text
    .split('\n')
    .map((paragraph) => {
      const lines = [''];
      for (const word of paragraph.split(' ')) {
        const line = lines.at(-1) ?? '';
        if (line !== '' && measure(line) + 1 + measure(word) > width) lines.push(word);
        else lines[lines.length - 1] = line === '' ? word : `${line} ${word}`;
      }
      return lines.join('\n');
    })
    .join('\n');
}
