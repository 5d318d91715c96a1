/**
 * The faults of the randomised run. Each begins with a replicating pair, and ends when its own expectations hold;
 * the caller then switches the machines on and waits for the recovery.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Prng } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import {
  MACHINE_NAMES,
  machineAddress,
  type MachineName,
  otherMachine,
} from '@holdfast/harness/machines.js';
import { DATA, type FaultedPair, LIMITS, WAIT } from './pair.ts';

export type FaultContext = {
  readonly pair: FaultedPair;
  readonly primary: MachineName;
  readonly standby: MachineName;
  readonly random: Prng;
  /** Adds a random choice to the fault's line in the output. */
  readonly note: (choice: string) => void;
};

export type Fault = (context: FaultContext) => Promise<unknown>;

export const NO_FAILOVER = /no failover is possible/;
const POSTMASTER = `$(head -1 ${DATA}/postmaster.pid)`;

const anyNode = ({ primary, standby, random }: FaultContext): MachineName =>
  random.chance(1, 2) ? primary : standby;

async function losePower({ pair }: FaultContext, name: MachineName): Promise<void> {
  await pair.machines.cutPower(name);
  await pair.untilCommit(otherMachine(name));
  await pair.untilStatusReports(otherMachine(name), NO_FAILOVER);
}

/** The standby goes off, the primary continues alone and goes off too; `name` boots and is given quorum. */
async function unblockAlone(context: FaultContext, name: MachineName): Promise<void> {
  const { pair, primary, standby } = context;
  await pair.machines.cutPower(standby);
  await pair.untilCommit(primary);
  await pair.machines.cutPower(primary);
  await pair.switchOn(name);
  await eventually(
    'quorum unblock succeeds',
    async () => {
      await pair.switchOn(name);
      return (await pair.machines.run(name, 'crm --force quorum unblock')).code === 0;
    },
    { ...WAIT, intervalMs: 1000 },
  );
}

function drop({ pair }: FaultContext, name: MachineName, match: string): Promise<string> {
  const rule = `add rule inet cut in ip saddr ${machineAddress(otherMachine(name))} ${match} drop`;
  const chain = 'add chain inet cut in { type filter hook input priority 0; }';
  return pair.machines.must(name, `nft 'add table inet cut; ${chain}; ${rule}'`);
}

async function heal({ pair }: FaultContext): Promise<void> {
  for (const name of MACHINE_NAMES) await pair.machines.run(name, 'nft delete table inet cut');
}

function untilOneIsFenced({ pair: { machines } }: FaultContext): Promise<void> {
  const isOneOff = async (): Promise<boolean> =>
    (await Promise.all(MACHINE_NAMES.map(machines.hasPower))).includes(false);
  return eventually('a machine is fenced', isOneOff, WAIT);
}

/** As docs/operate/postgres.md describes it. */
async function restartInMaintenance({ pair, primary }: FaultContext): Promise<void> {
  await pair.machines.must(
    primary,
    `crm --wait node maintenance ${primary} && rm -f ${DATA}/standby.signal`,
  );
  await pair.runAsPostgres(primary, `pg_ctl -D ${DATA} -l ${DATA}.log restart`);
  await pair.machines.must(primary, `crm --wait node ready ${primary}`);
}

