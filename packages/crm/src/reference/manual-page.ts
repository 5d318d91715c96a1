/** Formats manual pages with the man(7) macros. */
import type { HelpRow, ProgramHelp } from '@holdfast/base';

type ManualPart =
  | { readonly kind: 'section' | 'subsection' | 'paragraph'; readonly text: string }
  | { readonly kind: 'entry'; readonly name: string; readonly text: string };

export type ManualPage = {
  readonly name: string;
  readonly version: string;
  readonly summary: string;
  readonly parts: readonly ManualPart[];
};

export function formatManualPage({ name, version, summary, parts }: ManualPage): string {
  return `${[
    `.TH ${name.toUpperCase()} 8 "" "Holdfast ${version}" "Holdfast"`,
    // Disable justification and hyphenation, because users copy commands from the page.
    '.ad l',
    '.nh',
    '.SH NAME',
    `${name} \\- ${roffText(summary)}`,
    ...parts.flatMap(formatPart),
  ].join('\n')}\n`;
}

function formatPart(part: ManualPart): readonly string[] {
  switch (part.kind) {
    case 'section':
      return [`.SH ${roffText(part.text)}`];
    case 'subsection':
      return [`.SS ${roffText(part.text)}`];
    case 'paragraph':
      return part.text.split('\n').flatMap((text) => ['.PP', roffText(text)]);
    case 'entry':
      return ['.TP', roffUsage(part.name), ...part.text.split('\n').flatMap(entryLine)];
  }
}

function entryLine(text: string, index: number): readonly string[] {
  return index === 0 ? [roffText(text)] : ['.IP', roffText(text)];
}

/** Escapes text so that roff does not interpret any of its characters. */
function roffText(text: string): string {
  return text
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replaceAll('…', '...')
    .replaceAll('→', '\\->')
    .replace(/^[.']/, '\\&$&');
}

/** Formats a usage line: literal words in bold, and uppercase placeholders in italics. */
function roffUsage(usage: string): string {
  const text = usage.replace(/--?[a-z][\w-]*|\b[A-Z][A-Z-]*\b|[a-z][\w-]*/gi, (word) =>
    /^[A-Z][A-Z-]*$/.test(word) ? `\x01${word}\x03` : `\x02${word}\x03`,
  );
  return roffText(text)
    .replaceAll('|', '|\\:')
    .replaceAll('\x01', '\\fI')
    .replaceAll('\x02', '\\fB')
    .replaceAll('\x03', '\\fR');
}

export function manualEntries(rows: readonly HelpRow[]): readonly ManualPart[] {
  return rows.map(([name, text]) => ({ kind: 'entry', name, text }));
}

/** Returns the manual page of a program that is fully described by its help text. */
export function programManualPage(program: ProgramHelp, version: string): ManualPage {
  const { name, summary, uses, rows } = program;
  return {
    name,
    version,
    summary,
    parts: [
      { kind: 'section', text: 'SYNOPSIS' },
      ...uses.map((text) => ({ kind: 'entry', name: text, text: '' }) as const),
      { kind: 'section', text: 'COMMANDS AND OPTIONS' },
      ...manualEntries(rows),
      { kind: 'section', text: 'SEE ALSO' },
      { kind: 'paragraph', text: 'crm(8), holdfastd(8), holdfast(8)' },
    ],
  };
}
