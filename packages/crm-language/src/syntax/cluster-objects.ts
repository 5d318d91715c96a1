/**
 * Parses the objects that are neither resources nor constraints: properties, defaults, nodes, tags, the fencing
 * topology and raw XML.
 */
import { childElements, newXmlElement, parseXml } from '@holdfast/cib';
import { isConfigurationId } from '@holdfast/base';
import {
  type WordCursor,
  isAtEnd,
  mustEnd,
  peekWord,
  CommandSyntaxError,
  nextWord,
  parseObjectId,
  parseShellId,
  parseShellLabel,
  parseShellOption,
} from './cursor.ts';
import type { ParsedCrmObject, ShellTopologyLevel } from './parsed.ts';
import { NODE_BLOCKS, parseShellBlock, parseShellDescription, parseShellSet } from './sets.ts';

const NODE_TYPES: readonly string[] = ['member', 'remote', 'ping', 'normal'];

export const DEFAULT_PROPERTY_SET_IDS = {
  crm_config: 'cib-bootstrap-options',
  rsc_defaults: 'rsc-options',
  op_defaults: 'op-options',
} as const;

/** Parses `property`, `rsc_defaults` and `op_defaults`, which share one syntax. */
export function parseProperties(
  place: WordCursor,
  section: 'crm_config' | 'rsc_defaults' | 'op_defaults',
): ParsedCrmObject {
  const given = parseShellOption(place, '$id', 'id') ?? parseShellLabel(place);
  if (given !== undefined && !isConfigurationId(given))
    throw new CommandSyntaxError(`expected an id, found "${given}"`);
  const tag = section === 'crm_config' ? 'cluster_property_set' : 'meta_attributes';
  const set = parseShellSet(place, tag, given ?? DEFAULT_PROPERTY_SET_IDS[section]);
  mustEnd(place);
  const bare = childElements(set, 'nvpair').find(
    ({ attributes }) => (attributes['value'] ?? attributes['id-ref']) === undefined,
  );
  if (bare !== undefined) {
    const { name = '' } = bare.attributes;
    throw new CommandSyntaxError(`expected name=value, found "${name}"`);
  }
  const saysNothing = set.children.length === 0 && set.attributes['id-ref'] === undefined;
  if (saysNothing && given === undefined) throw new CommandSyntaxError('expected name=value');
  return { kind: 'set', section, element: set };
}

export function parseNode(place: WordCursor): ParsedCrmObject {
  const id = parseShellOption(place, '$id', 'id') ?? parseShellLabel(place);
  const word = nextWord(place, 'the name of the node');
  const [uname = '', given, ...more] = word.split(':');
  const type = given?.toLowerCase();
  if (uname === '' || more.length > 0 || (type !== undefined && !NODE_TYPES.includes(type))) {
    throw new CommandSyntaxError(
      `expected name[:${NODE_TYPES.slice(0, 2).join('|')}], found "${word}"`,
    );
  }
  const attributes: Record<string, string> = { uname, ...parseShellDescription(place) };
  if (id !== undefined) attributes['id'] = id;
  if (type !== undefined) attributes['type'] = type;
  const blocks = [];
  while (!isAtEnd(place)) {
    const block = parseShellBlock(place, NODE_BLOCKS);
    if (block !== undefined) blocks.push(block);
    else mustEnd(place);
  }
  return { kind: 'node', element: newXmlElement('node', attributes, blocks) };
}

export function parseTag(place: WordCursor): ParsedCrmObject {
  const label = parseShellLabel(place);
  const id = label ?? parseObjectId(place, 'the id of the tag');
  if (!isConfigurationId(id))
    throw new CommandSyntaxError(`expected the id of the tag, found "${id}"`);
  if (peekWord(place) === ':') place.at += 1;
  const objects = [];
  while (!isAtEnd(place))
    objects.push(newXmlElement('obj_ref', { id: parseShellId(place, 'an id') }));
  if (objects.length === 0) throw new CommandSyntaxError('a tag needs at least one object');
  return { kind: 'tag', element: newXmlElement('tag', { id }, objects) };
}

/**
 * Parses `node: dev1,dev2 dev3 node2: …`. Levels are listed in order, and the devices of one level are joined by
 * commas.
 */
export function parseTopology(place: WordCursor): ParsedCrmObject {
  const levels: ShellTopologyLevel[] = [];
  let target: ShellTopologyLevel['target'];
  let index = 0;
  while (!isAtEnd(place)) {
    const named = takeTarget(place);
    if (named !== undefined) {
      target = named;
      index = 0;
      continue;
    }
    index += 1;
    const devices = nextWord(place, 'a fence device');
    if (!devices.split(',').every(isConfigurationId))
      throw new CommandSyntaxError(`expected fence devices, found "${devices}"`);
    levels.push({ target, index, devices });
  }
  if (target !== undefined && index === 0)
    throw new CommandSyntaxError('expected fence devices for the last target');
  return { kind: 'topology', levels };
}

function takeTarget(place: WordCursor): ShellTopologyLevel['target'] {
  const word = peekWord(place) ?? '';
  const [, attribute, value] = /^attr:([^=]+)=(.+)$/.exec(word) ?? [];
  if (attribute !== undefined && value !== undefined) {
    place.at += 1;
    return { 'target-attribute': attribute, 'target-value': value };
  }
  const [, pattern] = /^pattern:(.+)$/.exec(word) ?? [];
  if (pattern !== undefined) {
    place.at += 1;
    return { 'target-pattern': pattern };
  }
  const node = parseShellLabel(place);
  return node === undefined ? undefined : { target: node };
}

/** Parses `xml <element …/>`. The element's name determines its section, and its IDs are kept as given. */
export function parseShellXmlObject(place: WordCursor): ParsedCrmObject {
  const text = place.words.slice(place.at).join(' ');
  place.at = place.words.length;
  const parsed = parseXml(text);
  if (!parsed.ok) throw new CommandSyntaxError(`invalid XML: ${parsed.fault.what}`);
  return { kind: 'xml', element: parsed.value };
}
