/** Formats lists, durations and paragraphs for the report. */
import { listOf, wrapHelpText } from '@holdfast/base';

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
  return wrapHelpText(text, width - prefix.length)
    .split('\n')
    .map((each, index) => `${index === 0 ? prefix : ' '.repeat(prefix.length)}${each}`);
}
