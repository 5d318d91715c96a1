/** Flattens a tree into a list in document order, so that node sets can be sorted lists of indexes. */
import { spendSteps, type WorkBudget } from '../work-budget.ts';
import type { XmlElement, XmlNode } from '../xml/xml.ts';

export type DocumentNode = {
  readonly kind: 'root' | 'element' | 'attribute' | 'text' | 'comment';
  readonly name: string;
  /** The value of an attribute, text or comment node. */
  readonly value: string;
  /** The index of the parent, or -1 if there is none. */
  readonly parent: number;
  /** The node's position among its parent's children. */
  readonly place: number;
  /** The index of the first node after this node's subtree. */
  end: number;
};

/** The nodes of a tree, and the budget of the expression that is evaluated on them. */
export type XmlDocument = { readonly nodes: readonly DocumentNode[]; readonly budget: WorkBudget };

const CHARACTERS_PER_STEP = 4;

/** Charges the cost of processing `text` to the document's budget, and returns `text`. */
export function chargeXPathText({ budget }: XmlDocument, text: string): string {
  spendSteps(budget, 1 + Math.floor(text.length / CHARACTERS_PER_STEP));
  return text;
}

/** Flattens a tree. Node 0 is the document root above `element`, and attributes come before children. */
export function documentNodesOf(element: XmlElement): readonly DocumentNode[] {
  const nodes: DocumentNode[] = [];
  const root = { kind: 'root', name: '', value: '', parent: -1, place: 0, end: 0 } as const;
  nodes.push({ ...root });
  addNode(nodes, element, 0, 0);
  closeNode(nodes, 0);
  return nodes;
}

function addNode(nodes: DocumentNode[], node: XmlNode, parent: number, place: number): void {
  const own = nodes.length;
  if (node.kind !== 'element') {
    nodes.push({ kind: node.kind, name: '', value: node.text, parent, place, end: own + 1 });
    return;
  }
  nodes.push({ kind: 'element', name: node.name, value: '', parent, place, end: 0 });
  for (const [name, value] of Object.entries(node.attributes)) {
    const end = nodes.length + 1;
    nodes.push({ kind: 'attribute', name, value, parent: own, place: -1, end });
  }
  node.children.forEach((child, index) => {
    addNode(nodes, child, own, index);
  });
  closeNode(nodes, own);
}

function closeNode(nodes: DocumentNode[], at: number): void {
  const node = nodes[at];
  if (node !== undefined) node.end = nodes.length;
}

/** Returns the string value of a node: the text in an element, or the value of an attribute. */
export function xpathStringValue(document: XmlDocument, at: number): string {
  const node = document.nodes[at];
  if (node === undefined) return '';
  if (node.kind !== 'root' && node.kind !== 'element') return chargeXPathText(document, node.value);
  spendSteps(document.budget, node.end - at);
  let text = '';
  for (let below = at + 1; below < node.end; below += 1) {
    const each = document.nodes[below];
    if (each?.kind === 'text') text += chargeXPathText(document, each.value);
  }
  return text;
}
