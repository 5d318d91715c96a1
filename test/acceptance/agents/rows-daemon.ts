/**
 * Tests a daemon crash on a machine that stays up, with 100 services. The agent `ocf/test/Alone` logs every operation
 * on them.
 */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import type { Row } from '../row.ts';
import {
  MACHINE_WAIT,
  type MachineName,
  type Machines,
  otherMachine,
  withMachines,
} from '@holdfast/harness/machines.js';

const SERVICES = Array.from({ length: 100 }, (_, index) => `service${index}`);
/** Starting all services takes minutes on a busy host. */
const START_MS = 600_000;
const VICTIM: MachineName = 'hatwo';

type Call = { readonly action: string; readonly id: string; readonly machine: string };

/** Returns the path of the call log, which is on the shared disk. */
function callsFile({ disk }: Machines): string {
  return join(disk(VICTIM), '../media/calls');
}

function callsOf(machines: Machines): readonly Call[] {
  const lines = readFileSync(callsFile(machines), 'utf8').split('\n').slice(0, -1);
  return lines.map((line) => {
    const [action = '', id = '', machine = ''] = line.split(' ');
    return { action, id, machine };
  });
}

function changes(calls: readonly Call[]): readonly string[] {
  return calls
    .filter(({ action }) => action !== 'monitor')
    .map(({ action, id, machine }) => `${action} ${id} on ${machine}`);
}

/** Starts all services and returns the IDs of those that run on the victim. */
async function startServices(machines: Machines): Promise<readonly string[]> {
  writeFileSync(callsFile(machines), '');
  const lines = SERVICES.map(
    (id) => `primitive ${id} ocf:test:Alone op monitor interval=10s timeout=60s`,
  );
  await machines.configure(lines.join('\n'));
  const startedOnce = (): boolean =>
    callsOf(machines).filter(({ action }) => action === 'start').length === SERVICES.length;
  await eventually('all are started', startedOnce, { ...MACHINE_WAIT, timeoutMs: START_MS });
  await machines.settled();
  const there = callsOf(machines).filter(
    ({ action, machine }) => action === 'start' && machine === VICTIM,
  );
  assert.ok(there.length > 0);
  return there.map(({ id }) => id);
}

/** Kills the daemon, which is the oldest child of the machine's init process. */
function killDaemon(machines: Machines): Promise<string> {
  return machines.must(VICTIM, 'kill -KILL "$(pgrep --oldest --parent 1)"');
}

async function returnsInTime(machines: Machines): Promise<void> {
  const there = await startServices(machines);
  const before = callsOf(machines);
  await killDaemon(machines);
  await machines.settled();
  await eventually(
    'all monitors continue',
    () => {
      const monitored = new Set(
        callsOf(machines)
          .slice(before.length)
          .flatMap(({ action, id }) => (action === 'monitor' ? [id] : [])),
      );
      return SERVICES.every((id) => monitored.has(id));
    },
    MACHINE_WAIT,
  );
  assert.deepEqual(changes(callsOf(machines)), changes(before), `${there.length} ran there`);
}

async function returnsLate(machines: Machines): Promise<void> {
  const there = await startServices(machines);
  const conf = '/etc/corosync/corosync.conf';
  // The daemon cannot restart without its configuration file.
  await machines.must(VICTIM, `mv ${conf} ${conf}.away`);
  await killDaemon(machines);
  const other = otherMachine(VICTIM);
  await eventually(
    'the other machine takes over',
    () => {
      const calls = new Set(changes(callsOf(machines)));
      return there.every((id) => calls.has(`start ${id} on ${other}`));
    },
    { ...MACHINE_WAIT, timeoutMs: START_MS },
  );
  await eventually(
    'the victim is on again',
    async () => {
      const { code, said } = await machines.run(VICTIM, `mv ${conf}.away ${conf}`);
      return code === 0 || said;
    },
    MACHINE_WAIT,
  );
  await machines.settled();
  const calls = callsOf(machines).filter(({ action }) => action !== 'monitor');
  assert.deepEqual(
    calls.filter(({ action }) => action === 'twice'),
    [],
  );
  assert.equal(
    calls.filter(({ action }) => action === 'start').length,
    SERVICES.length + there.length,
  );
}

export const ROWS: readonly Row[] = [
  {
    number: 12,
    name: 'a killed daemon restarts in time, and 100 services keep running',
    run: () => withMachines(returnsInTime, { tokenMs: 10_000 }),
  },
  {
    number: 13,
    name: 'a killed daemon restarts late, and none of 100 services runs twice',
    run: () => withMachines(returnsLate),
  },
];
