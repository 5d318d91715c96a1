/** Builds a copy of the CIB without certain causes, so that the scheduler can be rerun to measure their effect. */
import { nodeName, score, ZERO_SCORE } from '@holdfast/base';
import type { Cib, Configuration, LocationConstraint, NvSet, Resource, Rule } from '@holdfast/cib';
import type { CauseRemoval, OptionValue } from './cause-removal.ts';
import { withoutNodeCause } from './nodes-without.ts';

export function cibWithout(cib: Cib, removals: readonly CauseRemoval[]): Cib {
  return removals.reduce(withoutOne, cib);
}

function withoutOne(cib: Cib, removal: CauseRemoval): Cib {
  const { configuration } = cib;
  const { constraints, resources } = configuration;
  const configured = (changed: Partial<Configuration>): Cib => ({
    ...cib,
    configuration: { ...configuration, ...changed },
  });
  switch (removal.kind) {
    case 'constraint':
      return configured({ constraints: constraints.filter(({ id }) => id !== removal.id) });
    case 'option':
      return removal.owner === 'rsc_defaults'
        ? configured({ resourceDefaults: withValue(configuration.resourceDefaults, removal) })
        : configured({ resources: resources.map((each) => withOption(each, removal)) });
    case 'whole-option':
      return configured({ resources: resources.map((each) => withWholeOption(each, removal)) });
    case 'property':
      return configured({ properties: withValue(configuration.properties, removal) });
    case 'quorum':
      return { ...cib, quorate: true };
    case 'utilization':
      return configured({
        resources: resources.map((each) => withoutUtilization(each, removal.resource)),
      });
    case 'node-score':
      return configured({
        nodes: configuration.nodes.map((each) =>
          each.name === removal.node ? { ...each, score: ZERO_SCORE } : each,
        ),
      });
    case 'location': {
      const made = {
        ...newLocation(removal.id, removal.resource),
        node: nodeName(removal.node),
        score: score(removal.score),
      };
      return configured({ constraints: [...constraints.filter(({ id }) => id !== made.id), made] });
    }
    case 'only-node': {
      const made = { ...newLocation('', removal.resource), rules: [banElsewhere(removal.node)] };
      return configured({ constraints: [...constraints, made] });
    }
    case 'presence':
    case 'node-attribute':
    case 'new-attribute':
    case 'promotion-score':
    case 'failures':
    case 'cleanup':
    case 'operation':
      return withoutNodeCause(cib, removal);
  }
}

type OwnedOption = OptionValue & { readonly owner: string };

function withOption(resource: Resource, option: OwnedOption): Resource {
  if (resource.kind === 'bundle' && resource.id === option.owner && option.name === 'replicas') {
    return { ...resource, container: { ...resource.container, replicas: option.value ?? '1' } };
  }
  return eachPart(resource, (part) =>
    part.id === option.owner ? { ...part, meta: withValue(part.meta, option) } : part,
  );
}

/** Mutually exclusive options: setting one removes the other. */
const RIVALS: Readonly<Record<string, string>> = {
  maintenance: 'is-managed',
  'is-managed': 'maintenance',
};

function withWholeOption(resource: Resource, option: OwnedOption): Resource {
  const isCloned = resource.kind === 'clone' && resource.child.id === option.owner;
  const owner = isCloned ? resource.id : option.owner;
  const { name } = option;
  const cleared = eachPart(resource, (part) => {
    if (part.id !== owner && resource.id !== owner) return part;
    return { ...part, meta: withoutNames(part.meta, [name, RIVALS[name] ?? name]) };
  });
  return withOption(cleared, { ...option, owner });
}

function withoutUtilization(resource: Resource, id: string): Resource {
  return eachPart(resource, (part) => (part.id === id ? { ...part, utilization: [] } : part));
}

/** Sets or unsets an option, replacing all previous definitions. */
function withValue(sets: readonly NvSet[], { name, value }: OptionValue): readonly NvSet[] {
  const others = withoutNames(sets, [name, name.replace(/^stonith-/, 'fencing-')]);
  if (value === undefined) return others;
  const own = { id: '', score: ZERO_SCORE, rule: undefined, pairs: [{ id: '', name, value }] };
  return [...others, own];
}

function withoutNames(sets: readonly NvSet[], names: readonly string[]): readonly NvSet[] {
  return sets.map((set) => ({
    ...set,
    pairs: set.pairs.filter(({ name }) => !names.includes(name)),
  }));
}

function eachPart(
  resource: Resource,
  change: <Kind extends Resource>(part: Kind) => Kind,
): Resource {
  switch (resource.kind) {
    case 'primitive':
      return change(resource);
    case 'group':
      return { ...change(resource), members: resource.members.map((member) => change(member)) };
    case 'clone': {
      const { child } = resource;
      const inner =
        child.kind === 'group'
          ? { ...change(child), members: child.members.map((member) => change(member)) }
          : change(child);
      return { ...change(resource), child: inner };
    }
    case 'bundle': {
      const { child } = resource;
      return { ...change(resource), child: child === undefined ? undefined : change(child) };
    }
  }
}

function newLocation(id: string, resource: string): LocationConstraint {
  return {
    kind: 'location',
    id,
    what: { kind: 'resource', id: resource },
    role: undefined,
    node: undefined,
    score: undefined,
    rules: [],
    discovery: 'always',
  };
}

/** Bans all other nodes. Uses a rule because remote nodes need not be listed in the configuration. */
function banElsewhere(node: string): Rule {
  const other = { attribute: '#uname', operation: 'ne', value: node };
  return {
    id: '',
    booleanOp: 'and',
    role: undefined,
    score: '-INFINITY',
    scoreAttribute: undefined,
    expressions: [{ kind: 'attribute', ...other, type: undefined, valueSource: undefined }],
  };
}
