/**
 * Split-brain scenario. Without fencing, a network partition results in two primaries. Both accept writes, and the
 * one that is later demoted must not lose any of them silently.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import {
  MACHINE_WAIT,
  MACHINE_NAMES,
  type MachineName,
  type Machines,
} from '@holdfast/harness/machines.js';
import {
  askPostgresOn,
  findPrimary,
  otherMachine,
  parseNumbers,
  POSTGRES_DATA,
  readNumbers,
  untilSynchronous,
} from './pair.ts';
import { writableServers } from './writable-servers.ts';

export type SplitResult = {
  /** The machine whose data was replaced after the split brain. */
  readonly loser: MachineName;
  /** The number of writes that `loser` acknowledged during the split brain. */
  readonly written: number;
  /** Acknowledged numbers that are in neither the database nor the saved data. */
  readonly missing: readonly number[];
  /** The log message about the diverged commits. */
  readonly said: string;
};

/**
 * The machines mount the checkout at /mnt, because its original path may be under a directory that their disks hide.
 */
const WRITER = '/mnt/test/dist-test/acceptance/example-postgres/writer-main.js';
/** Each side writes its own range of numbers. */
const FIRST_NUMBER: Readonly<Record<MachineName, number>> = { haone: 1_000_000, hatwo: 2_000_000 };
const SPLIT_MS = 5000;
const SAVED_PORT = 5499;

export async function runSplit(
  machines: Machines,
  tell: (progress: string) => void,
): Promise<SplitResult> {
  await machines.must('haone', 'crm configure property stonith-enabled=false');
  await machines.settled();
  const cut = await findPrimary(machines);
  tell(`the network is cut between two nodes that do not fence each other; both write`);
  await machines.runOutside(`ip link set ${cut} down`);
  await eventually(
    'both take writes',
    () => {
      const writable = writableServers(machines);
      return writable.length === MACHINE_NAMES.length || `only ${writable.join()}`;
    },
    MACHINE_WAIT,
  );
  const writers = MACHINE_NAMES.map((name) => startWriter(machines, name));
  await sleep(SPLIT_MS);
  tell('the network is whole again');
  await machines.runOutside(`ip link set ${cut} up`);
  await eventuallyValue(
    'one of them gives way',
    () => writableServers(machines),
    (seen) => seen.length === 1,
    MACHINE_WAIT,
  );
  await untilSynchronous(machines);
  const loser = otherMachine(await findPrimary(machines));
  const written = new Map<MachineName, readonly number[]>();
  for (const { name, stop } of writers) written.set(name, await stop());
  const there = new Set(await readNumbers(askPostgresOn(machines, loser, 'select n from numbers')));
  const saved = new Set(await readSaved(machines, loser));
  const log = 'grep -h "that were committed here since" /var/log/holdfast/*.log | tail -1';
  return {
    loser,
    written: written.get(loser)?.length ?? 0,
    missing: [
      ...(written.get(loser) ?? []).filter((number) => !saved.has(number)),
      ...(written.get(otherMachine(loser)) ?? []).filter((number) => !there.has(number)),
    ],
    said: (await machines.run(loser, log)).said,
  };
}

type Writer = {
  readonly name: MachineName;
  /** Stops the writer and returns the numbers whose commits were acknowledged. */
  readonly stop: () => Promise<readonly number[]>;
};

/**
 * Starts a client that writes to the machine's local server. The client keeps running during and after a demotion of
 * that server, and no acknowledged write may be missing at the end.
 */
function startWriter(machines: Machines, name: MachineName): Writer {
  const pidFile = '/tmp/writer.pid';
  const connection = 'host=127.0.0.1 user=postgres password=change-this dbname=postgres';
  const words = `'${process.execPath}' '${WRITER}' '${connection}' ${FIRST_NUMBER[name]}`;
  const ended = machines.run(name, `echo $$ >${pidFile}; exec ${words}`);
  return {
    name,
    stop: async () => {
      const { code } = await machines.run(name, `kill "$(cat ${pidFile})"`);
      const { said } = await ended;
      if (code !== 0) throw new Error(`the writer on ${name} had ended: ${said.slice(-500)}`);
      return parseNumbers(said);
    },
  };
}

/**
 * Returns the numbers in the saved data. The saved directory is a complete data directory, so this starts a server on
 * it, as described in docs/operate/postgres.md.
 */
async function readSaved(machines: Machines, name: MachineName): Promise<readonly number[]> {
  const folder = await machines.must(
    name,
    `ls -d ${POSTGRES_DATA}.saved/*/data | grep -v unconfirmed`,
  );
  const pgctl = `cd / && runuser -u postgres -- $(ls -d /usr/lib/postgresql/*/bin | tail -1)/pg_ctl --pgdata=${folder}`;
  const options = `-c port=${SAVED_PORT} -c listen_addresses= -c primary_conninfo= -c recovery_target_timeline=current`;
  await machines.must(
    name,
    `${pgctl} --options="${options}" --log=/tmp/saved.log start >/dev/null`,
  );
  const numbers = await readNumbers(
    askPostgresOn(machines, name, 'select n from numbers', SAVED_PORT),
  );
  await machines.must(name, `${pgctl} --mode=immediate stop`);
  return numbers;
}
