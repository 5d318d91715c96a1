/** Returns the nodes on an XPath axis, nearest first. */
import { spendSteps } from '../work-budget.ts';
import type { XmlDocument } from './document.ts';
import type { XPathAxis, XPathNodeTest } from './expression.ts';

export function xpathNodesOnAxis(
  document: XmlDocument,
  at: number,
  axis: XPathAxis,
): readonly number[] {
  const node = document.nodes[at];
  if (node === undefined) return [];
  switch (axis) {
    case 'self':
      return [at];
    case 'parent':
      return node.parent < 0 ? [] : [node.parent];
    case 'child':
      return childrenOf(document, at);
    case 'attribute':
      return attributesOf(document, at);
    case 'ancestor':
      return ancestorsOf(document, at);
    case 'ancestor-or-self':
      return [at, ...ancestorsOf(document, at)];
    case 'descendant':
      return between(document, at + 1, node.end);
    case 'descendant-or-self':
      return [at, ...between(document, at + 1, node.end)];
    case 'following':
      return between(document, node.end, document.nodes.length);
    case 'preceding': {
      const around = new Set(ancestorsOf(document, at));
      return between(document, 0, at)
        .filter((each) => !around.has(each))
        .reverse();
    }
    case 'following-sibling':
      return siblingsOf(document, at).filter((each) => each > at);
    case 'preceding-sibling':
      return siblingsOf(document, at)
        .filter((each) => each < at)
        .reverse();
  }
}

function between(document: XmlDocument, from: number, end: number): readonly number[] {
  spendSteps(document.budget, end - from);
  const found: number[] = [];
  for (let at = from; at < end; at += 1) {
    if (document.nodes[at]?.kind !== 'attribute') found.push(at);
  }
  return found;
}

function childrenOf(document: XmlDocument, parent: number): readonly number[] {
  const found: number[] = [];
  const end = document.nodes[parent]?.end ?? 0;
  for (let at = parent + 1; at < end; at = document.nodes[at]?.end ?? end) {
    spendSteps(document.budget, 1);
    if (document.nodes[at]?.kind !== 'attribute') found.push(at);
  }
  return found;
}

function attributesOf(document: XmlDocument, owner: number): readonly number[] {
  const found: number[] = [];
  for (let at = owner + 1; document.nodes[at]?.kind === 'attribute'; at += 1) {
    spendSteps(document.budget, 1);
    if (document.nodes[at]?.parent === owner) found.push(at);
  }
  return found;
}

function ancestorsOf(document: XmlDocument, from: number): readonly number[] {
  const found: number[] = [];
  for (
    let at = document.nodes[from]?.parent ?? -1;
    at >= 0;
    at = document.nodes[at]?.parent ?? -1
  ) {
    spendSteps(document.budget, 1);
    found.push(at);
  }
  return found;
}

function siblingsOf(document: XmlDocument, at: number): readonly number[] {
  const node = document.nodes[at];
  return node === undefined || node.kind === 'attribute' ? [] : childrenOf(document, node.parent);
}

/** Applies a node test. `axis` determines whether a name selects attributes or elements. */
export function passesXPathNodeTest(
  document: XmlDocument,
  at: number,
  axis: XPathAxis,
  test: XPathNodeTest,
): boolean {
  const node = document.nodes[at];
  if (node === undefined) return false;
  switch (test.kind) {
    case 'type':
      return test.type === 'node' || node.kind === test.type;
    case 'any-name':
      return node.kind === (axis === 'attribute' ? 'attribute' : 'element');
    case 'name':
      return (
        node.kind === (axis === 'attribute' ? 'attribute' : 'element') && node.name === test.name
      );
  }
}
