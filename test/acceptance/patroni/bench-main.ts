/** `npm run bench -- patroni`: the longest pause between a client's commits, with Holdfast and with Patroni. */
import { type Findings, median, recordedRatios, runBenchmark } from '@holdfast/bench';
import { runTool } from '@holdfast/harness/command.js';
import { bootHosts } from '@holdfast/harness/systemd-hosts.js';
import { CommitClient } from './client.ts';
import {
  type Contender,
  CONTENDERS,
  HOLDFAST,
  missingForContenders,
  PATRONI_FASTEST,
  setUpContenders,
} from './contenders.ts';
import { PATRONI_ROWS, type PatroniRow, runTrial, type Stage } from './rows.ts';

const ROW_NAMES = Object.keys(PATRONI_ROWS);

const OPTIONS = {
  '--check': 'flag',
  '--row': { oneOf: ROW_NAMES },
  '--rounds': { from: 1, to: 100 },
  '--json': 'flag',
} as const;

const USAGE = `npm run bench -- patroni [--check] [--row NAME]… [--rounds N] [--json]

  --check     exit with 1 if a commit is lost, or if a ratio misses its target twice in a row
  --row NAME  measure only this fault: ${ROW_NAMES.join(', ')}
  --rounds N  multiply the number of trials by N
  --json      print a JSON object with every trial as the last line
`;

/** The pauses in seconds, by the label of the contender. */
type Pauses = Record<string, number[]>;

const labelOf = (contender: Contender): string =>
  contender === HOLDFAST ? 'holdfast' : contender.name;

/** The contenders take turns, so that a change of the machine's speed affects all of them. */
async function measureRow(stage: Stage, row: PatroniRow, rounds: number): Promise<Pauses> {
  const pauses: Pauses = {};
  for (let trial = 0; trial < row.trials * rounds; trial += 1)
    for (const group of row.groups) {
      const primary = row.dependsOnNode === true ? stage.hosts.all[trial % 2] : undefined;
      const results = await runTrial(stage, row, group, primary);
      for (const [index, label] of group.map(labelOf).entries()) {
        const seconds = results[index] ?? NaN;
        (pauses[label] ??= []).push(seconds);
        process.stderr.write(`  ${label}: ${seconds.toFixed(2)} s\n`);
      }
    }
  return pauses;
}

/** Only Holdfast treats the nodes differently. */
function figureOf(row: PatroniRow, contender: Contender, pauses: Pauses): number {
  const all = pauses[labelOf(contender)] ?? [];
  if (row.dependsOnNode !== true || contender !== HOLDFAST) return median(all);
  return Math.max(...[0, 1].map((node) => median(all.filter((_, trial) => trial % 2 === node))));
}

async function countLostCommits({ hosts, client }: Stage): Promise<number> {
  const primary = await HOLDFAST.untilReady(hosts);
  const acknowledged = client.commitsOf(HOLDFAST);
  const rows = await primary.must(`su - postgres -c "psql -Atc 'select n from numbers'"`);
  const stored = new Set(rows.split('\n'));
  return acknowledged.filter(({ number }) => !stored.has(number)).length;
}

async function measureRows(
  stage: Stage,
  names: readonly string[],
  rounds: number,
): Promise<Findings & { readonly trials: Record<string, Pauses> }> {
  const ratios: Record<string, number> = {};
  const trials: Record<string, Pauses> = {};
  for (const [name, row] of Object.entries<PatroniRow>(PATRONI_ROWS)) {
    if (!names.includes(name)) continue;
    process.stderr.write(`measuring ${name}, after ${Math.round(process.uptime())} s\n`);
    const pauses = await measureRow(stage, row, rounds);
    trials[name] = pauses;
    ratios[name] = figureOf(row, HOLDFAST, pauses) / figureOf(row, PATRONI_FASTEST, pauses);
    const figures = row.groups
      .flat()
      .map((each) => `${labelOf(each)} ${figureOf(row, each, pauses).toFixed(2)} s`);
    process.stdout.write(`${name}: ${figures.join(', ')}\n`);
  }
  const lost = await countLostCommits(stage);
  const violations = lost === 0 ? {} : { commits: `${lost} acknowledged commits were lost` };
  return { ratios, trials, violations };
}

await runTool(USAGE, OPTIONS, async (options) => {
  const reason = missingForContenders();
  if (reason !== false) {
    process.stderr.write(`nothing was compared: the benchmark ${reason}\n`);
    return false;
  }
  const chosen = options.has('--row') ? options.texts('--row') : ROW_NAMES;
  const check = { recorded: recordedRatios('patroni'), isCheck: options.has('--check') };
  process.stderr.write('setting up and rehearsing, which takes about two minutes\n');
  const hosts = await bootHosts({ hasClientNetwork: true }, setUpContenders);
  try {
    const stage: Stage = { hosts, client: new CommitClient(hosts, CONTENDERS) };
    const { first, isPassed } = await runBenchmark(check, (names: readonly string[] = chosen) =>
      measureRows(stage, names, options.number('--rounds') ?? 1),
    );
    if (options.has('--json')) process.stdout.write(`${JSON.stringify(first)}\n`);
    return isPassed;
  } finally {
    await hosts.close();
  }
});
