/** Lists the resources whose availability the analysis follows. */
import { parseDurationLeniently } from '@holdfast/base';
import {
  type Configuration,
  metaAttributesOf,
  parseBoolean,
  type Primitive,
  type Resource,
} from '@holdfast/cib';
import { withDefaultMonitors } from '@holdfast/status';

/** A primitive resource that is not a fence device. */
export type DesignPrimitive = {
  readonly id: string;
  /** The ID of the outermost group or clone, or the service's own ID. */
  readonly top: string;
  readonly isCloned: boolean;
  readonly isPromotable: boolean;
  /** The longest interval of a recurring monitor, or 0 if there is none. */
  readonly monitorMs: number;
  readonly meta: ReadonlyMap<string, string>;
  readonly primitive: Primitive;
};

export function servicesOf(configuration: Configuration): readonly DesignPrimitive[] {
  const visit = (resource: Resource, parents: readonly Resource[]): readonly DesignPrimitive[] => {
    const around = [resource, ...parents];
    switch (resource.kind) {
      case 'primitive':
        return resource.agent.class === 'stonith'
          ? []
          : [serviceOf(configuration, resource, parents)];
      case 'group':
        return resource.members.flatMap((member) => visit(member, around));
      case 'clone':
        return visit(resource.child, around);
      case 'bundle':
        return [];
    }
  };
  return configuration.resources.flatMap((resource) => visit(resource, []));
}

function serviceOf(
  configuration: Configuration,
  primitive: Primitive,
  parents: readonly Resource[],
): DesignPrimitive {
  const meta = metaAttributesOf(configuration, primitive, {}, parents);
  const isPromotable = parents.some((parent) => parent.kind === 'clone' && parent.promotable);
  const intervals = withDefaultMonitors(primitive, meta, isPromotable)
    .operations.filter(
      ({ name, options }) => name === 'monitor' && parseBoolean(options['enabled']) !== false,
    )
    .map(({ interval }) => parseDurationLeniently(interval) ?? 0);
  const monitorMs = Math.max(0, ...intervals);
  return {
    id: primitive.id,
    top: (parents.at(-1) ?? primitive).id,
    isCloned: parents.some(({ kind }) => kind === 'clone'),
    isPromotable,
    monitorMs,
    meta,
    primitive,
  };
}

/** Returns the `on-fail` setting of the service's operations with this name, or undefined if it is not set. */
export function onFailOf({ primitive }: DesignPrimitive, operation: string): string | undefined {
  return primitive.operations
    .filter(({ name }) => name === operation)
    .flatMap(({ options }) => options['on-fail'] ?? [])[0];
}
