/**
 * A fast parser for plain XML, meaning ASCII with only tags, attributes, text and comments. It is several times
 * faster than the strict parser. Anything else, including every error, is left to the strict parser, which also
 * produces the error messages. Both parsers produce the same tree for the same document.
 */
import { appendItem } from '@holdfast/base';
import {
  decodeXmlEntities,
  type XmlTagPatterns,
  readXmlAttributes,
  skipXmlBlanks,
  skipXmlName,
  type XmlParserSource,
} from './plain-tag.ts';
import type { XmlElement, XmlNode } from './xml.ts';

const OTHER_CHARACTER = /[^\t\n\x20-\x7e]/;
const DECLARATION =
  /^<\?xml version="1\.0"(?: encoding="(?:UTF|utf)-8")?(?: standalone="(?:yes|no)")? ?\?>/;
type Open = {
  readonly kind: 'element';
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  children: readonly XmlNode[];
};

/** A shared empty list, because most elements have no children. */
const CHILDLESS: readonly XmlNode[] = [];

/**
 * Selects elements that are converted as soon as they end and are omitted from the tree, so that only the needed data
 * of a long list stays in memory. `into` receives the results in document order, keyed by parent element.
 */
export type XmlExtract<Item> = {
  readonly name: string;
  readonly inside: string;
  readonly read: (element: XmlElement) => Item;
  readonly into: Map<XmlElement, readonly Item[]>;
};

type Reading = {
  readonly source: XmlParserSource;
  readonly extract: XmlExtract<unknown> | undefined;
  readonly depthMax: number;
  readonly open: Open[];
  readonly patterns: XmlTagPatterns;
  /** Maps each element name to the name of the element that most recently followed it. */
  readonly next: Map<string, string>;
  /** The name of the most recently started element. */
  element: string;
  at: number;
  root: XmlElement | undefined;
};

/** Returns the tree, or undefined if the document is not plain XML, not well-formed, or too deeply nested. */
export function parsePlainXml(
  text: string,
  depthMax: number,
  extract?: XmlExtract<unknown>,
): XmlElement | undefined {
  const source = sourceOf(text);
  if (source === undefined) return undefined;
  const at = DECLARATION.exec(text)?.[0].length ?? 0;
  const reading: Reading = {
    source,
    extract,
    depthMax,
    open: [],
    patterns: new Map(),
    next: new Map(),
    element: '',
    at,
    root: undefined,
  };
  while (reading.at < text.length) if (!readPiece(reading)) return undefined;
  return reading.open.length === 0 ? reading.root : undefined;
}

/** Returns the parser source, or undefined if the text is not entirely ASCII. */
function sourceOf(text: string): XmlParserSource | undefined {
  const { length } = text;
  // A trailing zero byte keeps scans from reading past the end.
  const bytes = new Uint8Array(length + 1);
  const { read, written } = new TextEncoder().encodeInto(text, bytes);
  return read === length && written === length
    ? { text, bytes, view: new DataView(bytes.buffer) }
    : undefined;
}

/** Reads the text up to the next tag, followed by the tag itself. Returns false if the strict parser is needed. */
function readPiece(reading: Reading): boolean {
  const { source, open, at } = reading;
  const { text, bytes } = source;
  let tag = skipXmlBlanks(bytes, at);
  if (tag === text.length) {
    reading.at = tag;
    return true;
  }
  if (bytes[tag] !== 0x3c) {
    tag = text.indexOf('<', tag);
    if (tag < 0 || !readText(open.at(-1), text.slice(at, tag))) return false;
  }
  reading.at = tag + 1;
  switch (bytes[tag + 1] ?? 0) {
    case 0x2f: // a slash
      return readEnd(reading);
    case 0x21: // an exclamation mark
      return readComment(reading);
    default:
      return readStart(reading);
  }
}

function readText(parent: Open | undefined, text: string): boolean {
  const last = parent?.children.at(-1);
  // If a comment has text on both sides, only the strict parser preserves the exact whitespace.
  if (parent === undefined || last?.kind === 'text' || text.includes(']]>')) return false;
  if (OTHER_CHARACTER.test(text)) return false;
  const content = decodeXmlEntities(text);
  if (content === undefined) return false;
  append(parent, { kind: 'text', text: content });
  return true;
}

function readComment(reading: Reading): boolean {
  const { source, open, at } = reading;
  const { text, bytes } = source;
  if (!text.startsWith('!--', at)) return false;
  const end = text.indexOf('--', at + 3);
  if (end < 0 || bytes[end + 2] !== 0x3e) return false;
  const content = text.slice(at + 3, end);
  if (OTHER_CHARACTER.test(content)) return false;
  append(open.at(-1), { kind: 'comment', text: content });
  reading.at = end + 3;
  return true;
}

function readEnd(reading: Reading): boolean {
  const { source, open } = reading;
  const { text, bytes } = source;
  const closed = open.pop();
  if (closed === undefined || !text.startsWith(closed.name, reading.at + 1)) return false;
  const end = skipXmlBlanks(bytes, reading.at + 1 + closed.name.length);
  if (bytes[end] !== 0x3e) return false;
  reading.at = end + 1;
  close(reading, closed);
  return true;
}

function readStart(reading: Reading): boolean {
  const { source, open } = reading;
  const { bytes } = source;
  if (open.length >= reading.depthMax || (open.length === 0 && reading.root !== undefined)) {
    return false;
  }
  const nameEnd = skipXmlName(bytes, reading.at);
  if (nameEnd === reading.at) return false;
  const name = elementName(reading, nameEnd);
  const written = readXmlAttributes(source, reading.patterns, name, nameEnd);
  if (written === undefined) return false;
  const { attributes, end } = written;
  if (bytes[end] === 0x3e) {
    open.push({ kind: 'element', name, attributes, children: CHILDLESS });
    reading.at = end + 1;
    return true;
  }
  if (bytes[end + 1] !== 0x3e) return false;
  reading.at = end + 2;
  close(reading, { kind: 'element', name, attributes, children: CHILDLESS });
  return true;
}

/**
 * Returns the element's name, reusing the predicted string if it matches. Elements usually repeat in the same order.
 */
function elementName(reading: Reading, end: number): string {
  const { source, next, at, element } = reading;
  const { text } = source;
  const likely = next.get(element);
  const isLikely = likely?.length === end - at && text.startsWith(likely, at);
  const name = isLikely ? likely : text.slice(at, end);
  if (!isLikely) next.set(element, name);
  reading.element = name;
  return name;
}

function close(reading: Reading, element: XmlElement): void {
  const parent = reading.open.at(-1);
  const { extract } = reading;
  if (parent === undefined) reading.root = element;
  else if (element.name === extract?.name && parent.name === extract.inside) {
    const before = extract.into.get(parent) ?? [];
    extract.into.set(parent, appendItem(before, extract.read(element)));
  } else append(parent, element);
}

function append(parent: Open | undefined, node: XmlNode): void {
  if (parent !== undefined) parent.children = appendItem(parent.children, node);
}
