/** `crm_rule`: reports whether the date expression of a rule is in effect, has expired, or lies in the future. */
import {
  childElements,
  everyElement,
  firstChild,
  newXmlElement,
  parseRuleDate,
  ruleDatePhase,
  type XmlElement,
  hostTimeZone,
  readConfiguration,
  type RuleDateContext,
} from '@holdfast/cib';
import type { ToolCall, ToolResult } from '../call.ts';
import { readToolCib } from '../cib/source.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import { OUTPUT_OPTIONS } from '../output.ts';
import { xmlResult } from '../pacemaker-result.ts';
import { defineTool, toolFailure } from '../tool.ts';
import { readXmlInput, XML_INPUT_OPTIONS } from '../cib/xml-input.ts';

export const crmRule = defineTool({
  summary: 'check whether rules are in effect',
  options: {
    check: { spelled: '-c --check', help: 'check the rules; the last one sets the exit code' },
    rule: { spelled: '-r --rule', value: 'ID', help: 'a rule to check; may be repeated' },
    date: { spelled: '-d --date', value: 'DATE', help: 'check for this time (default: now)' },
    ...XML_INPUT_OPTIONS,
    ...OUTPUT_OPTIONS,
  },
  isLong: ({ has }) => has('text') || has('file') || has('pipe'),
  *run(call, options) {
    const ids = options.given.flatMap(({ name, value }) => (name === 'rule' ? (value ?? []) : []));
    if (!options.has('check') || ids.length === 0)
      return toolFailure(call, CRM_EXIT.usage, 'specify --check and at least one --rule');
    const given = yield* readXmlInput(options);
    const read = given ?? (yield* readToolCib(call));
    if (!read.ok) return read.fault;
    const root = 'root' in read.value ? read.value.root : read.value;
    const zone =
      readConfiguration(root).configuration.timeZone ??
      (given === undefined ? 'UTC' : hostTimeZone(call.nowMs, call.environment['TZ']));
    const date = options.text('date');
    const nowSeconds = date === undefined ? call.nowMs / 1000 : parseRuleDate(date, zone);
    if (nowSeconds === undefined)
      return toolFailure(call, CRM_EXIT.dataError, `${date ?? ''} is not a valid date`);
    const rules = [...everyElement(root)].filter(({ name }) => name === 'rule');
    const checks = ids.map((id) => {
      const rule = rules.find(({ attributes }) => attributes['id'] === id);
      return checkRule(id, rule, { nowSeconds, zone });
    });
    return report(call, checks, options.text('output') === 'xml');
  },
});

type RuleCheck = {
  readonly id: string;
  readonly code: number;
  readonly line: string;
  readonly isError: boolean;
};

const PHASES = {
  current: [CRM_EXIT.ok, 'is still in effect'],
  past: [CRM_EXIT.expired, 'is expired'],
  future: [CRM_EXIT.notYetInEffect, 'has not yet taken effect'],
  between: [CRM_EXIT.unsatisfied, 'does not satisfy conditions'],
} as const;

function checkRule(id: string, rule: XmlElement | undefined, context: RuleDateContext): RuleCheck {
  const undecided = (code: number, why: string): RuleCheck => {
    const line = `Could not determine whether rule ${id} is in effect: ${why}`;
    return { id, code, line, isError: true };
  };
  if (rule === undefined) return undecided(CRM_EXIT.noSuch, 'there is no such rule');
  const dates = [...everyElement(rule)].flatMap((each) => childElements(each, 'date_expression'));
  const [expression] = dates;
  if (expression === undefined || dates.length > 1)
    return undecided(CRM_EXIT.unsupported, `it has ${dates.length} date expressions, not one`);
  const spec = firstChild(expression, 'date_spec');
  if (spec !== undefined && spec.attributes['years'] === undefined)
    return undecided(CRM_EXIT.unsupported, 'its date_spec has no years, so it recurs forever');
  const [code, text] = PHASES[ruleDatePhase(expression, context)];
  return { id, code, line: `Rule ${id} ${text}`, isError: false };
}

function report(call: ToolCall, checks: readonly RuleCheck[], isXml: boolean): ToolResult {
  const code = checks.at(-1)?.code ?? CRM_EXIT.ok;
  const lines = (isError: boolean): readonly string[] =>
    checks.filter((check) => check.isError === isError).map(({ line }) => line);
  if (!isXml) {
    const text = (isError: boolean): string => [...lines(isError), ''].join('\n');
    return { code, stdout: text(false), stderr: text(true) };
  }
  const elements = checks.map((check) =>
    newXmlElement('rule-check', { 'rule-id': check.id, rc: String(check.code) }),
  );
  return xmlResult(call, elements, { code, errors: lines(true) });
}
