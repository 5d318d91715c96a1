/**
 * Reads a file of shell variable assignments, such as /etc/default/sbd, without running it. Quotes,
 * escapes, comments, continuation lines and earlier variables work as in the shell. As in systemd's
 * EnvironmentFile, an unquoted value may contain blanks and semicolons.
 */
import { fail, firstLineWith, INVALID_BYTES, NUL_BYTES, ok, type Result } from '@holdfast/base';

export type ShellAssignment = {
  readonly name: string;
  readonly value: string;
  readonly line: number;
};

export type ShellAssignments = {
  readonly assignments: readonly ShellAssignment[];
  /** Variables that are referenced in the value of a later assignment. */
  readonly referenced: ReadonlySet<string>;
};

export type ShellSyntaxError = { readonly line: number; readonly message: string };

/** Maximum length of the file, and of each value after expansion. */
const TEXT_LENGTH_MAX = 65_536;

const SKIPPED = /(?:[\s;]|#.*|export(?:[ \t]+\w+)+[ \t]*(?=$|[;#]))+/my;
const NAME = /(?:export[ \t]+)?([A-Za-z_]\w*)[ \t]*=/y;
/** The end of the line, a comment, or the next assignment on the same line. */
const VALUE_END = /[ \t;]*$|[ \t;]+(?=#)|[ \t;]+(?=(?:export[ \t]+)?[A-Z_]+=|export[ \t])/my;
const VARIABLE = /\$(?:([A-Za-z_]\w*)|\{([A-Za-z_]\w*)\})/y;

type Scanner = {
  readonly text: string;
  at: number;
  readonly variables: Map<string, string>;
  readonly referenced: Set<string>;
};

export function readShellAssignments(source: string): Result<ShellAssignments, ShellSyntaxError> {
  if (source.length > TEXT_LENGTH_MAX)
    return fail({ line: 1, message: `the file is longer than ${TEXT_LENGTH_MAX} characters` });
  const nulLine = firstLineWith(source, '\0');
  if (nulLine !== undefined)
    return fail({ line: nulLine, message: `the file ${NUL_BYTES.what}; ${NUL_BYTES.fix}` });
  const text = source.replace(/\r\n?/g, '\n');
  const scanner: Scanner = { text, at: 0, variables: new Map(), referenced: new Set() };
  const assignments: ShellAssignment[] = [];
  let line = 1;
  for (let counted = 0; ;) {
    take(scanner, SKIPPED);
    if (scanner.at >= text.length) return ok({ assignments, referenced: scanner.referenced });
    line += text.slice(counted, scanner.at).split('\n').length - 1;
    counted = scanner.at;
    const name = take(scanner, NAME)?.[1];
    if (name === undefined) {
      const [rest = ''] = text.slice(scanner.at, scanner.at + 200).split('\n');
      return fail({ line, message: `"${rest.trim()}" is not a setting; expected KEY=value` });
    }
    const value = readValue(scanner);
    if (!value.ok) return fail({ line, message: `${name}: ${value.fault}` });
    scanner.variables.set(name, value.value);
    assignments.push({ name, value: value.value, line });
  }
}

function take(scanner: Scanner, pattern: RegExp): RegExpExecArray | undefined {
  pattern.lastIndex = scanner.at;
  const found = pattern.exec(scanner.text) ?? undefined;
  scanner.at += found?.[0].length ?? 0;
  return found;
}

function readValue(scanner: Scanner): Result<string, string> {
  let value = '';
  while (take(scanner, VALUE_END) === undefined) {
    const part = readUnquotedPart(scanner);
    if (!part.ok) return part;
    value += part.value;
    if (value.length > TEXT_LENGTH_MAX) return fail('the value is too long');
  }
  return value.includes('\ufffd')
    ? fail(`the value ${INVALID_BYTES.what}; ${INVALID_BYTES.fix}`)
    : ok(value.trim());
}

function readUnquotedPart(scanner: Scanner): Result<string, string> {
  const plain = take(scanner, /[ \t;]+|[^\s;'"\\$`]+/y);
  if (plain !== undefined) return ok(plain[0]);
  const escaped = take(scanner, /\\([^]?)/y);
  if (escaped !== undefined) return ok(escaped[1] === '\n' ? '' : (escaped[1] ?? ''));
  const single = take(scanner, /'([^']*)'/y);
  if (single !== undefined) return ok(single[1] ?? '');
  if (take(scanner, /"/y) !== undefined) return readDoubleQuoted(scanner);
  if (take(scanner, /\s/y) !== undefined) return ok(' ');
  return scanner.text[scanner.at] === "'" ? fail("the closing ' is missing") : expand(scanner);
}

function readDoubleQuoted(scanner: Scanner): Result<string, string> {
  let value = '';
  while (take(scanner, /"/y) === undefined) {
    if (scanner.at >= scanner.text.length) return fail('the closing " is missing');
    if (value.length > TEXT_LENGTH_MAX) return fail('the value is too long');
    const literal = take(scanner, /\\\n|\\(["\\$`])|([^"\\$`]+|\\)/y);
    const part = literal === undefined ? expand(scanner) : ok(literal[1] ?? literal[2] ?? '');
    if (!part.ok) return part;
    value += part.value;
  }
  return ok(value);
}

function expand(scanner: Scanner): Result<string, string> {
  const found = take(scanner, VARIABLE);
  const name = found?.[1] ?? found?.[2];
  if (name === undefined)
    return fail('commands and shell expressions are not evaluated; use a literal value');
  const value = scanner.variables.get(name);
  scanner.referenced.add(name);
  return value === undefined
    ? fail(`$${name} is not set earlier in this file; use a literal value`)
    : ok(value);
}
