/** Formats lists, durations and paragraphs for the report. */

/** Joins names as in `a, b and c`. */
export function listOf(names: readonly string[]): string {
  return names.length < 2
    ? names.join('')
    : `${names.slice(0, -1).join(', ')} and ${names.at(-1) ?? ''}`;
}

/** Like `listOf`, but ends with a count if there are more than `most` names. */
export function shortListOf(names: readonly string[], most = 3): string {
  return listOf(
    names.length > most + 1 ? [...names.slice(0, most), `${names.length - most} more`] : names,
  );
}

export function seconds(lengthMs: number): string {
  return `${Number((lengthMs / 1000).toFixed(1))} s`;
}

/** Wraps text at spaces. The first line starts with `prefix`, and the others are indented by the same width. */
export function wrap(prefix: string, text: string, width: number): readonly string[] {
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(' ')) {
    if (line !== '' && prefix.length + line.length + 1 + word.length > width) {
      lines.push(line);
      line = word;
    } else line = line === '' ? word : `${line} ${word}`;
  }
  return [...lines, line].map(
    (each, index) => `${index === 0 ? prefix : ' '.repeat(prefix.length)}${each}`,
  );
}
