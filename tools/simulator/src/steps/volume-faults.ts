/** Faults of a replicated volume. */
import { drawFrom, pick } from '@holdfast/world';
import { nodeNames } from '../scenario/scenario.ts';
import { DISK_FAULTS } from '../volume/disk-faults.ts';
import { replicationPort, volumeOf } from '../volume/volume.ts';
import { AFTER_MOVE, drawDuration, IN_OPERATION, type StepKinds } from './step-kind.ts';

export const VOLUME_FAULTS: StepKinds = {
  /** The nodes remain members, so only the fence-peer handler keeps the outdated replica from being promoted. */
  'cut-replication': {
    weight: 40,
    suits: ({ resources }) =>
      resources.some(({ kind }) => kind === 'volume' || kind === 'postgres'),
    causes: ['flush', 'commit', 'decision'],
    draw: drawDuration,
    apply: ({ world, cluster, step }) => {
      const ports = nodeNames(cluster).map((node) => [replicationPort(node)]);
      world.log('network', `drops the replication traffic for ${step.forMs ?? 0} ms`);
      world.network.partition(ports, step.forMs);
    },
  },
  'volume-disk': {
    weight: 40,
    suits: ({ resources }) => resources.some(({ hasDiskSteps }) => hasDiskSteps),
    causes: AFTER_MOVE,
    threatens: IN_OPERATION,
    draw: ({ random }) => ({
      value: pick(random, DISK_FAULTS),
      forMs: drawFrom(random, [100, 15_000], [15_000, 60_000], [60_000, 150_000]),
    }),
    apply: ({ world, host, step, afterward }) => {
      const replica = volumeOf(world).replicaOn(host.name);
      replica.setCondition(DISK_FAULTS.find((each) => each === step.value) ?? 'healthy');
      afterward(() => {
        replica.setCondition('healthy');
      });
    },
  },
};
