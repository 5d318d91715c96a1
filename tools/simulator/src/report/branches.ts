/**
 * Finds the branches and the log events in compiled code. V8 reports neither the blocks of a function that was never
 * called nor blocks with the same count as their parent. c8 takes its list of branches from those reports, so
 * it would count code that never runs as one branch or none, however many it has.
 */
import type { Profiler } from 'node:inspector';
import { type AnyNode, parse } from 'acorn';
import { full } from 'acorn-walk';

export type CodeOutline = {
  /** The offsets at which the branches start, in ascending order. Invariant failures are left out. */
  readonly branches: readonly number[];
  /** The string literals that follow a severity in the arguments of a call, by offset. */
  readonly events: ReadonlyMap<number, string>;
};

const JUMPS = ['ReturnStatement', 'ThrowStatement', 'BreakStatement', 'ContinueStatement'];
const SEVERITIES = ['debug', 'info', 'notice', 'warning', 'error', 'critical'];

export function outlineCode(code: string): CodeOutline {
  const branches = new Set<number>();
  const events = new Map<number, string>();
  const failures: AnyNode[] = [];
  full(parse(code, { ecmaVersion: 'latest', sourceType: 'module' }), (node) => {
    for (const branch of branchesOf(node)) if (branch) branches.add(firstStatement(branch).start);
    if (isInvariantFailure(node)) failures.push(node);
    if (node.type !== 'CallExpression') return;
    const values = node.arguments.map(literalsOf);
    const index = values.findIndex((texts) => texts.some(([, text]) => SEVERITIES.includes(text)));
    if (index >= 0) for (const [offset, text] of values[index + 1] ?? []) events.set(offset, text);
  });
  const isCounted = (offset: number): boolean =>
    !failures.some(({ start, end }) => start <= offset && offset < end);
  return { branches: [...branches].filter(isCounted).sort((a, b) => a - b), events };
}

/** Recognizes a call of `assertNever`, a new `InvariantError`, and a statement that consists of either. */
function isInvariantFailure(node: AnyNode | null | undefined): boolean {
  if (node?.type === 'ThrowStatement' || node?.type === 'ReturnStatement')
    return isInvariantFailure(node.argument);
  if (node?.type === 'ExpressionStatement') return isInvariantFailure(node.expression);
  return (
    (node?.type === 'CallExpression' || node?.type === 'NewExpression') &&
    node.callee.type === 'Identifier' &&
    ['assertNever', 'InvariantError'].includes(node.callee.name)
  );
}

/** Returns the offsets that V8 has not executed. V8 lists an enclosing range before the ranges within it. */
export function unexecuted(
  offsets: readonly number[],
  functions: readonly Profiler.FunctionCoverage[],
): readonly number[] {
  const isExecuted = new Uint8Array(Math.max(0, ...offsets) + 1);
  for (const { ranges } of functions)
    for (const { startOffset, endOffset, count } of ranges)
      isExecuted.fill(Math.min(count, 1), startOffset, endOffset);
  return offsets.filter((offset) => isExecuted[offset] === 0);
}

/** Returns the parts of a node that run only under a condition. */
function branchesOf(node: AnyNode): readonly (AnyNode | null | undefined)[] {
  if (node.type === 'IfStatement' || node.type === 'ConditionalExpression')
    return [node.consequent, node.alternate];
  if (node.type === 'LogicalExpression') return [node.right];
  if (node.type === 'SwitchStatement') return node.cases.map(({ consequent }) => consequent[0]);
  if (node.type === 'BlockStatement')
    return node.body.filter((_, index) => isEarlyExit(node.body[index - 1]));
  // The remaining nodes with a single body are functions, loops and catch clauses.
  return /Function|^(For|While|Catch)/.test(node.type) &&
    'body' in node &&
    !Array.isArray(node.body)
    ? [node.body]
    : [];
}

function isEarlyExit(node: AnyNode | undefined): boolean {
  if (node?.type !== 'IfStatement') return false;
  const { consequent } = node;
  const last = consequent.type === 'BlockStatement' ? consequent.body.at(-1) : consequent;
  return last !== undefined && JUMPS.includes(last.type);
}

function firstStatement(node: AnyNode): AnyNode {
  const first = node.type === 'BlockStatement' ? node.body[0] : undefined;
  return first === undefined || first.type === 'FunctionDeclaration' ? node : firstStatement(first);
}

function literalsOf(node: AnyNode): readonly (readonly [offset: number, text: string])[] {
  if (node.type === 'ConditionalExpression')
    return [node.consequent, node.alternate].flatMap(literalsOf);
  return node.type === 'Literal' && typeof node.value === 'string'
    ? [[node.start, node.value]]
    : [];
}
