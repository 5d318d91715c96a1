/** Faults of a replicated volume. */
import { nodeNames } from '../scenario/scenario.ts';
import { replicationPort } from '../volume/volume.ts';
import { drawDuration, type StepKinds } from './step-kind.ts';

export const VOLUME_FAULTS: StepKinds = {
  /** The nodes remain members, so only the fence-peer handler keeps the outdated replica from being promoted. */
  'cut-replication': {
    weight: 40,
    suits: ({ resources }) => resources.some(({ kind }) => kind === 'volume'),
    causes: ['flush', 'commit', 'decision'],
    draw: drawDuration,
    apply: ({ world, cluster, step }) => {
      const ports = nodeNames(cluster).map((node) => [replicationPort(node)]);
      world.log('network', `drops the replication traffic for ${step.forMs ?? 0} ms`);
      world.network.partition(ports, step.forMs);
    },
  },
};
