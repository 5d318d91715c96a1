/** Reads the XML that the cluster's commands print. */
import { SaxesParser } from 'saxes';

export type XmlTag = {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
};

/** Returns the start tags with one of the names, in document order. Throws if the text is not well-formed. */
export function readXmlTags(xml: string, ...names: readonly string[]): readonly XmlTag[] {
  const tags: XmlTag[] = [];
  const parser = new SaxesParser({ xmlns: false });
  parser.on('opentag', (tag) => {
    if (names.includes(tag.name)) tags.push(tag);
  });
  // A query without a match prints nothing.
  if (xml.trim() !== '') parser.write(xml).close();
  return tags;
}
