/** `npm run bench -- ring` benchmarks the ring, and compares it with Corosync if that is installed. */
import { loadavg } from 'node:os';
import { fail, ok, type Result } from '@holdfast/base';
import { parseProgramOptions } from '@holdfast/base/options';
import { CHECK_HELP, ratioLimit, runBenchmark } from '../check.ts';
import { type RecordedRatios, recordedRatios } from '../recorded.ts';
import { compareWithCorosync, type BenchmarkEffort } from './compare.ts';
import { buildCorosyncCpgClient, findCorosync } from './corosync.ts';
import { type FormationTime, measureManyNodes } from './crowd.ts';
import { missingNamespaces } from '@holdfast/harness/namespaces.js';
import { type CorosyncComparison, ringRatios } from './figures.ts';
import { type BenchmarkSurvey, runBenchmarkSurvey, type BenchmarkSurveyChoice } from './survey.ts';
import { comparisonTable, formationTimeLines, benchmarkSurveyTable } from './table.ts';

/** The duration for which the ratios are recorded. It also determines the warm-up and the number of samples. */
const ROUND_MS = 700;

const USAGE = `npm run bench -- ring [options]

  --check        ${CHECK_HELP}
  --nodes LIST   node counts for Holdfast-only runs (default 2,3,8,16; none with --check)
  --turns N      rounds per product; the median is reported (default 5)
  --for MS       duration of one round (default ${ROUND_MS})
  --json         print a JSON object as the last line
`;

type Options = {
  readonly isCheck: boolean;
  readonly isJson: boolean;
  readonly nodes: readonly number[];
  readonly effort: BenchmarkEffort;
};

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

const COUNT = { from: 1, to: 999_999 };

function readOptions(): Result<Options | 'help', string> {
  const read = parseProgramOptions(process.argv.slice(2), {
    '--check': 'flag',
    '--nodes': 'text',
    '--turns': COUNT,
    '--for': COUNT,
    '--json': 'flag',
    '--help': 'flag',
  });
  if (!read.ok) return read;
  const words = read.value;
  if (words.has('--help')) return ok('help');
  const isCheck = words.has('--check');
  const list = words.text('--nodes') ?? (isCheck ? '' : '2,3,8,16');
  const nodes = list.split(',').filter(Boolean).map(Number);
  if (!nodes.every((each) => Number.isInteger(each) && each >= 2))
    return fail(`--nodes ${list}: expected comma-separated integers of at least 2`);
  const effort = { turns: words.number('--turns') ?? 5, forMs: words.number('--for') ?? ROUND_MS };
  return ok({ isCheck, isJson: words.has('--json'), nodes, effort });
}

/** Runs the 16-node benchmark, or skips it if the network namespaces that it needs are unavailable. */
async function crowd(): Promise<readonly FormationTime[]> {
  if (missingNamespaces() !== undefined) return [];
  const promised = await measureManyNodes();
  print(`${formationTimeLines(promised)}\n`);
  return promised;
}

/** Returns one comparison for each encryption setting. */
async function compareAll(
  effort: BenchmarkEffort,
  encryption: readonly boolean[],
): Promise<readonly CorosyncComparison[]> {
  const client = buildCorosyncCpgClient();
  try {
    const comparisons: CorosyncComparison[] = [];
    for (const isSealed of encryption) {
      const comparison = await compareWithCorosync(isSealed, client, effort);
      print(`${comparisonTable(comparison)}\n`);
      comparisons.push(comparison);
    }
    return comparisons;
  } finally {
    client.remove();
  }
}

async function surveyAll({ nodes, effort }: Options): Promise<readonly BenchmarkSurvey[]> {
  const networks: readonly BenchmarkSurveyChoice['network'][] =
    missingNamespaces() === undefined ? ['loopback', 'namespaces'] : ['loopback'];
  const surveys: BenchmarkSurvey[] = [];
  for (const count of nodes)
    for (const network of networks)
      for (const isSealed of [false, true]) {
        const choice = { nodes: count, network, isSealed, forMs: effort.forMs };
        surveys.push(await runBenchmarkSurvey(choice));
      }
  if (surveys.length > 0) print(`${benchmarkSurveyTable(surveys)}\n`);
  for (const { nodes: count, network, remarks } of surveys)
    for (const remark of remarks) print(`${count} nodes, ${network}: ${remark}`);
  return surveys;
}

/** Adds the JSON field `bound` to the rows that have a recorded ratio. */
function withBounds(comparison: CorosyncComparison, recorded: RecordedRatios): CorosyncComparison {
  const rows = comparison.rows.map((row) => {
    const record = recorded.get(row.what);
    if (record === undefined || !row.isSealed) return row;
    const kind = record.isHigherBetter ? 'at-least' : 'at-most';
    return { ...row, bound: { kind, ratio: ratioLimit(record) } };
  });
  return { ...comparison, rows };
}

async function main(): Promise<number> {
  const read = readOptions();
  if (!read.ok) {
    process.stderr.write(`${read.fault}\n\n${USAGE}`);
    return 64;
  }
  const options = read.value;
  if (options === 'help') {
    print(USAGE);
    return 0;
  }
  const { effort, isCheck } = options;
  const recorded = new Map(effort.forMs === ROUND_MS ? recordedRatios('ring') : []);
  const corosync = findCorosync();
  const missing = missingNamespaces() ?? ('missing' in corosync ? corosync.missing : undefined);
  if (missing === undefined && 'version' in corosync)
    print(
      `comparing with Corosync ${corosync.version}; host load ${loadavg()[0]?.toFixed(1) ?? '?'}\n`,
    );
  const check = { recorded, isCheck: isCheck && missing === undefined };
  const { first, problems, isPassed } = await runBenchmark(check, async (suspects) => {
    const encryption = suspects === undefined ? [false, true] : [true];
    const results = missing === undefined ? await compareAll(effort, encryption) : [];
    return { results, ratios: ringRatios(results) };
  });
  const promised = await crowd();
  const surveys = await surveyAll(options);
  if (missing !== undefined) print(`not compared with Corosync: ${missing}`);
  const compared = missing ?? first.results.map((each) => withBounds(each, recorded));
  if (options.isJson) print(JSON.stringify({ compared, promised, surveys, missed: problems.size }));
  return !isPassed || (isCheck && missing !== undefined) ? 1 : 0;
}

// Call `process.exit` so that the exit handlers remove the namespaces.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.once(signal, () => process.exit(1));
process.exitCode = await main();
