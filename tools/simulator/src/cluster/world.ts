/** Builds the world of a scenario. */
import { milliseconds, nodeName } from '@holdfast/base';
import { encodeCibFile, readConfiguration } from '@holdfast/cib';
import { readFencingConfig } from '@holdfast/fencing';
import { recordsWithVerifiedLevels } from '@holdfast/power-monitor';
import {
  between,
  createWorld,
  type HostSpec,
  randomStream,
  type Timing,
  type Wiring,
  type World,
  withRelease,
} from '@holdfast/world';
import { NODE_NAMES, nodeNames, type Scenario } from '../scenario/scenario.ts';
import { cibElement } from './cib.ts';
import { daemonSettings } from './corosync-conf.ts';
import { clusterWiring } from './fencing.ts';
import { sbdSpec } from './sbd.ts';

/** Some starts and stops are slow, so that faults often occur while one is in progress. */
const TIMING: Timing = {
  bootMs: [2000, 8000],
  startMs: [
    [10, 800],
    [10, 800],
    [10, 800],
    [3000, 15_000],
  ],
  stopMs: [
    [10, 500],
    [10, 500],
    [10, 500],
    [1000, 8000],
  ],
  scheduleMs: [
    [2, 10],
    [2, 40],
    [2, 40],
    [2, 40],
    [2, 40],
    [2, 1500],
  ],
};

/** With `wiring`, the hardware can differ from what the cluster's configuration assumes. */
export function worldOf(
  { seed, level, cluster }: Scenario,
  wiring: Wiring = clusterWiring(cluster),
): World {
  const random = randomStream(seed, 'hosts');
  const root = cibElement(cluster);
  const cibFile = encodeCibFile({ root, term: 0 });
  const drilled = cluster.isDrilled === true ? nodeNames(cluster).map(nodeName) : [];
  const powerRecords = recordsWithVerifiedLevels(
    readFencingConfig(readConfiguration(root).configuration),
    drilled,
  );
  const hosts = daemonSettings(cluster).map((settings, index): HostSpec => {
    const isLast = index === cluster.nodes - 1;
    return {
      id: settings.ring.self,
      name: nodeName(NODE_NAMES[index] ?? ''),
      settings: withRelease(
        settings,
        isLast && cluster.hasPreviousRelease === true ? 'previous' : 'current',
      ),
      cibFile: isLast && cluster.hasBlankNode === true ? undefined : cibFile,
      watchdogMs: cluster.watchdogMs === undefined ? undefined : milliseconds(cluster.watchdogMs),
      sbd: sbdSpec(cluster),
      powerRecords,
      startsAtMs: between(random, 0, 1000),
      wallOffsetMs: between(random, -200, 200),
    };
  });
  const timing = {
    ...TIMING,
    ...(cluster.fenceAgents === 'plugin' && { fenceAgentTimeoutMs: 5000 }),
  };
  return createWorld({ seed, level, hosts, wiring, timing });
}
