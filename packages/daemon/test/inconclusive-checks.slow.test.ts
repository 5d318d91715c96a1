/** Checks that have no result, and failures whose recovery the server has postponed. */
import { servedText, shortStatusOf } from '@holdfast/crm-status/test/support/short-status.js';
import { newFinding } from '@holdfast/findings';
import { serviceCheckFindings } from '@holdfast/findings/producers';
import { isCurrentPass, isCurrentUnknown } from '@holdfast/recovery';
import { checkedServices } from '@holdfast/status';
import t from 'tap';
import { servedPair } from './support/served-pair.ts';

const CHECKED = { meta: { 'service-check': 'http://192.0.2.10/' } };
const MINUTE = 60_000;
const ERROR = 'HTTP status 500';
const UNRESOLVED = { result: 'unknown', reason: 'getaddrinfo EAI_AGAIN shop.example' } as const;
const REDIRECTED = { result: 'unknown', reason: 'it redirects', hasResponded: true } as const;
const MAINTENANCE = {
  result: 'failed',
  reason: 'HTTP status 503',
  postponeMs: 2 * MINUTE,
} as const;

type Pair = ReturnType<typeof servedPair>;

function findingsOf({ status, records }: Pair) {
  return serviceCheckFindings(status, {
    records: [...records.values()].flat(),
    rehearsed: ['web'],
  });
}

function shortStatus(pair: Pair, findings = findingsOf(pair)): string {
  return shortStatusOf(pair.status, findings);
}

void t.test('a check without a result is reported, and recovers nothing', (t) => {
  const pair = servedPair(CHECKED);
  pair.respond = () => UNRESOLVED;
  pair.pass(5000, 1000);
  t.same(findingsOf(pair), [], 'one such attempt raises no alarm');
  pair.pass(20 * MINUTE);
  t.equal(pair.starts, 'a');
  t.match(pair.records.get('a'), [{ isPassing: false, failure: null, unknown: UNRESOLVED.reason }]);
  t.match(
    shortStatus(pair),
    /site +unknown +a .*ATTENTION: .*EAI_AGAIN.*To do: .*crm resource meta web.*\nNot examined: the service check of web on a\.\n$/s,
  );
  t.equal(
    servedText([{ name: 'site', state: 'unknown' }], findingsOf(pair)),
    'started and not fully monitored',
  );
  pair.respond = () => undefined;
  pair.pass(10_000);
  t.same(findingsOf(pair), []);
  t.notMatch(shortStatus(pair), /Not examined/);
  t.end();
});

void t.test('the lack of a result is not held against a corrected check', (t) => {
  const pair = servedPair(CHECKED);
  const current = () =>
    pair.records
      .get('a')
      ?.flatMap((record) =>
        [isCurrentPass, isCurrentUnknown].map((is) => is(record, checkedServices(pair.status))),
      );
  pair.respond = () => REDIRECTED;
  pair.pass(MINUTE);
  t.same(current(), [false, true]);
  pair.configure({ meta: { 'service-check': '80' } });
  t.same(current(), [false, false]);
  t.end();
});

void t.test("the standby's lack of a result leaves the service serving", (t) => {
  const pair = servedPair(CHECKED);
  pair.respond = (node) => (node === 'b' ? UNRESOLVED : undefined);
  pair.pass(MINUTE);
  t.match(shortStatus(pair), /site +serving .*Not examined: the service check of web on b\./s);
  t.end();
});

void t.test('monitors and preflight tests without a result share the line', (t) => {
  const findings = [
    newFinding('monitor-unknown', '', { subject: 'web', node: 'a' }),
    newFinding('not-examined', '', { subject: 'web on b' }),
  ];
  t.match(
    shortStatus(servedPair(CHECKED), findings),
    /site +unknown .*\nNot examined: the monitor of web on a, the preflight test of web on b\.\n$/s,
  );
  t.end();
});

void t.test('attempts without a result do not hide the failures between them', (t) => {
  const pair = servedPair(CHECKED);
  let count = 0;
  pair.respond = (node) => (node === 'b' ? undefined : (count += 1) % 2 ? ERROR : UNRESOLVED);
  pair.pass(MINUTE);
  t.equal(pair.starts, 'ab');
  t.end();
});

void t.test('a response without a result ends the outage and the time to start', (t) => {
  const pair = servedPair(CHECKED);
  pair.respond = () => ERROR;
  pair.pass(MINUTE);
  pair.respond = () => REDIRECTED;
  pair.pass(11 * MINUTE);
  t.equal(pair.starts, 'ab');
  t.same(
    findingsOf(pair)
      .map(({ code }) => code)
      .sort(),
    ['check-failed-there', 'check-unknown'],
  );
  pair.respond = () => ERROR;
  pair.pass(10_000);
  t.match(shortStatus(pair), /site +unknown/, 'a failure that is not confirmed yet is no pass');
  pair.pass(30_000);
  t.equal(pair.starts, 'aba');
  t.end();
});

void t.test('announced maintenance is an outage, and is recovered after 30 minutes', (t) => {
  const pair = servedPair(CHECKED);
  const fromMs = pair.wallMs;
  pair.respond = () => MAINTENANCE;
  pair.pass(10 * MINUTE);
  pair.respond = () => 'HTTP status 502';
  pair.pass(MINUTE);
  pair.respond = () => MAINTENANCE;
  pair.pass(18 * MINUTE);
  t.equal(pair.starts, 'a');
  t.match(shortStatus(pair), /site +DOWN/);
  const atMs = pair.records.get('a')?.[0]?.outage?.atMs ?? 0;
  t.equal(Math.round((atMs - fromMs) / MINUTE), 30, 'the report has the time of the recovery');
  pair.pass(2 * MINUTE);
  t.equal(pair.starts, 'ab');
  t.end();
});

void t.test('another failure waits only for the last announcement, and a pass ends that', (t) => {
  for (const [passingMs, waitMs] of [
    [0, 90_000],
    [10_000, 0],
  ] as const) {
    const pair = servedPair(CHECKED);
    pair.respond = () => MAINTENANCE;
    pair.pass(5 * MINUTE);
    pair.respond = () => undefined;
    pair.pass(passingMs);
    pair.respond = () => ERROR;
    pair.pass(waitMs);
    t.equal(pair.starts, 'a');
    pair.pass(45_000);
    t.equal(pair.starts, 'ab');
  }
  t.end();
});
