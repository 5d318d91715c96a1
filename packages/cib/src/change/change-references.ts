/**
 * Checks ID references after concurrent changes.
 *
 * Two changes can each be valid but incompatible, for example if one removes a resource and the other adds an
 * ordering constraint for it. A change is verified before it is sent. If other changes were applied first, its IDs
 * are checked again.
 *
 * Every member runs this check at the same point in the message order. As in `apply-cib-change.ts`, the results must
 * therefore stay the same within a protocol version.
 */
import { uniqueCibId } from '../read/context.ts';
import { everyElement } from '../xml/walk.ts';
import type { XmlElement, XmlNode } from '../xml/xml.ts';
import type { CibChange } from './cib-change.ts';

/**
 * The attributes that refer to an object, keyed by element name. `id-ref` is a reference on any element.
 * `acl_permission` is omitted because it may refer to an object that does not exist.
 */
const REFERENCES: ReadonlyMap<string, readonly string[]> = new Map([
  ['fencing-level', ['devices']],
  ['obj_ref', ['id']],
  ['primitive', ['template']],
  ['resource_ref', ['id']],
  ['role', ['id']],
  ['rsc_colocation', ['rsc', 'with-rsc']],
  ['rsc_location', ['rsc']],
  ['rsc_order', ['first', 'then']],
  ['rsc_ticket', ['rsc']],
]);
const NONE: readonly string[] = [];

type Touched = {
  /** IDs in the form that `uniqueCibId` returns, because a remote node may have the same name as its resource. */
  readonly removed: Set<string>;
  readonly added: Set<string>;
  readonly mentioned: Set<string>;
};

/**
 * Checks `after`, the document with the change applied. Returns an error message, or undefined if its references are
 * valid.
 */
export function cibChangeReferenceFault(after: XmlElement, change: CibChange): string | undefined {
  const touched: Touched = { removed: new Set(), added: new Set(), mentioned: new Set() };
  collectChange(touched, '', change);
  for (const id of touched.added) touched.removed.delete(id);
  const { removed, added, mentioned } = touched;
  if (removed.size + added.size + mentioned.size === 0) return undefined;
  const known = new Set<string>();
  const missing = new Set(mentioned);
  for (const element of everyElement(after)) {
    const id = ownId(element);
    for (const each of referencesOf(element))
      if (removed.has(each)) return `${id ?? element.name} refers to ${each}`;
    if (id === undefined) continue;
    const unique = uniqueCibId(element) ?? id;
    if (added.has(unique) && known.has(unique)) return `the ID ${id} is already in use`;
    known.add(unique);
    missing.delete(id);
  }
  const [first] = missing;
  return first === undefined ? undefined : `${first} no longer exists`;
}

function collectChange(touched: Touched, name: string, change: CibChange): void {
  for (const [attribute, [, value]] of Object.entries(change.attributes ?? {}))
    if (attribute === 'id-ref' || REFERENCES.get(name)?.includes(attribute) === true)
      for (const id of idsIn(value ?? '')) touched.mentioned.add(id);
  for (const child of change.children ?? []) {
    if (child.kind === 'change')
      collectChange(touched, child.child.split(' ')[0] ?? '', child.change);
    else collectNode(touched, child.kind === 'add', child.node);
  }
}

function collectNode(touched: Touched, isAdded: boolean, node: XmlNode): void {
  if (node.kind !== 'element') return;
  for (const element of everyElement(node)) {
    const id = uniqueCibId(element);
    if (id !== undefined) (isAdded ? touched.added : touched.removed).add(id);
    if (isAdded) for (const each of referencesOf(element)) touched.mentioned.add(each);
  }
}

/** Returns the element's own ID, or undefined if it has none or its `id` refers to another object. */
function ownId(element: XmlElement): string | undefined {
  return uniqueCibId(element) === undefined ? undefined : element.attributes['id'];
}

function referencesOf({ name, attributes }: XmlElement): readonly string[] {
  const names = REFERENCES.get(name) ?? NONE;
  const shared = attributes['id-ref'];
  if (names === NONE) return shared === undefined ? NONE : [shared];
  return [...names, 'id-ref'].flatMap((each) => idsIn(attributes[each] ?? ''));
}

function idsIn(value: string): readonly string[] {
  return value.split(',').flatMap((each) => (each.trim() === '' ? [] : [each.trim()]));
}
