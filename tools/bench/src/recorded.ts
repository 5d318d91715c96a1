/** Reads the recorded ratios from the tables of the benchmarks page, which is their only copy. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHECKOUT } from '@holdfast/harness/paths.js';

const PAGE = 'docs/reference/benchmarks.md';

export type RecordedRatio = {
  readonly ratio: number;
  readonly isHigherBetter: boolean;
  readonly target?: number | undefined;
};
export type RecordedRatios = ReadonlyMap<string, RecordedRatio>;

type Source = {
  /** The first cell of the table row. */
  readonly row: string;
  /** The index of Holdfast's result among the numbers of the row. The default is 0. */
  readonly index?: number;
  readonly isHigherBetter?: boolean;
  /** A fixed limit for the ratio, if the rival's result varies too much to compare with the recorded one. */
  readonly target?: number;
};

/** A figure that is checked only against its target. */
type Target = { readonly target: number };

const RING_P99 = { row: '99th percentile of latency, the worse of sender and receiver' };

/** The table row of each figure, by benchmark. A figure that is not listed is only reported. */
export const RECORDED_ROWS = {
  arbiter: {
    memory: { row: 'resident memory' },
    memoryWithTls: { row: 'resident memory', index: 1 },
    oneSplit: { row: 'median time when one cluster splits' },
    allSplit: { row: 'time until the last vote when all clusters split at once' },
  },
  cib: {
    oneWriter: { row: 'time per change with one writer' },
    writers: { row: 'time per change with 16 writers' },
    load: { row: '`crm configure load` with 500 resources' },
  },
  commands: {
    status: { target: 0.2 },
    health: { target: 1 },
    reloads: { row: 'calls of `daemon-reload` to start 47 units' },
  },
  failover: {
    verified: { row: 'outlet off, after a fencing drill' },
    'short-timers': { row: 'the same with `token: 1000` and no delay' },
    unverified: { row: 'outlet off, without a drill' },
    supply: { row: 'power supply dead, metered outlet, after a drill' },
    hang: { row: 'kernel hang' },
    cut: { row: 'active node cut off' },
    unmetered: { row: 'power supply dead, outlet without a meter' },
    postgres: { row: "the primary's outlet is off, after a drill" },
    'primary-hang': { row: "the primary's node hangs, after a rehearsal" },
    arbitrator: { row: "the primary's node hangs, with an arbitrator" },
    service: { row: 'service crash, monitor every 10 s' },
    move: { row: 'planned move' },
    idle: { row: 'CPU use of an idle pair (100% is one core)' },
  },
  forecast: {},
  idle: { cpu: { target: 0.5 }, written: { target: 0.2 }, isActive: { target: 0.5 } },
  keepalived: {
    cable: { row: "the active node's client cable is pulled", target: 0.5 },
    power: { row: "the active node's outlet is switched off", target: 0.5 },
    hang: { row: 'the active node hangs', target: 0.5 },
    frozen: { row: 'nginx freezes', target: 0.5 },
    errors: { row: 'nginx responds with errors', target: 0.5 },
  },
  kubernetes: { pod: { row: "the Deployment's Pod serves" } },
  patroni: {
    'primary-hang': { row: "the primary's host hangs", target: 0.9 },
    'standby-hang': { row: "the standby's host hangs", target: 0.9 },
    frozen: { row: 'frozen server', target: 0.6 },
    killed: { row: 'killed server' },
    switchover: { row: 'switchover', target: 0.6 },
    'killed-busy': { row: 'killed server, busy machine' },
    'switchover-busy': { row: 'switchover, busy machine', target: 1 },
  },
  postgres: {
    switchover: { row: 'PostgreSQL switchover' },
    killed: { row: "the primary's server is killed" },
  },
  ring: {
    'p50 at the receiver, idle': { row: 'median latency at the receiver' },
    'p99 at the sender, idle': RING_P99,
    'p99 at the receiver, idle': RING_P99,
    '64 B, one sender': { row: 'messages per second, 64 bytes', isHigherBetter: true },
    '1400 B, one sender': { row: 'messages per second, 1,400 bytes', isHigherBetter: true },
    '64000 B, one sender': { row: 'messages per second, 64,000 bytes', isHigherBetter: true },
    memory: { row: 'memory of both nodes' },
  },
  runtime: {
    startCpu: { row: 'CPU time to start 100 resources added in one commit' },
    idleCpu: { row: 'CPU use with 100 resources, each monitored every 10 s (100% is one core)' },
    memory: { row: 'memory with 100 resources' },
  },
  scheduler: {
    cpu1000: { row: 'CPU time for 1,000 resources' },
    cpu5000: { row: 'CPU time for 5,000 resources' },
    memory1000: { row: 'peak memory for 1,000 resources' },
  },
  start: {},
} satisfies Readonly<Record<string, Readonly<Record<string, Source | Target>>>>;

export type BenchmarkName = keyof typeof RECORDED_ROWS;

export function recordedRatios(benchmark: BenchmarkName): RecordedRatios {
  const page = readFileSync(join(CHECKOUT, PAGE), 'utf8');
  const sources: Readonly<Record<string, Source | Target>> = RECORDED_ROWS[benchmark];
  const recorded = (source: Source | Target): RecordedRatio => {
    if (!('row' in source)) return { ...source, ratio: source.target, isHigherBetter: false };
    const { row, index, isHigherBetter = false, target } = source;
    return { ratio: ratioInRow(page, row, index), isHigherBetter, target };
  };
  return new Map(Object.entries(sources).map(([figure, source]) => [figure, recorded(source)]));
}

/** Reads a row that has either one ratio, or results in the same unit of which the last is the reference. */
export function ratioInRow(page: string, row: string, index = 0): number {
  const rows = page
    .split('\n')
    .map((line) => line.split('|'))
    .filter((cells) => cells[1]?.replace('†', '').trim() === row);
  if (rows.length !== 1)
    throw new Error(`${PAGE}: expected one row "${row}", found ${rows.length}`);
  const text = rows.flat().slice(2).join('|').replaceAll(',', '');
  const numbers = [...text.matchAll(/(\d+(?:\.\d+)?) ?([a-zµ%]*)/gi)];
  const ours = numbers[index];
  const theirs = numbers.at(-1);
  if (numbers.length === 1 && ours?.[2] === '') return Number(ours[1]);
  if (ours === undefined || theirs === undefined || ours === theirs || ours[2] !== theirs[2])
    throw new Error(`${PAGE}: the row "${row}" needs a ratio, or two results in the same unit`);
  return Number(ours[1]) / Number(theirs[1]);
}
