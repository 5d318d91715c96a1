/** Evaluates rules with attribute, date, operation and resource expressions (A1.11). */
import { type EpochMs, epochMs } from '@holdfast/base';
import { parseDurationLeniently } from '../model/literals.ts';
import type { Configuration, Rule, RuleExpression } from '../model/model.ts';
import { type RuleDateContext, ruleDateHolds, nextRuleDateChange } from './dates.ts';

/** The input for evaluating a rule. If a field is absent, expressions that need it do not match. */
export type RuleContext = {
  /** The attributes of the node being evaluated. If absent, no attribute is defined. */
  readonly nodeAttributes?: ReadonlyMap<string, string>;
  readonly op?: { readonly name: string; readonly intervalMs: number };
  readonly resource?: { readonly class: string; readonly provider: string; readonly type: string };
  /** Instance parameters and meta-attributes, for `value-source`. */
  readonly parameters?: ReadonlyMap<string, string>;
  readonly meta?: ReadonlyMap<string, string>;
  /** The submatches of the location constraint's pattern. `%0` is the whole match and `%1` is the first group. */
  readonly submatches?: readonly (string | undefined)[];
  /** The wall clock time, which must be the same on every member that evaluates the rule. */
  readonly now?: EpochMs;
  /**
   * The UTC offset in seconds (positive east of Greenwich), used for dates without a time zone and for `date_spec`.
   * It applies only if the configuration sets no time zone, and defaults to UTC.
   */
  readonly utcOffsetSeconds?: number;
};

export function ruleMatches(rule: Rule, context: RuleContext): boolean {
  if (rule.expressions.length === 0) return true;
  const test = (expression: RuleExpression): boolean => holds(expression, context);
  return rule.booleanOp === 'and' ? rule.expressions.every(test) : rule.expressions.some(test);
}

/** Returns the next time at which a date expression in the rule changes its result, or undefined if there is none. */
export function nextRuleChange(rule: Rule, context: RuleContext): EpochMs | undefined {
  const moments = dateExpressions(rule)
    .map((expression) => {
      const dates = dateContext(expression, context);
      return dates && nextRuleDateChange(expression.element, dates);
    })
    .filter((moment) => moment !== undefined);
  return moments.length === 0 ? undefined : epochMs(Math.min(...moments) * 1000);
}

/** Returns true if any rule of the configuration has a date expression. */
export function hasDateRules(configuration: Configuration): boolean {
  const parts: object[] = [configuration];
  for (const part of parts)
    for (const value of Object.values(part) as unknown[])
      if (typeof value === 'object' && value !== null) parts.push(value);
  return parts.some((part) => 'kind' in part && part.kind === 'date');
}

type DateExpression = RuleExpression & { kind: 'date' };

function dateExpressions(rule: Rule): readonly DateExpression[] {
  return rule.expressions.flatMap((each) => {
    if (each.kind === 'rule') return dateExpressions(each.rule);
    return each.kind === 'date' ? [each] : [];
  });
}

function holds(expression: RuleExpression, context: RuleContext): boolean {
  switch (expression.kind) {
    case 'rule':
      return ruleMatches(expression.rule, context);
    case 'attribute':
      return attributeHolds(expression, context);
    case 'date': {
      const dates = dateContext(expression, context);
      return dates !== undefined && ruleDateHolds(expression.element, dates);
    }
    case 'op':
      return opHolds(expression, context);
    case 'resource':
      return resourceHolds(expression, context);
    case 'unreadable':
      return false;
  }
}

function dateContext(
  { timeZone }: DateExpression,
  { now, utcOffsetSeconds = 0 }: RuleContext,
): RuleDateContext | undefined {
  if (now === undefined) return undefined;
  return { nowSeconds: now / 1000, zone: timeZone ?? utcOffsetSeconds };
}

function opHolds(expression: RuleExpression & { kind: 'op' }, { op }: RuleContext): boolean {
  if (op?.name !== expression.name) return false;
  return (
    expression.interval === undefined ||
    parseDurationLeniently(expression.interval) === op.intervalMs
  );
}

