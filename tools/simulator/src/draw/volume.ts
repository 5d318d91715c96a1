/** Replaces the resources of some two-node clusters with a replicated volume and a resource that writes to it. */
import type { Prng } from '@holdfast/base';
import { RECOMMENDED_FAILURE_POLICY } from '@holdfast/cib';
import { between, pick } from '@holdfast/world';
import {
  type ClusterDesign,
  nodeNames,
  type ResourceDesign,
  type Scenario,
} from '../scenario/scenario.ts';
import { DRBD_CONFIGURATIONS, type VolumeDesign } from '../scenario/volume.ts';
import { withoutPriority } from './by-hand.ts';

export function withVolume(random: Prng, cluster: ClusterDesign): ClusterDesign {
  return cluster.nodes === 2 && random.chance(1, 4) ? addVolume(random, cluster) : cluster;
}

/** Gives a pair a volume whose disks the steps may damage. */
export function withDiskFaults(random: Prng, pair: ClusterDesign): ClusterDesign {
  const cluster = addVolume(random, pair);
  const disks = {
    diskFaultVersion: pick(random, [8, 9] as const),
    hasDiskSteps: true,
    volume: drawSetup(random, cluster),
  };
  const resources = cluster.resources.map((each) => ({
    ...each,
    hasRecipeTimeouts: true,
    ...(each.kind === 'volume' && disks),
  }));
  return { ...cluster, resources };
}

function drawSetup(random: Prng, { properties }: ClusterDesign): VolumeDesign {
  const configuration = pick(random, ['complete', 'no-fencing', ...DRBD_CONFIGURATIONS] as const);
  const setup = {
    configuration,
    ...(random.chance(1, 2) && { hasLongPing: true }),
    ...(random.chance(1, 3) && { isAdopted: true }),
  };
  // Only Holdfast's own agent forces a promotion and resolves the resulting split brain.
  if (random.chance(1, 7) && properties['resume-policy'] !== 'always')
    return { ...setup, parameters: {}, isForeign: true };
  // Without the guard, a wrong script suspends the writes for good.
  const acceptsLoss = configuration !== 'wrong-script' && random.chance(1, 8);
  const parameters = {
    ...(acceptsLoss && { allow_data_loss: 'true' }),
    ...(random.chance(1, 4) && { allow_migration: 'true' }),
    ...(random.chance(1, 2) && { disk_timeout: '20s' }),
  };
  return { ...setup, parameters };
}

function addVolume(random: Prng, cluster: ClusterDesign): ClusterDesign {
  const { delay } = cluster;
  return {
    ...cluster,
    // The fence-peer handler needs a durable change, which a node that may start alone cannot make.
    quorum: { ...cluster.quorum, wait_for_all: '1' },
    ...(delay && { delay: withoutPriority(delay) }),
    resources: [
      {
        id: 'disk',
        kind: 'volume',
        monitorS: between(random, 5, 20),
        ...(random.chance(1, 3) && { failingHandlers: true }),
      },
      {
        id: 'db',
        kind: pick(random, ['service', 'service', 'group']),
        monitorS: between(random, 5, 20),
        after: 'disk',
        isColocated: true,
        ...(random.chance(1, 2) && { prefers: pick(random, nodeNames(cluster)) }),
      },
    ],
  };
}

/** Draws the cluster of the exercise `disk-faults`, which resembles one that `crm setup service` has configured. */
export function drawDiskFaults(random: Prng): Omit<Scenario, 'seed' | 'level'> {
  const timing = { monitorS: 10, hasRecipeTimeouts: true };
  const cluster: ClusterDesign = {
    ...{ nodes: 2, tokenMs: 1000, links: 1, slowestDeviceMs: 600, quorum: { wait_for_all: '1' } },
    fencing: 'shared-pdu',
    delay: { node: 'haone', ms: 5000, style: 'base' },
    properties: { 'resume-policy': pick(random, ['safe', 'safe', 'never']), 'resume-delay': '5s' },
    resourceDefaults: { 'resource-stickiness': '100', ...RECOMMENDED_FAILURE_POLICY },
    resources: [
      { id: 'disk', kind: 'volume', ...timing, diskFaultVersion: pick(random, [8, 9] as const) },
      { id: 'db', kind: 'service', ...timing, after: 'disk', isColocated: true },
    ],
  };
  return { cluster, steps: [], lengthMs: 0 };
}

/** Draws the cluster of the exercise `live-migration`, which resembles one that `crm setup vm` has configured. */
export function drawLiveMigration(random: Prng): Omit<Scenario, 'seed' | 'level'> {
  const { cluster, ...rest } = drawDiskFaults(random);
  const resources = cluster.resources.map((each): ResourceDesign =>
    each.kind === 'volume'
      ? { ...each, allowsMigration: true, ...(random.chance(1, 4) && { failingHandlers: true }) }
      : { ...each, id: 'guest', kind: 'migratable' },
  );
  // The token timeout decides whether DRBD or the cluster notices a failure first.
  return { ...rest, cluster: { ...cluster, tokenMs: pick(random, [1000, 3000]), resources } };
}
