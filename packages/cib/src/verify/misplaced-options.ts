/** Finds resource options that are set where the cluster ignores them, or that request something impossible. */
import { cibBundleCounts } from '../model/bundle-counts.ts';
import type { CibFault } from '../fault.ts';
import type { Configuration, NvPair, Resource } from '../model/model.ts';
import { findOption } from '../options/option.ts';
import { META_ATTRIBUTES } from '../options/table.ts';
import { clusterOption, metaOption } from '../options/typed-options.ts';
import { mergeNvSets } from '../options/merge-nvsets.ts';
import { type OperationSurroundings, verifyOperations } from './operations.ts';

/** Meta-attributes that apply only to clones. */
const OF_CLONES: ReadonlySet<string> = new Set([
  ...['clone-max', 'clone-min', 'clone-node-max', 'globally-unique', 'interleave', 'notify'],
  ...['promotable', 'promoted-max', 'promoted-node-max', 'master-max', 'master-node-max'],
]);

/** The context of a resource. `isPromotable` is true if it is, or is inside, a promotable resource. */
type Around = { readonly isInClone: boolean; readonly isPromotable: boolean };

type Checked = { readonly key: string; readonly faults: readonly CibFault[] };
/** Cached results. A resource has the same problems as long as neither the resource nor its context changes. */
const checked = new WeakMap<Resource, Checked>();

export function verifyMisplacedOptions(configuration: Configuration): readonly CibFault[] {
  const { resourceDefaults } = configuration;
  const isFencingEnabled = clusterOption(configuration, 'stonith-enabled');
  const surroundings = { isFencingEnabled, resourceDefaults };
  const key = JSON.stringify(surroundings);
  return configuration.resources.flatMap((each) => {
    const known = checked.get(each);
    if (known?.key === key) return known.faults;
    const faults = checkResource(surroundings, each, { isInClone: false, isPromotable: false });
    checked.set(each, { key, faults });
    return faults;
  });
}

function checkResource(
  surroundings: OperationSurroundings,
  resource: Resource,
  around: Around,
): readonly CibFault[] {
  const faults = [...checkParameters(resource), ...checkRole(resource, around)];
  switch (resource.kind) {
    case 'primitive':
      return [
        ...faults,
        ...checkCloneOptions(resource, around),
        ...verifyOperations(surroundings, resource, around.isPromotable),
      ];
    case 'group': {
      const inside = resource.members.flatMap((each) => checkResource(surroundings, each, around));
      return [...faults, ...checkCloneOptions(resource, around), ...inside];
    }
    case 'clone': {
      const inside = { isInClone: true, isPromotable: isPromotableResource(resource) };
      return [...faults, ...checkResource(surroundings, resource.child, inside)];
    }
    case 'bundle': {
      const { child } = resource;
      const inside = { isInClone: true, isPromotable: isPromotableResource(resource) };
      return child === undefined
        ? faults
        : [...faults, ...checkResource(surroundings, child, inside)];
    }
  }
}

export function isPromotableResource(resource: Resource): boolean {
  if (resource.kind === 'bundle') return cibBundleCounts(resource).promotedMax > 0;
  return (
    resource.kind === 'clone' &&
    (resource.promotable || metaOption(mergeNvSets(resource.meta), 'promotable'))
  );
}

function warning({ id, name, value }: NvPair, what: string): CibFault {
  return { severity: 'warning', element: id, attribute: name, value, what };
}

/** Finds meta-attributes among the parameters. They would be passed to the agent, which does not recognize them. */
function checkParameters({ instance }: Resource): readonly CibFault[] {
  return instance.flatMap(({ pairs }) =>
    pairs
      .filter(({ name }) => name.includes('-') && findOption(META_ATTRIBUTES, name)?.name === name)
      .map((pair) => {
        const what =
          'this is a meta-attribute, but under params it is only passed to the agent; set it under meta';
        return warning(pair, what);
      }),
  );
}

function checkCloneOptions(resource: Resource, { isInClone }: Around): readonly CibFault[] {
  const what = isInClone
    ? 'this option is read only from the enclosing clone; set it there'
    : 'this option applies only to clones; clone the resource, or remove the option';
  return resource.meta.flatMap(({ pairs }) =>
    pairs.filter(({ name }) => OF_CLONES.has(name)).map((pair) => warning(pair, what)),
  );
}

/** Warns about a `target-role` of Promoted or Unpromoted on a resource that cannot be promoted (A1.6.3). */
function checkRole(resource: Resource, around: Around): readonly CibFault[] {
  const role = metaOption(mergeNvSets(resource.meta), 'target-role');
  const can = around.isPromotable || isPromotableResource(resource);
  if (can || (role !== 'Promoted' && role !== 'Unpromoted')) return [];
  const what = `the resource cannot be promoted, so ${role} means Started; use Started, or make the resource a promotable clone`;
  return resource.meta.flatMap(({ pairs }) =>
    pairs.filter(({ name }) => name === 'target-role').map((pair) => warning(pair, what)),
  );
}
