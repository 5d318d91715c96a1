import { epochMs } from '@holdfast/base';
import t from 'tap';
import {
  ruleMatches,
  nextRuleChange,
  readConfiguration,
  type Rule,
  type RuleContext,
} from '@holdfast/cib';
import { cibWith } from './support/cases.js';

function ruleOf(inside: string, attributes = ''): Rule {
  const { configuration } = readConfiguration(
    cibWith(
      `<constraints><rsc_location id="l" rsc="a"><rule id="r" ${attributes}>${inside}</rule></rsc_location></constraints>`,
    ),
  );
  const [location] = configuration.constraints;
  const rule = location?.kind === 'location' ? location.rules[0] : undefined;
  if (rule === undefined) throw new Error('no rule');
  return rule;
}

/** Returns a rule context for a UTC time. Tests may use `Date`, but the rule code may not. */
function at(utc: string): RuleContext {
  return { now: epochMs(Date.parse(utc)) };
}

const NODE: RuleContext = {
  nodeAttributes: new Map([
    ['#uname', 'haone'],
    ['Site', 'Berlin'],
    ['load', '12'],
    ['temp', '36.6'],
    ['os', '2.10.1'],
    ['word', 'abc'],
  ]),
  parameters: new Map([['where', 'berlin']]),
  meta: new Map([['target-role', 'Started']]),
};

void t.test('node attribute expressions are evaluated', (t) => {
  const table: readonly [expression: string, holds: boolean, why: string][] = [
    ['attribute="#uname" operation="eq" value="HAONE"', true, 'text in any case'],
    ['attribute="site" operation="defined"', false, 'names are exact'],
    ['attribute="Site" operation="defined"', true, 'it is there'],
    ['attribute="Site" operation="defined" value="x"', false, 'defined wants no value'],
    ['attribute="none" operation="not_defined"', true, 'it is not there'],
    ['attribute="load" operation="gt" value="9"', true, 'numbers, not text'],
    ['attribute="load" operation="gt" value="9" type="string"', false, 'text, not numbers'],
    ['attribute="temp" operation="lt" value="36.7"', true, 'a dot makes it a number'],
    ['attribute="temp" operation="gte" value="37" type="integer"', false, 'only what begins it'],
    ['attribute="temp" operation="eq" value="36" type="integer"', true, 'only what begins it'],
    ['attribute="os" operation="gt" value="2.9" type="version"', true, '2.10 is after 2.9'],
    ['attribute="os" operation="gt" value="2.9" type="number"', false, '2.1 is before 2.9'],
    ['attribute="os" operation="eq" value="2.10.1.0" type="version"', true, 'missing parts are 0'],
    ['attribute="word" operation="gt" value="5" type="integer"', true, 'no number: as text'],
    ['attribute="none" operation="eq" value="x"', false, 'missing is not equal'],
    ['attribute="none" operation="ne" value="x"', true, 'missing is different'],
    ['attribute="none" operation="lt" value="5"', false, 'missing is not less'],
    ['attribute="load" operation="eq"', false, 'no value to compare with'],
    ['attribute="load" operation="like" value="1"', false, 'no such operation'],
    ['attribute="Site" operation="eq" value="where" value-source="param"', true, 'a parameter'],
    ['attribute="Site" operation="eq" value="target-role" value-source="meta"', false, 'a meta'],
    [
      'attribute="Site" operation="ne" value="gone" value-source="param"',
      true,
      'no such parameter',
    ],
  ];
  for (const [expression, holds, why] of table) {
    t.equal(ruleMatches(ruleOf(`<expression id="e" ${expression}/>`), NODE), holds, why);
  }
  t.equal(
    ruleMatches(ruleOf('<expression id="e" attribute="x" operation="ne" value="1"/>'), {}),
    true,
  );
  const pattern = ruleOf('<expression id="e" attribute="%1" operation="defined"/>');
  t.equal(ruleMatches(pattern, { ...NODE, submatches: ['vip-load', 'load'] }), true, 'a submatch');
  t.equal(ruleMatches(pattern, { ...NODE, submatches: ['vip', undefined] }), false);
  t.end();
});