function resourceHolds(
  expression: RuleExpression & { kind: 'resource' },
  { resource }: RuleContext,
): boolean {
  if (resource === undefined) return false;
  return (
    (expression.class === undefined || expression.class === resource.class) &&
    (expression.provider === undefined || expression.provider === resource.provider) &&
    (expression.type === undefined || expression.type === resource.type)
  );
}

function attributeHolds(
  expression: RuleExpression & { kind: 'attribute' },
  context: RuleContext,
): boolean {
  const { operation, value } = expression;
  const actual = context.nodeAttributes?.get(expandSubmatches(expression.attribute, context));
  if (operation === 'defined' || operation === 'not_defined') {
    return value === undefined && (actual !== undefined) === (operation === 'defined');
  }
  if (value === undefined) return false;
  const wanted = wantedValue(value, expression.valueSource, context);
  const type = expression.type ?? defaultType(operation, actual, wanted);
  return orderHolds(operation, actual, wanted, type);
}

function orderHolds(
  operation: string,
  actual: string | undefined,
  wanted: string | undefined,
  type: string,
): boolean {
  const isMissing = actual === undefined || wanted === undefined;
  const order = compareValues(actual, wanted, type);
  switch (operation) {
    case 'eq':
      return order === 0;
    case 'ne':
      return order !== 0;
    case 'lt':
      return !isMissing && order < 0;
    case 'lte':
      return !isMissing && order <= 0;
    case 'gt':
      return !isMissing && order > 0;
    case 'gte':
      return !isMissing && order >= 0;
    default:
      return false;
  }
}

/**
 * Expands `%0` to `%9` if the constraint selects its resources by pattern. Unmatched groups expand to an empty
 * string.
 */
export function expandSubmatches(text: string, { submatches }: RuleContext): string {
  if (submatches === undefined) return text;
  return text.replace(/%(\d)/g, (_, digit: string) => submatches[Number(digit)] ?? '');
}

function wantedValue(
  value: string,
  source: string | undefined,
  { parameters, meta }: RuleContext,
): string | undefined {
  if (source === 'param') return parameters?.get(value);
  return source === 'meta' ? meta?.get(value) : value;
}

function defaultType(
  operation: string,
  actual: string | undefined,
  wanted: string | undefined,
): string {
  if (operation === 'eq' || operation === 'ne') return 'string';
  return `${actual ?? ''}${wanted ?? ''}`.includes('.') ? 'number' : 'integer';
}

/** Compares two values. A missing value is less than any other, and two missing values are equal (A1.11.2). */
function compareValues(
  actual: string | undefined,
  wanted: string | undefined,
  type: string,
): number {
  if (actual === undefined || wanted === undefined) {
    return Number(actual !== undefined) - Number(wanted !== undefined);
  }
  switch (type) {
    case 'integer':
      return compareNumbers(actual, wanted, /^\s*[+-]?\d+/);
    case 'number':
      return compareNumbers(actual, wanted, /^\s*[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?/i);
    case 'version':
      return compareDotted(actual, wanted);
    default:
      return compareText(actual, wanted);
  }
}

/** Compares two values by their leading numbers, or as text if either does not start with a number. */
function compareNumbers(a: string, b: string, prefix: RegExp): number {
  const [left] = prefix.exec(a) ?? [];
  const [right] = prefix.exec(b) ?? [];
  return left === undefined || right === undefined
    ? compareText(a, b)
    : Number(left) - Number(right);
}

function compareText(a: string, b: string): number {
  const [left, right] = [a.toLowerCase(), b.toLowerCase()];
  return left < right ? -1 : Number(left > right);
}

function compareDotted(a: string, b: string): number {
  const parts = (text: string): readonly number[] =>
    (/^\s*(\d+(?:\.\d+)*)/.exec(text)?.[1] ?? '').split('.').map(Number);
  const [left, right] = [parts(a), parts(b)];
  for (let index = 0; index < Math.max(left.length, right.length); index += 1) {
    const difference = (left[index] ?? 0) - (right[index] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}
