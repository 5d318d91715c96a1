/** Measures what a cluster costs while nothing fails: CPU time, memory, and queries to its power devices. */
import { setTimeout as sleep } from 'node:timers/promises';
import { labNowMs, type PduEvent } from '@holdfast/lab';
import type { BenchmarkedPair } from '../runtime/pair.ts';
import { median } from '../runtime/figures.ts';
import {
  endedProcessesCpuSeconds,
  machineCpuSeconds,
  machineProcesses,
  processPrivateMb,
} from '../runtime/usage.ts';
import { DAEMON_PROGRAM } from './rows.ts';

/** The daemons compile code and collect garbage for a while after they start. */
const WARM_UP_MS = 30_000;
const WINDOW_MS_MIN = 120_000;
const SAMPLE_MS = 1000;
/** One query can take several SNMP requests. Requests that follow each other more closely than this are one query. */
const QUERY_MS = 200;

export type IdleFigures = {
  /** The CPU use of both nodes, in percent of one core. */
  readonly cpu: number;
  /** The same without the processes that exited, which are the agents. */
  readonly daemonCpu: number;
  /** The median private memory of a `holdfastd` process in MB, or NaN for Pacemaker. */
  readonly memory: number;
  readonly queries: number;
};

/** A period in which the benchmark booted its other clusters, on the lab's clock. */
export type BootPeriod = { readonly fromMs: number; readonly toMs: number };

/** Measures until `until` resolves, and for at least two minutes. */
export async function measureIdle(
  pair: BenchmarkedPair,
  until: Promise<readonly BootPeriod[]>,
): Promise<IdleFigures> {
  await sleep(WARM_UP_MS);
  const namespaces = await pair.processNamespaces();
  const daemons = machineProcesses(namespaces, DAEMON_PROGRAM);
  const before = {
    all: machineCpuSeconds(namespaces),
    agents: endedProcessesCpuSeconds(namespaces),
  };
  const fromMs = labNowMs();
  const finished = Promise.all([until, sleep(WINDOW_MS_MIN)]).then(() => true);
  const memory: number[] = [];
  do memory.push(...daemons.map(processPrivateMb));
  while (!(await Promise.race([finished, sleep(SAMPLE_MS, false)])));
  const percent = (seconds: number): number => (100 * seconds * 1000) / (labNowMs() - fromMs);
  const cpu = percent(machineCpuSeconds(namespaces) - before.all);
  const daemonCpu = cpu - percent(endedProcessesCpuSeconds(namespaces) - before.agents);
  const { events } = (await pair.lab.request({ do: 'events' })) as { events: PduEvent[] };
  const queries = queriesPerTenSeconds(
    events.filter(({ at }) => at >= fromMs),
    await until,
  );
  return { cpu, daemonCpu, memory: median(memory), queries };
}

/**
 * Returns the highest rate at which one node queried the state of one outlet. Each outlet is one fence device. The boot
 * periods are left out: they overload the host, and a node whose peer falls silent is meant to query its outlet.
 */
export function queriesPerTenSeconds(
  events: readonly PduEvent[],
  boots: readonly BootPeriod[] = [],
): number {
  const queries = new Map<string, number[]>();
  for (const event of events) {
    if (event.kind !== 'get' || event.by.kind !== 'snmp') continue;
    const key = `${event.by.address} ${event.outlet}`;
    const times = queries.get(key) ?? [];
    if (event.at - (times.at(-1) ?? -Infinity) > QUERY_MS) times.push(event.at);
    queries.set(key, times);
  }
  const rates = [...queries.values()].map((times) => {
    const intervals = times.flatMap((at, index) => {
      const previous = times[index - 1];
      const isBooting = boots.some(({ fromMs, toMs }) => fromMs <= at && at <= toMs);
      return previous === undefined || isBooting ? [] : [at - previous];
    });
    const totalMs = intervals.reduce((sum, ms) => sum + ms, 0);
    return totalMs === 0 ? 0 : (intervals.length * 10_000) / totalMs;
  });
  return Math.max(0, ...rates);
}
