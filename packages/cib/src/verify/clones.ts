/** Finds inconsistent settings of clones and bundles. */
import type { CibFault } from '../fault.ts';
import type { Bundle, Clone, Configuration, Constraint, NvPair, Resource } from '../model/model.ts';
import { findOption } from '../options/option.ts';
import { META_ATTRIBUTES } from '../options/table.ts';
import { type CibMetaOptionName, metaOption, writtenMetaOption } from '../options/typed-options.ts';
import { metaAttributesOf } from '../options/merged-attributes.ts';

export function verifyClones(configuration: Configuration): readonly CibFault[] {
  const { constraints, resources } = configuration;
  const clones = new Map<string, Clone>();
  for (const each of resources) if (each.kind === 'clone') clones.set(each.id, each);
  return [
    ...resources.flatMap((each) => {
      if (each.kind === 'bundle') return checkBundle(each);
      return each.kind === 'clone' ? checkNumbers(configuration, each) : [];
    }),
    ...constraints.flatMap((each) => checkInterleave(configuration, clones, each)),
  ];
}

function at(resource: Resource, attribute: CibMetaOptionName, what: string): readonly CibFault[] {
  const pairs = resource.meta.flatMap((set) => set.pairs);
  const pair: NvPair | undefined = pairs.find(
    ({ name }) => findOption(META_ATTRIBUTES, name)?.name === attribute,
  );
  const place = { element: pair?.id ?? resource.id, attribute, value: pair?.value ?? '' };
  return [{ ...place, severity: 'warning', what }];
}

function checkNumbers(configuration: Configuration, clone: Clone): readonly CibFault[] {
  const meta = metaAttributesOf(configuration, clone);
  const faults: CibFault[] = [];
  const perNode = metaOption(meta, 'clone-node-max');
  if (perNode > 1 && !metaOption(meta, 'globally-unique')) {
    const what = 'a node can run several instances only with globally-unique=true';
    faults.push(...at(clone, 'clone-node-max', what));
  }
  const most = metaOption(meta, 'clone-max') ?? configuration.nodes.length * perNode;
  const least = metaOption(meta, 'clone-min');
  if (least > most && most > 0) {
    const what = `there are only ${most} instances, so resources ordered after ${clone.id} will never start`;
    faults.push(...at(clone, 'clone-min', what));
  }
  if (clone.promotable) return faults;
  for (const name of ['promoted-max', 'promoted-node-max'] as const) {
    if ((writtenMetaOption(meta, name) ?? 1) !== 1)
      faults.push(...at(clone, name, 'has no effect without promotable=true'));
  }
  return faults;
}

/**
 * Checks that a bundle with a primitive is reachable. The cluster contacts the daemon in the container over the
 * network, and ignores the bundle if that is not possible.
 */
function checkBundle({ id, network, child }: Bundle): readonly CibFault[] {
  const { 'ip-range-start': address, 'control-port': port } = network?.attributes ?? {};
  if (child === undefined || address !== undefined || port !== undefined) return [];
  const what = `${child.id} is unreachable inside the container, so the bundle will never run; set ip-range-start or control-port on its network`;
  return [{ severity: 'error', element: id, attribute: 'network', value: '', what }];
}

/**
 * Warns about ordered clones without `interleave`. Each instance then waits for the instances on all nodes, and
 * restarts when any of them does.
 */
function checkInterleave(
  configuration: Configuration,
  clones: ReadonlyMap<string, Clone>,
  constraint: Constraint,
): readonly CibFault[] {
  if (constraint.kind !== 'order' || constraint.orderKind !== 'Mandatory') return [];
  const { what } = constraint;
  const then = what.kind === 'pair' ? clones.get(what.then) : undefined;
  if (what.kind !== 'pair' || then === undefined || !clones.has(what.first)) return [];
  if (metaOption(metaAttributesOf(configuration, then), 'interleave')) return [];
  return at(
    then,
    'interleave',
    `when ${what.first} restarts on one node, ${then.id} restarts on all nodes; set interleave=true`,
  );
}
