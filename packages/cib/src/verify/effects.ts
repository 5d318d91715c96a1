/** Finds options that another option makes ineffective, or whose effect is almost certainly unwanted. */
import type { CibFault } from '../fault.ts';
import { everyResource } from '../model/every-resource.ts';
import type { Configuration, NvPair, NvSet } from '../model/model.ts';
import { findOption } from '../options/option.ts';
import { OP_ATTRIBUTES, CLUSTER_PROPERTIES } from '../options/table.ts';
import {
  type CibClusterOption,
  clusterOption,
  type CibClusterOptionName,
} from '../options/typed-options.ts';

export function verifyOptionEffects(configuration: Configuration): readonly CibFault[] {
  return [
    ...configuration.properties.flatMap(({ pairs }) =>
      pairs.flatMap((pair) => warningOf(pair, withoutEffect(configuration, pair))),
    ),
    ...checkUtilization(configuration),
    ...configuration.opDefaults.flatMap(({ pairs }) => pairs.flatMap(checkDefault)),
  ];
}

function warningOf({ id, name, value }: NvPair, what: string | undefined): readonly CibFault[] {
  return what === undefined
    ? []
    : [{ severity: 'warning', element: id, attribute: name, value, what }];
}

type Options = <Name extends CibClusterOptionName>(name: Name) => CibClusterOption<Name>;

const needsStrategy = (...strategies: readonly string[]) => {
  const what = `takes effect only with node-health-strategy=${strategies.join(' or ')}`;
  return (of: Options) => (strategies.includes(of('node-health-strategy')) ? undefined : what);
};

const OF_CLUSTER: Readonly<
  Partial<Record<CibClusterOptionName, (of: Options) => string | undefined>>
> = {
  'shutdown-lock-limit': (of) =>
    of('shutdown-lock') ? undefined : 'takes effect only with shutdown-lock=true',
  'node-health-base': needsStrategy('progressive'),
  'node-health-green': needsStrategy('progressive', 'custom'),
  'node-health-yellow': needsStrategy('progressive', 'custom'),
  'node-health-red': needsStrategy('progressive', 'custom'),
  'no-quorum-policy': (of) =>
    of('no-quorum-policy') === 'fence' && !of('stonith-enabled')
      ? 'fencing is disabled (stonith-enabled), so resources are stopped instead; use stop'
      : undefined,
  'startup-fencing': (of) =>
    of('startup-fencing') || !of('stonith-enabled')
      ? undefined
      : 'a node that has not been seen yet is assumed to be off, so its resources can be started twice; remove this option',
};

/** Returns the warning for a property, or undefined if no warning applies or the property is set to its default. */
function withoutEffect(configuration: Configuration, { name, value }: NvPair): string | undefined {
  const option = CLUSTER_PROPERTIES.find((each) => each === findOption(CLUSTER_PROPERTIES, name));
  if (option === undefined || value === option.fallback) return undefined;
  const check = OF_CLUSTER[option.name];
  return check?.((each) => clusterOption(configuration, each));
}

function checkUtilization(configuration: Configuration): readonly CibFault[] {
  if (clusterOption(configuration, 'placement-strategy') !== 'default') return [];
  const needed = [...everyResource(configuration.resources)].flatMap((each): readonly NvSet[] =>
    each.kind === 'primitive' ? each.utilization : [],
  );
  const [pair] = needed.flatMap(({ pairs }) => pairs);
  const what =
    'utilization is ignored, so nodes can be filled beyond their capacity; set placement-strategy=balanced, or remove the utilization attributes';
  return pair === undefined ? [] : warningOf(pair, what);
}

/** Attributes that must be set on each operation and cannot have a default. */
const NO_DEFAULTS: ReadonlySet<string> = new Set(['name', 'interval', 'role']);

function checkDefault(pair: NvPair): readonly CibFault[] {
  const name = findOption(OP_ATTRIBUTES, pair.name)?.name ?? '';
  const what = 'cannot be set as a default; set it on each operation (op)';
  return NO_DEFAULTS.has(name) ? warningOf(pair, what) : [];
}
