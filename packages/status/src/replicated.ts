/** Lists the volumes and databases of a cluster, and the resources through which clients use them. */
import { configuredVolumes } from '@holdfast/cib';
import type { Cluster } from './model/cluster.ts';
import type { ClusterResource } from './model/resource.ts';
import { primitivesOf } from './read/meta-attributes.ts';
import { instanceParameters } from './read/parameters.ts';
import { linkedResources, tiedResources } from './service/addresses.ts';

export type ReplicatedResource = {
  /** The ID of the primitive. */
  readonly id: string;
  readonly clone: ClusterResource;
  /** The name of the DRBD resource, or undefined for a database of ocf:holdfast:postgres. */
  readonly volume: string | undefined;
  readonly parameters: ReadonlyMap<string, string>;
  /** The IDs of the floating addresses and guests that are tied to it. */
  readonly services: readonly string[];
};

export function replicatedResources(cluster: Cluster): readonly ReplicatedResource[] {
  const volumes = configuredVolumes(cluster.cib.configuration);
  const tiedTo = tiedResources(cluster);
  return cluster.resources
    .filter(({ variant }) => variant === 'clone')
    .flatMap((clone) => {
      const primitives = new Map(primitivesOf(clone).map((each) => [each.xmlId, each]));
      return [...primitives].flatMap(([id, primitive]) => {
        const { agent } = primitive;
        const volume = volumes.find((each) => each.primitive === id)?.name;
        const isDatabase = agent?.provider === 'holdfast' && agent.type === 'postgres';
        if (volume === undefined && !isDatabase) return [];
        const parameters = instanceParameters(cluster, primitive, undefined);
        const services = linkedResources(tiedTo(clone)).map(({ xmlId }) => xmlId);
        return { id, clone, volume, parameters, services };
      });
    });
}
