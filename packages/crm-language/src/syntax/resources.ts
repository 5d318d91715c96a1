/**
 * Parses the resource commands `primitive`, `rsc_template`, `group`, `clone`, `ms` and `bundle`, and also `monitor`,
 * which adds an operation.
 */
import { newXmlElement, type XmlElement } from '@holdfast/cib';
import { isConfigurationId } from '@holdfast/base';
import {
  type WordCursor,
  suggestShellWord,
  isAtEnd,
  isKeywordNext,
  knownWord,
  mustEnd,
  peekWord,
  CommandSyntaxError,
  nextWord,
  parseObjectId,
  parseShellId,
  acceptKeyword,
  parseShellOption,
} from './cursor.ts';
import { parseShellOperation } from './operations.ts';
import type { ParsedCrmObject } from './parsed.ts';
import { ROLES } from './scores.ts';
import {
  RESOURCE_BLOCKS,
  parseShellAttributes,
  parseShellBlock,
  parseShellDescription,
  parseShellSet,
} from './sets.ts';

const CLASSES: readonly string[] = [
  'ocf',
  'systemd',
  'lsb',
  'service',
  'stonith',
  'upstart',
  'nagios',
];
const ENGINES: readonly string[] = ['docker', 'podman', 'rkt'];

type PrimitiveParts = {
  readonly attributes: Record<string, string>;
  readonly blocks: XmlElement[];
  /** All operations share one element, which is placed at the position of the first operation. */
  operations:
    | {
        attributes: Readonly<Record<string, string>>;
        readonly ops: XmlElement[];
        readonly at: number;
      }
    | undefined;
};

export function parsePrimitive(place: WordCursor, isTemplate: boolean): ParsedCrmObject {
  const id = parseObjectId(place, 'the id of the resource');
  const type = nextWord(place, 'an agent such as ocf:heartbeat:IPaddr2');
  if (isTemplate && type.startsWith('@')) {
    throw new CommandSyntaxError('a template must name an agent, not another template');
  }
  const agent = type.startsWith('@') ? { template: type.slice(1) } : agentAttributes(type);
  const parts: PrimitiveParts = { attributes: { id, ...agent }, blocks: [], operations: undefined };
  while (!isAtEnd(place)) takePrimitivePart(place, parts);
  const { attributes, blocks, operations } = parts;
  if (operations !== undefined) {
    blocks.splice(
      operations.at,
      0,
      newXmlElement('operations', operations.attributes, operations.ops),
    );
  }
  const name = isTemplate ? 'template' : 'primitive';
  return { kind: 'resource', element: newXmlElement(name, attributes, blocks), members: [] };
}

function takePrimitivePart(place: WordCursor, parts: PrimitiveParts): void {
  const { attributes, blocks } = parts;
  const text = parseShellOption(place, 'description');
  if (text !== undefined) {
    attributes['description'] = text;
    return;
  }
  const block = parseShellBlock(place, RESOURCE_BLOCKS);
  if (block !== undefined) {
    blocks.push(block);
  } else if (isKeywordNext(place, 'operations', 'op')) {
    parts.operations ??= { attributes: {}, ops: [], at: blocks.length };
    if (acceptKeyword(place, 'operations')) parts.operations.attributes = takeOperationsId(place);
    else if (acceptKeyword(place, 'op')) parts.operations.ops.push(parseShellOperation(place));
  } else if (blocks.length === 0 && (peekWord(place) ?? '').includes('=')) {
    blocks.push(parseShellSet(place, 'instance_attributes'));
  } else {
    mustEnd(place);
  }
}

/**
 * Parses an agent such as `Dummy`, `systemd:nginx` or `ocf:heartbeat:Dummy`. A bare type means an OCF agent from the
 * heartbeat provider.
 */
function agentAttributes(text: string): Readonly<Record<string, string>> {
  const parts = text.split(':');
  const [first = '', second = '', third = ''] = parts;
  if (parts.some((part) => part === '') || parts.length > 3) {
    throw new CommandSyntaxError(
      `expected an agent such as ocf:heartbeat:IPaddr2, found "${text}"`,
    );
  }
  if (parts.length === 1) {
    if (!/^[\w.@-]+$/.test(first))
      throw new CommandSyntaxError(`expected an agent, found "${text}"`);
    return { class: 'ocf', provider: 'heartbeat', type: first };
  }
  if (!CLASSES.includes(first)) {
    throw new CommandSyntaxError(
      `unknown agent class "${first}".${suggestShellWord(first, CLASSES)}`,
    );
  }
  if (first === 'ocf')
    return parts.length === 2
      ? agentAttributes(second)
      : { class: first, provider: second, type: third };
  if (parts.length === 3)
    throw new CommandSyntaxError(
      `an agent of class ${first} does not take a provider: use ${first}:${third}`,
    );
  return { class: first, type: second };
}

