/** Selects elements and attributes of a tree with XPath. */
import { fail, ok, type Result } from '@holdfast/base';
import { withinBudget, type WorkBudget } from '../work-budget.ts';
import type { XmlElement } from '../xml/xml.ts';
import { type DocumentNode, documentNodesOf, type XmlDocument } from './document.ts';
import { evaluateXPath } from './evaluate.ts';
import { parseXPath } from './parse.ts';
import { isXPathNodeSet } from './values.ts';

/** The position of a node, as the child index at each level. The root has an empty position. */
export type XmlPlace = readonly number[];

export type XmlMatch = {
  /** The position of the element. For an attribute, text or comment, this is the containing element. */
  readonly place: XmlPlace;
  readonly kind: 'element' | 'attribute' | 'text' | 'comment';
  /** The name of the attribute or element. */
  readonly name: string;
};

export type XPathProblem = {
  readonly kind: 'not-an-xpath';
  readonly text: string;
  readonly what: string;
};

/** One expression may take this many steps, plus `STEPS_PER_NODE` for each node of the document. */
const STEPS_BASE = 1_000_000;
const STEPS_PER_NODE = 50;
/** The combined limit for all expressions of a selector, as a multiple of the limit for a single expression. */
const SHARED_FACTOR = 5;

export const XPATH_TOO_EXPENSIVE = `the expression is too expensive (limit: ${STEPS_BASE} steps plus ${STEPS_PER_NODE} per XML node); avoid "//" inside predicates`;

/** Evaluates several expressions on one tree, with both a per-expression limit and a combined limit. */
export type XmlSelector = { readonly nodes: readonly DocumentNode[]; readonly budget: WorkBudget };

export function newXmlSelector(root: XmlElement): XmlSelector {
  const nodes = documentNodesOf(root);
  return { nodes, budget: { stepsLeft: SHARED_FACTOR * stepLimit(nodes) } };
}

function stepLimit(nodes: readonly DocumentNode[]): number {
  return STEPS_BASE + STEPS_PER_NODE * nodes.length;
}

/** Returns the matches in document order. An expression that evaluates to a number or string is rejected. */
export function selectXml(
  root: XmlElement,
  text: string,
): Result<readonly XmlMatch[], XPathProblem> {
  return selectXmlWith(newXmlSelector(root), text);
}

export function selectXmlWith(
  { nodes, budget: shared }: XmlSelector,
  text: string,
): Result<readonly XmlMatch[], XPathProblem> {
  const refused = (what: string): Result<never, XPathProblem> =>
    fail({ kind: 'not-an-xpath', text, what });
  const expression = parseXPath(text);
  if (!expression.ok) {
    return refused(`character ${expression.fault.at + 1}: ${expression.fault.what}`);
  }
  const granted = Math.min(shared.stepsLeft, stepLimit(nodes));
  const document = { nodes, budget: { stepsLeft: granted } };
  const found = withinBudget(() => evaluateXPath(document, expression.value));
  shared.stepsLeft -= granted - document.budget.stepsLeft;
  if (found === undefined) return refused(XPATH_TOO_EXPENSIVE);
  if (!found.ok) return refused(found.fault);
  if (!isXPathNodeSet(found.value))
    return refused(`it evaluates to ${String(found.value)} instead of elements`);
  return ok(found.value.flatMap((at) => matchAt(document, at)));
}

function matchAt(document: XmlDocument, at: number): readonly XmlMatch[] {
  const node = document.nodes[at];
  if (node === undefined) return [];
  // The document root stands for the top-level element.
  if (node.kind === 'root') return [{ place: [], kind: 'element', name: '' }];
  const owner = node.kind === 'element' ? at : node.parent;
  return [{ place: placeOf(document, owner), kind: node.kind, name: node.name }];
}

function placeOf(document: XmlDocument, at: number): XmlPlace {
  const place: number[] = [];
  let node = document.nodes[at];
  // The top-level element is the only child of the document root and is not part of the position.
  while (node !== undefined && node.parent > 0) {
    place.unshift(node.place);
    node = document.nodes[node.parent];
  }
  return place;
}
