/** `npm run bench -- ring` benchmarks the ring, and compares it with Corosync if that is installed. */
import { loadavg } from 'node:os';
import { fail, ok, type Result } from '@holdfast/base';
import { parseProgramOptions } from '@holdfast/base/options';
import { compareWithCorosync, type CorosyncComparison, type BenchmarkEffort } from './compare.ts';
import { buildCorosyncCpgClient, findCorosync } from './corosync.ts';
import { measureManyNodes } from './crowd.ts';
import { missingNamespaces } from '@holdfast/harness/namespaces.js';
import {
  isBenchmarkComparisonMet,
  isBenchmarkTimeTargetMet,
  type BenchmarkTimeTarget,
} from './judge.ts';
import { type BenchmarkSurvey, runBenchmarkSurvey, type BenchmarkSurveyChoice } from './survey.ts';
import { comparisonTable, benchmarkTimeTargetLines, benchmarkSurveyTable } from './table.ts';

const USAGE = `npm run bench -- ring [options]

  --check        check only the targets against Corosync; exit with 1 if one is missed
  --nodes LIST   node counts for Holdfast-only runs (default 2,3,8,16; none with --check)
  --turns N      rounds per product; the median is reported (default 5)
  --for MS       duration of one round (default 700)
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
  const effort = { turns: words.number('--turns') ?? 5, forMs: words.number('--for') ?? 700 };
  return ok({ isCheck, isJson: words.has('--json'), nodes, effort });
}

/** Runs the 16-node benchmark, or skips it if the network namespaces that it needs are unavailable. */
async function crowd(): Promise<readonly BenchmarkTimeTarget[]> {
  if (missingNamespaces() !== undefined) return [];
  const promised = await measureManyNodes();
  print(`${benchmarkTimeTargetLines(promised)}\n`);
  return promised;
}

/** Returns the unencrypted and encrypted comparisons, or the reason why they cannot run. */
async function compareAll(
  effort: BenchmarkEffort,
): Promise<readonly CorosyncComparison[] | string> {
  const missing = missingNamespaces();
  if (missing !== undefined) return missing;
  const corosync = findCorosync();
  if ('missing' in corosync) return corosync.missing;
  print(
    `comparing with Corosync ${corosync.version}; host load ${loadavg()[0]?.toFixed(1) ?? '?'}\n`,
  );
  const client = buildCorosyncCpgClient();
  try {
    const both: CorosyncComparison[] = [];
    for (const isSealed of [false, true]) {
      const comparison = await compareWithCorosync(isSealed, client, effort);
      print(`${comparisonTable(comparison)}\n`);
      both.push(comparison);
    }
    return both;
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
  const compared = await compareAll(options.effort);
  const promised = await crowd();
  const surveys = await surveyAll(options);
  const isCompared = typeof compared !== 'string';
  if (!isCompared) print(`not compared with Corosync: ${compared}`);
  const rows = isCompared ? compared.flatMap((each) => each.rows) : [];
  const missed =
    rows.filter((row) => !isBenchmarkComparisonMet(row)).length +
    promised.filter((each) => !isBenchmarkTimeTargetMet(each)).length;
  if (isCompared) print(missed === 0 ? 'All targets were met.' : `${missed} targets were missed.`);
  if (options.isJson) print(JSON.stringify({ compared, promised, surveys, missed }));
  return options.isCheck && (missed > 0 || !isCompared) ? 1 : 0;
}

// Call `process.exit` so that the exit handlers remove the namespaces.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.once(signal, () => process.exit(1));
process.exitCode = await main();
