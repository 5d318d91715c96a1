// Runs the compiled tests. See USAGE, and docs/internals/testing.md.
import { writeFileSync } from 'node:fs';
import { readArguments, refuse } from './arguments.mjs';
import { recordDurations } from './durations.mjs';
import { findTestFiles, SUITES } from './files.mjs';
import { isComplete, printProblems, printResult, printSlowest, printTotals } from './report.mjs';
import { runTests } from './schedule.mjs';

const USAGE = `Usage: node tools/test-runner/main.mjs [OPTION …] [PATTERN …]

Run the test files whose path contains one of the patterns, or all of them.

  --suite NAME    Run this suite: ${SUITES.join(', ')}. May be repeated. Default: unit, slow and system.
  --slowest       Print the ten slowest files.
  --json FILE     Write the result of each test file to FILE.
  --record        Store the durations in durations.json, by which runs are scheduled.
`;

const OPTIONS = {
  suite: { type: 'string', multiple: true, default: ['unit', 'slow', 'system'] },
  slowest: { type: 'boolean' },
  json: { type: 'string' },
  record: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
};

const { values: options, positionals: patterns } = readArguments(OPTIONS, USAGE);
if (options.help) {
  process.stdout.write(USAGE);
  process.exit(0);
}
const unknownSuite = options.suite.find((name) => !SUITES.includes(name));
if (unknownSuite !== undefined)
  refuse(`"${unknownSuite}" is not a test suite. Use one of: ${SUITES.join(', ')}.`);

const allFiles = findTestFiles();
const matching = (pattern) => allFiles.filter(({ source }) => source.includes(pattern));
const isSelected = ({ suite }) => options.suite.includes(suite);
for (const pattern of patterns.filter((each) => !matching(each).some(isSelected))) {
  const [other] = matching(pattern);
  const hint = other === undefined ? '' : ` For ${other.source}, add --suite ${other.suite}.`;
  refuse(`No ${options.suite.join(' or ')} test has "${pattern}" in its path.${hint}`);
}
const files = [...new Set(patterns.length === 0 ? allFiles : patterns.flatMap(matching))].filter(
  isSelected,
);

const results = [];
await runTests(files, (result) => {
  results.push(result);
  printResult(result, results.length, files.length);
});

if (options.json !== undefined) writeFileSync(options.json, JSON.stringify(results));
recordDurations(
  results.filter(isComplete).map((result) => ({ ...result, name: result.file.source })),
  options.record,
);
if (options.slowest) printSlowest(results);
printProblems(results);
process.exitCode = printTotals(results) ? 0 : 1;
