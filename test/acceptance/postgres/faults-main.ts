/** `npm run accept -- postgres`: random faults on a PostgreSQL pair, under a client that records every commit. */
import { errorMessage, monotonicNow, prng } from '@holdfast/base';
import type { ProgramOptions } from '@holdfast/base/options';
import { missing } from '@holdfast/base/test/needs.js';
import {
  MACHINE_NAMES,
  type MachineName,
  otherMachine,
  withMachines,
} from '@holdfast/harness/machines.js';
import { COUNT, runTool, SEED } from '@holdfast/harness/command.js';
import { watchWritableServers, writableServers } from '../example-postgres/writable-servers.ts';
import { ALL_FAULTS } from './faults-lifecycle.ts';
import { FaultedPair, preparePrograms } from './pair.ts';

const DEFAULT_FAULTS = 200;
const MACHINES = { tokenMs: 2000, srvMegabytes: 600 };
/** These faults may cause a second failover before the slot has been synchronized again. */
const MAY_LOSE_SLOT: ReadonlySet<string> = new Set(['power-in-rejoin']);
const USAGE = `npm run accept -- postgres [--faults N | --once] [--pairs N] [--seed N] [--only LIST] [--bindir DIR]

Injects random faults into a pair with synchronous=true that starts from an existing database, and has a WAL
archive and a logical subscriber. Needs root.

  --faults N    the number of faults (default: ${DEFAULT_FAULTS})
  --once        injects each kind of fault once
  --pairs N     shares the faults among this many pairs, with consecutive seeds (default: 1)
  --seed N      selects the faults and their delays (default: 1)
  --only LIST   restricts the faults to some of these, separated by commas:
                ${Object.keys(ALL_FAULTS).join(', ')}
  --bindir DIR  PostgreSQL's programs, outside /tmp, /srv and /var/lib (default: Debian's newest)

The exit code is 1 if an acknowledged commit is lost, two servers are writable at once, the status does not
report lost redundancy, the subscriber's rows differ, a failover slot is lost, or a pair does not recover.
With KEEP_LOGS=DIR, the machines' disks are kept then.
`;

type Option = '--faults' | '--once' | '--pairs' | '--seed' | '--only' | '--bindir';

const KINDS = {
  '--faults': COUNT,
  '--once': 'flag',
  '--pairs': COUNT,
  '--seed': SEED,
  '--only': 'text',
  '--bindir': 'text',
} as const;

/** The options and the counters that all pairs share. */
type Run = {
  readonly names: readonly string[];
  readonly bindir: string;
  readonly count: number;
  started: number;
  passed: number;
  commits: number;
};

const print = (line: string): void => {
  process.stdout.write(`${line}\n`);
};

await runTool<Option>(USAGE, KINDS, run);

async function run(words: ProgramOptions<Option>): Promise<boolean> {
  const names = words.text('--only')?.split(',') ?? Object.keys(ALL_FAULTS);
  const unknown = names.find((name) => !Object.hasOwn(ALL_FAULTS, name));
  const problem =
    unknown === undefined
      ? missing({ root: true, packages: ['iproute2', 'nftables', 'postgresql'] })
      : `has no fault "${unknown}"; --help lists them`;
  if (problem !== false) {
    process.stderr.write(`The PostgreSQL acceptance test ${problem}\n`);
    return false;
  }
  const bindir = preparePrograms(words.text('--bindir'));
  const count = words.number('--faults') ?? (words.has('--once') ? names.length : DEFAULT_FAULTS);
  const shared = { names, bindir, count, started: 0, passed: 0, commits: 0 };
  const seeds = Array.from(
    { length: words.number('--pairs') ?? 1 },
    (_, index) => (words.number('--seed') ?? 1) + index,
  );
  const failed: number[] = [];
  await Promise.all(
    seeds.map((seed) =>
      runPair(shared, seed).catch((cause: unknown) => {
        failed.push(seed);
        print(`seed ${seed} FAILED: ${errorMessage(cause)}`);
      }),
    ),
  );
  const result = failed.length === 0 ? 'none lost' : `FAILED with the seeds ${failed.join(', ')}`;
  print(`${shared.passed} faults, ${shared.commits} acknowledged commits, ${result}`);
  return failed.length === 0;
}

function runPair(shared: Run, seed: number): Promise<void> {
  return withMachines(async (machines) => {
    const pair = new FaultedPair(machines, shared.bindir);
    try {
      await pair.setUp();
      await injectFaults(pair, shared, seed);
    } catch (cause) {
      for (const name of MACHINE_NAMES)
        print(`seed ${seed}, ${machines.disk(name)}: ${await pair.status(name)}`);
      throw cause;
    } finally {
      await pair.close();
      shared.commits += pair.acknowledged.length;
    }
  }, MACHINES);
}

async function injectFaults(pair: FaultedPair, shared: Run, seed: number): Promise<void> {
  const random = prng(seed);
  let primary = await pair.recover();
  print(`seed ${seed}: PostgreSQL ${(await pair.sql(primary, 'show server_version')) ?? ''}`);
  const writable = watchWritableServers(pair.machines);
  // Drawn without replacement, so that a short run has every kind of fault too.
  const remaining: string[] = [];
  let label = '';
  const note = (text: string): void => {
    label += `, ${text}`;
  };
  try {
    while (shared.started < shared.count) {
      shared.started += 1;
      if (remaining.length === 0) remaining.push(...shared.names);
      const [name = ''] = remaining.splice(random.below(remaining.length), 1);
      const from = monotonicNow();
      label = `primary ${primary}, ${name}`;
      await ALL_FAULTS[name]?.({ pair, primary, standby: otherMachine(primary), random, note });
      primary = await recoverAndCheck(pair, name, note);
      if (writable.most() > 1) throw new Error('two servers were writable at the same time');
      shared.passed += 1;
      const seconds = ((monotonicNow() - from) / 1000).toFixed(0);
      print(
        `${shared.passed}/${shared.count} seed ${seed}, ${label}: recovered after ${seconds} s`,
      );
    }
  } catch (cause) {
    throw new Error(`${label}: ${errorMessage(cause)}`, { cause });
  } finally {
    writable.stop();
  }
}

/** Returns the primary. */
async function recoverAndCheck(
  pair: FaultedPair,
  fault: string,
  note: (text: string) => void,
): Promise<MachineName> {
  const { subscriptions, hasFailoverSlot } = pair.subscriber;
  const primary = await pair.recover();
  const writable = writableServers(pair.machines).join();
  if (writable !== primary)
    throw new Error(`the writable servers are [${writable}], but the primary is ${primary}`);
  const lost = await pair.findLostCommits(primary);
  if (lost.length > 0) throw new Error(`${lost.length} acknowledged commits are lost`);
  if (pair.subscriber.subscriptions > subscriptions) {
    if (hasFailoverSlot && !MAY_LOSE_SLOT.has(fault)) throw new Error('the failover slot is lost');
    note('subscribed again');
  }
  await pair.checkSubscriber(primary);
  return primary;
}