void t.test('conditions are combined with and, or, and nested rules', (t) => {
  const yes = '<expression id="y" attribute="load" operation="defined"/>';
  const no = '<expression id="n" attribute="load" operation="not_defined"/>';
  const table: readonly [inside: string, attributes: string, holds: boolean][] = [
    ['', '', true],
    [yes + no, '', false],
    [yes + no, 'boolean-op="or"', true],
    [yes, 'boolean-op="xor"', false],
    [`${yes}<rule id="i" boolean-op="or">${no}${yes}</rule>`, '', true],
    [`${no}<rule id="i">${no}${yes}</rule>`, 'boolean-op="or"', false],
    [`${yes}<moon id="m"/>`, '', false],
  ];
  for (const [inside, attributes, holds] of table) {
    t.equal(ruleMatches(ruleOf(inside, attributes), NODE), holds, `${attributes} ${inside}`);
  }
  t.end();
});

void t.test('operation and resource expressions are evaluated', (t) => {
  const context: RuleContext = {
    op: { name: 'monitor', intervalMs: 10_000 },
    resource: { class: 'ocf', provider: 'heartbeat', type: 'IPaddr2' },
  };
  const table: readonly [expression: string, holds: boolean][] = [
    ['<op_expression id="o" name="monitor"/>', true],
    ['<op_expression id="o" name="monitor" interval="10s"/>', true],
    ['<op_expression id="o" name="monitor" interval="11s"/>', false],
    ['<op_expression id="o" name="start"/>', false],
    ['<rsc_expression id="o" class="ocf" type="IPaddr2"/>', true],
    ['<rsc_expression id="o" type="ipaddr2"/>', false],
    ['<rsc_expression id="o" provider="pacemaker"/>', false],
  ];
  for (const [expression, holds] of table) {
    t.equal(ruleMatches(ruleOf(expression), context), holds, expression);
    t.equal(ruleMatches(ruleOf(expression), {}), false, `${expression}: false without a context`);
  }
  t.end();
});

void t.test('dates', (t) => {
  const range = (attributes: string, inside = ''): string =>
    `<date_expression id="d" operation="in_range" ${attributes}>${inside}</date_expression>`;
  const spec = (attributes: string): string =>
    `<date_expression id="d" operation="date_spec"><date_spec id="s" ${attributes}/></date_expression>`;
  const table: readonly [expression: string, now: string, holds: boolean, why: string][] = [
    [
      '<date_expression id="d" operation="gt" start="2024-02-29"/>',
      '2024-02-29T00:00:01Z',
      true,
      '',
    ],
    [
      '<date_expression id="d" operation="gt" start="2024-02-29"/>',
      '2024-02-29T00:00:00Z',
      false,
      'not yet',
    ],
    [
      '<date_expression id="d" operation="lt" end="2024-060 12:00"/>',
      '2024-02-29T11:59:59Z',
      true,
      'day 60',
    ],
    [
      '<date_expression id="d" operation="lt" end="2024-W09-4T12Z"/>',
      '2024-02-29T12:00:00Z',
      false,
      'ISO week',
    ],
    [
      range('start="20240101" end="20240102"'),
      '2024-01-02T00:00:00Z',
      true,
      'the end belongs to it',
    ],
    [range('start="20240101" end="20240102"'), '2024-01-02T00:00:01Z', false, 'and no second more'],
    [range('start="2024-01-01 02:00:00 +02:00"'), '2024-01-01T00:00:00Z', true, 'a zone'],
    [range('start="2024-01-01 01:00:00 -02"'), '2024-01-01T02:59:59Z', false, 'west'],
    [range(''), '2024-01-01T00:00:00Z', false, 'no bounds'],
    [
      range('start="yesterday" end="2030-01-01"'),
      '2024-01-01T00:00:00Z',
      false,
      'no date: never, not always',
    ],
    [
      range('start="2024-01-01"', '<duration id="u" hours="1" minutes="30"/>'),
      '2024-01-01T01:30:00Z',
      true,
      '',
    ],
    [
      range('start="2024-01-01"', '<duration id="u" hours="1" minutes="30"/>'),
      '2024-01-01T01:30:01Z',
      false,
      '',
    ],
    [
      range('start="2024-01-31"', '<duration id="u" months="1"/>'),
      '2024-02-29T00:00:00Z',
      true,
      'cut to the month',
    ],
    [
      range('start="2024-01-31"', '<duration id="u" months="1"/>'),
      '2024-02-29T00:00:01Z',
      false,
      'cut to the month',
    ],
    [
      range('start="2024-03-01"', '<duration id="u" years="1"/>'),
      '2025-03-02T00:00:00Z',
      true,
      'the same day of the year',
    ],
    [
      range('start="2023-03-01"', '<duration id="u" years="1"/>'),
      '2024-02-29T00:00:01Z',
      false,
      'the same day of the year',
    ],
    [
      range('start="2024-01-01" end="2024-01-03"', '<duration id="u" days="90"/>'),
      '2024-01-04T00:00:00Z',
      false,
      'end before duration',
    ],
    [spec('hours="9-16" weekdays="1-5"'), '2024-02-29T16:59:59Z', true, 'office hours'],
    [spec('hours="9-16" weekdays="1-5"'), '2024-02-29T17:00:00Z', false, 'after work'],
    [spec('hours="9-16" weekdays="1-5"'), '2024-03-03T12:00:00Z', false, 'Sunday is 7'],
    [spec('weekdays="7"'), '2024-03-03T12:00:00Z', true, 'Sunday is 7'],
    [spec('months="3-"'), '2024-03-01T00:00:00Z', true, 'from'],
    [spec('months="-2"'), '2024-03-01T00:00:00Z', false, 'until'],
    [spec('yeardays="366"'), '2024-12-31T00:00:00Z', true, 'a leap year'],
    [
      spec('weekyears="2020" weeks="53"'),
      '2021-01-03T00:00:00Z',
      true,
      'still the last week of 2020',
    ],
    [spec('weekyears="2026" weeks="1"'), '2025-12-29T00:00:00Z', true, 'already the first of 2026'],
    [spec('hours="nine"'), '2024-01-01T09:00:00Z', false, 'no range'],
    [spec(''), '2024-01-01T09:00:00Z', true, 'nothing asked'],
  ];
  for (const [expression, now, holds, why] of table) {
    t.equal(ruleMatches(ruleOf(expression), at(now)), holds, `${why} ${expression} at ${now}`);
  }
  t.equal(
    ruleMatches(ruleOf(spec('hours="1"')), {
      ...at('2024-01-01T23:30:00Z'),
      utcOffsetSeconds: 7200,
    }),
    true,
    'hours are in local time',
  );
  t.equal(ruleMatches(ruleOf(spec('')), {}), false, 'false if the current time is unknown');
  t.end();
});

