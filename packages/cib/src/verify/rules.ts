/** Warns about rules and date expressions that can never be true. */
import { type DateSpecFields, parseRuleDate } from '../rules/calendar.ts';
import type { CibFault } from '../fault.ts';
import { attributeFault } from '../read/context.ts';
import { isInDateSpecRange, ruleRangeEnd } from '../rules/dates.ts';
import type { TimeZone } from '../rules/time-zone.ts';
import { childElements, everyElement, firstChild } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';

type Field = keyof DateSpecFields;

const LIMITS: Readonly<Record<Field, readonly [low: number, high: number]>> = {
  years: [1970, 9999],
  months: [1, 12],
  monthdays: [1, 31],
  hours: [0, 23],
  minutes: [0, 59],
  seconds: [0, 59],
  yeardays: [1, 366],
  weekyears: [1970, 9999],
  weeks: [1, 53],
  weekdays: [1, 7],
};
const FIELDS = Object.keys(LIMITS) as readonly Field[];
const MONTH_DAYS = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

const rulesByObject = new WeakMap<XmlElement, readonly XmlElement[]>();

/** Returns all `<rule>` elements of a `<cib>`. They are cached per object, because a change leaves most objects intact. */
export function ruleElementsOf(cib: XmlElement): readonly XmlElement[] {
  const sections = childElements(firstChild(cib, 'configuration') ?? cib);
  return sections
    .flatMap((section) => childElements(section))
    .flatMap((object) => {
      const rules =
        rulesByObject.get(object) ??
        [...everyElement(object)].filter(({ name }) => name === 'rule');
      rulesByObject.set(object, rules);
      return rules;
    });
}

export function verifyRules(cib: XmlElement, zone: TimeZone = 0): readonly CibFault[] {
  return ruleElementsOf(cib).flatMap((rule) => {
    const dates = childElements(rule, 'date_expression');
    const faults = dates.flatMap((date) => dateFaults(date, zone));
    if (faults.length > 0 || rule.attributes['boolean-op'] === 'or') return faults;
    const conflict = dateConflict(dates, zone) ?? attributeConflict(rule);
    return conflict === undefined
      ? []
      : [never(rule, '', `${conflict}; join the conditions with "or"`)];
  });
}

function never(element: XmlElement, attribute: string, why: string): CibFault {
  return attributeFault(element, attribute, `can never be true: ${why}`, 'warning');
}

function dateFaults(date: XmlElement, zone: TimeZone): readonly CibFault[] {
  const unreadable = ['start', 'end'].filter((name) => {
    const text = date.attributes[name];
    return text !== undefined && parseRuleDate(text) === undefined;
  });
  const faults = [
    ...unreadable.map((name) =>
      never(date, name, 'expected a date such as 2030-01-31 or 2030-01-31T18:00'),
    ),
    ...childElements(date, 'date_spec').flatMap(specFaults),
  ];
  const conflict = faults.length > 0 ? undefined : dateConflict([date], zone);
  return conflict === undefined ? faults : [never(date, '', `${conflict}; correct the dates`)];
}

function specFaults(spec: XmlElement): readonly CibFault[] {
  return FIELDS.filter((field) => lowestMatch([spec], field) === undefined).map((field) => {
    const [low, high] = LIMITS[field];
    const [from = NaN, to = NaN] = (spec.attributes[field] ?? '')
      .split('-')
      .map((part) => Number.parseInt(part, 10));
    const why =
      from > to && from <= high && to >= low
        ? `a range does not wrap around; join ${field}=${from}-${high} and ${field}=${low}-${to} with "or"`
        : `expected one number or one range from ${low} to ${high}`;
    return never(spec, field, why);
  });
}

function matchesAll(specs: readonly XmlElement[], field: Field, value: number): boolean {
  return specs.every(
    ({ attributes: { [field]: range } }) =>
      range === undefined || isInDateSpecRange(range.trim(), value),
  );
}

/** Returns the lowest value of a field that satisfies all specifications, or undefined if there is none. */
function lowestMatch(specs: readonly XmlElement[], field: Field): number | undefined {
  const [low, high] = LIMITS[field];
  const value = specs.reduce(
    (most, { attributes }) => Math.max(most, Number.parseInt(attributes[field] ?? '', 10) || 0),
    low,
  );
  return value <= high && matchesAll(specs, field, value) ? value : undefined;
}

/** Returns the first and the last second at which an expression can hold. */
function periodOf(date: XmlElement, zone: TimeZone): readonly [first: number, last: number] {
  const { operation, start: text = '' } = date.attributes;
  const start = parseRuleDate(text, zone);
  const [first = -Infinity, last = Infinity] = [
    start,
    ruleRangeEnd(date, start, { nowSeconds: 0, zone }),
  ];
  if (operation === 'gt') return [first + 1, Infinity];
  return operation === 'lt' ? [-Infinity, last - 1] : [first, last];
}

function dateConflict(dates: readonly XmlElement[], zone: TimeZone): string | undefined {
  const periods = dates.map((date) => periodOf(date, zone));
  const start = periods.reduce((latest, [first]) => Math.max(latest, first), -Infinity);
  if (periods.some(([, last]) => last < start)) return 'the period ends before it starts';
  const specs = dates.flatMap((date) => childElements(date, 'date_spec'));
  const field = FIELDS.find((each) => lowestMatch(specs, each) === undefined);
  if (field !== undefined) return `the ranges of ${field} do not overlap`;
  const day = lowestMatch(specs, 'monthdays') ?? 1;
  const exists = MONTH_DAYS.some(
    (days, index) => day <= days && matchesAll(specs, 'months', index + 1),
  );
  return exists ? undefined : `the month has no day ${day}`;
}

function attributeConflict(rule: XmlElement): string | undefined {
  const required = new Map<string, string>();
  for (const { attributes } of childElements(rule, 'expression')) {
    const {
      attribute = '',
      operation,
      value = '',
      type = 'string',
      'value-source': source = 'literal',
    } = attributes;
    if (operation !== 'eq' || type !== 'string' || source !== 'literal') continue;
    const other = required.get(attribute) ?? value;
    if (other.toLowerCase() !== value.toLowerCase())
      return `${attribute} cannot be both ${other} and ${value}`;
    required.set(attribute, value);
  }
  return undefined;
}
