/** Parses an XPath expression into a syntax tree. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  XPATH_AXES,
  type XPathAxis,
  type XPathBinaryOperator,
  type XPathExpression,
  type XPathNodeTest,
  type XPathStep,
} from './expression.ts';
import { readXPathTokens, type XPathToken, type XPathFault } from './tokens.ts';

const DEPTH_MAX = 100;
const LENGTH_MAX = 32_768;
/** Maximum number of operators. It bounds the recursion depth, because operator chains are evaluated recursively. */
const OPERATORS_MAX = 1000;

type Reader = { readonly tokens: readonly XPathToken[]; next: number; depth: number };

class Refused extends Error {
  readonly at: number;
  constructor(at: number, what: string) {
    super(what);
    this.at = at;
  }
}

/** Binary operators by increasing precedence. Operators on the same level are left-associative. */
const LEVELS: readonly (readonly XPathBinaryOperator[])[] = [
  ['or'],
  ['and'],
  ['=', '!='],
  ['<', '<=', '>', '>='],
  ['+', '-'],
  ['*', 'div', 'mod'],
];

export function parseXPath(text: string): Result<XPathExpression, XPathFault> {
  if (text.length > LENGTH_MAX)
    return fail({
      at: LENGTH_MAX,
      what: `an expression may have at most ${LENGTH_MAX} characters`,
    });
  const tokens = readXPathTokens(text);
  if (!tokens.ok) return tokens;
  const surplus = tokens.value.filter(({ kind }) => kind === 'operator')[OPERATORS_MAX];
  if (surplus !== undefined)
    return fail({
      at: surplus.at,
      what: `an expression may have at most ${OPERATORS_MAX} operators`,
    });
  const reader: Reader = { tokens: tokens.value, next: 0, depth: 0 };
  try {
    const expression = readBinary(reader, 0);
    if (peek(reader).kind !== 'end') refuse(reader, 'the end');
    return ok(expression);
  } catch (cause) {
    if (!(cause instanceof Refused)) throw cause;
    return fail({ at: cause.at, what: cause.message });
  }
}

function peek(reader: Reader): XPathToken {
  const token = reader.tokens[reader.next] ?? reader.tokens.at(-1);
  if (token === undefined) throw new Error('a token list must end with an end token');
  return token;
}

function refuse(reader: Reader, expected: string): never {
  const { at, text } = peek(reader);
  throw new Refused(at, `expected ${expected}, found ${text}`);
}

/** Consumes the next token if it is this symbol or operator. */
function take(reader: Reader, text: string): boolean {
  const token = peek(reader);
  if (token.text !== text || (token.kind !== 'symbol' && token.kind !== 'operator')) return false;
  reader.next += 1;
  return true;
}

function expect(reader: Reader, text: string): void {
  if (!take(reader, text)) refuse(reader, text);
}

function readBinary(reader: Reader, level: number): XPathExpression {
  const operators = LEVELS[level];
  if (operators === undefined) return readUnary(reader);
  let left = readBinary(reader, level + 1);
  for (;;) {
    const operator = operators.find((each) => take(reader, each));
    if (operator === undefined) return left;
    left = { kind: 'binary', operator, left, right: readBinary(reader, level + 1) };
  }
}

function readUnary(reader: Reader): XPathExpression {
  reader.depth += 1;
  if (reader.depth > DEPTH_MAX) refuse(reader, `at most ${DEPTH_MAX} nested expressions`);
  const expression: XPathExpression = take(reader, '-')
    ? { kind: 'negate', of: readUnary(reader) }
    : readUnion(reader);
  reader.depth -= 1;
  return expression;
}

function readUnion(reader: Reader): XPathExpression {
  let left = readPath(reader);
  while (take(reader, '|')) {
    left = { kind: 'binary', operator: '|', left, right: readPath(reader) };
  }
  return left;
}

