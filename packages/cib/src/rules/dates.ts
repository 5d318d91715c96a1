/** Evaluates date expressions (A1.11.3). */
import {
  addRuleDuration,
  type DateSpecFields,
  type RuleDuration,
  dateSpecFieldsOf,
  parseRuleDate,
} from './calendar.ts';
import { integerPrefix } from '../model/literals.ts';
import { firstChild } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';
import { fromZoneTime, type TimeZone, toZoneTime } from './time-zone.ts';

/** The current time, and the time zone for `date_spec` and for dates without an offset. */
export type RuleDateContext = { readonly nowSeconds: number; readonly zone: TimeZone };

export function ruleDateHolds(expression: XmlElement, context: RuleDateContext): boolean {
  const now = Math.floor(context.nowSeconds);
  switch (expression.attributes['operation'] ?? 'in_range') {
    case 'gt': {
      const start = dateAt(expression, 'start', context);
      return start !== undefined && now > start;
    }
    case 'lt': {
      const end = dateAt(expression, 'end', context);
      return end !== undefined && now < end;
    }
    case 'in_range':
    case 'in-range':
      return rangeHolds(expression, context, now);
    case 'date_spec':
    case 'date-spec': {
      const spec = firstChild(expression, 'date_spec');
      return spec !== undefined && specHolds(spec, dateSpecFieldsOf(toZoneTime(now, context.zone)));
    }
    default:
      return false;
  }
}

/**
 * Returns the next time, in seconds, at which the expression's result may change, so that decisions based on it must
 * be rechecked. Returns undefined if it never changes, and for `date_spec`, which the periodic recheck covers.
 */
export function nextRuleDateChange(
  expression: XmlElement,
  context: RuleDateContext,
): number | undefined {
  const start = dateAt(expression, 'start', context);
  const end = ruleRangeEnd(expression, start, context);
  const ahead = edgesOf(expression.attributes['operation'] ?? 'in_range', start, end).filter(
    (edge) => edge > context.nowSeconds,
  );
  return ahead.length === 0 ? undefined : Math.min(...ahead);
}

/**
 * Returns whether the expression holds now, will hold later, or held only earlier. A `date_spec` that does not
 * hold within its years is `between` two matches.
 */
export function ruleDatePhase(
  expression: XmlElement,
  context: RuleDateContext,
): 'current' | 'future' | 'past' | 'between' {
  if (ruleDateHolds(expression, context)) return 'current';
  const years = firstChild(expression, 'date_spec')?.attributes['years']?.trim();
  if (years === undefined)
    return nextRuleDateChange(expression, context) === undefined ? 'past' : 'future';
  const year = dateSpecFieldsOf(toZoneTime(context.nowSeconds, context.zone)).years;
  if (isInDateSpecRange(years, year)) return 'between';
  return Number.parseInt(years, 10) > year ? 'future' : 'past';
}

/** Returns the times at which the result changes. `gt` and `lt` exclude their bound, and a range includes both ends. */
function edgesOf(
  operation: string,
  start: number | undefined,
  end: number | undefined,
): readonly number[] {
  switch (operation) {
    case 'gt':
      return start === undefined ? [] : [start + 1];
    case 'lt':
      return end === undefined ? [] : [end];
    case 'in_range':
    case 'in-range':
      return [...(start === undefined ? [] : [start]), ...(end === undefined ? [] : [end + 1])];
    default:
      return [];
  }
}

function dateAt(
  element: XmlElement,
  attribute: string,
  { zone }: RuleDateContext,
): number | undefined {
  const text = element.attributes[attribute];
  return text === undefined ? undefined : parseRuleDate(text, zone);
}

/** Evaluates a range. A range with an invalid bound never matches, which is safer than matching forever. */
function rangeHolds(expression: XmlElement, context: RuleDateContext, now: number): boolean {
  const start = dateAt(expression, 'start', context);
  const end = ruleRangeEnd(expression, start, context);
  if (start === undefined && expression.attributes['start'] !== undefined) return false;
  if (end === undefined && expression.attributes['end'] !== undefined) return false;
  if (start === undefined && end === undefined) return false;
  return (start === undefined || now >= start) && (end === undefined || now <= end);
}

export function ruleRangeEnd(
  expression: XmlElement,
  start: number | undefined,
  context: RuleDateContext,
): number | undefined {
  if (expression.attributes['end'] !== undefined) return dateAt(expression, 'end', context);
  const duration = firstChild(expression, 'duration');
  if (duration === undefined || start === undefined) return undefined;
  // Days follow the calendar, whereas hours are elapsed time, even if daylight saving time begins or ends.
  const { hours = 0, minutes = 0, seconds = 0, ...days } = partsOf(duration);
  const local = toZoneTime(start, context.zone);
  const later = addRuleDuration(local, days);
  return (
    (later === local ? start : fromZoneTime(later, context.zone)) +
    hours * 3600 +
    minutes * 60 +
    seconds
  );
}

const PARTS = ['years', 'months', 'weeks', 'days', 'hours', 'minutes', 'seconds'] as const;

function partsOf(duration: XmlElement): RuleDuration {
  return Object.fromEntries(
    PARTS.map((part) => [part, integerPrefix(duration.attributes[part] ?? '0') ?? 0]),
  );
}

const FIELDS = [
  'years',
  'months',
  'monthdays',
  'hours',
  'minutes',
  'seconds',
  'yeardays',
  'weekyears',
  'weeks',
  'weekdays',
] as const satisfies readonly (keyof DateSpecFields)[];

/** Returns whether the time is within the range of every specified field. */
function specHolds(spec: XmlElement, now: DateSpecFields): boolean {
  return FIELDS.every((field) => {
    const range = spec.attributes[field];
    return range === undefined || isInDateSpecRange(range.trim(), now[field]);
  });
}

/** Tests a range of the form `N`, `N-M`, `N-` or `-M`. Any other form matches nothing. */
export function isInDateSpecRange(range: string, value: number): boolean {
  const match = /^(\d{1,9})?(-)?(\d{1,9})?$/.exec(range);
  if (match === null) return false;
  const [, low, dash, high] = match;
  if (low === undefined && high === undefined) return false;
  if (dash === undefined) return Number(low) === value;
  return (
    (low === undefined || value >= Number(low)) && (high === undefined || value <= Number(high))
  );
}
