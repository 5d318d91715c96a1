/**
 * Entry point of `npm run bench -- failover`. Measures a client's outage after each kind of failure, with Holdfast and
 * with Corosync and Pacemaker.
 */
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '@holdfast/base';
import { runTool } from '@holdfast/harness/command.js';
import { labNowMs } from '@holdfast/lab';
import { CHECK_HELP, type Findings, ratioLimit, runBenchmark } from '../check.ts';
import { recordedRatios } from '../recorded.ts';
import { FOR_POSTGRES } from '../postgres/cluster.ts';
import { figureText, interrupted, print, tableLine, tellProgress } from '../runtime/comparison.ts';
import type { BenchmarkedPair, BenchmarkedProduct } from '../runtime/pair.ts';
import { FOR_EVERY_PAIR, FOR_FAILOVER, FOR_PACEMAKER, missingPeers } from '../runtime/peers.ts';
import { configureCluster, startCluster } from './cluster.ts';
import { type BootPeriod, type IdleFigures, measureIdle } from './idle.ts';
import { FAILOVER_ROWS, type FailoverRow, keepsServer } from './rows.ts';
import { FailoverSeries } from './series.ts';
import {
  failoverFindings,
  type FailoverVerdict,
  idleVerdicts,
  outageVerdict,
  overlapVerdict,
} from './verdicts.ts';

const ROUNDS = 10;
/** The pause between the starts of two clusters. */
const STAGGER_MS = 700;
/** The daemons write files and collect garbage for a moment after the service has moved. */
const REST_MS = 2000;
const PRODUCTS = ['holdfast', 'pacemaker'] as const;
const ROW_NAMES = [...Object.keys(FAILOVER_ROWS), 'idle'];
const PEERS = { ...FOR_EVERY_PAIR, ...FOR_PACEMAKER, ...FOR_FAILOVER };

const OPTIONS = {
  '--check': 'flag',
  '--row': { oneOf: ROW_NAMES },
  '--rounds': { from: 1, to: 100 },
  '--json': 'flag',
} as const;

const USAGE = `npm run bench -- failover [--check] [--row NAME]… [--rounds N] [--json]

  --check     ${CHECK_HELP}
  --row NAME  measure only this row; may be repeated
  --rounds N  the number of rounds; the median is reported (default: ${ROUNDS})
  --json      print a JSON object with every round as the last line

Rows:
${Object.entries(FAILOVER_ROWS)
  .map(([name, { what }]) => `  ${name.padEnd(14)}${what}`)
  .join('\n')}
  idle          CPU use and device queries while nothing fails
`;

async function staggered<Item>(
  items: readonly Item[],
  act: (item: Item) => Promise<void>,
): Promise<void> {
  await Promise.all(items.map((item, index) => sleep(index * STAGGER_MS, item).then(act)));
}

/**
 * All clusters go through a round together. First they boot and recover, which takes CPU time. Then the outages are
 * measured one at a time, so that no recovery competes with another, or with another's client.
 */
async function runRound(all: readonly FailoverSeries[], phase: number): Promise<BootPeriod> {
  const fromMs = labNowMs();
  await staggered(all, (series) => series.prepare());
  await sleep(REST_MS);
  const boot = { fromMs, toMs: labNowMs() };
  for (const series of all) await series.measure(phase);
  return boot;
}

/** A round in which Pacemaker failed is repeated once. A round in which Holdfast failed is a violation. */
async function runRounds(
  all: readonly FailoverSeries[],
  rounds: number,
): Promise<readonly BootPeriod[]> {
  const boots: BootPeriod[] = [];
  for (let round = 0; round < rounds && all.length > 0; round += 1) {
    const load = loadavg()[0]?.toFixed(1) ?? '?';
    tellProgress(
      `round ${round + 1} of ${rounds}, after ${Math.round(process.uptime())} s; host load ${load}`,
    );
    const phase = (round + 0.5) / rounds;
    boots.push(await runRound(all, phase));
    const failed = all.filter(
      ({ product, outages }) => product === 'pacemaker' && Number.isNaN(outages[round]),
    );
    if (failed.length === 0) continue;
    tellProgress(`repeating Pacemaker's round for: ${failed.map(({ name }) => name).join(', ')}`);
    for (const { outages } of failed) outages.pop();
    boots.push(await runRound(failed, phase));
  }
  return boots;
}

async function measure(
  all: readonly FailoverSeries[],
  idlePairs: readonly BenchmarkedPair[],
  rounds: number,
): Promise<IdleFigures[]> {
  if (idlePairs.length > 0)
    tellProgress('starting the idle clusters; they are measured for at least two minutes');
  await Promise.all(idlePairs.map((pair) => configureCluster(pair, { isDrilled: true })));
  const finished = runRounds(all, rounds);
  const [idle] = await Promise.all([
    Promise.all(idlePairs.map((pair) => measureIdle(pair, finished))),
    finished,
  ]);
  return idle;
}

