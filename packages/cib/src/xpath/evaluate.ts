/** Evaluates an XPath expression on a document. */
import { fail, ok, type Result } from '@holdfast/base';
import { spendSteps } from '../work-budget.ts';
import { xpathNodesOnAxis, passesXPathNodeTest } from './axes.ts';
import { chargeXPathText, type XmlDocument } from './document.ts';
import type { XPathBinaryOperator, XPathExpression, XPathStep } from './expression.ts';
import { type XPathCallContext, XPATH_FUNCTIONS } from './functions.ts';
import {
  compareXPathValues,
  isXPathNodeSet,
  xpathValueToBoolean,
  xpathValueToNumber,
  type XPathValue,
} from './values.ts';

class Refused extends Error {}

/** Evaluates `expression` at the root of the document. Returns its value or an error message. */
export function evaluateXPath(
  document: XmlDocument,
  expression: XPathExpression,
): Result<XPathValue, string> {
  try {
    return ok(valueOf({ document, node: 0, position: 1, size: 1 }, expression));
  } catch (cause) {
    if (cause instanceof Refused) return fail(cause.message);
    throw cause;
  }
}

function valueOf(context: XPathCallContext, expression: XPathExpression): XPathValue {
  spendSteps(context.document.budget, 1);
  switch (expression.kind) {
    case 'number':
      return expression.value;
    case 'string':
      return chargeXPathText(context.document, expression.value);
    case 'negate':
      return -xpathValueToNumber(context.document, valueOf(context, expression.of));
    case 'binary':
      return binary(context, expression);
    case 'call':
      return call(context, expression);
    case 'filter':
      return expression.predicates.reduce<readonly number[]>(
        (nodes, predicate) => filter(context.document, nodes, predicate),
        nodesOf(context, expression.of),
      );
    case 'path': {
      const { from, steps } = expression;
      const start = typeof from === 'object' ? nodesOf(context, from) : undefined;
      const own = from === 'root' ? [0] : [context.node];
      return steps.reduce((nodes, step) => take(context.document, nodes, step), start ?? own);
    }
  }
}

function nodesOf(context: XPathCallContext, expression: XPathExpression): readonly number[] {
  const value = valueOf(context, expression);
  if (!isXPathNodeSet(value))
    throw new Refused('a path step or "|" can be applied only to elements or attributes');
  return value;
}

function inOrder(nodes: readonly number[]): readonly number[] {
  return [...new Set(nodes)].sort((a, b) => a - b);
}

function take(document: XmlDocument, from: readonly number[], step: XPathStep): readonly number[] {
  const { axis, test, predicates } = step;
  const found: number[] = [];
  spendSteps(document.budget, (1 + from.length) * (1 + predicates.length));
  for (const each of from) {
    const onAxis = xpathNodesOnAxis(document, each, axis);
    let nodes = onAxis.filter((node) => passesXPathNodeTest(document, node, axis, test));
    for (const predicate of predicates) nodes = filter(document, nodes, predicate);
    for (const node of nodes) found.push(node);
  }
  return inOrder(found);
}

/** Filters nodes with a predicate. A numeric predicate selects a position. */
function filter(
  document: XmlDocument,
  nodes: readonly number[],
  predicate: XPathExpression,
): number[] {
  spendSteps(document.budget, 1);
  return nodes.filter((node, index) => {
    const position = index + 1;
    const value = valueOf({ document, node, position, size: nodes.length }, predicate);
    return typeof value === 'number' ? value === position : xpathValueToBoolean(value);
  });
}

function call(
  context: XPathCallContext,
  expression: XPathExpression & { readonly kind: 'call' },
): XPathValue {
  const { name, values } = expression;
  const found = XPATH_FUNCTIONS.get(name);
  if (found === undefined) throw new Refused(`unknown function ${name}()`);
  if (values.length < found.least || values.length > found.most) {
    throw new Refused(`${name}() does not take ${values.length} arguments`);
  }
  return found.call(context, ...values.map((value) => valueOf(context, value)));
}

type Binary = XPathExpression & { readonly kind: 'binary' };

function binary(context: XPathCallContext, { operator, left, right }: Binary): XPathValue {
  switch (operator) {
    case 'or':
      return (
        xpathValueToBoolean(valueOf(context, left)) || xpathValueToBoolean(valueOf(context, right))
      );
    case 'and':
      return (
        xpathValueToBoolean(valueOf(context, left)) && xpathValueToBoolean(valueOf(context, right))
      );
    case '|':
      return union(context, left, right);
    case '+':
    case '-':
    case '*':
    case 'div':
    case 'mod':
      return calculate(
        operator,
        xpathValueToNumber(context.document, valueOf(context, left)),
        xpathValueToNumber(context.document, valueOf(context, right)),
      );
    case '=':
    case '!=':
    case '<':
    case '<=':
    case '>':
    case '>=':
      return compareXPathValues(
        context.document,
        operator,
        valueOf(context, left),
        valueOf(context, right),
      );
  }
}

function union(
  context: XPathCallContext,
  left: XPathExpression,
  right: XPathExpression,
): readonly number[] {
  const nodes = [...nodesOf(context, left), ...nodesOf(context, right)];
  spendSteps(context.document.budget, nodes.length);
  return inOrder(nodes);
}

type Arithmetic = Extract<XPathBinaryOperator, '+' | '-' | '*' | 'div' | 'mod'>;

function calculate(operator: Arithmetic, left: number, right: number): number {
  switch (operator) {
    case '+':
      return left + right;
    case '-':
      return left - right;
    case '*':
      return left * right;
    case 'div':
      return left / right;
    case 'mod':
      return left % right;
  }
}
