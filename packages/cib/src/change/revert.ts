/** Reverts one change of an element, and keeps the changes that others have made since. */
import { sameXml } from '../xml/walk.ts';
import type { XmlElement, XmlNode } from '../xml/xml.ts';

type Change = { readonly before: XmlElement; readonly after: XmlElement };

/** Elements that an edit creates as needed, so that another edit may have put its own values into them. */
const CONTAINERS = /^(meta_attributes|instance_attributes|utilization|operations)$/;

/** A value is restored only if it is still the one that the change has written. Children are matched by their IDs. */
export function revertXmlChange(current: XmlElement, change: Change): XmlElement {
  const { before, after } = change;
  if (sameXml(before, after)) return current;
  if (sameXml(current, after)) return before;
  const names = new Set([before, current].flatMap(({ attributes }) => Object.keys(attributes)));
  const attributes = [...names].flatMap((name): [string, string][] => {
    const isOwn = current.attributes[name] === after.attributes[name];
    const value = (isOwn ? before : current).attributes[name];
    return value === undefined ? [] : [[name, value]];
  });
  return {
    ...current,
    attributes: Object.fromEntries(attributes),
    children: revertChildren(current, change),
  };
}

function revertChildren(current: XmlElement, change: Change): readonly XmlNode[] {
  const [now, before, after] = [byKey(current), byKey(change.before), byKey(change.after)];
  const isReordered = [...before.keys()].join() !== [...after.keys()].join();
  const [leading, other] = isReordered ? [before, now] : [now, before];
  const keys = [...leading.keys()];
  let position = 0;
  for (const key of other.keys()) {
    if (!keys.includes(key)) keys.splice(position, 0, key);
    position = keys.indexOf(key) + 1;
  }
  return keys.flatMap((key) => revertChild(now.get(key), before.get(key), after.get(key)) ?? []);
}

function revertChild(
  current: XmlNode | undefined,
  before: XmlNode | undefined,
  after: XmlNode | undefined,
): XmlNode | undefined {
  if (after === undefined) return current ?? before;
  if (current?.kind !== 'element' || after.kind !== 'element') return before && current;
  return before?.kind === 'element'
    ? revertXmlChange(current, { before, after })
    : remainderOfAdded(current, after);
}

function remainderOfAdded(current: XmlElement, added: XmlElement): XmlElement | undefined {
  if (current.name === 'nvpair') return sameXml(current, added) ? undefined : current;
  if (!CONTAINERS.test(current.name)) return undefined;
  const children = revertChildren(current, { before: { ...added, children: [] }, after: added });
  return children.length === 0 ? undefined : { ...current, children };
}

function byKey({ children }: XmlElement): ReadonlyMap<string, XmlNode> {
  const found = new Map<string, XmlNode>();
  for (const child of children) {
    let key =
      child.kind === 'element' ? `${child.name} ${child.attributes['id'] ?? ''}` : child.text;
    while (found.has(key)) key += '+';
    found.set(key, child);
  }
  return found;
}
