/** The failures that the benchmark injects. The service runs on the first node. */
import { setTimeout as sleep } from 'node:timers/promises';
import { signalLabProcess } from '@holdfast/lab';
import type { BenchmarkedPair } from '../runtime/pair.ts';
import { machineProcesses } from '../runtime/usage.ts';
import { type ClusterSettings, cutRing, disconnect, failSecondNode } from './cluster.ts';

export type FailoverRow = ClusterSettings & {
  readonly what: string;
  /** The failure must not interrupt the service. Pacemaker is not measured. */
  readonly forbidsOutage?: boolean;
  /** The service stays on its node, but may pause. Pacemaker is not measured. */
  readonly isPause?: boolean;
  /** Spreads the failures of the rounds evenly over the monitor interval. */
  readonly dependsOnMonitor?: boolean;
  readonly inject: (pair: BenchmarkedPair) => Promise<unknown>;
  /** Undoes the failure, if fencing does not. */
  readonly repair?: (pair: BenchmarkedPair) => Promise<unknown>;
};

export const DAEMON_PROGRAM = '/lib/holdfastd.js';
/** Longer than `token` plus `consensus`, so that a node that is going to be declared lost has been. */
const MEMBERSHIP_MS = 8000;

function switchOutletOff(pair: BenchmarkedPair): Promise<void> {
  return pair.cutPower(pair.machines[0]);
}

function setSupply(pair: BenchmarkedPair, condition: 'dead' | 'working'): Promise<unknown> {
  return pair.lab.request({ do: 'supply', device: 'pdu', outlet: 1, condition });
}

/** Signals the processes of a node whose command line contains `text`. */
async function signal(
  pair: BenchmarkedPair,
  name: NodeJS.Signals,
  text: string,
  machine: string = pair.machines[0],
): Promise<void> {
  const pids = machineProcesses(await pair.processNamespaces([machine]), text);
  if (pids.length === 0) throw new Error(`no process matches "${text}"`);
  for (const pid of pids) signalLabProcess(pid, name);
}

/** The kernel of a simulated machine is the host's, and would still respond to ARP and accept connections. */
function hang(pair: BenchmarkedPair, machine: string = pair.machines[0]): Promise<unknown> {
  return Promise.all([signal(pair, 'SIGSTOP', '', machine), disconnect(pair, machine)]);
}

export function keepsServer({ forbidsOutage = false, isPause = false }: FailoverRow): boolean {
  return forbidsOutage || isPause;
}

export const FAILOVER_ROWS = {
  verified: {
    what: 'outlet off, path verified by a drill',
    isDrilled: true,
    inject: switchOutletOff,
  },
  'short-timers': {
    what: 'the same with token: 1000 and no delay',
    isDrilled: true,
    hasShortTimers: true,
    inject: switchOutletOff,
  },
  unverified: {
    what: 'outlet off, path not verified',
    inject: switchOutletOff,
  },
  supply: {
    what: 'power supply dead, metered outlet',
    isDrilled: true,
    isMetered: true,
    inject: (pair) => setSupply(pair, 'dead'),
    repair: (pair) => setSupply(pair, 'working'),
  },
  hang: {
    what: 'kernel hang',
    needsProbes: true,
    isDrilled: true,
    inject: hang,
  },
  cut: {
    what: 'active node unplugged from all networks',
    needsProbes: true,
    isDrilled: true,
    inject: disconnect,
  },
  unmetered: {
    what: 'power supply dead, outlet without a meter',
    needsProbes: true,
    isDrilled: true,
    inject: (pair) => setSupply(pair, 'dead'),
    repair: (pair) => setSupply(pair, 'working'),
  },
  ring: {
    what: 'only the ring is cut',
    forbidsOutage: true,
    needsProbes: true,
    isDrilled: true,
    inject: cutRing,
  },
  postgres: {
    what: 'outlet off after a drill, PostgreSQL',
    isDrilled: true,
    isDatabase: true,
    inject: switchOutletOff,
  },
  'primary-hang': {
    what: "PostgreSQL's primary hangs, after a rehearsal",
    isDatabase: true,
    isRehearsed: true,
    inject: hang,
  },
  arbitrator: {
    what: "PostgreSQL's primary hangs, with an arbitrator",
    isDatabase: true,
    isDrilled: true,
    hasArbitrator: true,
    inject: hang,
  },
  'standby-hang': {
    what: "PostgreSQL's standby hangs, without a fencing delay: pause in commits",
    isDatabase: true,
    isPause: true,
    inject: (pair) => failSecondNode(pair, (second) => hang(pair, second)),
  },
  service: {
    what: 'service crash, monitor every 10 s',
    dependsOnMonitor: true,
    inject: (pair) => signal(pair, 'SIGKILL', '/usr/bin/perl\0/media/'),
  },
  move: {
    what: 'planned move',
    inject: ({ run, machines }) => run(machines[1], `crm resource move shop ${machines[1]}`),
    repair: ({ run, machines }) => run(machines[1], 'crm_resource --clear --resource shop'),
  },
  daemon: {
    what: 'daemon crash',
    forbidsOutage: true,
    isDrilled: true,
    inject: async (pair) => {
      await signal(pair, 'SIGKILL', DAEMON_PROGRAM);
      await sleep(MEMBERSHIP_MS);
      await pair.settled();
    },
  },
} as const satisfies Readonly<Record<string, FailoverRow>>;
