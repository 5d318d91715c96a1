/** `npm run accept -- postgres`: random faults on a PostgreSQL pair, under a client that records every commit. */
import { readdirSync } from 'node:fs';
import { monotonicNow, prng } from '@holdfast/base';
import type { ProgramOptions } from '@holdfast/base/options';
import { missing } from '@holdfast/base/test/needs.js';
import { MACHINE_NAMES, otherMachine, withMachines } from '@holdfast/harness/machines.js';
import { COUNT, runTool, SEED } from '@holdfast/harness/command.js';
import { watchWritableServers } from '../example-postgres/writable-servers.ts';
import { FAULTS } from './faults.ts';
import { FaultedPair } from './pair.ts';

const DEFAULT_FAULTS = 200;
const MACHINES = { tokenMs: 2000, srvMegabytes: 600 };
const USAGE = `npm run accept -- postgres [--faults N] [--seed N] [--only LIST] [--bindir DIR]

Injects random faults into a pair with synchronous=true that starts from an existing database. Needs root.

  --faults N    the number of faults (default: ${DEFAULT_FAULTS})
  --seed N      selects the faults and their delays (default: 1)
  --only LIST   restricts the faults to some of these, separated by commas:
                ${Object.keys(FAULTS).join(', ')}
  --bindir DIR  PostgreSQL's programs, outside /tmp, /srv and /var/lib (default: Debian's newest)

The exit code is 1 if an acknowledged commit is lost, two servers are writable at once, the status does not
report lost redundancy, or the pair does not recover. With KEEP_LOGS=DIR, the machines' disks are kept then.
`;

type Option = '--faults' | '--seed' | '--only' | '--bindir';

const KINDS = { '--faults': COUNT, '--seed': SEED, '--only': 'text', '--bindir': 'text' } as const;

const print = (line: string): void => {
  process.stdout.write(`${line}\n`);
};

await runTool<Option>(USAGE, KINDS, run);

async function run(words: ProgramOptions<Option>): Promise<boolean> {
  const names = words.text('--only')?.split(',') ?? Object.keys(FAULTS);
  const unknown = names.find((name) => !Object.hasOwn(FAULTS, name));
  const problem =
    unknown === undefined
      ? missing({ root: true, packages: ['iproute2', 'nftables', 'postgresql'] })
      : `has no fault "${unknown}"; --help lists them`;
  if (problem !== false) {
    process.stderr.write(`The PostgreSQL acceptance test ${problem}\n`);
    return false;
  }
  const newest = Math.max(...readdirSync('/usr/lib/postgresql').map(Number));
  const bindir = words.text('--bindir') ?? `/usr/lib/postgresql/${newest}/bin`;
  await withMachines(async (machines) => {
    const pair = new FaultedPair(machines, bindir);
    try {
      await pair.setUp();
      await injectFaults(pair, names, words);
    } catch (cause) {
      for (const name of MACHINE_NAMES) print(`${name}: ${await pair.status(name)}`);
      throw cause;
    } finally {
      await pair.close();
    }
  }, MACHINES);
  return true;
}

async function injectFaults(
  pair: FaultedPair,
  names: readonly string[],
  words: ProgramOptions<Option>,
): Promise<void> {
  const count = words.number('--faults') ?? DEFAULT_FAULTS;
  const random = prng(words.number('--seed') ?? 1);
  let primary = await pair.recover();
  print(`PostgreSQL ${(await pair.sql(primary, 'show server_version')) ?? ''}`);
  const writable = watchWritableServers(pair.machines);
  // Drawn without replacement, so that a short run has every kind of fault too.
  const remaining: string[] = [];
  try {
    for (let done = 1; done <= count; done += 1) {
      if (remaining.length === 0) remaining.push(...names);
      const [name = ''] = remaining.splice(random.below(remaining.length), 1);
      const from = monotonicNow();
      process.stdout.write(`${done}/${count} ${name}, primary ${primary}: `);
      await FAULTS[name]?.({ pair, primary, standby: otherMachine(primary), random });
      primary = await pair.recover();
      const lost = await pair.findLostCommits(primary);
      if (lost.length > 0) throw new Error(`${lost.length} acknowledged commits are lost`);
      if (writable.most() > 1) throw new Error('two servers were writable at the same time');
      print(`recovered after ${((monotonicNow() - from) / 1000).toFixed(0)} s`);
    }
  } finally {
    writable.stop();
  }
  print(`${count} faults, ${pair.acknowledged.length} acknowledged commits, none lost`);
}
