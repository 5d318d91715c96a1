import t from 'tap';
import {
  addScores,
  formatScore,
  INFINITY,
  MINUS_INFINITY,
  nearestWord,
  parseDuration,
  parseScore,
  parseDurationLeniently,
  score,
} from '@holdfast/base';

void t.test('score addition saturates, and -INFINITY takes precedence', (t) => {
  const cases = [
    { a: score(100), b: score(-30), sum: '70', why: 'finite scores add' },
    { a: INFINITY, b: score(-5), sum: 'INFINITY', why: 'INFINITY absorbs' },
    { a: MINUS_INFINITY, b: score(5), sum: '-INFINITY', why: '-INFINITY absorbs' },
    { a: INFINITY, b: MINUS_INFINITY, sum: '-INFINITY', why: 'a forbidden node stays forbidden' },
    { a: score(999_999), b: score(999_999), sum: 'INFINITY', why: 'a sum cannot pass INFINITY' },
  ];
  for (const { a, b, sum, why } of cases) {
    t.equal(formatScore(addScores(a, b)), sum, why);
    t.equal(addScores(a, b), addScores(b, a), `${why}, in either order`);
  }
  t.end();
});

void t.test('scores survive a round trip through parsing and formatting', (t) => {
  for (const text of ['0', '-1', '250', 'INFINITY', '-INFINITY']) {
    const read = parseScore(text);
    t.ok(read.ok && formatScore(read.value) === text, text);
  }
  for (const text of ['', 'infinity', '1.5', '--5', '0x10']) {
    t.same(parseScore(text), { ok: false, fault: { kind: 'not-a-score', text } });
  }
  t.end();
});

void t.test('durations in the configuration are parsed as in Pacemaker', (t) => {
  const cases: [string, number | undefined][] = [
    ['15seconds', 15_000],
    ['2minutes', 120_000],
    ['2 Hours', 7_200_000],
    ['1500msec', 1500],
    ['1m30s', 60_000],
    ['1.9', 1000],
    ['500milliseconds', 30_000_000],
    ['PT1M30S', 90_000],
    ['1d', undefined],
    ['5x', undefined],
    ['1:30', undefined],
    ['-5', undefined],
    ['', undefined],
  ];
  for (const [text, expected] of cases) t.equal(parseDurationLeniently(text), expected, text);
  t.end();
});

void t.test('durations are parsed in the formats that operators use', (t) => {
  const cases: [string, number | undefined][] = [
    ['20', 20_000],
    ['20s', 20_000],
    ['1500ms', 1500],
    ['2min', 120_000],
    ['1h', 3_600_000],
    ['15seconds', 15_000],
    ['2 minutes', 120_000],
    ['1.5s', 1500],
    ['PT1M30S', 90_000],
    ['PT1.5S', 1500],
    ['P1D', 86_400_000],
    ['1m30s', undefined],
    ['500milliseconds', undefined],
    ['PT.5S', undefined],
    ['', undefined],
    ['PT', undefined],
    ['20 parsecs', undefined],
    ['-5s', undefined],
  ];
  for (const [text, expected] of cases) {
    const read = parseDuration(text);
    t.equal(read.ok ? read.value : undefined, expected, text);
  }
  t.end();
});

void t.test('a misspelled word gets a suggestion, and an unrelated word does not', (t) => {
  const known = ['two_node', 'wait_for_all', 'expected_votes'];
  t.equal(nearestWord('two_nodes', known), 'two_node');
  t.equal(nearestWord('banana', known), undefined);
  t.end();
});
