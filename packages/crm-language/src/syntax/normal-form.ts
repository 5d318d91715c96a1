/** Computes a canonical text for an object's meaning, omitting IDs that can be regenerated. */
import { newXmlElement, parseBoolean, type XmlElement } from '@holdfast/cib';
import type { ParsedCrmObject } from './parsed.ts';
import { isCrmResourceElement } from './resource-elements.ts';

/** Elements whose ID is significant because it is either a reference or the element's only content. */
const ID_MATTERS = /^(resource_ref|obj_ref|role|role_ref)$/;

/** Returns the normal form. Two elements with the same normal form are equivalent. */
export function shellNormalForm(object: XmlElement): string {
  return write(object, true);
}

/** Returns the normal form of the object that a parsed command would create. */
export function parsedShellNormalForm(parsed: ParsedCrmObject): string | undefined {
  switch (parsed.kind) {
    case 'resource':
      return shellNormalForm({
        ...parsed.element,
        children: [
          ...parsed.element.children,
          ...parsed.members.map((id) => newXmlElement('primitive', { id })),
        ],
      });
    case 'topology':
      return shellNormalForm(
        newXmlElement(
          'fencing-topology',
          {},
          parsed.levels.map(({ target, index, devices }) =>
            newXmlElement('fencing-level', { ...target, index: String(index), devices }),
          ),
        ),
      );
    case 'constraint':
    case 'tag':
    case 'alert':
    case 'acl':
    case 'node':
    case 'set':
    case 'xml':
      return shellNormalForm(parsed.element);
    case 'op':
      return undefined;
  }
}

function write(object: XmlElement, isRoot: boolean): string {
  const attributes = Object.entries(withDefaults(object, isRoot))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => ` ${name}=${JSON.stringify(value)}`)
    .join('');
  const children = object.children.flatMap((child): readonly { name: string; text: string }[] => {
    if (child.kind !== 'element') return [];
    if (isRoot && isCrmResourceElement(child)) {
      return [{ name: '~member', text: `<member ${child.attributes['id'] ?? ''}>` }];
    }
    return [{ name: child.name, text: write(child, false) }];
  });
  // Blocks of the same kind keep their order. The order among different kinds is irrelevant, as is the order of
  // fencing levels, which have an explicit index.
  const keyOf = ({ name, text }: { name: string; text: string }): string =>
    name === 'fencing-level' ? text : name;
  const sorted = children.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : keyOf(a) > keyOf(b) ? 1 : 0));
  return `<${object.name}${attributes}>${sorted.map(({ text }) => text).join('')}</>`;
}

/** Attributes whose values the parser rewrites in the schema's spelling. */
const KEYWORD_VALUED =
  /(^|-)(role|action)$|^(symmetrical|loss-policy|resource-discovery|on-fail|requires)$/;

function respellKeywords(attributes: Record<string, string>): void {
  for (const [name, value] of Object.entries(attributes))
    if (KEYWORD_VALUED.test(name))
      attributes[name] = parseBoolean(value)?.toString() ?? value.toLowerCase();
}

/** Default attribute values, by element. Setting an attribute to its default is equivalent to omitting it. */
const UNSAID: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  rule: { 'boolean-op': 'and' },
  resource_set: { sequential: 'true', 'require-all': 'true' },
};

function leaveUnsaid(element: string, attributes: Record<string, string>): void {
  for (const [name, value] of Object.entries(UNSAID[element] ?? {})) {
    const text = attributes[name];
    const own = value === 'true' ? (parseBoolean(text)?.toString() ?? text) : text;
    if (own === undefined || own === value) Reflect.deleteProperty(attributes, name);
    else attributes[name] = own;
  }
}

function withDefaults(object: XmlElement, isRoot: boolean): Readonly<Record<string, string>> {
  const attributes = { ...object.attributes };
  const isNameless = !isRoot && !ID_MATTERS.test(object.name);
  const isOwnName = isRoot && object.name === 'node' && attributes['id'] === attributes['uname'];
  if (isNameless || isOwnName) delete attributes['id'];
  leaveUnsaid(object.name, attributes);
  respellKeywords(attributes);
  const isOneShot = object.name === 'op' && attributes['name']?.startsWith('monitor') === false;
  return isOneShot ? { interval: '0s', ...attributes } : attributes;
}
