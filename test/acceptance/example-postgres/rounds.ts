/** Repeatedly kills, disconnects and freezes the primary while a client writes. */
import { fileURLToPath } from 'node:url';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import {
  MACHINE_WAIT,
  MACHINE_NAMES,
  type MachineName,
  type Machines,
} from '@holdfast/harness/machines.js';
import { type ExampleResult, startMeasuredWrites } from '../examples/measured-writes.ts';
import {
  askPostgresPair,
  findPrimary,
  POSTGRES_CONNECTION,
  POSTGRES_DATA,
  readNumbers,
  untilSynchronous,
} from './pair.ts';
import { watchWritableServers } from './writable-servers.ts';

const WRITER = fileURLToPath(new URL('writer-main.js', import.meta.url));

export type LeaderFault = 'killed' | 'cut' | 'frozen';
export const LEADER_FAULTS: readonly LeaderFault[] = ['killed', 'cut', 'frozen'];

export type RoundsResult = ExampleResult & {
  /** The maximum number of servers that accepted writes at the same time. */
  readonly writableAtOnce: number;
  /** Machines with commits that were acknowledged and then dropped. */
  readonly diverged: readonly string[];
};

type Tell = (progress: string) => void;

export async function runLeaderRounds(
  machines: Machines,
  faults: readonly LeaderFault[],
  tell: Tell,
): Promise<RoundsResult> {
  const watch = watchWritableServers(machines);
  const words = [process.execPath, WRITER, POSTGRES_CONNECTION];
  const writes = startMeasuredWrites([...machines.enterOutside, ...words]);
  try {
    for (const [index, fault] of faults.entries()) {
      const leader = await findPrimary(machines);
      const before = await readTimeline(machines);
      tell(`${index + 1} of ${faults.length}: ${leader} leads, and is ${fault}`);
      await writes.measure(fault, async () => {
        await FAULTS[fault](machines, leader);
        await eventuallyValue(
          'a server was promoted',
          () => readTimeline(machines),
          (seen) => seen > before,
          MACHINE_WAIT,
        );
        await removeCutCable(machines, leader);
        await untilSynchronous(machines);
      });
    }
    const result = await writes.compare(() =>
      readNumbers(askPostgresPair(machines, 'select n from numbers')),
    );
    const diverged: MachineName[] = [];
    for (const name of MACHINE_NAMES) {
      const saves = `ls ${POSTGRES_DATA}.saved 2>&- | grep -qv unconfirmed`;
      const { code } = await machines.run(name, saves);
      if (code === 0) diverged.push(name);
    }
    return { ...result, writableAtOnce: watch.most(), diverged };
  } finally {
    watch.stop();
    await writes.stop();
  }
}

const FAULTS: Readonly<
  Record<LeaderFault, (machines: Machines, leader: MachineName) => Promise<unknown>>
> = {
  killed: (machines, leader) =>
    machines.must(leader, `kill -KILL "$(head -1 ${POSTGRES_DATA}/postmaster.pid)"`),
  cut: (machines, leader) => machines.runOutside(`ip link set ${leader} down`),
  // Stop all processes except PID 1, as if the machine were suspended.
  frozen: (machines, leader) => machines.run(leader, 'kill -STOP -1'),
};

/**
 * Deletes the machine's network link if it is down. Stale connections would keep the link alive for minutes, and the
 * restarted machine needs to create a link with the same name.
 */
function removeCutCable(machines: Machines, name: MachineName): Promise<unknown> {
  return machines.runOutside(`ip link show up | grep -q ' ${name}@' || ip link delete ${name}`);
}

/** Returns the primary's current timeline, or NaN if the query fails. Every promotion starts a new timeline. */
async function readTimeline(machines: Machines): Promise<number> {
  const sql = 'select left(pg_walfile_name(pg_current_wal_lsn()), 8)';
  const { code, said } = await askPostgresPair(machines, sql);
  return code === 0 ? Number.parseInt(said, 16) : Number.NaN;
}
