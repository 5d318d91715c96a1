/** Serializes a tree with one tag per line and two spaces per level, as tools that read CIBs line by line expect. */
import type { XmlElement, XmlNode } from './xml.ts';

/** Matches control characters, unpaired surrogates, and the noncharacters U+FFFE and U+FFFF. */
export const INVALID_XML_CHARACTERS =
  /[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]|[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/g;

const ESCAPES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&apos;',
  '\n': '&#10;',
  '\r': '&#13;',
  '\t': '&#9;',
};

function escapeAttribute(text: string): string {
  return xmlTextOf(text).replace(/[&<>"'\n\r\t]/g, (found) => ESCAPES[found] ?? found);
}

/**
 * Escapes text content. Carriage returns are escaped because they would be read back as line feeds; other whitespace
 * is kept.
 */
function escapeText(text: string): string {
  return xmlTextOf(text).replace(/[&<>\r]/g, (found) => ESCAPES[found] ?? found);
}

/** Replaces characters that XML cannot represent with U+FFFD. An agent's message may contain any character. */
export function xmlTextOf(text: string): string {
  return text.replace(INVALID_XML_CHARACTERS, '\ufffd');
}

/** Returns the first character that XML cannot represent, or undefined if there is none. */
export function findNonXmlCharacter(text: string): string | undefined {
  const at = text.search(INVALID_XML_CHARACTERS);
  return at < 0 ? undefined : text.charAt(at);
}

/** Serializes an element, ending with a line feed. `indent` is in levels, not spaces. */
export function formatXml(element: XmlElement, indent = 0): string {
  const lines: string[] = [];
  write(element, indent, lines);
  return `${lines.join('\n')}\n`;
}

/**
 * Like `formatXml`, but for a whole `<cib>`. The text of each configuration object is cached, so an object is
 * formatted only once, no matter how often the rest of the CIB changes.
 */
export function formatCib(cib: XmlElement): string {
  if (isInline(cib)) return formatXml(cib);
  const lines = [`<${cib.name}${formatAttributes(cib)}>`];
  for (const child of cib.children)
    write(child, 1, lines, child.kind === 'element' && child.name === 'configuration');
  return `${lines.join('\n')}\n</${cib.name}>\n`;
}

/** The nesting depth of a resource or constraint in a `<cib>`. */
const OBJECT_DEPTH = 3;
const objectTexts = new WeakMap<XmlElement, string>();

function objectText(object: XmlElement): string {
  const known = objectTexts.get(object);
  if (known !== undefined) return known;
  const lines: string[] = [];
  write(object, OBJECT_DEPTH, lines);
  const text = lines.join('\n');
  objectTexts.set(object, text);
  return text;
}

/** Serializes an element on one line without whitespace between tags. Digests are computed from this form. */
export function formatXmlCompactly(element: XmlElement): string {
  return inline(element);
}

/** Appends a node's lines to `lines`. If `isKept` is true, the text of each object is cached. */
function write(node: XmlNode, depth: number, lines: string[], isKept = false): void {
  if (isKept && depth === OBJECT_DEPTH && node.kind === 'element') {
    lines.push(objectText(node));
    return;
  }
  const pad = '  '.repeat(depth);
  if (node.kind !== 'element' || isInline(node)) {
    lines.push(pad + inline(node));
    return;
  }
  lines.push(`${pad}<${node.name}${formatAttributes(node)}>`);
  for (const child of node.children) write(child, depth + 1, lines, isKept);
  lines.push(`${pad}</${node.name}>`);
}

/**
 * Returns whether an element is written on one line. If it contains text, whitespace is significant and none may be
 * added.
 */
function isInline(element: XmlElement): boolean {
  return element.children.length === 0 || element.children.some(({ kind }) => kind === 'text');
}

function inline(node: XmlNode): string {
  switch (node.kind) {
    case 'comment':
      return `<!--${node.text}-->`;
    case 'text':
      return escapeText(node.text);
    case 'element': {
      const start = `<${node.name}${formatAttributes(node)}`;
      if (node.children.length === 0) return `${start}/>`;
      return `${start}>${node.children.map(inline).join('')}</${node.name}>`;
    }
  }
}

function formatAttributes(element: XmlElement): string {
  return Object.entries(element.attributes)
    .map(([name, value]) => ` ${name}="${escapeAttribute(value)}"`)
    .join('');
}
