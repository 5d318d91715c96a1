/** Lists every consumer of a cluster option and how to read the value that it uses. */
import { milliseconds } from '@holdfast/base';
import type { CibClusterOptionName } from '@holdfast/cib';
import { raceDelayMs, cibSnapshot as readState } from '@holdfast/controller';
import { readFencingConfig, watchdogFencingWaitMs } from '@holdfast/fencing';
import { nodePartitionRights } from '@holdfast/node';
import * as nodes from '@holdfast/node/test/support/cluster.js';
import type { ClusterStatusOptions } from '@holdfast/status';
import { configurationWith, type Given } from './cib.ts';

type Pairs = Readonly<Record<string, string>>;

/** The scheduler's field for each cluster option. */
export const SCHEDULER: Readonly<
  Partial<Record<CibClusterOptionName, keyof ClusterStatusOptions>>
> = {
  'no-quorum-policy': 'quorumPolicy',
  'symmetric-cluster': 'isSymmetric',
  'maintenance-mode': 'isMaintenance',
  'start-failure-is-fatal': 'isStartFailureFatal',
  'enable-startup-probes': 'probes',
  'stonith-enabled': 'isFencing',
  'stonith-action': 'fencingAction',
  'have-watchdog': 'hasWatchdog',
  'concurrent-fencing': 'isFencingConcurrent',
  'startup-fencing': 'isStartupFencing',
  'fence-remote-without-quorum': 'fencesRemoteWithoutQuorum',
  'priority-fencing-delay': 'priorityFencingDelayMs',
  'node-pending-timeout': 'nodePendingTimeoutMs',
  'batch-limit': 'batchLimit',
  'migration-limit': 'migrationLimit',
  'stop-all-resources': 'stopsAll',
  'stop-removed-resources': 'stopsRemoved',
  'cancel-removed-actions': 'cancelsRemoved',
  'node-health-strategy': 'healthStrategy',
  'node-health-green': 'healthGreen',
  'node-health-yellow': 'healthYellow',
  'node-health-red': 'healthRed',
  'placement-strategy': 'placement',
  'shutdown-lock': 'isShutdownLock',
  'shutdown-lock-limit': 'shutdownLockLimitMs',
  'cluster-name': 'clusterName',
};

/** Returns other options that must be set for this option to take effect. */
export function beside(name: CibClusterOptionName): Pairs {
  if (name === 'hot-standby-only') return { 'stonith-enabled': 'false' };
  return /^node-health-(green|yellow|red)$/.test(name) ? { 'node-health-strategy': 'custom' } : {};
}

/**
 * A consumer of an option. `expected` maps the parsed value to what this consumer should see, and defaults to the
 * value itself.
 */
export type Reader = {
  readonly who: string;
  readonly read: (given: Given, written: Pairs) => unknown;
  readonly expected?: (meaning: unknown) => unknown;
};

const WATCHDOG_MS = milliseconds(5000);

/** Consumers other than the scheduler. The node and the controller are tested in complete simulated clusters. */
export const OTHERS: Readonly<Partial<Record<CibClusterOptionName, Reader>>> = {
  'stonith-timeout': {
    who: 'the fencer',
    read: ({ cib }) => readFencingConfig(cib.configuration).timeoutMs,
  },
  'concurrent-fencing': {
    who: 'the fencer',
    read: ({ cib }) => readFencingConfig(cib.configuration).isConcurrent,
  },
  'stonith-watchdog-timeout': {
    who: 'whoever waits for a watchdog',
    read: ({ cib }) => watchdogFencingWaitMs(cib.configuration, WATCHDOG_MS),
    expected: (meaning) => (meaning === 'auto' ? 2 * WATCHDOG_MS : meaning),
  },
  'no-quorum-policy': {
    who: 'the node',
    read: (_, written) => {
      const c = clusterOf(['a', 'b', 'c'], written);
      const [first] = c.hosts;
      if (first === undefined) throw new Error('no host');
      nodes.form(c, [first]);
      return nodePartitionRights(first.machine);
    },
    expected: (meaning) => (meaning === 'ignore' ? 'allowed' : 'lost'),
  },
  'start-failure-is-fatal': {
    who: 'the controller',
    read: (_, written) => {
      const c = clusterOf(['a', 'b'], { 'stonith-enabled': 'false', ...written }, 'web start');
      const counts = c.hosts.flatMap(({ machine }) =>
        readState(machine.controller).status.nodes.map(
          ({ transientAttributes }) => transientAttributes['fail-count-web#start_0'],
        ),
      );
      if (counts.every((count) => count === undefined)) throw new Error('nothing has failed');
      return counts.includes('INFINITY');
    },
  },
  'priority-fencing-delay': {
    who: 'the controller',
    read: (_, written) => {
      const c = clusterOf(['a', 'b'], written);
      const lost = c.hosts.find(({ runs }) => runs.has('web'));
      const other = c.hosts.find((host) => host !== lost);
      if (lost === undefined || other === undefined) throw new Error('web does not run');
      const { controller } = other.machine;
      return raceDelayMs(controller, lost.name, 0, (name) => name !== lost.name);
    },
  },
};

/** Returns a simulated cluster that has been configured with these options and has run for two seconds. */
function clusterOf(names: readonly string[], written: Pairs, broken?: string): nodes.Cluster {
  const c = nodes.cluster(names, names.length === 2);
  if (broken !== undefined) c.broken.add(broken);
  const [first] = c.hosts;
  if (first === undefined) throw new Error('no host');
  for (const host of c.hosts) nodes.boot(c, host);
  nodes.form(c, c.hosts);
  nodes.configure(c, first, configurationWith({ cluster: written, service: { priority: '5' } }));
  nodes.pass(c, 2000);
  return c;
}
