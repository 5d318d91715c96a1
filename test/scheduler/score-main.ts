/** Entry point of `npm run score -- scheduler`. Prints the matches for each aspect, followed by `passed N of M`. */
import { writeFileSync } from 'node:fs';
import { SCHEDULER_FLOOR } from '@holdfast/base/test/scheduler-cases.js';
import { casesPath, checkCases, schedulerCaseNames } from '@holdfast/base/test/third-party.js';
import { COUNT, runTool } from '@holdfast/harness/command.js';
import { raised, readFloor, regressions } from './floor.ts';
import { ASPECTS, type CaseScore, scoreCase } from './score.ts';

const USAGE = `npm run score -- scheduler [--least N] [--show] [--raise]

  --least N  require at least N cases to pass or to differ deliberately
  --show     print the first difference in each aspect of each case
  --raise    record the current results as the new floor

HOLDFAST_PACEMAKER_CASES must name a Pacemaker checkout. A case passes if its actions, orderings, scores
and summary match. The exit code is 1 if a case in test/scheduler/floor.json has regressed or, without
--least, is missing.
`;

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

function namesWith(wanted: CaseScore['result'], scores: readonly CaseScore[]): readonly string[] {
  return scores.filter(({ result }) => result === wanted).map(({ name }) => name);
}

function printScores(scores: readonly CaseScore[], isDetailed: boolean): void {
  for (const { name, differences } of isDetailed ? scores : [])
    for (const [aspect, difference] of differences) print(`${name}: ${aspect}: ${difference}`);
  for (const aspect of ASPECTS) {
    const matches = scores.filter(({ differences }) => !differences.has(aspect));
    print(`${aspect.padEnd(14)}${matches.length} of ${scores.length}`);
  }
  print(`deliberate differences: ${namesWith('deliberate', scores).join(', ') || 'none'}`);
  print(`failures: ${namesWith('failed', scores).join(', ') || 'none'}`);
}

await runTool(USAGE, { '--least': COUNT, '--show': 'flag', '--raise': 'flag' }, (options) => {
  if (!checkCases('pacemaker')) return false;
  const [directory, floor] = [casesPath('pacemaker'), readFloor()];
  const scores = schedulerCaseNames(directory).map((name) => scoreCase(directory, name));
  const listed = scores.filter(({ name }) => floor.has(name));
  printScores(scores, options.has('--show'));
  print(`cases in the floor: ${namesWith('passed', listed).length} of ${floor.size} match`);
  print(`passed ${namesWith('passed', scores).length} of ${scores.length}`);

  const errors = regressions(floor, scores).map((message) => `below the floor: ${message}`);
  const least = options.number('--least');
  if (least === undefined && listed.length < floor.size)
    errors.push(
      `${directory} lacks ${floor.size - listed.length} cases of the floor. To score other cases, use --least.`,
    );
  if (least !== undefined && scores.length - namesWith('failed', scores).length < least)
    errors.push(`Fewer than ${least} cases passed.`);
  for (const error of errors) process.stderr.write(`${error}\n`);
  if (options.has('--raise'))
    writeFileSync(
      SCHEDULER_FLOOR,
      `${JSON.stringify(Object.fromEntries(raised(floor, scores)), undefined, 2)}\n`,
    );
  return errors.length === 0;
});
