/** Parses the constraints `location`, `colocation`, `order` and `rsc_ticket`, and the resource sets that they share. */
import { newXmlElement, parseBoolean, type XmlElement } from '@holdfast/cib';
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
  acceptKeyword,
  parseShellLabel,
  parseShellOption,
} from './cursor.ts';
import type { ParsedCrmObject } from './parsed.ts';
import { parseShellRules } from './rules.ts';
import { ROLES, expandScore } from './scores.ts';

const KINDS: readonly string[] = ['Mandatory', 'Optional', 'Serialize'];
const ACTIONS: readonly string[] = ['start', 'stop', 'promote', 'demote'];
const LOSS_POLICIES: readonly string[] = ['stop', 'demote', 'fence', 'freeze'];
const DISCOVERIES: readonly string[] = ['always', 'never', 'exclusive'];

/** The meaning of X in `rsc:X`, named after the CIB attribute that stores it. */
type Qualifier = 'role' | 'action';

type Reference = { readonly id: string; readonly qualifier: string | undefined };

type SetDraft = {
  readonly references: string[];
  readonly qualifier: string | undefined;
  readonly bracket: '' | '(' | '[';
  sequential: string | undefined;
  requireAll: string | undefined;
};

export function parseLocation(place: WordCursor): ParsedCrmObject {
  const id = parseObjectId(place, 'the id of the constraint');
  const attributes: Record<string, string> = { id };
  let sets: readonly XmlElement[] = [];
  const what = nextWord(place, 'a resource, /pattern/ or { resources }');
  if (what === '{') sets = takeBracedSets(place);
  else if (/^\/.+\/$/.test(what)) attributes['rsc-pattern'] = what.slice(1, -1);
  else if (isConfigurationId(what)) attributes['rsc'] = what;
  else
    throw new CommandSyntaxError(
      `expected a resource, /pattern/ or { resources }, found "${what}"`,
    );
  takeLocationOptions(place, attributes);
  if (isKeywordNext(place, 'rule')) {
    const rules = parseShellRules(place);
    mustEnd(place);
    return {
      kind: 'constraint',
      element: newXmlElement('rsc_location', attributes, [...sets, ...rules]),
    };
  }
  attributes['score'] = takeScore(place);
  attributes['node'] = nextWord(place, 'a node');
  takeLocationOptions(place, attributes);
  mustEnd(place);
  return { kind: 'constraint', element: newXmlElement('rsc_location', attributes, sets) };
}

function takeLocationOptions(place: WordCursor, attributes: Record<string, string>): void {
  for (;;) {
    const role = parseShellOption(place, 'role', '$role');
    const discovery = parseShellOption(place, 'resource-discovery');
    if (role !== undefined) attributes['role'] = knownWord(role, ROLES, 'a role');
    else if (discovery !== undefined) {
      attributes['resource-discovery'] = knownWord(discovery, DISCOVERIES, 'resource-discovery');
    } else return;
  }
}

/** Validates a boolean in any spelling that the CIB accepts: true, yes, on, y, 1, or their opposites. */
function mustBeFlag(word: string, what: string): string {
  return parseBoolean(word)?.toString() ?? knownWord(word, ['true', 'false'], what);
}

function takeScore(place: WordCursor): string {
  const label = parseShellLabel(place);
  if (label === undefined)
    throw new CommandSyntaxError(
      `expected a score such as 100: or inf:, found "${peekWord(place) ?? 'the end'}"`,
    );
  const score = expandScore(label);
  if (score === undefined)
    throw new CommandSyntaxError(`expected a score such as 100: or inf:, found "${label}:"`);
  return score;
}

