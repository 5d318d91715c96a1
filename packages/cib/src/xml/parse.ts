/** A strict XML parser. Documents must be well-formed, have no doctype, and stay within the depth and size limits. */
import { errorMessage, explainOddCharacter, fail, ok, type Result } from '@holdfast/base';
import { SaxesParser } from 'saxes';
import type { XmlElement, XmlNode } from './xml.ts';
import { type XmlExtract, parsePlainXml } from './plain.ts';

/** Maximum document length in characters. A CIB with 20,000 resources is about 20 MB. */
const LENGTH_MAX = 64 * 1024 * 1024;
const DEPTH_MAX = 100;

export type XmlFault = { readonly line: number; readonly column: number; readonly what: string };

/** The size limits for a document. Callers that read external input may set lower ones. */
export type XmlLimits = { readonly lengthMax: number; readonly depthMax: number };

type Open = {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly children: XmlNode[];
};

class Refused extends Error {}

/**
 * Parses one document. An error gives the line (from 1) and column (from 0) at which parsing failed. If the fast
 * parser can handle the document, the elements selected by `extract` are converted immediately and omitted from the
 * tree.
 */
export function parseXml(
  text: string,
  limits: XmlLimits = { lengthMax: LENGTH_MAX, depthMax: DEPTH_MAX },
  extract?: XmlExtract<unknown>,
): Result<XmlElement, XmlFault> {
  if (text.length > limits.lengthMax) {
    return fail({ line: 1, column: 0, what: `longer than ${limits.lengthMax} characters` });
  }
  if (text.trim() === '')
    return fail({ line: 1, column: 0, what: 'the document is empty and has no root element' });
  const plain = parsePlainXml(text, limits.depthMax, extract);
  return plain === undefined ? parseXmlStrictly(text, limits) : ok(plain);
}

/** Parses with the general parser, which handles every kind of document but is slower. */
export function parseXmlStrictly(text: string, limits: XmlLimits): Result<XmlElement, XmlFault> {
  const parser = new SaxesParser({ xmlns: false, position: true });
  const open: Open[] = [];
  let root: XmlElement | undefined;

  parser.on('error', (error) => {
    throw new Refused(error.message.replace(/^[^:]*:\d+:\d+: /, ''));
  });
  parser.on('doctype', () => {
    throw new Refused('a document type declaration is not allowed');
  });
  parser.on('xmldecl', ({ version }) => {
    if (version !== '1.0')
      throw new Refused(`XML ${version ?? 'without a version'} is not supported`);
  });
  parser.on('processinginstruction', ({ target }) => {
    throw new Refused(`a processing instruction (${target}) is not allowed`);
  });
  parser.on('opentag', ({ name, attributes }) => {
    if (open.length >= limits.depthMax)
      throw new Refused(`nested deeper than ${limits.depthMax} elements`);
    open.push({ name, attributes: { ...attributes }, children: [] });
  });
  parser.on('closetag', () => {
    const closed = open.pop();
    if (closed === undefined) return;
    const children = closed.children.filter(isContent);
    const element: XmlElement = { kind: 'element', ...closed, children };
    const parent = open.at(-1);
    if (parent === undefined) root = element;
    else parent.children.push(element);
  });
  parser.on('text', (content) => {
    addText(open.at(-1), content);
  });
  parser.on('cdata', (content) => {
    addText(open.at(-1), content);
  });
  parser.on('comment', (content) => {
    open.at(-1)?.children.push({ kind: 'comment', text: content });
  });

  try {
    parser.write(text).close();
  } catch (cause) {
    const what = errorMessage(cause);
    const { line, column, columnIndex } = parser;
    const before = text.split(/\r\n?|\n/, line)[line - 1]?.slice(0, columnIndex) ?? '';
    const [found = ''] = /.$/su.exec(before.slice(-2)) ?? [];
    const why = what.replace(/^\d+:\d+: /, '').replace(/\.$/, '');
    return fail({ line, column, what: `${why}${explainOddCharacter(found)}` });
  }
  return root === undefined
    ? fail({ line: 1, column: 0, what: 'the document has no root element' })
    : ok(root);
}

/** Appends text, merging adjacent text and CDATA into one node. */
function addText(parent: Open | undefined, text: string): void {
  if (parent === undefined) return;
  const last = parent.children.at(-1);
  const before = last?.kind === 'text' ? last.text : undefined;
  if (before !== undefined) parent.children.pop();
  parent.children.push({ kind: 'text', text: `${before ?? ''}${text}` });
}

/** Returns false for whitespace between tags, which is only formatting. */
function isContent(node: XmlNode): boolean {
  return node.kind !== 'text' || node.text.trim() !== '';
}
