/** Tests when `--check` measures again, and when it fails. */
import t from 'tap';
import { type Findings, runBenchmark } from '#src/check.js';

const recorded = new Map([
  ['time', { ratio: 2, isHigherBetter: false }],
  ['rate', { ratio: 4, isHigherBetter: true }],
  ['pause', { ratio: 0.2, isHigherBetter: false, target: 0.6 }],
]);
const of = (time: number, rate = 4): Findings => ({ ratios: { time, rate } });
const unsafe = (time: number): Findings => ({ ...of(time), violations: { overlap: 'ran twice' } });

type Case = {
  readonly why: string;
  readonly runs: readonly Findings[];
  readonly again?: string;
  readonly problems?: readonly string[];
  readonly isCheck?: boolean;
};

const CASES: readonly Case[] = [
  { why: 'exactly 25% worse', runs: [of(2.5, 3)] },
  { why: 'much better', runs: [of(0.1, 99)] },
  { why: 'no recorded figure is measured', runs: [{ ratios: { other: 99 } }] },
  { why: 'worse, but within the target', runs: [{ ratios: { pause: 0.6 } }] },
  {
    why: 'a missed target',
    runs: [{ ratios: { pause: 0.7 } }, { ratios: { pause: 0.61 } }],
    again: 'pause',
    problems: ['pause'],
  },
  { why: 'worse once', runs: [of(2.51), of(2)], again: 'time' },
  { why: 'a longer time twice', runs: [of(2.51), of(2.51)], again: 'time', problems: ['time'] },
  { why: 'a lower rate twice', runs: [of(2, 2.9), of(2, 2.9)], again: 'rate', problems: ['rate'] },
  { why: 'another figure is worse the second time', runs: [of(3), of(2, 1)], again: 'time' },
  { why: 'no result once', runs: [of(NaN), of(2)], again: 'time' },
  { why: 'no second result', runs: [of(3), { ratios: {} }], again: 'time', problems: ['time'] },
  { why: 'a violation', runs: [unsafe(2)], problems: ['overlap'] },
  { why: 'a violation is not repeated', runs: [unsafe(3)], problems: ['time', 'overlap'] },
  { why: 'a later violation', runs: [of(3), unsafe(2)], again: 'time', problems: ['overlap'] },
  { why: 'without --check', runs: [of(3)], problems: ['time'], isCheck: false },
];

for (const { why, runs, again, problems = [], isCheck = true } of CASES)
  void t.test(why, async (t) => {
    const requests: string[] = [];
    const lines: string[] = [];
    const print = (line: string): void => void lines.push(line);
    const outcome = await runBenchmark({ recorded, isCheck, print }, (suspects) => {
      const run = runs[requests.length];
      if (run === undefined) throw new Error('measured too often');
      requests.push(suspects?.join() ?? 'all');
      return run;
    });
    t.strictSame(requests, again === undefined ? ['all'] : ['all', again]);
    t.strictSame([...outcome.problems.keys()], problems);
    t.equal(outcome.isPassed, !isCheck || problems.length === 0);
    t.equal(outcome.first, runs[0]);
    for (const message of outcome.problems.values()) t.ok(lines.includes(message), message);
  });
