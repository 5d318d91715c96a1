/** Entry point of `npm run bench -- forecast`. Compares the failover forecast with one scheduler run. */
import { epochMs } from '@holdfast/base';
import { describeCibReadFault, readCib } from '@holdfast/cib';
import { runTool } from '@holdfast/harness/command.js';
import { forecastFailover, type ReadinessInput } from '@holdfast/readiness';
import { schedule } from '@holdfast/scheduler';
import { CHECK_HELP, runBenchmark } from '../check.ts';
import { recordedRatios } from '../recorded.ts';
import { benchCib } from './input.ts';

const SIZE = { n: 500, nodes: 16, state: 'steady' } as const;
const USAGE = `npm run bench -- forecast [--check] [--json]

  --check  ${CHECK_HELP}
  --json   print a JSON object as the last line
`;

/** In maintenance mode, the forecast also has to explain a lost resource for every node. */
const CASES = { ready: 'false', maintenance: 'true' };

function inputOf(maintenanceMode: string): ReadinessInput {
  const option = `<nvpair id="maintenance" name="maintenance-mode" value="${maintenanceMode}"/>`;
  const read = readCib(benchCib(SIZE).replace('</cluster_property_set>', `${option}$&`));
  if (!read.ok) throw new Error(describeCibReadFault(read.fault));
  const { cib } = read.value;
  const members = cib.configuration.nodes.map(({ name }) => ({
    ...{ name, keepsQuorum: true, watchdogWaitMs: undefined, sbdProblems: [] },
  }));
  return {
    ...{ cib, now: epochMs(1_700_000_000_000), detectMs: 3000 },
    ...{ warnings: [], disks: [], missingFiles: [], failingQueries: [] },
    facts: { configuredNodes: members.length, members, proofs: [], arbitrator: undefined },
  };
}

function measure<Value>(work: () => Value): { readonly value: Value; readonly cpuMs: number } {
  const before = process.cpuUsage();
  const value = work();
  const { user, system } = process.cpuUsage(before);
  return { value, cpuMs: (user + system) / 1000 };
}

type Row = {
  readonly name: string;
  readonly state: string;
  readonly cpuMs: number;
  readonly ratio: number;
};

function measureCases(): readonly Row[] {
  return Object.entries(CASES).map(([name, maintenanceMode]) => {
    const input = inputOf(maintenanceMode);
    const { value, cpuMs } = measure(() => forecastFailover(input));
    const { cib, now } = input;
    const runs = measure(() => value.nodes.map(() => schedule({ cib, now }).graph.actions.length));
    const ratio = cpuMs / runs.cpuMs;
    process.stdout.write(
      `${name}: ${value.state} after ${(cpuMs / 1000).toFixed(1)} s of CPU time, or ${ratio.toFixed(1)} scheduler runs per node\n`,
    );
    return { name, state: value.state, cpuMs, ratio };
  });
}

await runTool(USAGE, { '--check': 'flag', '--json': 'flag' } as const, async (words) => {
  const check = { recorded: recordedRatios('forecast'), isCheck: words.has('--check') };
  const { first, isPassed } = await runBenchmark(check, () => {
    const rows = measureCases();
    return { rows, ratios: Object.fromEntries(rows.map(({ name, ratio }) => [name, ratio])) };
  });
  if (words.has('--json')) process.stdout.write(`${JSON.stringify({ rows: first.rows })}\n`);
  return isPassed;
});
