/** Entry point of `npm run sim:ring`, which simulates rings from seeds. Exits with code 1 if a rule is violated. */
import { performance } from 'node:perf_hooks';
import { type RingVerdict, simulateRing } from './simulate-ring.ts';
import { runCommand, runThreads, printLine, formatSeconds } from '../command.ts';
import {
  readRingSimulatorOptions,
  type RingSimulatorOptions,
  RING_SIMULATOR_USAGE,
} from './ring-options.ts';
import type { RingSimulationShare } from './thread.ts';

const LINE_EVERY = 1000;
/** Maximum number of failing seeds that are listed individually. */
const NAMED_MAX = 20;

type Tally = {
  seeds: number;
  virtualMs: number;
  datagrams: number;
  delivered: number;
  rings: number;
  faults: number;
  convergedMsMax: number;
  readonly broken: RingVerdict[];
};

function add(tally: Tally, verdict: RingVerdict): void {
  tally.seeds += 1;
  tally.virtualMs += verdict.virtualMs;
  tally.datagrams += verdict.datagrams;
  tally.delivered += verdict.delivered;
  tally.rings += verdict.rings;
  tally.faults += verdict.faults;
  tally.convergedMsMax = Math.max(tally.convergedMsMax, verdict.convergedMs);
  if (verdict.broken.length === 0) return;
  tally.broken.push(verdict);
  if (tally.broken.length <= NAMED_MAX) sayBroken(verdict);
}

function sayBroken({ seed, nodes, broken }: RingVerdict): void {
  printLine(`seed ${seed}, ${nodes} nodes: VIOLATED`);
  for (const { rule, text } of broken.slice(0, 3)) printLine(`  ${rule}: ${text}`);
}

async function runShares(
  options: RingSimulatorOptions,
  onVerdict: (v: RingVerdict) => void,
): Promise<void> {
  const { from, count, nodes, plant } = options;
  const every = Math.min(options.workers, count);
  const shares = Array.from({ length: every }, (_, index): RingSimulationShare => {
    return { from: from + index, every, count: Math.ceil((count - index) / every), nodes, plant };
  });
  await runThreads(new URL('./thread.js', import.meta.url), shares, (message) => {
    onVerdict(message as RingVerdict);
  });
}

function runOne({ from: seed, nodes, plant, isStory }: RingSimulatorOptions): RingVerdict {
  const verdict = simulateRing({ seed, nodes, plant }, isStory ? printLine : undefined);
  printLine(
    `seed ${seed}: ${verdict.nodes} nodes, ${verdict.faults} faults, ${Math.round(verdict.virtualMs)} virtual ms, ${verdict.datagrams} datagrams, ${verdict.delivered} deliveries, history ${verdict.digest.toString(16)}`,
  );
  return verdict;
}

function printTotals(tally: Tally, { nodes, plant }: RingSimulatorOptions, realMs: number): void {
  printLine(
    `${tally.seeds} seeds, ${tally.broken.length} failed: ${Math.round(tally.virtualMs / 60_000)} virtual minutes, ${tally.faults} faults, ${tally.rings} memberships, ${tally.datagrams} datagrams, ${tally.delivered} deliveries in ${formatSeconds(realMs)}; slowest convergence after repair ${Math.round(tally.convergedMsMax)} ms`,
  );
  const [first] = tally.broken;
  if (first === undefined) return;
  const more = [
    nodes === undefined ? '' : ` --nodes ${nodes}`,
    plant === undefined ? '' : ` --plant ${plant}`,
  ].join('');
  printLine(`full log: npm run sim:ring -- --seed ${first.seed}${more} --story`);
}

async function simulateAll(options: RingSimulatorOptions): Promise<boolean> {
  const began = performance.now();
  const tally: Tally = {
    seeds: 0,
    virtualMs: 0,
    datagrams: 0,
    delivered: 0,
    rings: 0,
    faults: 0,
    convergedMsMax: 0,
    broken: [],
  };
  const reportProgress = (verdict: RingVerdict): void => {
    add(tally, verdict);
    if (tally.seeds % LINE_EVERY === 0)
      printLine(`${tally.seeds} seeds, ${formatSeconds(performance.now() - began)}`);
  };
  if (options.count === 1) add(tally, runOne(options));
  else await runShares(options, reportProgress);
  printTotals(tally, options, performance.now() - began);
  if (options.isJson)
    printLine(JSON.stringify({ ...tally, broken: tally.broken.map(({ seed }) => seed) }));
  return tally.broken.length === 0;
}

process.exitCode = await runCommand(
  readRingSimulatorOptions(process.argv.slice(2)),
  RING_SIMULATOR_USAGE,
  simulateAll,
);
