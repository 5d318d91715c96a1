/**
 * Checks that a tree can be written as XML and read back. A tree that was received as data may contain text that XML
 * cannot represent.
 */
import { isXmlName } from '@holdfast/base';
import type { CibFault } from '../fault.ts';
import { verifyObjectsOnce } from './once.ts';
import { INVALID_XML_CHARACTERS } from '../xml/format.ts';
import type { XmlElement } from '../xml/xml.ts';

export function verifyXmlText(root: XmlElement): readonly CibFault[] {
  return textFaultsIn(root, undefined);
}

const textFaultsIn = verifyObjectsOnce((element, around): readonly CibFault[] => {
  const faults: CibFault[] = [];
  const id = element.attributes['id'] ?? around;
  const add = (attribute: string, value: string, what: string): void => {
    const place = id ?? element.name;
    faults.push({ severity: 'error', element: place, attribute, value, what });
  };
  if (!isXmlName(element.name)) add('', '', `<${element.name}> is not a valid element name`);
  for (const [name, value] of Object.entries(element.attributes)) {
    if (!isXmlName(name)) add(name, value, `is not a valid attribute name in <${element.name}>`);
    if (value.search(INVALID_XML_CHARACTERS) >= 0)
      add(name, value, 'contains characters that are not allowed in XML');
  }
  for (const child of element.children) {
    if (child.kind === 'element') {
      faults.push(...textFaultsIn(child, id));
      continue;
    }
    if (child.text.search(INVALID_XML_CHARACTERS) >= 0)
      add('', '', 'contains characters that are not allowed in XML');
    if (child.kind === 'comment' && /--|-$/.test(child.text))
      add('', '', 'a comment must not contain --');
  }
  return faults;
});
