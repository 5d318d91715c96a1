/** Tests parsing of numbers, scores and durations in a CIB. */
import { parseDurationLeniently } from '@holdfast/base';
import { parseCibScore } from '@holdfast/cib';
import t from 'tap';

void t.test('scores and durations are parsed leniently', (t) => {
  const scores: readonly [string | undefined, number | undefined][] = [
    ['INFINITY', 1_000_000],
    ['+INFINITY', 1_000_000],
    ['-INFINITY', -1_000_000],
    ['infinity', undefined],
    ['10abc', 10],
    [' -5', -5],
    ['99999999', 1_000_000],
    ['', undefined],
    [undefined, undefined],
  ];
  for (const [text, value] of scores)
    t.equal(parseCibScore(text), value, `score ${text ?? 'none'}`);
  const durations: readonly [string | undefined, number | undefined][] = [
    ['20', 20_000],
    ['20s', 20_000],
    ['3.9s', 3000],
    ['1500ms', 1500],
    ['2000us', 2],
    ['2 min', 120_000],
    ['1h', 3_600_000],
    ['PT1M30S', 90_000],
    ['P30S', 30_000],
    ['P1M', 2_592_000_000],
    ['PT1M', 60_000],
    ['P1Y', 31_536_000_000],
    ['P', undefined],
    ['PX', undefined],
    ['-5', undefined],
    ['5 parsecs', undefined],
    ['soon', undefined],
    [undefined, undefined],
  ];
  for (const [text, ms] of durations)
    t.equal(parseDurationLeniently(text), ms, `duration ${text ?? 'none'}`);
  t.end();
});
