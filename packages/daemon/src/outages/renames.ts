/** Recognizes a renamed service, so that it keeps its record. The configuration does not record a rename. */
import { formatAgentName, sha256 } from '@holdfast/base';
import { type Cluster, clusterServices, instanceParameters, primitivesOf } from '@holdfast/status';

/** For each service's name, a digest of what the service runs. */
export type ServiceIdentities = ReadonlyMap<string, string>;

export function serviceIdentities(found: Cluster): ServiceIdentities {
  return new Map(
    clusterServices(found).map(({ name, main }) => {
      const parts = primitivesOf(main).flatMap((part) =>
        part.isRemoved || part.agent === undefined
          ? []
          : JSON.stringify([
              formatAgentName(part.agent),
              [...instanceParameters(found, part, undefined)].sort(),
            ]),
      );
      return [name, sha256([...new Set(parts)].join())];
    }),
  );
}

/** Returns the old and the new name of each service that is the only one to have vanished and appeared with its identity. */
export function renamedServices(
  before: ServiceIdentities,
  after: ServiceIdentities,
): readonly (readonly [string, string])[] {
  const only = (
    of: ServiceIdentities,
    other: ServiceIdentities,
    wanted: string,
  ): string | undefined => {
    const names = [...of].filter(([name, identity]) => identity === wanted && !other.has(name));
    return names.length === 1 ? names[0]?.[0] : undefined;
  };
  return [...before]
    .filter(([name]) => !after.has(name))
    .flatMap(([name, identity]) => {
      const renamed = only(after, before, identity);
      return renamed !== undefined && only(before, after, identity) === name
        ? [[name, renamed] as const]
        : [];
    });
}
