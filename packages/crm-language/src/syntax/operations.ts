/** Parses the operations of a primitive or template. */
import { findOption, newXmlElement, OP_ATTRIBUTES, type XmlElement } from '@holdfast/cib';
import { isConfigurationId } from '@holdfast/base';
import {
  CommandSyntaxError,
  isAtEnd,
  knownWord,
  nextWord,
  parseShellOption,
  peekWord,
  suggestShellWord,
  type WordCursor,
} from './cursor.ts';
import { ROLES } from './scores.ts';
import { parseShellBlock, parseShellPair } from './sets.ts';

/** Names that agents expect among an operation's parameters rather than its attributes. */
const OF_AGENTS: ReadonlySet<string> = new Set(['depth', 'trace_ra']);
/** Pacemaker's schema does not allow this attribute on an `<op>`, so it is stored as a meta-attribute. */
const STORED_AS_META = 'failure-threshold';
const OP_NAMES = new Set<string>(
  OP_ATTRIBUTES.map(({ name }) => name).filter((name) => !OF_AGENTS.has(name)),
);

/** Parses an operation after the keyword `op`: its name, its attributes, and agent parameters specific to it. */
export function parseShellOperation(place: WordCursor): XmlElement {
  const name = nextWord(place, 'the name of the operation');
  if (!isConfigurationId(name))
    throw new CommandSyntaxError(`expected the name of an operation, found "${name}"`);
  const attributes: Record<string, string> = { name };
  const instance: XmlElement[] = [];
  const blocks: XmlElement[] = [];
  while (!isAtEnd(place)) {
    const block = parseShellBlock(place, {
      op_params: 'instance_attributes',
      op_meta: 'meta_attributes',
    });
    if (block !== undefined) {
      blocks.push(block);
      continue;
    }
    const id = parseShellOption(place, 'id', '$id');
    if (id !== undefined) {
      attributes['id'] = id;
      continue;
    }
    const pair = (peekWord(place) ?? '').includes('=') ? parseShellPair(place) : undefined;
    if (pair === undefined) break;
    takeOpAttribute(attributes, instance, pair);
  }
  if (attributes['interval'] === undefined && !name.startsWith('monitor'))
    attributes['interval'] = '0s';
  const implied = instance.length === 0 ? [] : [newXmlElement('instance_attributes', {}, instance)];
  return operationElement(attributes, [...implied, ...blocks]);
}

function operationElement(
  { [STORED_AS_META]: value, ...attributes }: Readonly<Record<string, string>>,
  blocks: readonly XmlElement[],
): XmlElement {
  if (value === undefined) return newXmlElement('op', attributes, blocks);
  const pair = newXmlElement('nvpair', { name: STORED_AS_META, value });
  return newXmlElement('op', attributes, [...blocks, newXmlElement('meta_attributes', {}, [pair])]);
}

/** Adds an attribute. A name that is neither an attribute nor a misspelled one is a parameter for the agent. */
function takeOpAttribute(
  attributes: Record<string, string>,
  instance: XmlElement[],
  pair: XmlElement,
): void {
  const { name = '', value = '' } = pair.attributes;
  if (OP_NAMES.has(name)) {
    // Agents' metadata lists depth among the attributes, and guides copy that order.
    if (instance.some((each) => each.attributes['name'] !== 'depth'))
      throw new CommandSyntaxError(
        `${name} must come before the agent's parameters (such as OCF_CHECK_LEVEL)`,
      );
    attributes[name] =
      name === 'role' ? knownWord(value, ROLES, 'a role') : schemaSpelling(name, value);
    return;
  }
  const similar = [...OP_NAMES].filter((each) => each.startsWith(name.charAt(0).toLowerCase()));
  const hint = suggestShellWord(name, similar);
  if (hint !== '')
    throw new CommandSyntaxError(
      `unknown operation attribute "${name}".${hint} To pass a parameter to the agent, use op_params ${name}=…`,
    );
  instance.push(pair);
}

/** The schema accepts the values of an enumeration, such as `on-fail`, only in lower case. */
function schemaSpelling(name: string, value: string): string {
  return Array.isArray(findOption(OP_ATTRIBUTES, name)?.type) ? value.toLowerCase() : value;
}
