/** Builds the constraints of `--move` and `--ban`. */
import { fail, ok, parseDuration, type Result } from '@holdfast/base';
import { addRuleDuration, newXmlElement, type XmlElement } from '@holdfast/cib';
import type { ToolCall, ToolResult } from '../call.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import { parseIsoDuration } from '../iso-time.ts';
import { toolFailure } from '../tool.ts';
import type { CrmResourceOptions } from './verb.ts';

export type Wish = {
  readonly resource: string;
  readonly node: string;
  readonly role: 'Started' | 'Promoted';
  /** The expiration time as written in the constraint, or undefined if it does not expire. */
  readonly until: string | undefined;
};

/** Returns the end of `--lifetime`. Months and years have their length in the calendar. */
export function expiry(
  call: ToolCall,
  options: CrmResourceOptions,
): Result<string | undefined, ToolResult> {
  const text = options.text('lifetime');
  if (text === undefined) return ok(undefined);
  const nowMs = call.nowMs + (call.dcAheadMs ?? 0);
  const parts = parseIsoDuration(text);
  if (parts !== undefined)
    return ok(isoTime(new Date(addRuleDuration(Math.floor(nowMs / 1000), parts) * 1000)));
  const length = parseDuration(text);
  if (!length.ok)
    return fail(
      toolFailure(call, CRM_EXIT.usage, `--lifetime must be a duration such as PT1H, not ${text}`),
    );
  call.warn?.(`--lifetime ${text} is not an ISO 8601 duration; assuming PT${length.value / 1000}S`);
  return ok(isoTime(new Date(nowMs + length.value)));
}

/** Formats a time, for example `2026-11-23 22:17:30Z`. */
function isoTime(date: Date): string {
  return date.toISOString().replace('T', ' ').replace(/\.\d+/, '');
}

export function preferElement(wish: Wish): XmlElement {
  const { resource } = wish;
  return locationElement(wish, 'INFINITY', {
    constraint: `cli-prefer-${resource}`,
    rule: `cli-prefer-rule-${resource}`,
    expression: `cli-prefer-expr-${resource}`,
    lifetime: `cli-prefer-lifetime-end-${resource}`,
  });
}

export function banElement(wish: Wish): XmlElement {
  const constraint = `cli-ban-${wish.resource}-on-${wish.node}`;
  return locationElement(wish, '-INFINITY', {
    constraint,
    rule: `${constraint}-rule`,
    expression: `${constraint}-expr`,
    lifetime: `${constraint}-lifetime`,
  });
}

type Ids = Readonly<Record<'constraint' | 'rule' | 'expression' | 'lifetime', string>>;

function locationElement(
  { resource, node, role, until }: Wish,
  score: string,
  ids: Ids,
): XmlElement {
  const common = { id: ids.constraint, rsc: resource, role };
  if (until === undefined) return newXmlElement('rsc_location', { ...common, node, score });
  const expression = { attribute: '#uname', operation: 'eq', value: node, type: 'string' };
  const rule = newXmlElement('rule', { id: ids.rule, score, 'boolean-op': 'and' }, [
    newXmlElement('expression', { id: ids.expression, ...expression }),
    newXmlElement('date_expression', { id: ids.lifetime, operation: 'lt', end: until }),
  ]);
  return newXmlElement('rsc_location', common, [rule]);
}
