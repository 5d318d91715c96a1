/** Tests date rules in the cluster's time zone, and the warnings about rules. */
import { assert, epochMs } from '@holdfast/base';
import t from 'tap';
import {
  cibInHostTimeZone,
  describeCibFault,
  hostTimeZone,
  metaAttributesOf,
  parseRuleDate,
  parseXml,
  readCibElement,
  readConfiguration,
  verifyConfiguration,
  withDefaultTimeZone,
  type XmlElement,
} from '#src/index.js';

function cibWith(conditions: string, zone?: string, op = 'and'): XmlElement {
  let count = 0;
  const named = conditions.replace(/<\w+/g, (tag) => `${tag} id="e${(count += 1)}"`);
  const cib = parseXml(`<cib><configuration><crm_config/><nodes/><resources>
    <primitive id="till" class="ocf" provider="holdfast" type="dummy"><meta_attributes id="m">
      <rule id="r" score="0" boolean-op="${op}">${named}</rule><nvpair id="n" name="target-role" value="Stopped"/>
    </meta_attributes></primitive></resources><constraints/></configuration></cib>`);
  assert(cib.ok, 'the configuration is XML');
  return zone === undefined ? cib.value : withDefaultTimeZone(cib.value, zone);
}

function holds(cib: XmlElement, utc: string): boolean {
  const { configuration } = readConfiguration(cib);
  const now = epochMs(Date.parse(`${utc}Z`));
  return configuration.resources.some((each) =>
    metaAttributesOf(configuration, each, { now }).has('target-role'),
  );
}

const spec = (fields: string): string =>
  `<date_expression operation="date_spec"><date_spec ${fields}/></date_expression>`;
const lasting = (length: string): string =>
  `<date_expression operation="in_range" start="2027-03-28"><duration ${length}/></date_expression>`;
const faultsOf = (cib: XmlElement): string =>
  verifyConfiguration(cib).map(describeCibFault).join('\n');
const BERLIN = 'Europe/Berlin';
const NINE = spec('hours="9"');

void t.test('rules follow the time zone and its daylight saving time', (t) => {
  for (const [condition, zone, inside, outside] of [
    [NINE, undefined, '2027-01-10T09:30', '2027-01-10T08:30'],
    [NINE, BERLIN, '2027-01-10T08:30', '2027-01-10T07:30'],
    [NINE, BERLIN, '2027-07-10T07:30', '2027-07-10T08:30'],
    [NINE, '-03:30', '2027-07-10T12:30', '2027-07-10T12:29'],
    [spec('weekdays="1"'), 'Asia/Tokyo', '2027-01-10T15:00', '2027-01-10T14:59'],
    [lasting('days="1"'), BERLIN, '2027-03-28T22:00', '2027-03-28T22:01'],
    [lasting('hours="24"'), BERLIN, '2027-03-28T23:00', '2027-03-28T23:01'],
  ] as const)
    t.same(
      [inside, outside].map((at) => holds(cibWith(condition, zone), at)),
      [true, false],
      inside,
    );
  for (const [local, utc, why] of [
    ['2027-03-28T02:30', '2027-03-28T01:30Z', 'a skipped time'],
    ['2027-10-31T02:30', '2027-10-31T00:30Z', 'a repeated time'],
    ['2027-10-31T03:30', '2027-10-31T02:30Z', 'after the change'],
    ['2027-07-01T12:00Z', '2027-07-01T12:00Z', 'an explicit offset'],
  ] as const)
    t.equal(parseRuleDate(local, BERLIN), Date.parse(utc) / 1000, why);
  t.end();
});

void t.test('a file uses the zone of the host unless it has its own', (t) => {
  const zones = ['JST-9', 'UTC0', '<-0330>3:30', `:/usr/share/zoneinfo/${BERLIN}`].map((each) =>
    hostTimeZone(0, each),
  );
  t.same(zones, ['+09:00', 'UTC', '-03:30', BERLIN]);
  for (const zone of [undefined, 'UTC'])
    t.equal(
      cibInHostTimeZone(readCibElement(cibWith(NINE, zone)), () => BERLIN).configuration.timeZone,
      zone ?? BERLIN,
    );
  t.end();
});

void t.test('a missing or unknown time zone is reported', (t) => {
  t.match(faultsOf(cibWith(NINE)), /in UTC .* property cluster-time-zone=/);
  t.match(faultsOf(cibWith(NINE, 'Europe/Berlim')), /Berlim": expected a time zone/);
  t.notMatch(faultsOf(cibWith(NINE, 'UTC')), /zone/);
  t.notMatch(
    faultsOf(cibWith('<date_expression operation="lt" end="2030-01-01 00:00:00Z"/>')),
    /zone/,
  );
  t.end();
});

void t.test('a rule that can never be true is reported', (t) => {
  const on = (node: string): string =>
    `<expression attribute="#uname" operation="eq" value="${node}"/>`;
  for (const [conditions, why] of [
    [spec('hours="22-6"'), 'a range does not wrap around; join hours=22-23 and hours=0-6'],
    [spec('weekdays="0"'), 'expected one number or one range from 1 to 7'],
    [spec('hours="9,17"'), 'expected one number'],
    [spec('months="2" monthdays="30"'), 'the month has no day 30'],
    [NINE + spec('hours="10-"'), 'the ranges of hours do not overlap'],
    ['<date_expression operation="gt" start="2027-02-30"/>', 'expected a date'],
    ['<date_expression start="2028-01-01" end="2027-01-01"/>', 'the period ends before it starts'],
    [on('a') + on('b'), '#uname cannot be both a and b'],
  ] as const)
    t.match(faultsOf(cibWith(conditions)), `can never be true: ${why}`);
  for (const conditions of [
    spec('months="2" monthdays="29"'),
    NINE + spec('hours="-24"'),
    lasting('days="1"'),
  ])
    t.notMatch(faultsOf(cibWith(conditions)), /never be true/);
  t.notMatch(faultsOf(cibWith(on('a') + on('b'), 'UTC', 'or')), /never be true/);
  t.end();
});
