/** Computes the diff of two CIBs in format 2, which `crm_diff` writes and `cibadmin --patch` reads. */
import { ownValue } from '@holdfast/base';
import { newXmlElement } from '../xml/walk.ts';
import { readCibVersion } from '../model/version.ts';
import type { XmlElement, XmlNode } from '../xml/xml.ts';
import { pathStepOf } from './places.ts';

/** Returns the diff, or undefined if the CIBs are identical. Text between elements is ignored. */
export function writeCibDiff(
  before: XmlElement,
  after: XmlElement,
  { withVersion }: { readonly withVersion: boolean },
): XmlElement | undefined {
  const [from, to] = withVersion ? [before, after] : [before, withVersionOf(after, before)];
  const root = { path: pathStepOf(from), before: from, after: to };
  const changes: XmlElement[] = [];
  compare(changes, root);
  const all = [...deletionsIn(root), ...changes];
  if (all.length === 0) return undefined;
  const version = newXmlElement('version', {}, [
    newXmlElement('source', versionAttributes(before)),
    newXmlElement('target', versionAttributes(after)),
  ]);
  return newXmlElement('diff', { format: '2' }, withVersion ? [version, ...all] : all);
}

function versionAttributes(cib: XmlElement): Readonly<Record<string, string>> {
  const { adminEpoch, epoch, numUpdates } = readCibVersion(cib);
  return {
    admin_epoch: String(adminEpoch),
    epoch: String(epoch),
    num_updates: String(numUpdates),
  };
}

const VERSION = ['admin_epoch', 'epoch', 'num_updates'];

function withVersionOf(cib: XmlElement, other: XmlElement): XmlElement {
  const attributes = { ...cib.attributes };
  for (const name of VERSION) {
    const value = other.attributes[name];
    if (value === undefined) Reflect.deleteProperty(attributes, name);
    else attributes[name] = value;
  }
  return { ...cib, attributes };
}

type Pair = { readonly path: string; readonly before: XmlElement; readonly after: XmlElement };

function change(
  operation: string,
  path: string,
  more: { readonly position?: number; readonly children?: readonly XmlNode[] } = {},
): XmlElement {
  const position = more.position === undefined ? {} : { position: String(more.position) };
  return newXmlElement('change', { operation, path, ...position }, more.children);
}

/** Returns the deletions in the document order of the old tree. */
function deletionsIn({ path, before, after }: Pair): readonly XmlElement[] {
  const successors = new Map(
    [...pairChildren(before, after)].map(([child, partner]) => [partner, child]),
  );
  return before.children.flatMap((child, position) => {
    const successor = successors.get(child);
    if (child.kind === 'element' && successor?.kind === 'element') {
      return deletionsIn({ path: path + pathStepOf(child), before: child, after: successor });
    }
    if (child.kind === 'text' || successor !== undefined) return [];
    return child.kind === 'comment'
      ? [change('delete', `${path}/comment`, { position })]
      : [change('delete', path + pathStepOf(child))];
  });
}

function compare(changes: XmlElement[], { path, before, after }: Pair): void {
  compareAttributes(changes, { path, before, after });
  const partners = pairChildren(before, after);
  const moved = movedChildren(before, after, partners);
  after.children.forEach((child, position) => {
    if (child.kind === 'text') return;
    const partner = partners.get(child);
    if (partner === undefined) {
      changes.push(change('create', path, { position, children: [child] }));
      return;
    }
    const step = child.kind === 'element' ? pathStepOf(child) : '/comment';
    if (partner.kind === 'element' && child.kind === 'element') {
      compare(changes, { path: path + step, before: partner, after: child });
    }
    if (moved.has(child)) changes.push(change('move', path + step, { position }));
  });
}

/**
 * Maps each child of `after` to its counterpart in `before`, which is an element with the same name and ID, or an
 * identical comment.
 */
function pairChildren(before: XmlElement, after: XmlElement): ReadonlyMap<XmlNode, XmlNode> {
  const left = new Map<string, XmlNode>();
  for (const child of before.children) {
    if (!left.has(keyOf(child))) left.set(keyOf(child), child);
  }
  const partners = new Map<XmlNode, XmlNode>();
  for (const child of after.children) {
    const partner = left.get(keyOf(child));
    if (partner === undefined) continue;
    partners.set(child, partner);
    left.delete(keyOf(child));
  }
  return partners;
}

function keyOf(node: XmlNode): string {
  return node.kind === 'element' ? pathStepOf(node) : `${node.kind} ${node.text}`;
}

/**
 * Returns the children of `after` that must be moved. They are chosen in the same way as in `crm_diff`, to keep the
 * number of moves small.
 *
 * Children are visited in the old order, and a child is moved if its number of preceding siblings has changed. A child
 * that moves toward the end is no longer counted in the new order, and one that moves toward the front is no longer
 * counted in the old order.
 */
function movedChildren(
  before: XmlElement,
  after: XmlElement,
  partners: ReadonlyMap<XmlNode, XmlNode>,
): ReadonlySet<XmlNode> {
  const inNewOrder = after.children.filter((child) => partners.has(child));
  const places = new Map(inNewOrder.map((child, index) => [partners.get(child), index]));
  const newPlaces = before.children.flatMap((child) => places.get(child) ?? []);
  const moved = new Set<XmlNode>();
  if (newPlaces.every((place, index) => place === index)) return moved;
  const oldCounts = newPlaces.map(() => 1);
  const newCounts = newPlaces.map(() => 1);
  newPlaces.forEach((newPlace, oldPlace) => {
    const [was, is] = [sumBefore(oldCounts, oldPlace), sumBefore(newCounts, newPlace)];
    if (was === is) return;
    if (was < is) newCounts[newPlace] = 0;
    else oldCounts[oldPlace] = 0;
    const child = inNewOrder[newPlace];
    if (child !== undefined) moved.add(child);
  });
  return moved;
}

function sumBefore(counts: readonly number[], end: number): number {
  let sum = 0;
  for (let at = 0; at < end; at += 1) sum += counts[at] ?? 0;
  return sum;
}

function compareAttributes(changes: XmlElement[], { path, before, after }: Pair): void {
  const set = Object.entries(after.attributes)
    .filter(([name, value]) => before.attributes[name] !== value)
    .map(([name, value]) => newXmlElement('change-attr', { name, operation: 'set', value }));
  const unset = Object.keys(before.attributes)
    .filter((name) => ownValue(after.attributes, name) === undefined)
    .map((name) => newXmlElement('change-attr', { name, operation: 'unset' }));
  if (set.length + unset.length === 0) return;
  const result = newXmlElement('change-result', {}, [newXmlElement(after.name, after.attributes)]);
  const list = newXmlElement('change-list', {}, [...set, ...unset]);
  changes.push(change('modify', path, { children: [list, result] }));
}
