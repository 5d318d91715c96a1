/** Parses `alert`, which defines a program to run on cluster events, its parameters and its recipients. */
import { newXmlElement, type XmlElement } from '@holdfast/cib';
import {
  type WordCursor,
  isAtEnd,
  mustEnd,
  CommandSyntaxError,
  nextWord,
  parseObjectId,
  acceptKeyword,
} from './cursor.ts';
import type { ParsedCrmObject } from './parsed.ts';
import { parseShellBlock, parseShellDescription } from './sets.ts';

const BLOCKS = { attributes: 'instance_attributes', meta: 'meta_attributes' } as const;
const SELECTIONS: readonly string[] = ['nodes', 'fencing', 'resources'];

export function parseAlert(place: WordCursor): ParsedCrmObject {
  const id = parseObjectId(place, 'the id of the alert');
  const path = nextWord(place, 'the path of the program');
  const attributes = { id, path, ...parseShellDescription(place) };
  const children: XmlElement[] = [];
  while (!isAtEnd(place)) {
    const block = parseShellBlock(place, BLOCKS);
    if (block !== undefined) children.push(block);
    else if (acceptKeyword(place, 'select')) children.push(takeSelect(place));
    else if (acceptKeyword(place, 'to')) children.push(takeRecipient(place));
    else mustEnd(place);
  }
  return { kind: 'alert', element: newXmlElement('alert', attributes, children) };
}

function takeSelect(place: WordCursor): XmlElement {
  const chosen: XmlElement[] = [];
  for (;;) {
    const word = SELECTIONS.find((each) => acceptKeyword(place, each));
    if (word !== undefined) chosen.push(newXmlElement(`select_${word}`));
    else if (isAttributeSelection(place)) {
      place.at += 2;
      chosen.push(newXmlElement('select_attributes', {}, takeAttributeNames(place)));
    } else return newXmlElement('select', {}, chosen);
  }
}

/**
 * Distinguishes `attributes {`, which starts a selection, from `attributes name=value`, which starts a block of
 * values.
 */
function isAttributeSelection({ words, at }: WordCursor): boolean {
  return words[at]?.toLowerCase() === 'attributes' && words[at + 1] === '{';
}

function takeAttributeNames(place: WordCursor): readonly XmlElement[] {
  const names: XmlElement[] = [];
  while (!acceptKeyword(place, '}'))
    names.push(newXmlElement('attribute', { name: nextWord(place, 'an attribute or }') }));
  if (names.length === 0) throw new CommandSyntaxError('expected attributes between { and }');
  return names;
}

/** Parses a recipient with the blocks that follow it. If it is in braces, blocks after them belong to the alert. */
function takeRecipient(place: WordCursor): XmlElement {
  const isBraced = acceptKeyword(place, '{');
  const value = nextWord(place, 'a recipient');
  const children: XmlElement[] = [];
  for (let block = parseShellBlock(place, BLOCKS); block; block = parseShellBlock(place, BLOCKS))
    children.push(block);
  if (isBraced && !acceptKeyword(place, '}'))
    throw new CommandSyntaxError('expected attributes, meta or }');
  return newXmlElement('recipient', { value }, children);
}