function takeOperationsId(place: WordCursor): Readonly<Record<string, string>> {
  const reference = parseShellOption(place, '$id-ref');
  if (reference !== undefined) return { 'id-ref': reference };
  const id = parseShellOption(place, '$id');
  return id === undefined ? {} : { id };
}

export function parseGroup(place: WordCursor): ParsedCrmObject {
  const id = parseObjectId(place, 'the id of the group');
  const members: string[] = [];
  while (!isAtEnd(place) && !isBlockNext(place)) members.push(parseShellId(place, 'a resource'));
  if (members.length === 0) throw new CommandSyntaxError('a group needs at least one resource');
  const { attributes, blocks } = takeCollectionRest(place);
  return {
    kind: 'resource',
    element: newXmlElement('group', { id, ...attributes }, blocks),
    members,
  };
}

export function parseClone(place: WordCursor, name: 'clone' | 'master'): ParsedCrmObject {
  const id = parseObjectId(place, 'the id of the clone');
  const member = parseShellId(place, 'the resource to clone');
  const { attributes, blocks } = takeCollectionRest(place);
  return {
    kind: 'resource',
    element: newXmlElement(name, { id, ...attributes }, blocks),
    members: [member],
  };
}

function isBlockNext(place: WordCursor): boolean {
  return (
    isKeywordNext(place, ...Object.keys(RESOURCE_BLOCKS)) || (peekWord(place) ?? '').includes('=')
  );
}

function takeCollectionRest(place: WordCursor): {
  readonly attributes: Readonly<Record<string, string>>;
  readonly blocks: readonly XmlElement[];
} {
  let attributes = parseShellDescription(place);
  const blocks: XmlElement[] = [];
  while (!isAtEnd(place)) {
    const block = parseShellBlock(place, RESOURCE_BLOCKS);
    if (block !== undefined) blocks.push(block);
    else if (isBlockNext(place) && blocks.length === 0) {
      blocks.push(parseShellSet(place, 'instance_attributes'));
    } else mustEnd(place);
    attributes = { ...attributes, ...parseShellDescription(place) };
  }
  return { attributes, blocks };
}

export function parseBundle(place: WordCursor): ParsedCrmObject {
  const id = parseObjectId(place, 'the id of the bundle');
  const attributes = { id, ...parseShellDescription(place) };
  const engine = nextWord(place, `the container engine (${ENGINES.join(', ')})`);
  if (!ENGINES.includes(engine))
    throw new CommandSyntaxError(`expected ${ENGINES.join(' or ')}, found "${engine}"`);
  const blocks: XmlElement[] = [newXmlElement(engine, parseShellAttributes(place))];
  const members: string[] = [];
  while (!isAtEnd(place)) {
    const block = parseShellBlock(place, { meta: 'meta_attributes' });
    if (block !== undefined) blocks.push(block);
    else if (acceptKeyword(place, 'network'))
      blocks.push(takeMapped(place, 'network', 'port-mapping'));
    else if (acceptKeyword(place, 'storage'))
      blocks.push(takeMapped(place, 'storage', 'storage-mapping'));
    else if (acceptKeyword(place, 'primitive')) members.push(parseShellId(place, 'a resource'));
    else mustEnd(place);
  }
  return { kind: 'resource', element: newXmlElement('bundle', attributes, blocks), members };
}

function takeMapped(place: WordCursor, name: string, mapping: string): XmlElement {
  const attributes = parseShellAttributes(place);
  const mappings: XmlElement[] = [];
  while (acceptKeyword(place, mapping))
    mappings.push(newXmlElement(mapping, parseShellAttributes(place)));
  return newXmlElement(name, attributes, mappings);
}

/** Parses `monitor web:Started 60s:30s`, which adds a recurring operation to an existing resource. */
export function parseMonitor(place: WordCursor): ParsedCrmObject {
  const [resource = '', role, ...more] = nextWord(place, 'a resource').split(':');
  const [interval = '', timeout] = nextWord(place, 'interval[:timeout]').split(':');
  mustEnd(place);
  if (!isConfigurationId(resource) || more.length > 0 || interval === '') {
    throw new CommandSyntaxError('expected monitor RESOURCE[:ROLE] INTERVAL[:TIMEOUT]');
  }
  const attributes: Record<string, string> = { name: 'monitor', interval };
  if (role !== undefined) attributes['role'] = knownWord(role, ROLES, 'a role');
  if (timeout !== undefined) attributes['timeout'] = timeout;
  return { kind: 'op', resource, element: newXmlElement('op', attributes) };
}
