/**
 * Tracks the IDs used in a draft. The IDs are needed for every object that is loaded, and a file may contain thousands
 * of objects, so they are collected once and passed from draft to draft.
 */
import {
  childElements,
  everyElement,
  firstChild,
  uniqueCibId,
  type XmlElement,
} from '@holdfast/cib';
import { isCrmResourceElement } from '../syntax/resource-elements.ts';
import { configurationOf } from './cib-objects.ts';

const idsByDraft = new WeakMap<XmlElement, Set<string>>();

/** Returns every ID in use in `cib`, so that generated IDs can avoid them. */
export function idsTakenInDraft(cib: XmlElement): ReadonlySet<string> {
  const known = idsByDraft.get(cib);
  if (known !== undefined) return known;
  const taken = new Set<string>();
  const configuration = configurationOf(cib);
  for (const element of configuration === undefined ? [] : everyElement(configuration)) {
    const id = uniqueCibId(element);
    if (id !== undefined) taken.add(id);
  }
  idsByDraft.set(cib, taken);
  return taken;
}

/** Removes the IDs of `cib` from the cache and returns them, so that the caller can update them for the next draft. */
export function takeDraftIds(cib: XmlElement): Set<string> {
  idsTakenInDraft(cib);
  const taken = idsByDraft.get(cib) ?? new Set<string>();
  idsByDraft.delete(cib);
  return taken;
}

/** Caches `taken` as the complete set of IDs in `next`. */
export function keepDraftIds(next: XmlElement, taken: Set<string>): void {
  idsByDraft.set(next, taken);
}

/** Returns the IDs of an object and its descendants, excluding nested resources. */
export function idsOfObject(object: XmlElement): readonly string[] {
  const id = uniqueCibId(object);
  const below = object.children.flatMap((child) =>
    child.kind !== 'element' || isCrmResourceElement(child) ? [] : idsOfObject(child),
  );
  return id === undefined ? below : [id, ...below];
}

/** Returns `stem` or, if that is taken, the first free ID in the sequence `stem-0`, `stem-1` and so on. */
export function freeDraftId(cib: XmlElement, stem: string): string {
  const taken = idsTakenInDraft(cib);
  if (!taken.has(stem)) return stem;
  let suffix = 0;
  while (taken.has(`${stem}-${suffix}`)) suffix += 1;
  return `${stem}-${suffix}`;
}

/**
 * Returns the ID of the `tag` set to which a value of `owner` should be added: an existing set without a rule, or
 * else a new ID that is free in `cib`.
 */
export function attributeSetId(cib: XmlElement, owner: XmlElement, tag: string): string {
  const existing = childElements(owner, tag).find((set) => firstChild(set, 'rule') === undefined);
  const { id = '', uname = id } = owner.attributes;
  return existing?.attributes['id'] ?? freeDraftId(cib, `${uname}-${tag}`);
}
