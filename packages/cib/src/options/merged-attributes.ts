/** Merges attribute sets into string values. `typed-options.ts` converts them to typed values. */
import { everyResource } from '../model/every-resource.ts';
import type { Configuration, NvSet, Primitive, Resource } from '../model/model.ts';
import type { RuleContext } from '../rules/rules.ts';
import { addMissingValues, mergeNvSets } from './merge-nvsets.ts';

const unpacked = new WeakMap<readonly NvSet[], ReadonlyMap<string, string>>();

/**
 * Returns the merged cluster properties. The result is cached unless rules must be evaluated, which is safe because a
 * configuration is never modified in place.
 */
export function unpackProperties(
  { properties }: Configuration,
  context: RuleContext | undefined,
): ReadonlyMap<string, string> {
  if (context !== undefined && properties.some(({ rule }) => rule !== undefined)) {
    return mergeNvSets(properties, context);
  }
  let values = unpacked.get(properties);
  if (values === undefined) {
    values = mergeNvSets(properties);
    unpacked.set(properties, values);
  }
  return values;
}

/**
 * Returns the meta-attributes of a resource (A1.6.1). Its own values take precedence, followed by those of the
 * enclosing collections (`parents`, innermost first) and then the cluster defaults. Rules are evaluated against the
 * resource's own agent.
 */
export function metaAttributesOf(
  configuration: Pick<Configuration, 'resourceDefaults'>,
  resource: Resource,
  context: RuleContext = {},
  parents: readonly Resource[] = [],
): ReadonlyMap<string, string> {
  const asked: RuleContext =
    resource.kind === 'primitive' ? { resource: resource.agent, ...context } : context;
  const layers = [resource.meta, ...parents.map(({ meta }) => meta)];
  return inLayers([...layers, configuration.resourceDefaults], asked);
}

/**
 * Returns the parameters of a primitive. Its own values take precedence over those of the enclosing collections
 * (A1.10).
 */
export function instanceAttributesOf(
  primitive: Primitive,
  context: RuleContext = {},
  parents: readonly Resource[] = [],
): ReadonlyMap<string, string> {
  return inLayers([primitive.instance, ...parents.map(({ instance }) => instance)], context);
}

function inLayers(
  layers: readonly (readonly NvSet[])[],
  context: RuleContext,
): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  for (const sets of layers) addMissingValues(values, mergeNvSets(sets, context));
  return values;
}

/** Returns true if the top-level resource, or any part of it, has the meta-attribute `service-check`. */
export function hasServiceCheck(
  configuration: Pick<Configuration, 'resourceDefaults'>,
  top: Resource,
): boolean {
  return [...everyResource([top])].some(
    (part) => (metaAttributesOf(configuration, part).get('service-check') ?? '').trim() !== '',
  );
}
