/** Tests that the scorer and the floor detect differences. */
import { GOLDEN_CASES, readSchedulerCase } from '@holdfast/base/test/scheduler-cases.js';
import { simulate } from '@holdfast/scheduler';
import t from 'tap';
import { raised, regressions } from './floor.ts';
import { scoreCase, scoreOutputs } from './score.ts';

const CHANGES = [
  ['summary', / /g, '  ', 'passed', []],
  ['summary', /Start /, 'Stop ', 'failed', ['summary']],
  ['dot', /green/, 'red', 'failed', ['actions']],
  ['dot', /.* -> .*/, '', 'failed', ['orderings']],
  ['scores', /: 0$/m, ': 1', 'failed', ['scores', 'score labels']],
  ['scores', /^\w+: /m, 'other: ', 'passed', ['score labels']],
  ['graph', /synapse id="/, '$&9', 'passed', ['graph text']],
  ['graph', / on_node="/, '$&x', 'passed', ['graph', 'graph text']],
] as const;

void t.test('each kind of difference is detected and cannot lower the floor', (t) => {
  const expected = simulate(
    readSchedulerCase(GOLDEN_CASES.directory(), 'cluster-filesystem-1-begin', 'xml'),
  );
  const floor = raised(new Map(), [scoreOutputs('migrate-5', expected, expected)]);
  for (const [output, pattern, replacement, result, aspects] of CHANGES) {
    const actual = { ...expected, [output]: expected[output].replace(pattern, replacement) };
    // This case has a deliberate difference, which must not excuse any other.
    const score = scoreOutputs('migrate-5', expected, actual);
    t.same([score.result, [...score.differences.keys()]], [result, aspects], pattern.source);
    t.equal(regressions(raised(floor, [score]), [score]).length, aspects.length);
  }
  t.equal(scoreCase(GOLDEN_CASES.directory(), 'absent').result, 'failed');
  t.end();
});
