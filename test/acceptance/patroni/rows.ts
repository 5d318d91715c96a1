/** The faults of the comparison with Patroni. */
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow } from '@holdfast/base';
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import type { CommitClient } from './client.ts';
import {
  type Contender,
  dataDirectory,
  HOLDFAST,
  ONE_SERVER,
  PATRONI_DEFAULT,
  PATRONI_FASTEST,
} from './contenders.ts';

const PAIRS = [HOLDFAST, PATRONI_DEFAULT, PATRONI_FASTEST];
/** A random wait of up to this time varies the phase of the monitors and of Patroni's loop. */
const PHASE_MS = 3000;
const BUSY_LOOPS = 4;

export type Stage = { readonly hosts: SystemdHosts; readonly client: CommitClient };
type Target = {
  readonly hosts: SystemdHosts;
  readonly primary: SystemdHost;
  readonly group: readonly Contender[];
};

export type PatroniRow = {
  /** The members of a group fail together. Short recoveries are measured alone, because they compete for the CPU. */
  readonly groups: readonly (readonly Contender[])[];
  /** The number of trials in one round. */
  readonly trials: number;
  /** The fencing delay protects one node. The primary's host therefore alternates, and the worse one counts. */
  readonly dependsOnNode?: boolean;
  readonly isBusy?: boolean;
  readonly inject: (target: Target) => Promise<unknown>;
  readonly repair?: (target: Target) => Promise<unknown>;
};

function hangOf(victim: (target: Target) => SystemdHost): PatroniRow {
  return {
    groups: [PAIRS],
    trials: 2,
    dependsOnNode: true,
    inject: (target) => {
      victim(target).holdBoot();
      return victim(target).hang();
    },
    repair: (target) => victim(target).powerOn(),
  };
}

/** Signals the postmaster and its children, some of which may exit in the meantime. */
function signalCommand(signal: string, { name }: Contender): string {
  return `read -r pid <${dataDirectory(name)}/postmaster.pid
    kill -${signal} $pid $(ps -o pid= --ppid $pid)`;
}

const signalServers =
  (signal: string) =>
  ({ primary, group }: Target): Promise<unknown> =>
    primary.must(group.map((each) => signalCommand(signal, each)).join('\n'));

const killed: PatroniRow = {
  groups: [[HOLDFAST], [PATRONI_FASTEST], [ONE_SERVER]],
  trials: 5,
  inject: signalServers('KILL'),
};

const switchover: PatroniRow = {
  groups: [[HOLDFAST], [PATRONI_FASTEST]],
  trials: 5,
  inject: async ({ hosts, primary, group }) => {
    for (const { switchOver } of group) await switchOver?.(hosts, primary);
  },
};

export const PATRONI_ROWS = {
  killed: { ...killed, groups: [...killed.groups, [PATRONI_DEFAULT]] },
  switchover: { ...switchover, groups: [...switchover.groups, [PATRONI_DEFAULT]] },
  'killed-busy': { ...killed, isBusy: true },
  'switchover-busy': { ...switchover, isBusy: true },
  'primary-hang': hangOf(({ primary }) => primary),
  'standby-hang': hangOf(({ hosts, primary }) => hosts.peerOf(primary)),
  frozen: {
    groups: [PAIRS],
    trials: 1,
    inject: signalServers('STOP'),
    // Without a watchdog, Patroni leaves a frozen server in place.
    repair: ({ primary }) =>
      primary.run(`systemctl kill --signal KILL ${PATRONI_DEFAULT.name} ${PATRONI_FASTEST.name}`),
  },
} satisfies Readonly<Record<string, PatroniRow>>;

/** Waits until the group is ready, and has all its primaries on one host. */
async function gather(
  hosts: SystemdHosts,
  group: readonly Contender[],
  wanted?: SystemdHost,
): Promise<SystemdHost> {
  const primaries = await Promise.all(group.map(({ untilReady }) => untilReady(hosts)));
  const host = wanted ?? primaries[0] ?? hosts.one;
  const misplaced = group.filter((_, index) => primaries[index] !== host);
  for (const { switchOver } of misplaced) await switchOver?.(hosts, hosts.peerOf(host));
  await Promise.all(misplaced.map(({ untilReady }) => untilReady(hosts)));
  return host;
}

/** Each loop has its own session, because the kernel may divide the CPU time between sessions. */
function startBusyLoops({ client }: SystemdHosts, count: number): () => void {
  const loops = Array.from({ length: count }, () =>
    client.start('setsid sh -c "while :; do :; done" & cat; kill $!'),
  );
  return () => {
    for (const { stdin } of loops) stdin.end();
  };
}

/** Injects the fault once, and returns the pause of each member of the group in seconds. */
export async function runTrial(
  { hosts, client }: Stage,
  row: PatroniRow,
  group: readonly Contender[],
  wanted?: SystemdHost,
): Promise<readonly number[]> {
  const target: Target = { hosts, group, primary: await gather(hosts, group, wanted) };
  const stopLoops = startBusyLoops(hosts, row.isBusy === true ? BUSY_LOOPS : 0);
  await sleep(1000 + Math.random() * PHASE_MS);
  await Promise.all(group.map((each) => client.untilCommitting(each)));
  const fromMs = monotonicNow();
  await row.inject(target);
  const pauses = await Promise.all(group.map((each) => client.longestPause(each, fromMs)));
  stopLoops();
  await row.repair?.(target);
  return pauses;
}