void t.test('the calendar agrees with Date on days sampled from four centuries', (t) => {
  const spec = (date: Date): string =>
    `<date_expression id="d" operation="date_spec"><date_spec id="s" years="${date.getUTCFullYear()}" months="${date.getUTCMonth() + 1}" monthdays="${date.getUTCDate()}" weekdays="${((date.getUTCDay() + 6) % 7) + 1}"/></date_expression>`;
  let wrong = 0;
  for (let day = -80_000; day < 80_000; day += 173) {
    const date = new Date(day * 86_400_000);
    const text = date.toISOString().slice(0, 10);
    if (!ruleMatches(ruleOf(spec(date)), { now: epochMs(date.getTime()) })) wrong += 1;
    const exact = `<date_expression id="d" start="${text}" end="${text}"/>`;
    if (!ruleMatches(ruleOf(exact), { now: epochMs(date.getTime()) })) wrong += 1;
  }
  t.equal(wrong, 0);
  t.end();
});

void t.test("the next change of a date rule's result is predicted", (t) => {
  const rule = ruleOf(
    '<rule id="i"><date_expression id="d" start="2024-01-01" end="2024-01-02"/></rule><date_expression id="g" operation="gt" start="2023-01-01"/>',
  );
  const next = (now: string): string => {
    const moment = nextRuleChange(rule, at(now));
    return moment === undefined ? 'never' : new Date(moment).toISOString().slice(0, 19);
  };
  t.equal(next('2023-06-01T00:00:00Z'), '2024-01-01T00:00:00');
  t.equal(next('2024-01-01T12:00:00Z'), '2024-01-02T00:00:01', 'the end of the range is inclusive');
  t.equal(
    next('2024-01-02T00:00:00Z'),
    '2024-01-02T00:00:01',
    'the result changes one second after the end',
  );
  t.equal(next('2024-01-03T00:00:00Z'), 'never');
  t.end();
});
