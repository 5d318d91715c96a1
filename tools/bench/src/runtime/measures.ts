/** The runtime benchmarks for a two-node cluster and the metrics that they produce. */
import { setTimeout as sleep } from 'node:timers/promises';
import { wallClockNow } from '@holdfast/base';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { MACHINE_WAIT } from '@holdfast/harness/machines.js';
import { type BenchmarkedPair, dummyLines } from './pair.ts';
import type { PairMeasure } from './comparison.ts';
import type { RuntimeFigure, RuntimeMeasure } from './figures.ts';
import { endedProcessesCpuSeconds, machineCpuSeconds, machineMemoryMb } from './usage.ts';

type Figures = Partial<Record<RuntimeFigure | 'agentsCpu', number>>;

const MANY = 500;
const SOME = 100;
/** Starting many resources takes minutes on a busy host. */
const START_MS_MAX = 900_000;
/** Six monitor intervals. */
const IDLE_MS = 60_000;
/** Every monitor reaches its steady state within two intervals. */
const STEADY_MS = 20_000;
/** Pause after a change, while the daemons are still writing files and collecting garbage. */
const REST_MS = 2000;

/**
 * The runtime benchmarks by name. They run in this order, and those that leave too much state behind get their own
 * cluster.
 */
export const RUNTIME_MEASURES = {
  standby: measureStandby,
  power: measurePowerCuts,
  load: measureLoad,
  monitors: measureMonitors,
  start: measureManyStarts,
} as const satisfies Readonly<Record<RuntimeMeasure, PairMeasure>>;

export const MEASURES_OF_ONE_PAIR: readonly (readonly RuntimeMeasure[])[] = [
  ['standby', 'power', 'load'],
  ['start'],
];

export const MEASURES_SIDE_BY_SIDE: readonly RuntimeMeasure[] = ['monitors'];

function otherMachine({ machines: [first, second] }: BenchmarkedPair, machine: string): string {
  return machine === first ? second : first;
}

/** Returns the machine on which the service was last started. */
function homeOfService(pair: BenchmarkedPair): string {
  const last = pair.starts().findLast(({ resource }) => resource === 'service');
  if (last === undefined) throw new Error('the service was never started');
  return last.machine;
}

/** Returns the seconds from `fromMs` until the service's start operation began on `machine`. */
async function serviceStart(
  pair: BenchmarkedPair,
  machine: string,
  fromMs: number,
): Promise<number> {
  const find = (): number | undefined =>
    pair
      .starts()
      .find((each) => each.resource === 'service' && each.machine === machine && each.atMs > fromMs)
      ?.atMs;
  await eventuallyValue(
    `the service starts on ${machine}`,
    () => find(),
    (seen) => seen !== undefined,
    MACHINE_WAIT,
  );
  return ((find() ?? NaN) - fromMs) / 1000;
}

async function measureStandby(pair: BenchmarkedPair): Promise<Figures> {
  const home = homeOfService(pair);
  await sleep(REST_MS);
  const fromMs = wallClockNow();
  await pair.run(pair.machines[0], `crm node standby ${home}`);
  const standby = await serviceStart(pair, otherMachine(pair, home), fromMs);
  await pair.settled();
  await pair.run(pair.machines[0], `crm node online ${home}`);
  await pair.settled();
  return { standby };
}

async function measurePowerCuts(pair: BenchmarkedPair): Promise<Figures> {
  const controller = await pair.designatedController();
  const cutController = await measurePowerCut(pair, controller);
  const next = await pair.designatedController();
  return { cutController, cutMember: await measurePowerCut(pair, otherMachine(pair, next)) };
}

async function measurePowerCut(pair: BenchmarkedPair, victim: string): Promise<number> {
  if (homeOfService(pair) !== victim) {
    const fromMs = wallClockNow();
    await pair.run(pair.machines[0], `crm resource move service ${victim}`);
    await serviceStart(pair, victim, fromMs);
    await pair.settled();
    await pair.run(pair.machines[0], 'crm resource clear service');
    await pair.settled();
  }
  await sleep(REST_MS);
  const fromMs = wallClockNow();
  await pair.cutPower(victim);
  const seconds = await serviceStart(pair, otherMachine(pair, victim), fromMs);
  await pair.settled();
  return seconds;
}

async function measureLoad(pair: BenchmarkedPair): Promise<Figures> {
  const { cpuSeconds } = await startDummies(pair, SOME);
  await pair.settled();
  await sleep(REST_MS);
  return { startCpu: cpuSeconds, memory: machineMemoryMb(await pair.processNamespaces()) };
}

async function measureMonitors(
  pair: BenchmarkedPair,
  whenAllAreReady: () => Promise<void>,
): Promise<Figures> {
  await startDummies(pair, SOME);
  await pair.settled();
  await sleep(STEADY_MS);
  const processes = await pair.processNamespaces();
  await whenAllAreReady();
  const before = [machineCpuSeconds(processes), endedProcessesCpuSeconds(processes)] as const;
  const from = performance.now();
  await sleep(IDLE_MS);
  const percentSince = (seconds: number): number =>
    (seconds / (performance.now() - from)) * 1000 * 100;
  return {
    idleCpu: percentSince(machineCpuSeconds(processes) - before[0]),
    agentsCpu: percentSince(endedProcessesCpuSeconds(processes) - before[1]),
  };
}

async function measureManyStarts(pair: BenchmarkedPair): Promise<Figures> {
  return { manyStarts: (await startDummies(pair, MANY)).seconds };
}

/**
 * Adds `count` resources in one commit, and measures the elapsed and CPU time until the last start operation begins.
 */
async function startDummies(
  pair: BenchmarkedPair,
  count: number,
): Promise<{ readonly seconds: number; readonly cpuSeconds: number }> {
  const lines = Array.from({ length: count }, (_, index) => dummyLines(`dummy${index}`));
  const processes = await pair.processNamespaces();
  await sleep(REST_MS);
  const before = machineCpuSeconds(processes);
  const fromMs = wallClockNow();
  await pair.configure(lines.join('\n'));
  const started = (): number[] =>
    pair.starts().flatMap(({ atMs, resource }) => (resource.startsWith('dummy') ? [atMs] : []));
  const what = `${count} resources start`;
  await eventuallyValue(
    what,
    () => started(),
    (seen) => seen.length >= count,
    { ...MACHINE_WAIT, timeoutMs: START_MS_MAX },
  );
  const cpuSeconds = machineCpuSeconds(processes) - before;
  return { seconds: (Math.max(...started()) - fromMs) / 1000, cpuSeconds };
}