function readPath(reader: Reader): XPathExpression {
  if (beginsPrimary(reader)) {
    const primary = readPrimary(reader);
    const predicates = readPredicates(reader);
    const of: XPathExpression =
      predicates.length === 0 ? primary : { kind: 'filter', of: primary, predicates };
    const steps = readFurtherSteps(reader);
    return steps.length === 0 ? of : { kind: 'path', from: of, steps };
  }
  if (take(reader, '//')) {
    const steps = [ANYWHERE, readStep(reader), ...readFurtherSteps(reader)];
    return { kind: 'path', from: 'root', steps };
  }
  const from = take(reader, '/') ? 'root' : 'here';
  if (from === 'root' && !beginsStep(reader)) return { kind: 'path', from, steps: [] };
  return { kind: 'path', from, steps: [readStep(reader), ...readFurtherSteps(reader)] };
}

/** The step that `//` abbreviates. */
const ANYWHERE: XPathStep = {
  axis: 'descendant-or-self',
  test: { kind: 'type', type: 'node' },
  predicates: [],
};

function readFurtherSteps(reader: Reader): readonly XPathStep[] {
  const steps: XPathStep[] = [];
  for (;;) {
    if (take(reader, '//')) steps.push(ANYWHERE);
    else if (!take(reader, '/')) return steps;
    steps.push(readStep(reader));
  }
}

function beginsStep(reader: Reader): boolean {
  const { kind, text } = peek(reader);
  return kind === 'name' || (kind === 'symbol' && ['*', '@', '.', '..'].includes(text));
}

const NODE_TYPES: ReadonlySet<string> = new Set(['node', 'text', 'comment']);

function beginsPrimary(reader: Reader): boolean {
  const { kind, text } = peek(reader);
  if (kind === 'name') {
    return reader.tokens[reader.next + 1]?.text === '(' && !NODE_TYPES.has(text);
  }
  return kind === 'number' || kind === 'string' || (kind === 'symbol' && text === '(');
}

function readPrimary(reader: Reader): XPathExpression {
  const token = peek(reader);
  reader.next += 1;
  if (token.kind === 'number') return { kind: 'number', value: Number(token.text) };
  if (token.kind === 'string') return { kind: 'string', value: token.text };
  if (token.kind === 'symbol') {
    const inside = readBinary(reader, 0);
    expect(reader, ')');
    return inside;
  }
  expect(reader, '(');
  const values: XPathExpression[] = [];
  while (!take(reader, ')')) {
    if (values.length > 0) expect(reader, ',');
    values.push(readBinary(reader, 0));
  }
  return { kind: 'call', name: token.text, values };
}

function readPredicates(reader: Reader): readonly XPathExpression[] {
  const predicates: XPathExpression[] = [];
  while (take(reader, '[')) {
    predicates.push(readBinary(reader, 0));
    expect(reader, ']');
  }
  return predicates;
}

function readStep(reader: Reader): XPathStep {
  const everything: XPathNodeTest = { kind: 'type', type: 'node' };
  if (take(reader, '..')) return { axis: 'parent', test: everything, predicates: [] };
  if (take(reader, '.')) return { axis: 'self', test: everything, predicates: [] };
  const axis = readAxis(reader);
  const test = readNodeTest(reader);
  return { axis, test, predicates: readPredicates(reader) };
}

function readAxis(reader: Reader): XPathAxis {
  if (take(reader, '@')) return 'attribute';
  const { kind, text } = peek(reader);
  if (kind !== 'name' || reader.tokens[reader.next + 1]?.text !== '::') return 'child';
  if (!isAxis(text)) refuse(reader, 'an axis');
  reader.next += 2;
  return text;
}

function isAxis(text: string): text is XPathAxis {
  return XPATH_AXES.has(text);
}

function readNodeTest(reader: Reader): XPathNodeTest {
  if (take(reader, '*')) return { kind: 'any-name' };
  const { kind, text } = peek(reader);
  if (kind !== 'name') refuse(reader, 'the name of an element');
  reader.next += 1;
  if (!take(reader, '(')) return { kind: 'name', name: text };
  expect(reader, ')');
  if (text === 'node' || text === 'text' || text === 'comment') return { kind: 'type', type: text };
  return refuse(reader, 'node(), text() or comment()');
}
