/** Parses the text into a tree of sections (rules T6.1 to T6.3) without interpreting any names. */
import { firstLineWith, INVALID_BYTES, NUL_BYTES } from '@holdfast/base';
import { addFault, addWarning, type ConfFindings } from './fault.ts';

/** One `key: value` line. */
export type ConfEntry = { readonly key: string; readonly value: string; readonly line: number };

/** The contents between `name {` and `}`, in file order. */
export type ConfSection = {
  /** Empty for the root section. */
  readonly name: string;
  readonly line: number;
  /** The line of the closing brace. For the root section, the line after the last line of the file. */
  readonly end: number;
  readonly entries: readonly ConfEntry[];
  readonly sections: readonly ConfSection[];
};

type SyntaxTree = {
  readonly root: ConfSection;
  readonly lastLine: number;
  /** False if the braces are unbalanced, in which case the nesting is unreliable. */
  readonly balanced: boolean;
};

/** Maximum line length in bytes, excluding the line terminator. This is Corosync's limit. */
const LINE_BYTES_MAX = 511;
/**
 * Maximum number of lines. The limit is far above the size of any real configuration, and prevents memory exhaustion
 * if the wrong file is read.
 */
const LINES_MAX = 20_000;
/** Maximum nesting depth. The deepest section in Corosync is `resources.system.memory_used`. */
const DEPTH_MAX = 8;

/** Typographic quotes and invisible characters, which would become part of the value. */
const PASTED_CHARACTERS = /[\u2018-\u201f\u00ad\u200b-\u200f\u2028-\u202e\u2060-\u2064\ufeff]/;

/** Some editors write a byte order mark at the start of a UTF-8 file. */
const BYTE_ORDER_MARK = /^\uFEFF/;

type OpenSection = {
  readonly name: string;
  readonly line: number;
  end: number;
  readonly entries: ConfEntry[];
  readonly sections: ConfSection[];
};

export function parseSyntax(text: string, found: ConfFindings): SyntaxTree {
  const root: OpenSection = { name: '', line: 1, end: 1, entries: [], sections: [] };
  const open: OpenSection[] = [root];
  const strange = strangeEncoding(text);
  if (strange !== undefined) {
    addFault(
      found,
      { line: strange.line, key: '' },
      strange.what,
      'save it as plain text in UTF-8',
    );
    return { root, lastLine: 1, balanced: false };
  }
  const lines = text.replace(BYTE_ORDER_MARK, '').split('\n');
  if (lines.at(-1) === '') lines.pop();
  let balanced = true;
  root.end = lines.length + 1;
  if (lines.length > LINES_MAX) {
    const place = { line: LINES_MAX, key: '' };
    addFault(
      found,
      place,
      'the file has too many lines',
      'check that this is a corosync.conf file',
    );
    return { root, lastLine: lines.length, balanced: false };
  }
  for (const [index, raw] of lines.entries()) {
    balanced = readLine(open, raw, index + 1, found) && balanced;
  }
  for (const { name, line } of open.slice(1)) {
    balanced = false;
    const what = `has no closing brace: the section starts on line ${line}`;
    addFault(
      found,
      { line: lines.length, key: name },
      what,
      'add a line with } at the end of the section',
    );
  }
  return { root, lastLine: Math.max(1, lines.length), balanced };
}

/** Describes an unsupported encoding or line ending, or returns undefined for plain text. */
function strangeEncoding(text: string): { line: number; what: string } | undefined {
  const nulLine = firstLineWith(text, '\0');
  if (nulLine !== undefined) return { line: nulLine, what: `the file ${NUL_BYTES.what}` };
  const isOneLine = text.includes('\r') && !text.includes('\n');
  return isOneLine ? { line: 1, what: 'the file uses CR-only line endings' } : undefined;
}

/** Parses one line. Returns false if the line breaks the nesting of sections. */
function readLine(open: OpenSection[], raw: string, line: number, found: ConfFindings): boolean {
  const text = raw.replace(/\r$/, '').replace(/^[ \t\u00a0]+|[ \t\u00a0]+$/g, '');
  if (text === '' || text.startsWith('#')) return true;
  if (raw.length > LINE_BYTES_MAX / 4 && new TextEncoder().encode(raw).length > LINE_BYTES_MAX) {
    const what = `the line is longer than ${LINE_BYTES_MAX} bytes`;
    addFault(found, { line, key: '' }, what, 'shorten it');
    return true;
  }
  if (text.includes('\uFFFD'))
    addFault(found, { line, key: '', value: shown(text) }, INVALID_BYTES.what, INVALID_BYTES.fix);
  if (text.includes('{')) return openSection(open, text, line, found);
  if (text.includes(':')) return readEntry(open, text, line, found);
  if (text.includes('}')) return closeSection(open, text, line, found);
  const what = 'is not "section {", "key: value" or "}"';
  const hint = /^[\w.]+\s/.test(text) ? 'add a colon after the key' : 'correct or remove the line';
  addFault(found, { line, key: '', value: shown(text) }, what, hint);
  return true;
}

function openSection(
  open: OpenSection[],
  text: string,
  line: number,
  found: ConfFindings,
): boolean {
  const brace = text.indexOf('{');
  const name = text.slice(0, brace).trim();
  const rest = text.slice(brace + 1).trim();
  const place = { line, key: '', value: shown(text) };
  if (name.includes(':')) {
    addFault(found, place, 'has a brace in a value', 'check for an unexpanded shell variable');
    return true;
  }
  if (name === '') {
    addFault(found, place, 'has no section name before the opening brace', 'add the section name');
  }
  if (rest !== '') {
    const what = 'has text after the opening brace';
    addFault(found, place, what, 'move the text to its own line');
  }
  const section: OpenSection = { name, line, end: line, entries: [], sections: [] };
  if (open.length > DEPTH_MAX) {
    addFault(
      found,
      place,
      `is nested more than ${DEPTH_MAX} sections deep`,
      'close the preceding sections',
    );
    return false;
  }
  open.at(-1)?.sections.push(section);
  open.push(section);
  return name !== '' && rest === '';
}

function readEntry(open: OpenSection[], text: string, line: number, found: ConfFindings): boolean {
  const colon = text.indexOf(':');
  const key = text.slice(0, colon).trim();
  const value = text.slice(colon + 1).trim();
  if (key === '') {
    addFault(
      found,
      { line, key: '', value: shown(text) },
      'has no key before the colon',
      'add the key',
    );
    return true;
  }
  if (PASTED_CHARACTERS.test(value)) {
    const what = 'contains special characters that will become part of the value';
    addWarning(
      found,
      { line, key, value: shown(text) },
      what,
      'retype the value if these characters are unintended',
    );
  }
  open.at(-1)?.entries.push({ key, value, line });
  return true;
}

function closeSection(
  open: OpenSection[],
  text: string,
  line: number,
  found: ConfFindings,
): boolean {
  if (text !== '}') {
    const what = 'has text on the same line as the closing brace';
    const place = { line, key: '', value: shown(text) };
    addFault(found, place, what, 'put the brace on its own line');
  }
  if (open.length === 1) {
    const what = 'unmatched closing brace';
    addFault(found, { line, key: '' }, what, 'remove it, or add the missing "section {" above');
    return false;
  }
  const closed = open.pop();
  if (closed !== undefined) closed.end = line;
  return true;
}

/** Returns a line in a form that is safe to show in a message. A line that contains the secret key is masked. */
function shown(text: string): string {
  return /^key\b/.test(text) ? 'key: (hidden)' : text.slice(0, 80);
}
