/** Parses rules (`rule [$role=…] [score:] attribute op value and …`) and their date expressions. */
import { newXmlElement, type XmlElement } from '@holdfast/cib';
import {
  type WordCursor,
  isKeywordNext,
  knownWord,
  peekWord,
  CommandSyntaxError,
  nextWord,
  acceptKeyword,
  parseShellLabel,
  parseShellOption,
} from './cursor.ts';
import { ROLES, expandScore } from './scores.ts';

const COMPARISONS: readonly string[] = ['lt', 'gt', 'lte', 'gte', 'eq', 'ne'];
const VALUE_TYPES: readonly string[] = ['string', 'number', 'integer', 'version'];
const DATE_UNITS: readonly string[] = [
  'years',
  'months',
  'weeks',
  'days',
  'hours',
  'minutes',
  'seconds',
  'monthdays',
  'weekdays',
  'yeardays',
  'yearsdays',
  'weekyears',
  'moon',
];

/** Parses all consecutive `rule` clauses. */
export function parseShellRules(place: WordCursor): readonly XmlElement[] {
  const rules: XmlElement[] = [];
  while (acceptKeyword(place, 'rule')) rules.push(takeRule(place));
  return rules;
}

/** Parses one rule after the keyword `rule`. Missing IDs are generated later. */
function takeRule(place: WordCursor): XmlElement {
  const reference = parseShellOption(place, '$id-ref');
  if (reference !== undefined) return newXmlElement('rule', { 'id-ref': reference });
  const attributes: Record<string, string> = {};
  const id = parseShellOption(place, '$id');
  if (id !== undefined) attributes['id'] = id;
  const role = parseShellOption(place, '$role', 'role');
  if (role !== undefined) {
    knownWord(role, ROLES, 'a role');
    // The schema prescribes no spelling here, and crmsh keeps the user's.
    attributes['role'] = role;
  }
  const label = parseShellLabel(place);
  const score = label === undefined ? 'INFINITY' : expandScore(label);
  if (score === undefined) attributes['score-attribute'] = label ?? '';
  else attributes['score'] = score;

  const terms = [takeTerm(place)];
  let joint: string | undefined;
  while (isKeywordNext(place, 'and', 'or')) {
    const word = nextWord(place, 'and or or').toLowerCase();
    if (joint !== undefined && joint !== word) {
      throw new CommandSyntaxError('a rule cannot mix "and" and "or"');
    }
    joint = word;
    terms.push(takeTerm(place));
  }
  if (joint === 'or') attributes['boolean-op'] = 'or';
  return newXmlElement('rule', attributes, terms);
}

function takeTerm(place: WordCursor): XmlElement {
  if (isKeywordNext(place, 'defined', 'not_defined')) {
    const operation = nextWord(place, 'defined').toLowerCase();
    return newXmlElement('expression', { operation, attribute: nextWord(place, 'an attribute') });
  }
  if (acceptKeyword(place, 'date')) return takeDate(place);
  const attribute = nextWord(place, 'an attribute, defined, not_defined or date');
  const word = nextWord(place, `a comparison (${COMPARISONS.join(', ')})`);
  const [comparison = '', type] = word.toLowerCase().split(':').reverse();
  if (!COMPARISONS.includes(comparison)) {
    throw new CommandSyntaxError(
      `expected a comparison (${COMPARISONS.join(', ')}), found "${word}"`,
    );
  }
  if (type !== undefined && !VALUE_TYPES.includes(type)) {
    throw new CommandSyntaxError(
      `expected a value type (${VALUE_TYPES.join(', ')}), found "${type}"`,
    );
  }
  const typed: Record<string, string> = type === undefined ? {} : { type };
  return newXmlElement('expression', {
    operation: comparison,
    attribute,
    ...typed,
    ...comparedValue(nextWord(place, 'a value')),
  });
}

/** Reads a literal value, or `param{NAME}` or `meta{NAME}`, which refer to a value of the resource. */
function comparedValue(word: string): Readonly<Record<string, string>> {
  const [, source, value = word] = /^(param|meta|literal)\{(.+)\}$/.exec(word) ?? [];
  return source === undefined ? { value } : { value, 'value-source': source };
}

/** Parses a date expression after the keyword `date`. */
function takeDate(place: WordCursor): XmlElement {
  const word = nextWord(place, 'lt, gt, in or spec').toLowerCase();
  switch (word) {
    case 'lt':
      return newXmlElement('date_expression', { operation: 'lt', end: nextWord(place, 'a date') });
    case 'gt':
      return newXmlElement('date_expression', {
        operation: 'gt',
        start: nextWord(place, 'a date'),
      });
    case 'in':
    case 'in_range':
      return takeRange(place);
    case 'spec':
    case 'date_spec':
      return newXmlElement('date_expression', { operation: 'date_spec' }, [
        newXmlElement('date_spec', takeUnits(place)),
      ]);
    default:
      throw new CommandSyntaxError(`expected lt, gt, in or spec after date, found "${word}"`);
  }
}

function takeRange(place: WordCursor): XmlElement {
  const early = parseShellOption(place, 'end');
  const start = parseShellOption(place, 'start');
  const end = early ?? parseShellOption(place, 'end');
  const attributes: Record<string, string> = { operation: 'in_range' };
  if (start !== undefined) attributes['start'] = start;
  if (end !== undefined) attributes['end'] = end;
  if (end !== undefined) return newXmlElement('date_expression', attributes);
  if (start === undefined) throw new CommandSyntaxError('expected start= or end= after "date in"');
  return newXmlElement('date_expression', attributes, [
    newXmlElement('duration', takeUnits(place)),
  ]);
}

function takeUnits(place: WordCursor): Readonly<Record<string, string>> {
  const units: Record<string, string> = {};
  for (;;) {
    const [, name = ''] = /^([^=]*)=/.exec(peekWord(place)?.toLowerCase() ?? '') ?? [];
    if (!DATE_UNITS.includes(name)) break;
    units[name] = parseShellOption(place, name) ?? '';
  }
  if (Object.keys(units).length === 0) {
    throw new CommandSyntaxError(
      `expected a unit of time (${DATE_UNITS.slice(0, 7).join(', ')}, …)`,
    );
  }
  return units;
}