export function parseColocation(place: WordCursor): ParsedCrmObject {
  const id = parseObjectId(place, 'the id of the constraint');
  const attributes: Record<string, string> = { id, score: takeScore(place) };
  const sets = takeSets(place, 'role');
  const nodeAttribute = parseShellOption(place, 'node-attribute');
  if (nodeAttribute !== undefined) attributes['node-attribute'] = nodeAttribute;
  mustEnd(place);
  const pair = asPair(sets);
  if (pair === undefined) return constraint('rsc_colocation', attributes, asXml(sets, 'role'));
  const [dependent, primary] = pair;
  attributes['rsc'] = dependent.id;
  if (dependent.qualifier !== undefined) attributes['rsc-role'] = dependent.qualifier;
  attributes['with-rsc'] = primary.id;
  if (primary.qualifier !== undefined) attributes['with-rsc-role'] = primary.qualifier;
  return constraint('rsc_colocation', attributes, []);
}

export function parseOrder(place: WordCursor): ParsedCrmObject {
  const id = parseObjectId(place, 'the id of the constraint');
  const attributes: Record<string, string> = { id };
  const label = parseShellLabel(place);
  if (label !== undefined) attributes['kind'] = orderKind(label);
  const sets = takeSets(place, 'action');
  const symmetrical = parseShellOption(place, 'symmetrical');
  if (symmetrical !== undefined) {
    attributes['symmetrical'] = mustBeFlag(symmetrical, 'symmetrical');
  }
  mustEnd(place);
  const pair = asPair(sets);
  if (pair === undefined) return constraint('rsc_order', attributes, asXml(sets, 'action'));
  const [first, then] = pair;
  attributes['first'] = first.id;
  if (first.qualifier !== undefined) attributes['first-action'] = first.qualifier;
  attributes['then'] = then.id;
  if (then.qualifier !== undefined) attributes['then-action'] = then.qualifier;
  return constraint('rsc_order', attributes, []);
}

/**
 * Returns the ordering kind for the word before the colon. A legacy score means Optional if it is 0, and Mandatory
 * otherwise.
 */
function orderKind(label: string): string {
  const kind = KINDS.find((each) => each.toLowerCase() === label.toLowerCase());
  if (kind !== undefined) return kind;
  const score = expandScore(label);
  if (score !== undefined) return /^[+-]?0+$/.test(score) ? 'Optional' : 'Mandatory';
  throw new CommandSyntaxError(
    `expected ${KINDS.join(', ')} or a score, found "${label}:".${suggestShellWord(label, KINDS)}`,
  );
}

export function parseTicket(place: WordCursor): ParsedCrmObject {
  const id = parseObjectId(place, 'the id of the constraint');
  const ticket = parseShellLabel(place);
  if (ticket === undefined)
    throw new CommandSyntaxError('expected a ticket name followed by a colon');
  const attributes: Record<string, string> = { id, ticket };
  const sets = takeSets(place, 'role');
  const policy = parseShellOption(place, 'loss-policy');
  if (policy !== undefined)
    attributes['loss-policy'] = knownWord(policy, LOSS_POLICIES, 'loss-policy');
  mustEnd(place);
  const [only] = sets;
  if (sets.length !== 1 || only?.bracket !== '' || only.references.length !== 1) {
    return constraint('rsc_ticket', attributes, asXml(sets, 'role'));
  }
  attributes['rsc'] = only.references[0] ?? '';
  if (only.qualifier !== undefined) attributes['rsc-role'] = only.qualifier;
  return constraint('rsc_ticket', attributes, []);
}

function constraint(
  name: string,
  attributes: Readonly<Record<string, string>>,
  sets: readonly XmlElement[],
): ParsedCrmObject {
  return { kind: 'constraint', element: newXmlElement(name, attributes, sets) };
}

/** Returns the two resources if the constraint has the simple form, with exactly two resources and no set syntax. */
function asPair(sets: readonly SetDraft[]): readonly [Reference, Reference] | undefined {
  if (
    sets.some(
      ({ bracket, sequential, requireAll }) =>
        bracket !== '' || (sequential ?? requireAll) !== undefined,
    )
  ) {
    return undefined;
  }
  const all = sets.flatMap(({ references, qualifier }) =>
    references.map((id): Reference => ({ id, qualifier })),
  );
  const [first, second] = all;
  if (first === undefined || second === undefined) {
    throw new CommandSyntaxError('a constraint needs at least two resources');
  }
  return all.length === 2 ? [first, second] : undefined;
}

