/** The configuration benchmarks for a two-node cluster, and their figures. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { eventually } from '@holdfast/base/test/eventually.js';
import { MACHINE_WAIT } from '@holdfast/harness/machines.js';
import { type BenchmarkedPair, dummyLines } from '../runtime/pair.ts';
import { median, type PairFigure } from '../runtime/figures.ts';

type Figures = Readonly<Record<string, number>>;

const MANY = 500;
const MORE = 5000;
const RUNNING = 1000;
/** Starting many resources takes a minute on a busy host. */
const START_MS_MAX = 900_000;
/** Pause after a change, while the daemons are still writing files and collecting garbage. */
const REST_MS = 2000;
/**
 * The products take turns writing, because the speed of a shared host can vary by a factor of two from one minute to
 * the next.
 */
const TURNS = 4;
const TURN_SECONDS = 3;
/**
 * Duration of the unmeasured warm-up with all writers. These daemons started seconds ago, whereas production daemons
 * run for months.
 */
const UNCOUNTED_SECONDS = 10;
const WRITERS = 16;
/** Number of times that a short command is run. The median result is used. */
const TRIES = 5;

export const CIB_FIGURES = {
  oneWriter: {
    measure: 'writers',
    what: 'latency of a change with one writer',
    unit: 'ms',
  },
  writers: {
    measure: 'writers',
    what: `latency of a change with ${WRITERS} writers`,
    unit: 'ms',
  },
  refused: {
    measure: 'writers',
    what: `changes rejected with ${WRITERS} writers`,
    unit: '',
    mustBeZero: true,
  },
  load: {
    measure: 'load',
    what: `crm configure load of ${MANY} resources`,
    unit: 's',
  },
  growth: {
    measure: 'size',
    what: `load time per resource for ${MORE} resources, relative to ${MANY}`,
    unit: 'times',
    isHoldfastOnly: true,
  },
  status: {
    measure: 'running',
    what: `crm status with ${RUNNING} active resources`,
    unit: 's',
    isHoldfastOnly: true,
  },
  commit: {
    measure: 'running',
    what: `a small commit with ${RUNNING} active resources`,
    unit: 's',
    isHoldfastOnly: true,
  },
} as const satisfies Readonly<Record<string, PairFigure>>;

export const CIB_MEASURES = {
  writers: measureWriters,
  load: async (pair: BenchmarkedPair): Promise<Figures> => ({
    load: await loadIdle(pair, 'load', MANY),
  }),
  size: measureSize,
  running: measureRunning,
};

/** Resolves when all queued turns of both products have finished. */
let lastTurn: Promise<unknown> = Promise.resolve();

function inTurn<Result>(act: () => Promise<Result>): Promise<Result> {
  const turn = lastTurn.then(act);
  lastTurn = turn.catch(() => undefined);
  return turn;
}

/** Measures writers that each set their own attribute repeatedly and wait for every response. */
async function measureWriters(
  pair: BenchmarkedPair,
  whenAllAreReady: () => Promise<void>,
): Promise<Figures> {
  const writer = installWriter(pair);
  const node = await pair.designatedController();
  const write = async (
    count: number,
    seconds: number,
    turns: number,
  ): Promise<{ changes: number; refused: number }> => {
    const ends: number[][] = [];
    for (let turn = 0; turn < turns; turn += 1) {
      const said = await inTurn(async () => {
        await sleep(REST_MS);
        return pair.run(node, `${writer} ${node} ${count} ${seconds}`);
      });
      const lines = said.trim().split('\n');
      ends.push(...lines.map((line) => line.split(' ').map(Number)));
    }
    const sum = (at: number): number => ends.reduce((total, end) => total + (end[at] ?? NaN), 0);
    return { changes: sum(0), refused: sum(1) };
  };
  await whenAllAreReady();
  await write(WRITERS, UNCOUNTED_SECONDS, 1);
  const one = await write(1, TURN_SECONDS, TURNS);
  const many = await write(WRITERS, TURN_SECONDS, TURNS);
  // Wait so that tearing down one cluster does not disturb the last turn of the other.
  await lastTurn;
  const milliseconds = TURNS * TURN_SECONDS * 1000;
  return {
    oneWriter: milliseconds / one.changes,
    writers: milliseconds / many.changes,
    refused: many.refused,
  };
}

/**
 * Returns the command that starts writers on a machine. Its arguments are the node name, the number of writers and
 * the duration in seconds.
 */
function installWriter({ product, folder }: BenchmarkedPair): string {
  if (product === 'holdfast')
    return '/mnt/runtime/bin/node /media/tools/bench/dist/cib/holdfast-writer-main.js';
  const source = fileURLToPath(new URL('../../src/cib/pacemaker-writer.c', import.meta.url));
  const program = join(folder, 'pacemaker-writer');
  const libraries = '$(pkg-config --cflags --libs pacemaker-cib) -lcrmcommon';
  execFileSync('sh', ['-c', `gcc -O1 -o "$0" "$1" ${libraries}`, program, source]);
  return '/mnt/pacemaker-writer';
}

/**
 * Returns the seconds that it takes to load `count` resources. They are neither placed nor probed, so only the
 * configuration change is measured.
 */
async function loadIdle(pair: BenchmarkedPair, name: string, count: number): Promise<number> {
  await pair.configure('property symmetric-cluster=false enable-startup-probes=false');
  await pair.settled();
  await sleep(REST_MS);
  const lines = Array.from({ length: count }, (_, index) => dummyLines(`${name}${index}`));
  return secondsOf(() => pair.configure(lines.join('\n')));
}

async function measureSize(pair: BenchmarkedPair): Promise<Figures> {
  const few = await loadIdle(pair, 'few', MANY);
  const many = await loadIdle(pair, 'more', MORE);
  return { growth: many / MORE / (few / MANY) };
}

async function measureRunning(pair: BenchmarkedPair): Promise<Figures> {
  const [first] = pair.machines;
  // Use an agent that runs inside the daemon. Spawning this many agent processes would take minutes and is not the
  // subject of this benchmark.
  const lines = Array.from(
    { length: RUNNING },
    (_, index) => `primitive dummy${index} ocf:holdfast:dummy op monitor interval=600s`,
  );
  await pair.configure(lines.join('\n'));
  const started = async (): Promise<boolean> => {
    const status = await pair.run(first, 'crm status');
    return status.match(/dummy\d+\t.*Started/g)?.length === RUNNING;
  };
  await eventually(`${RUNNING} resources start`, started, {
    ...MACHINE_WAIT,
    timeoutMs: START_MS_MAX,
  });
  await pair.settled();
  const medianOf = async (command: (index: number) => string): Promise<number> => {
    const took: number[] = [];
    for (let index = 0; index < TRIES; index += 1) {
      await sleep(REST_MS);
      took.push(await secondsOf(() => pair.run(first, command(index))));
    }
    return median(took);
  };
  return {
    status: await medianOf(() => 'crm status'),
    commit: await medianOf(
      (index) => `crm configure property cluster-recheck-interval=${900 + index}s`,
    ),
  };
}

async function secondsOf(act: () => Promise<unknown>): Promise<number> {
  const from = performance.now();
  await act();
  return (performance.now() - from) / 1000;
}
