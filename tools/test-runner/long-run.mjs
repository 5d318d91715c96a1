// The command line that `npm run test:release`, `search` and `test:nightly` share.
import { spawnSync } from 'node:child_process';
import { shellLine } from '@holdfast/base';
import { ROOT } from '../build/workspaces.mjs';
import { readArguments, refuse } from './arguments.mjs';
import { EXTENDED_STEPS, PREPARATION, RELEASE_STEPS, SEARCH_STEPS } from './catalog.mjs';
import { testEnvironment, withBundle } from './environment.mjs';
import { StepRecords } from './records.mjs';
import { runReleaseCheck } from './release-check.mjs';
import { isAllowedSkip, print, printSkips, printTotals } from './report.mjs';
import { runStep } from './steps.mjs';
import { openFindings, runSearch } from './timed-search.mjs';

const MINUTES_MAX = 10_080;
const RECORDS = {
  release: new StepRecords('.nightly/release'),
  search: new StepRecords('.nightly/search'),
};

/** An option with a `part` exists only in the commands that run this part. */
const OPTIONS = {
  minutes: {
    part: 'search',
    type: 'string',
    default: '60',
    value: 'N',
    text: 'Search for N minutes (default: 60).',
  },
  all: {
    part: 'release',
    type: 'boolean',
    text: 'Add the extended tests, which take about 18 hours.',
  },
  resume: {
    part: 'release',
    type: 'boolean',
    text: 'Omit the release steps that have passed on this commit.',
  },
  record: { part: 'release', type: 'boolean', text: 'Store the durations in durations.json.' },
  shard: {
    type: 'string',
    default: '1/1',
    value: 'N/COUNT',
    text: 'Run one of COUNT shares of the steps.',
  },
  list: {
    type: 'boolean',
    text: "Print each step's last result, last pass and missing prerequisites.",
  },
  help: { type: 'boolean', short: 'h', text: 'Print this text.' },
};

/** @typedef {{ script: string, summary: string, parts: ('release' | 'search')[] }} LongRun */

function requireMatch(pattern, steps, script) {
  const matches = ({ name }) => name.includes(pattern);
  if (steps.some(matches)) return;
  refuse(
    EXTENDED_STEPS.some(matches)
      ? `Only extended tests have "${pattern}" in their name. To run them: npm run test:release -- --all ${shellLine(pattern)}`
      : `No step has "${pattern}" in its name. To list the steps: npm run ${script} -- --list. To list the benchmarks: npm run bench`,
  );
}

/** @param {LongRun} run */
function readRequest({ script, summary, parts }) {
  const own = Object.entries(OPTIONS).filter(
    ([, { part }]) => part === undefined || parts.includes(part),
  );
  const usage = [
    `Usage: npm run ${script} -- [OPTION …] [PATTERN …]\n\n${summary}\nPatterns select the steps whose name contains one of them.\n`,
    ...own.map(([name, { value = '', text }]) => `  --${`${name} ${value}`.padEnd(15)}${text}`),
  ].join('\n');
  const { values: options, positionals: patterns } = readArguments(Object.fromEntries(own), usage);
  if (options.help) {
    print(usage);
    process.exit(0);
  }
  const minutes = Number(options.minutes ?? 1);
  if (!(minutes >= 1 && minutes <= MINUTES_MAX))
    refuse(`--minutes: expected a number from 1 to ${MINUTES_MAX}, found "${options.minutes}"`);
  const offered = {
    release: options.all ? [...RELEASE_STEPS, ...EXTENDED_STEPS] : RELEASE_STEPS,
    search: SEARCH_STEPS,
  };
  for (const pattern of patterns)
    requireMatch(
      pattern,
      parts.flatMap((part) => offered[part]),
      script,
    );
  const [shard, shardCount] = (/^(\d+)\/(\d+)$/.exec(options.shard) ?? []).slice(1).map(Number);
  if (!(shard >= 1 && shard <= shardCount))
    refuse(
      `--shard: expected N/COUNT with N from 1 to COUNT, such as 2/8, found "${options.shard}"`,
    );
  const select = (part) =>
    (parts.includes(part) ? offered[part] : [])
      .filter(({ name }) => patterns.length === 0 || patterns.some((each) => name.includes(each)))
      .filter((_step, index) => index % shardCount === shard - 1);
  const steps = { release: select('release'), search: select('search') };
  if (steps.release.length + steps.search.length === 0)
    refuse(`--shard ${options.shard}: this shard has no steps. Use fewer shards or more patterns.`);
  return { ...options, minutes, steps };
}

async function prepare(env) {
  if (PREPARATION.needs()) return;
  print(`preparing ${PREPARATION.name}, which takes several minutes the first time`);
  if (!(await runStep(PREPARATION, { env })).isPassed)
    refuse(
      'The preparation failed; see above. It needs the full Git history and the npm registry.',
    );
}

async function checkRelease({ steps, resume, record }, env) {
  if (steps.release.length === 0) return [];
  await prepare(env);
  const git = spawnSync('git', ['describe', '--always', '--dirty'], {
    cwd: ROOT,
    encoding: 'utf8',
  });
  const options = { records: RECORDS.release, env, commit: git.stdout?.trim() ?? '' };
  return runReleaseCheck(steps.release, { ...options, isResuming: resume, isRecording: record });
}

function search({ steps, minutes }, env) {
  const endsAt = performance.now() + minutes * 60_000;
  return runSearch(steps.search, { records: RECORDS.search, env, endsAt });
}

/** Returns true if the run has passed. */
function printSummary(outcomes, maySkip) {
  printSkips(outcomes);
  const lacks = outcomes.filter(({ skipped }) => !maySkip && !skipped.every(isAllowedSkip));
  if (lacks.length > 0)
    print(
      '\nFAILED: the release check may not skip these. Run it as root, after: npm run setup:peers -- --nightly',
    );
  for (const { step, log } of outcomes.filter(({ isPassed }) => isPassed === false))
    print(`\nFAILED: ${step.name}\n  log:    ${log}\n  replay: ${step.command}`);
  print(`\n${(process.uptime() / 60).toFixed(1)} minutes on Node.js ${process.versions.node}`);
  return printTotals(
    outcomes.map((outcome) => {
      const isFailed = outcome.isPassed === false || lacks.includes(outcome);
      return {
        ...outcome,
        passed: Number(outcome.isPassed === true && !isFailed),
        failed: Number(isFailed),
      };
    }),
  );
}

/** @param {LongRun} run */
export async function runLongRun(run) {
  const request = readRequest(run);
  if (request.list) {
    for (const part of run.parts)
      for (const step of request.steps[part]) print(RECORDS[part].describe(step));
    return;
  }
  const env = withBundle(testEnvironment());
  const outcomes = await checkRelease(request, env);
  const isSearching = run.parts.includes('search');
  if (isSearching) outcomes.push(...(await search(request, env)));
  // A finding of the search blocks the release.
  else if (RELEASE_STEPS.every((step) => request.steps.release.includes(step))) {
    outcomes.push(...openFindings(SEARCH_STEPS, RECORDS.search));
    print(`\nExtended tests (--all): ${RECORDS.release.describeAge(EXTENDED_STEPS)}`);
  }
  process.exitCode = printSummary(outcomes, isSearching) ? 0 : 1;
}
