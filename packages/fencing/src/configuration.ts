/** Reads the fencer's configuration from the cluster's `stonith` resources and fencing topology. */
import { type NodeName, sameNodeName } from '@holdfast/base';
import {
  clusterOption,
  compilePosixRegex,
  type Configuration,
  type FencingLevel,
  instanceAttributesOf,
  metaAttributesOf,
  metaOption,
  type Primitive,
  type Resource,
  searchPattern,
  mergeNvSets,
} from '@holdfast/cib';
import type { FenceDevice, FenceLevel, FencingConfig } from './fencer-types.ts';

/** The node attribute that changes when another machine takes over the node's name. */
export const REPLACED_ATTRIBUTE = 'holdfast-replaced';

/** Returns the suffix that ties the key of a drill to the node's current machine. It is empty for the first machine. */
export function machineSuffix({ replacements }: FencingConfig, target: NodeName): string {
  const replacement = replacements?.find(({ node }) => node === target);
  return replacement === undefined ? '' : ` ${replacement.stamp}`;
}

const knownConfigs = new WeakMap<Configuration, FencingConfig>();

/** Returns the same object for the same configuration, so that results derived from it can be cached. */
export function readFencingConfig(configuration: Configuration): FencingConfig {
  const config = knownConfigs.get(configuration) ?? deriveFencingConfig(configuration);
  knownConfigs.set(configuration, config);
  return config;
}

function deriveFencingConfig(configuration: Configuration): FencingConfig {
  const replacements = configuration.nodes.flatMap(({ name, attributes }) => {
    const stamp = mergeNvSets(attributes).get(REPLACED_ATTRIBUTE);
    return stamp === undefined ? [] : { node: name, stamp };
  });
  const devices = everyFenceDevice(configuration);
  const disabledDevices = devices.flatMap(({ device, isDisabled }) => (isDisabled ? device : []));
  const levels = configuration.fencingLevels.flatMap((level) => readLevel(configuration, level));
  const nodesWithoutLevels = configuration.nodes
    .map(({ name }) => name)
    .filter(
      (name) => levels.length > 0 && !levels.some(({ target }) => sameNodeName(target, name)),
    );
  return {
    devices: devices.flatMap(({ device, isDisabled }) => (isDisabled ? [] : device)),
    ...(disabledDevices.length > 0 && { disabledDevices }),
    levels,
    ...(nodesWithoutLevels.length > 0 && { nodesWithoutLevels }),
    timeoutMs: clusterOption(configuration, 'stonith-timeout'),
    isConcurrent: clusterOption(configuration, 'concurrent-fencing'),
    powerQueries: powerQueriesOf(configuration),
    ...(replacements.length > 0 && { replacements }),
  };
}

export function withAllDevicesEnabled(config: FencingConfig): FencingConfig {
  const { devices, disabledDevices = [] } = config;
  return { ...config, devices: [...devices, ...disabledDevices], disabledDevices: [] };
}

/** Returns a target's topology levels in order. */
export function fenceLevelsFor({ levels }: FencingConfig, target: NodeName): readonly FenceLevel[] {
  return levels
    .filter((level) => sameNodeName(level.target, target))
    .sort((a, b) => a.index - b.index);
}

function powerQueriesOf(configuration: Configuration): NonNullable<FencingConfig['powerQueries']> {
  if (!clusterOption(configuration, 'stonith-enabled')) return 'none';
  return clusterOption(configuration, 'fence-evidence') ? 'evidence' : 'checks';
}

/** A configured fence device. `isDisabled` is set if its target-role is Stopped, in which case it is not used. */
export type ConfiguredFenceDevice = {
  readonly resource: Primitive;
  readonly device: FenceDevice;
  readonly isDisabled: boolean;
};

/** Returns every `stonith` resource, including those in groups, clones and bundles. */
export function everyFenceDevice(configuration: Configuration): readonly ConfiguredFenceDevice[] {
  return primitivesIn(configuration.resources, [])
    .filter(({ resource }) => resource.agent.class === 'stonith')
    .map(({ resource, parents }): ConfiguredFenceDevice => {
      const meta = metaAttributesOf(configuration, resource, {}, parents);
      const device: FenceDevice = {
        id: resource.id,
        agent: resource.agent.type,
        parameters: Object.fromEntries(instanceAttributesOf(resource, {}, parents)),
        isUnfencing: metaOption(meta, 'provides') === 'unfencing',
      };
      return { resource, device, isDisabled: metaOption(meta, 'target-role') === 'Stopped' };
    });
}

type Placed = { readonly resource: Primitive; readonly parents: readonly Resource[] };

/** Returns the primitives with their enclosing resources, innermost first. */
function primitivesIn(resources: readonly Resource[], parents: readonly Resource[]): Placed[] {
  return resources.flatMap((resource): Placed[] => {
    const around = [resource, ...parents];
    switch (resource.kind) {
      case 'primitive':
        return [{ resource, parents }];
      case 'group':
        return primitivesIn(resource.members, around);
      case 'clone':
        return primitivesIn([resource.child], around);
      case 'bundle':
        return resource.child === undefined ? [] : primitivesIn([resource.child], around);
    }
  });
}

export function readLevel(
  configuration: Configuration,
  level: FencingLevel,
): readonly FenceLevel[] {
  const { index, devices } = level;
  return targetsOf(configuration, level).map((target) => ({ target, index, devices }));
}

/** Returns the nodes that a level applies to. */
function targetsOf({ nodes }: Configuration, { target }: FencingLevel): readonly NodeName[] {
  switch (target.kind) {
    case 'name':
      return [target.name];
    case 'pattern':
      return nodes.map(({ name }) => name).filter((name) => matchesPattern(target.pattern, name));
    case 'attribute':
      return nodes
        .filter(({ attributes }) => mergeNvSets(attributes).get(target.attribute) === target.value)
        .map(({ name }) => name);
  }
}

/** Matches case-sensitively anywhere in the name, as Pacemaker does. Use `^` and `$` to anchor the pattern. */
function matchesPattern(pattern: string, name: string): boolean {
  const compiled = compilePosixRegex(pattern);
  return compiled !== undefined && searchPattern(compiled, name) !== undefined;
}
