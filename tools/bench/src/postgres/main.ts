/**
 * Entry point of `npm run bench -- postgres`. Measures the outage that a client sees with ocf:holdfast:postgres, and
 * with PAF under Pacemaker.
 */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { monotonicNow } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import { MACHINE_WAIT } from '@holdfast/harness/machines.js';
import { CHECK_HELP } from '../check.ts';
import { COMPARISON_OPTIONS, comparePairs, type PairMeasure } from '../runtime/comparison.ts';
import type { BenchmarkedPair } from '../runtime/pair.ts';
import { median } from '../runtime/figures.ts';
import {
  createDatabases,
  DATA,
  databaseConfiguration,
  FOR_POSTGRES,
  POSTGRES_CLIENT,
  untilReplicating,
} from './cluster.ts';
import { runTool } from '@holdfast/harness/command.js';

const REPEATS = 10;
const USAGE = `npm run bench -- postgres [--check] [--rounds N] [--json]

Measures the longest pause between two commits of a client, in ${REPEATS} switchovers and ${REPEATS} kills of the primary.

  --check     ${CHECK_HELP}
  --rounds N  repeats the whole comparison, and takes the median (default: 3)
  --json      prints a JSON object as the last line
`;

type Commit = { readonly atMs: number; readonly server: string };

async function untilCommit(commits: readonly Commit[]): Promise<void> {
  const from = monotonicNow();
  await eventually('a commit', () => (commits.at(-1)?.atMs ?? 0) > from, MACHINE_WAIT);
}

/** Measures the outage. No other command is run until the client has committed on another server. */
async function measureOutage(
  pair: BenchmarkedPair,
  commits: readonly Commit[],
  fault: (primary: string) => string,
): Promise<number> {
  const primary = await untilReplicating(pair);
  await untilCommit(commits);
  const from = commits.length - 1;
  await pair.run(primary, fault(primary));
  const hasMoved = (): boolean => commits.at(-1)?.server !== commits[from]?.server;
  await eventually('a commit on another server', hasMoved, MACHINE_WAIT);
  await pair.settled();
  await untilCommit(commits);
  const times = commits.slice(from).map(({ atMs }) => atMs);
  await pair.run(primary, 'crm_resource --clear -r databases; crm_resource --cleanup');
  return Math.max(...times.slice(1).map((atMs, at) => atMs - (times[at] ?? atMs))) / 1000;
}

const measure: PairMeasure = async (pair) => {
  await createDatabases(pair);
  await pair.configure(databaseConfiguration(pair));
  const [program = '', ...words] = [...pair.enterOutside, process.execPath, ...POSTGRES_CLIENT];
  const client = spawn(program, words, { stdio: ['pipe', 'pipe', 'inherit'] });
  const commits: Commit[] = [];
  createInterface({ input: client.stdout }).on('line', (line) => {
    const [atMs, server = ''] = line.split(' ');
    commits.push({ atMs: Number(atMs), server });
  });
  const faults = {
    switchover: (primary: string) => `crm_resource --ban --promoted -r databases -N ${primary}`,
    killed: () => `kill -KILL $(head -1 ${DATA}/postmaster.pid)`,
  };
  const figures: Record<string, number> = {};
  try {
    for (const [name, fault] of Object.entries(faults)) {
      const outages: number[] = [];
      while (outages.length < REPEATS) outages.push(await measureOutage(pair, commits, fault));
      process.stderr.write(`    ${name}: ${outages.map((each) => each.toFixed(2)).join(' ')}\n`);
      figures[name] = median(outages);
    }
  } finally {
    client.stdin.end();
  }
  return figures;
};

const FIGURE = { measure: 'outage', unit: 's' };
const COMPARISON = {
  measures: { outage: measure },
  ofOnePair: [['outage']],
  figures: {
    switchover: { ...FIGURE, what: "PostgreSQL switchover, a client's outage" },
    killed: { ...FIGURE, what: "PostgreSQL killed, a client's outage" },
  },
  peers: FOR_POSTGRES,
};

await runTool(USAGE, COMPARISON_OPTIONS, (words) => comparePairs('postgres', COMPARISON, words));