type FailoverRun = Findings & {
  readonly verdicts: readonly FailoverVerdict[];
  readonly rounds: Readonly<Record<string, Record<BenchmarkedProduct, readonly number[]>>>;
  readonly idle: Readonly<Record<BenchmarkedProduct, IdleFigures | undefined>>;
};

function report(
  all: readonly FailoverSeries[],
  [holdfast, pacemaker]: readonly IdleFigures[],
): FailoverRun {
  const of = (product: BenchmarkedProduct): FailoverSeries[] =>
    all.filter((series) => series.product === product);
  const overlaps = (product: BenchmarkedProduct): number =>
    of(product).reduce((sum, series) => sum + series.overlaps, 0);
  const rows = of('holdfast').map(({ name, row, outages }) => {
    const peer = of('pacemaker').find((series) => series.name === name);
    return { name, row, outages: { holdfast: outages, pacemaker: peer?.outages ?? [] } };
  });
  const verdicts: FailoverVerdict[] = [
    ...rows.map(({ name, row, outages }) => outageVerdict(name, row, outages)),
    ...(rows.length === 0 ? [] : [overlapVerdict(overlaps('holdfast'), overlaps('pacemaker'))]),
    ...(holdfast === undefined || pacemaker === undefined ? [] : idleVerdicts(holdfast, pacemaker)),
  ];
  print(tableLine(['', 'Holdfast', 'Pacemaker', 'ratio']));
  for (const each of verdicts) {
    const figures = [each.holdfast, each.pacemaker].map(figureText);
    const ratio = Number.isFinite(each.ratio) ? each.ratio.toFixed(3) : '–';
    print(tableLine([each.what, ...figures, ratio]));
  }
  const rounds = Object.fromEntries(rows.map(({ name, outages }) => [name, outages]));
  return { ...failoverFindings(verdicts), verdicts, rounds, idle: { holdfast, pacemaker } };
}

function chosenRows(chosen: readonly string[]): readonly [string, FailoverRow][] {
  return Object.entries<FailoverRow>(FAILOVER_ROWS).filter(([name]) => chosen.includes(name));
}

async function measureRows(chosen: readonly string[], rounds: number): Promise<FailoverRun> {
  const rows = chosenRows(chosen);
  // Pacemaker is first, because its clusters take longer to form.
  const all = PRODUCTS.toReversed().flatMap((product) =>
    rows
      .filter(([, row]) => product === 'holdfast' || !keepsServer(row))
      .map(([name, row]) => new FailoverSeries(name, row, product)),
  );
  const idlePairs = chosen.includes('idle')
    ? PRODUCTS.map((product) => startCluster(product, {}))
    : [];
  const close = (): Promise<unknown> =>
    Promise.all([...all, ...idlePairs].map((each) => each.close()));
  try {
    const idle = await Promise.race([interrupted, measure(all, idlePairs, rounds)]);
    await close();
    return report(all, idle);
  } catch (cause) {
    tellProgress(errorMessage(cause));
    await close();
    // Steps that are still waiting for a cluster would keep the process alive.
    return process.exit(1);
  }
}

await runTool(USAGE, OPTIONS, async (words) => {
  const chosen = words.has('--row') ? words.texts('--row') : ROW_NAMES;
  const needsPostgres = chosenRows(chosen).some(([, row]) => row.isDatabase === true);
  const missing = missingPeers({
    ...PEERS,
    ...(needsPostgres && FOR_POSTGRES),
    ...(chosen.includes('ring') && { nftables: '/usr/sbin/nft' }),
  });
  if (missing !== undefined) {
    tellProgress(`nothing was compared: ${missing}`);
    return false;
  }
  // Each cluster's network is removed by an exit listener.
  process.setMaxListeners(2 * ROW_NAMES.length + 2);
  const count = words.number('--rounds') ?? ROUNDS;
  const recorded = new Map(recordedRatios('failover'));
  // The idle pairs are measured for as long as the other rows take, so their ratio applies only to a full run.
  if (count !== ROUNDS || ROW_NAMES.some((name) => !chosen.includes(name))) recorded.delete('idle');
  const { first, problems, isPassed } = await runBenchmark(
    { recorded, isCheck: words.has('--check') },
    (suspects: readonly string[] = chosen) =>
      measureRows(suspects.includes('idle') ? chosen : suspects, count),
  );
  const verdicts = first.verdicts.map((verdict) => {
    const record = recorded.get(verdict.figure);
    const limit = record === undefined ? '' : `≤ ${ratioLimit(record).toFixed(3)}`;
    return { ...verdict, target: verdict.target ?? limit, isMet: !problems.has(verdict.figure) };
  });
  const { rounds, idle } = first;
  if (words.has('--json')) print(JSON.stringify({ missed: problems.size, verdicts, rounds, idle }));
  return isPassed;
});