/** Parses the sets that follow `{`, up to the closing brace. */
function takeBracedSets(place: WordCursor): readonly XmlElement[] {
  const sets = takeSets(place, 'role');
  if (!acceptKeyword(place, '}')) throw new CommandSyntaxError('expected "}" after the resources');
  return asXml(sets, 'role');
}

function takeSets(place: WordCursor, qualifier: Qualifier): readonly SetDraft[] {
  const sets: SetDraft[] = [];
  while (!isAtEnd(place)) {
    const word = peekWord(place) ?? '';
    if (word === '}') break;
    if (word === '(' || word === '[') {
      place.at += 1;
      sets.push(...takeBracketed(place, word, qualifier));
    } else if (!takeSetOption(place, sets.at(-1))) {
      if (word.includes('=')) break;
      addReference(sets, takeReference(place, qualifier), '');
    }
  }
  if (sets.length === 0) throw new CommandSyntaxError('expected resources');
  return sets;
}

function takeBracketed(
  place: WordCursor,
  bracket: '(' | '[',
  qualifier: Qualifier,
): readonly SetDraft[] {
  const close = bracket === '(' ? ')' : ']';
  const sets: SetDraft[] = [];
  while (!acceptKeyword(place, close)) {
    if (isAtEnd(place)) throw new CommandSyntaxError(`expected "${close}"`);
    if (takeSetOption(place, sets.at(-1))) continue;
    addReference(sets, takeReference(place, qualifier), bracket);
  }
  if (sets.length === 0)
    throw new CommandSyntaxError(`expected resources inside ${bracket} ${close}`);
  return sets;
}

/** Adds a resource to the preceding set if the brackets and qualifier match, and otherwise starts a new set. */
function addReference(
  sets: SetDraft[],
  { id, qualifier }: Reference,
  bracket: SetDraft['bracket'],
): void {
  const last = sets.at(-1);
  if (last?.bracket === bracket && last.qualifier === qualifier) {
    last.references.push(id);
    return;
  }
  sets.push({ references: [id], qualifier, bracket, sequential: undefined, requireAll: undefined });
}

function takeSetOption(place: WordCursor, set: SetDraft | undefined): boolean {
  if (set === undefined) return false;
  const sequential = parseShellOption(place, 'sequential');
  if (sequential !== undefined) {
    set.sequential = mustBeFlag(sequential, 'sequential');
    return true;
  }
  const requireAll = parseShellOption(place, 'require-all');
  if (requireAll === undefined) return false;
  set.requireAll = mustBeFlag(requireAll, 'require-all');
  return true;
}

function takeReference(place: WordCursor, qualifier: Qualifier): Reference {
  const word = nextWord(place, 'a resource');
  const [id = '', behind, ...more] = word.split(':');
  if (!isConfigurationId(id) || more.length > 0)
    throw new CommandSyntaxError(`expected a resource, found "${word}"`);
  if (behind === undefined) return { id, qualifier: undefined };
  const [known, what] = qualifier === 'role' ? [ROLES, 'a role'] : [ACTIONS, 'an action'];
  return { id, qualifier: knownWord(behind, known, `${what} for ${id}`) };
}

function asXml(sets: readonly SetDraft[], qualifier: Qualifier): readonly XmlElement[] {
  return sets.map((set) => {
    const attributes: Record<string, string> = {};
    const sequential = set.sequential ?? (set.bracket === '' ? 'true' : 'false');
    const requireAll = set.requireAll ?? (set.bracket === '[' ? 'false' : 'true');
    if (parseBoolean(sequential) === false) attributes['sequential'] = 'false';
    if (parseBoolean(requireAll) === false) attributes['require-all'] = 'false';
    if (set.qualifier !== undefined) attributes[qualifier] = set.qualifier;
    return newXmlElement(
      'resource_set',
      attributes,
      set.references.map((id) => newXmlElement('resource_ref', { id })),
    );
  });
}
