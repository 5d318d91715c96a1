/** Parses blocks of name-value pairs such as `params a=1 b=2`, including their ID, score, rule and references. */
import { newXmlElement, type XmlElement, type XmlNode } from '@holdfast/cib';
import {
  type WordCursor,
  isAtEnd,
  isKeywordNext,
  peekWord,
  CommandSyntaxError,
  nextWord,
  parseShellLabel,
  parseShellOption,
} from './cursor.ts';
import { parseShellRules } from './rules.ts';
import { expandScore } from './scores.ts';

/** Keywords that start a new block wherever a block is allowed. */
const BLOCK_WORDS: readonly string[] = [
  'params',
  'meta',
  'utilization',
  'operations',
  'op',
  'op_params',
  'op_meta',
  'attributes',
  'rule',
  'select',
  'to',
  'network',
  'port-mapping',
  'storage',
  'storage-mapping',
  'primitive',
];

/** Maps each block keyword to its CIB element name. */
export const RESOURCE_BLOCKS: Readonly<Record<string, string>> = {
  params: 'instance_attributes',
  meta: 'meta_attributes',
  utilization: 'utilization',
};

export const NODE_BLOCKS: Readonly<Record<string, string>> = {
  attributes: 'instance_attributes',
  utilization: 'utilization',
};

/** Parses the next block if it is of one of these kinds, and otherwise returns undefined. */
export function parseShellBlock(
  place: WordCursor,
  blocks: Readonly<Record<string, string>>,
): XmlElement | undefined {
  const tag = blocks[peekWord(place)?.toLowerCase() ?? ''];
  if (tag === undefined) return undefined;
  place.at += 1;
  return parseShellSet(place, tag);
}

/** Parses the contents of a block: `[$id=…] [score:] {rule} {pair}` or `$id-ref=…`. */
export function parseShellSet(place: WordCursor, tag: string, setId?: string): XmlElement {
  const reference = parseShellOption(place, '$id-ref');
  if (reference !== undefined) return newXmlElement(tag, { 'id-ref': reference });
  const attributes: Record<string, string> = {};
  const id = parseShellOption(place, '$id') ?? setId;
  if (id !== undefined) attributes['id'] = id;
  const label = isKeywordNext(place, 'rule') ? undefined : parseShellLabel(place);
  if (label !== undefined) {
    const score = expandScore(label);
    if (score === undefined) throw new CommandSyntaxError(`expected a score, found "${label}:"`);
    attributes['score'] = score;
  }
  const children: XmlNode[] = [...parseShellRules(place)];
  if (children.length > 1)
    throw new CommandSyntaxError('a block of values can have at most one rule');
  for (let pair = parseShellPair(place); pair !== undefined; pair = parseShellPair(place))
    children.push(pair);
  return newXmlElement(tag, attributes, children);
}

/** Parses the next name-value pair, or returns undefined if something else follows. */
export function parseShellPair(place: WordCursor): XmlElement | undefined {
  const word = peekWord(place);
  if (word === undefined || isKeywordNext(place, ...BLOCK_WORDS)) return undefined;
  if (word.startsWith('@')) {
    place.at += 1;
    const [reference = '', name] = word.slice(1).split(':');
    return newXmlElement(
      'nvpair',
      name === undefined ? { 'id-ref': reference } : { 'id-ref': reference, name },
    );
  }
  const cut = word.indexOf('=');
  if (cut < 0) return takeBareName(place, word);
  place.at += 1;
  return newXmlElement('nvpair', pairAttributes(word, cut));
}

/** `$ID:NAME=…` gives the pair an ID, and `$NAME=…` uses its name as the ID. */
function pairAttributes(word: string, cut: number): Readonly<Record<string, string>> {
  const [, id, name = id ?? ''] = /^(?:\$([^:]+)(?::|$))?(.+)?$/s.exec(word.slice(0, cut)) ?? [];
  if (!/^[^\s=]+$/.test(name) || name.startsWith('$') || /^\$id(-ref)?=/.test(word))
    throw new CommandSyntaxError(`expected name=value, found "${word}"`);
  const pair = { name, value: word.slice(cut + 1) };
  return id === undefined ? pair : { id, ...pair };
}

/** Parses a name without a value, such as `verbose`, which older agents use as a flag. */
function takeBareName(place: WordCursor, word: string): XmlElement | undefined {
  if (!/^[A-Za-z][\w-]*$/.test(word)) return undefined;
  place.at += 1;
  return newXmlElement('nvpair', { name: word });
}

/** Parses the pairs up to the next block as plain XML attributes of one element. */
export function parseShellAttributes(place: WordCursor): Readonly<Record<string, string>> {
  const attributes: Record<string, string> = {};
  while (!isAtEnd(place) && !isKeywordNext(place, ...BLOCK_WORDS)) {
    const word = nextWord(place, 'name=value');
    const cut = word.indexOf('=');
    if (cut <= 0) throw new CommandSyntaxError(`expected name=value, found "${word}"`);
    attributes[word.slice(0, cut)] = word.slice(cut + 1);
  }
  return attributes;
}

/** Parses an optional `description=…` into XML attributes. */
export function parseShellDescription(place: WordCursor): Readonly<Record<string, string>> {
  const description = parseShellOption(place, 'description');
  return description === undefined ? {} : { description };
}
