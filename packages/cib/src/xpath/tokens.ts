/** The tokenizer for XPath expressions. */
import { fail, ok, type Result } from '@holdfast/base';

export type XPathToken = {
  readonly kind: 'number' | 'string' | 'name' | 'operator' | 'symbol' | 'end';
  readonly text: string;
  /** The token's zero-based offset in the expression. */
  readonly at: number;
};

export type XPathFault = { readonly at: number; readonly what: string };

const WORD =
  /\s*(?:(?<number>\d+(?:\.\d*)?|\.\d+)|"(?<double>[^"]*)"|'(?<single>[^']*)'|(?<symbol>::|\/\/|\.\.|!=|<=|>=|[/|+\-*=<>()[\]@,.])|(?<name>[\p{L}_][\p{L}\p{N}_.-]*))/uy;

const WORD_OPERATORS: ReadonlySet<string> = new Set(['and', 'or', 'div', 'mod']);
const SYMBOL_OPERATORS: ReadonlySet<string> = new Set([
  ...['|', '+', '-', '=', '!=', '<', '<=', '>', '>='],
]);
/** After one of these tokens, `*` and `and` are names instead of operators. */
const OPENERS: ReadonlySet<string> = new Set(['@', '::', '(', '[', ',', '/', '//']);

export function readXPathTokens(text: string): Result<readonly XPathToken[], XPathFault> {
  const tokens: XPathToken[] = [];
  let at = 0;
  while (text.slice(at).trim() !== '') {
    WORD.lastIndex = at;
    const groups = WORD.exec(text)?.groups;
    if (groups === undefined) return fail({ at, what: `syntax error at "${text.slice(at)}"` });
    tokens.push({ ...tokenOf(groups, tokens.at(-1)), at });
    at = WORD.lastIndex;
  }
  tokens.push({ kind: 'end', text: 'the end', at });
  return ok(tokens);
}

function tokenOf(
  groups: Readonly<Record<string, string | undefined>>,
  before: XPathToken | undefined,
): Omit<XPathToken, 'at'> {
  const { number, symbol, name } = groups;
  if (number !== undefined) return { kind: 'number', text: number };
  const quoted = groups['double'] ?? groups['single'];
  if (quoted !== undefined) return { kind: 'string', text: quoted };
  const text = name ?? symbol ?? '';
  if (isOperator(text, before)) return { kind: 'operator', text };
  return { kind: name === undefined ? 'symbol' : 'name', text };
}

function isOperator(text: string, before: XPathToken | undefined): boolean {
  if (SYMBOL_OPERATORS.has(text)) return true;
  if (text !== '*' && !WORD_OPERATORS.has(text)) return false;
  return before !== undefined && before.kind !== 'operator' && !OPENERS.has(before.text);
}