export const FAULTS: Readonly<Record<string, Fault>> = {
  'power-primary': (context) => losePower(context, context.primary),
  'power-standby': (context) => losePower(context, context.standby),
  'power-both': async (context) => {
    const { pair, random } = context;
    const first = anyNode(context);
    await pair.machines.cutPower(first);
    await sleep(random.below(8000));
    await pair.machines.cutPower(otherMachine(first));
    await pair.switchOn(anyNode(context));
    await sleep(random.below(2000));
  },
  'power-in-rejoin': async (context) => {
    const { pair, primary, standby, random } = context;
    await pair.machines.must(primary, `kill -KILL ${POSTMASTER}`);
    await pair.untilCommit(standby);
    await sleep(random.below(2500));
    await pair.machines.cutPower(anyNode(context));
    await sleep(random.below(2000));
  },
  'unblock-stale': async (context) => {
    await unblockAlone(context, context.standby);
    await context.pair.untilStatusReports(context.standby, /is not promoted|lacks commits/);
  },
  'unblock-last': async (context) => {
    const { pair, primary } = context;
    await unblockAlone(context, primary);
    await pair.runOfferedCommand(primary, /was the last primary.*: (crm_attribute .* true)/);
    await pair.untilCommit(primary);
  },
  'cut-ring': async (context) => {
    for (const name of MACHINE_NAMES) await drop(context, name, 'meta l4proto udp');
    await untilOneIsFenced(context);
    await context.pair.untilCommit(...MACHINE_NAMES);
    await heal(context);
  },
  'cut-replication': async (context) => {
    const { pair, primary } = context;
    await drop(context, anyNode(context), 'meta l4proto tcp');
    await pair.untilStatusReports(primary, NO_FAILOVER);
    await pair.untilCommit(primary);
    await heal(context);
  },
  'cut-replication-then-power': async (context) => {
    const { pair, primary, standby, random } = context;
    await drop(context, standby, 'meta l4proto tcp');
    await sleep(random.below(8000));
    await pair.machines.cutPower(primary);
    await heal(context);
    await eventually(
      'the standby takes over, or the status reports that it cannot',
      async () =>
        (await pair.sql(standby, 'select pg_is_in_recovery()')) === 'f' ||
        /lacks commits/.test(await pair.status(standby)),
      { ...WAIT, intervalMs: 1000 },
    );
  },
  'freeze-machine': async (context) => {
    await context.pair.machines.run(anyNode(context), 'kill -STOP -1');
    await untilOneIsFenced(context);
    await context.pair.untilCommit(...MACHINE_NAMES);
  },
  'freeze-server': async (context) => {
    const { pair } = context;
    const name = anyNode(context);
    // Unlike kill, pkill succeeds if one of the backends has exited in the meantime.
    await pair.machines.must(
      name,
      `kill -STOP ${POSTMASTER} && pkill -STOP --parent ${POSTMASTER}`,
    );
    await sleep(500);
    await pair.untilCommit(otherMachine(name));
  },
  'kill-server': async (context) => {
    const name = anyNode(context);
    await context.pair.machines.must(name, `kill -KILL ${POSTMASTER}`);
    await context.pair.untilCommit(otherMachine(name));
  },
  'full-disk': async (context) => {
    const { pair, primary } = context;
    const name = anyNode(context);
    await pair.machines.run(name, 'cat /dev/zero >/srv/filler');
    await pair.sql(primary, 'select pg_switch_wal()');
    await pair.untilStatusReports(name, /disk .* is full/);
    await sleep(context.random.below(3000));
    await pair.machines.must(name, 'rm /srv/filler');
  },
  'change-limit': async (context) => {
    const { pair, primary, standby, random } = context;
    const [name, least] = LIMITS[random.below(LIMITS.length)] ?? LIMITS[0];
    await pair.sql(primary, `alter system set ${name} = ${least + random.below(100)}`);
    await restartInMaintenance(context);
    await pair.untilCommit(primary, standby);
  },
  'change-replication-setting': async (context) => {
    const { pair, random } = context;
    const changes = [
      'set synchronous_commit = off',
      "set synchronous_standby_names = '*'",
      'reset all',
    ];
    const name = anyNode(context);
    await pair.sql(name, `alter system ${changes[random.below(changes.length)] ?? ''}`);
    await pair.sql(name, 'select pg_reload_conf()');
    await sleep(3000);
  },
  'restart-by-hand': async (context) => {
    const { pair, random } = context;
    const mode = random.chance(1, 2) ? 'fast' : 'immediate';
    // The cluster may stop the server in the meantime.
    await pair
      .runAsPostgres(anyNode(context), `pg_ctl -D ${DATA} -l ${DATA}.log -m ${mode} -t 10 restart`)
      .catch(() => undefined);
    await pair.untilCommit(...MACHINE_NAMES);
  },
  move: async ({ pair, primary, standby }) => {
    await pair.machines.must(primary, `crm resource move databases ${standby}`);
    await pair.untilCommit(standby);
    await pair.machines.must(primary, 'crm resource clear databases');
  },
  'node-standby': async (context) => {
    const { pair } = context;
    const name = anyNode(context);
    await pair.machines.must(name, `crm node standby ${name}`);
    await pair.untilStatusReports(otherMachine(name), NO_FAILOVER);
    await pair.untilCommit(otherMachine(name));
    await pair.machines.must(name, `crm node online ${name}`);
  },
};
