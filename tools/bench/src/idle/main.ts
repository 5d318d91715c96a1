/** Entry point of `npm run bench -- idle`. Measures what an idle pair with PostgreSQL costs, compared with PAF. */
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow } from '@holdfast/base';
import { runTool } from '@holdfast/harness/command.js';
import { CHECK_HELP } from '../check.ts';
import {
  asPostgres,
  createDatabases,
  DATA,
  databaseConfiguration,
  FOR_POSTGRES,
  untilReplicating,
} from '../postgres/cluster.ts';
import { COMPARISON_OPTIONS, comparePairs, type PairMeasure } from '../runtime/comparison.ts';
import type { BenchmarkedPair } from '../runtime/pair.ts';
import { endedProcessesCpuSeconds, machineCpuSeconds, machineMemoryMb } from '../runtime/usage.ts';
import { IDLE_FIGURES } from './figures.ts';

const USAGE = `npm run bench -- idle [--check] [--rounds N] [--json]

  --check     ${CHECK_HELP}
  --rounds N  repeats the whole comparison, and takes the median (default: 3)
  --json      prints a JSON object as the last line
`;

/** The daemons compile code for a while after they start, and the servers log their first transactions. */
const WARM_UP_MS = 30_000;
const WINDOW_MS = 60_000;
const QUERIES = 200;
const QUERY = {
  holdfast: 'crm resource is-active db-address',
  pacemaker: 'crm_resource --locate --resource db-address',
};

const DISK = '/var/lib/postgresql';
/** On its own device, the counts include the journal. Without the lazy options, ext4 would write in the background. */
const CREATE_DISK = `set -e; truncate -s 2G /var/lib/disk.img
  mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 /var/lib/disk.img
  mount --mkdir -o loop /var/lib/disk.img ${DISK}`;
/**
 * A new server writes several hundred kB once, when autovacuum first visits each database and at its first checkpoint.
 * If that fell into the window, it would be counted for every minute of a day.
 */
const DISABLE_AUTOVACUUM = `echo 'autovacuum = off' >>${DATA}/postgresql.conf`;
const CHECKPOINT = asPostgres('psql -Xc checkpoint');
/** The fields of a block device's `stat` file, and the size of its sectors. */
const STAT = { sectorsWritten: 6, flushes: 15, sectorBytes: 512 };

type Counters = Readonly<
  Record<'atMs' | 'cpuSeconds' | 'daemonSeconds' | 'flushes' | 'bytes', number>
>;

/** The counters of the disk and the daemons are those of the primary. The daemons' time excludes their agents'. */
async function readCounters(pair: BenchmarkedPair, primary: string): Promise<Counters> {
  const text = await pair.run(primary, `cat /sys/dev/block/$(mountpoint -d ${DISK})/stat`);
  const fields = text.trim().split(/ +/).map(Number);
  const own = await pair.processNamespaces([primary]);
  return {
    daemonSeconds: machineCpuSeconds(own) - endedProcessesCpuSeconds(own),
    cpuSeconds: machineCpuSeconds(await pair.processNamespaces()),
    atMs: monotonicNow(),
    flushes: fields[STAT.flushes] ?? NaN,
    bytes: (fields[STAT.sectorsWritten] ?? NaN) * STAT.sectorBytes,
  };
}

/** Returns the CPU time of the command and of the daemons that answer it, without their idle share. */
async function measureQuery(
  pair: BenchmarkedPair,
  primary: string,
  idleShare: number,
): Promise<number> {
  const before = await readCounters(pair, primary);
  const loop = `for i in $(seq ${QUERIES}); do ${QUERY[pair.product]} >/dev/null || exit; done`;
  const times = await pair.run(primary, `TIMEFORMAT='%U %S' bash -c 'time (${loop})' 2>&1`);
  const after = await readCounters(pair, primary);
  const [user = NaN, system = NaN] = times.split(' ').map(Number);
  const idleMs = idleShare * (after.atMs - before.atMs);
  return (1000 * (user + system + after.daemonSeconds - before.daemonSeconds) - idleMs) / QUERIES;
}

const measure: PairMeasure = async (pair, whenAllAreReady) => {
  for (const name of pair.machines) await pair.run(name, CREATE_DISK);
  await createDatabases(pair);
  for (const name of pair.machines) await pair.run(name, DISABLE_AUTOVACUUM);
  await pair.configure(databaseConfiguration(pair));
  const primary = await untilReplicating(pair);
  await pair.run(primary, CHECKPOINT);
  await sleep(WARM_UP_MS);
  await whenAllAreReady();
  await pair.run(primary, `sync -f ${DISK}`);
  const before = await readCounters(pair, primary);
  await sleep(WINDOW_MS);
  const after = await readCounters(pair, primary);
  const perSecond = (name: keyof Counters): number =>
    (1000 * (after[name] - before[name])) / (after.atMs - before.atMs);
  return {
    cpu: 100 * perSecond('cpuSeconds'),
    memory: machineMemoryMb(await pair.processNamespaces()),
    flushes: 3600 * perSecond('flushes'),
    written: (86_400 * perSecond('bytes')) / 1e6,
    isActive: await measureQuery(pair, primary, perSecond('daemonSeconds')),
  };
};

const COMPARISON = {
  measures: { idle: measure },
  ofOnePair: [],
  sideBySide: ['idle'],
  figures: IDLE_FIGURES,
  peers: FOR_POSTGRES,
};

await runTool(USAGE, COMPARISON_OPTIONS, (words) => comparePairs('idle', COMPARISON, words));
