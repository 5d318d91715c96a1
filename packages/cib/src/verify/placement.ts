/** Finds placement settings that prevent a resource from running at all, or from running on the last remaining node. */
import { MINUS_INFINITY } from '@holdfast/base';
import { everyResource } from '../model/every-resource.ts';
import type { CibFault } from '../fault.ts';
import type {
  Configuration,
  Constraint,
  LocationConstraint,
  NvSet,
  Primitive,
} from '../model/model.ts';
import { clusterOption, metaOption } from '../options/typed-options.ts';
import { mergeNvSets } from '../options/merge-nvsets.ts';
import { verifyPartOnce } from './once.ts';

export function verifyPlacement(configuration: Configuration): readonly CibFault[] {
  return [
    ...configuration.constraints.flatMap(checkConstraint),
    ...checkOptIn(configuration),
    ...checkStickiness(configuration),
    ...checkTwins(configuration),
  ];
}

function warning(element: string, attribute: string, value: string, what: string): CibFault {
  return { severity: 'warning', element, attribute, value, what };
}

function checkConstraint(constraint: Constraint): readonly CibFault[] {
  const { id, kind } = constraint;
  if (kind === 'colocation' && constraint.score === 0 && constraint.what.kind === 'pair') {
    const what =
      'a colocation with a score of 0 has no effect; use INFINITY or another nonzero score';
    return [warning(id, 'score', '0', what)];
  }
  if (kind === 'order' && constraint.orderKind === 'Serialize' && constraint.symmetrical === true) {
    const what =
      'a Serialize constraint has no fixed order to reverse; remove the symmetrical attribute';
    return [warning(id, 'symmetrical', 'true', what)];
  }
  return kind === 'location' ? checkLocation(constraint) : [];
}

function checkLocation(constraint: LocationConstraint): readonly CibFault[] {
  const { id } = constraint;
  const { node = '', score, discovery, what: target, rules } = constraint;
  const isBan = score === MINUS_INFINITY && rules.length === 0;
  if (discovery === 'never' && score !== undefined && !isBan) {
    const what = `the resource may run on ${node} but is never probed there, so it could run on two nodes at once`;
    return [warning(id, 'resource-discovery', discovery, what)];
  }
  if (!isBan || !id.startsWith('cli-ban-') || target.kind !== 'resource') return [];
  const what = `left over from a move or ban: ${target.id} will never run on ${node}, even if no other node is available; remove the constraint with crm resource clear ${target.id}`;
  return [warning(id, 'node', node, what)];
}

/** Finds resources that cannot run with symmetric-cluster=false because no location constraint allows them. */
function checkOptIn(configuration: Configuration): readonly CibFault[] {
  const { constraints, resources, tags } = configuration;
  if (clusterOption(configuration, 'symmetric-cluster')) return [];
  const allowed = new Set<string>();
  for (const constraint of constraints) {
    if (constraint.kind !== 'location') continue;
    const { what } = constraint;
    if (what.kind === 'pattern') return [];
    const named = what.kind === 'resource' ? [what.id] : what.sets.flatMap((set) => set.resources);
    for (const id of named) for (const each of [id, ...(tags.get(id) ?? [])]) allowed.add(each);
  }
  return resources
    .filter((top) => top.kind !== 'primitive' || top.agent.class !== 'stonith')
    .filter((top) => ![...everyResource([top])].some(({ id }) => allowed.has(id)))
    .map(({ id }) => {
      const what = `with symmetric-cluster=false, ${id} cannot run until a location constraint allows it; add one, or set symmetric-cluster=true`;
      return warning(id, '', '', what);
    });
}

function checkStickiness({ resources, resourceDefaults }: Configuration): readonly CibFault[] {
  const sets = [resourceDefaults, ...[...everyResource(resources)].map(({ meta }) => meta)];
  return sets.flatMap((each) => negativeStickiness(each));
}

const negativeStickiness = verifyPartOnce((sets: readonly NvSet[]): readonly CibFault[] => {
  const stickiness = metaOption(mergeNvSets(sets), 'resource-stickiness');
  const pair = sets
    .flatMap(({ pairs }) => pairs)
    .find(({ name }) => name === 'resource-stickiness');
  if (pair === undefined || stickiness >= 0) return [];
  const what = 'a negative value makes the resource keep moving away from its current node; use 0';
  return [warning(pair.id, pair.name, pair.value, what)];
});

/** Classes in which the agent is the service itself. Each node has only one instance of such a service. */
const SERVICES: ReadonlySet<string> = new Set(['systemd', 'lsb', 'service']);

/** Finds pairs of resources that manage the same service and would interfere with each other. */
function checkTwins({ resources }: Configuration): readonly CibFault[] {
  const seen = new Map<string, string>();
  return [...everyResource(resources)].flatMap((each) => {
    const key = each.kind === 'primitive' ? serviceOf(each) : undefined;
    if (key === undefined) return [];
    const other = seen.get(key);
    seen.set(key, each.id);
    if (other === undefined) return [];
    const what = `${other} manages the same service (${key}), so each resource stops what the other starts; remove one`;
    return [warning(each.id, '', '', what)];
  });
}

function serviceOf({ agent }: Primitive): string | undefined {
  return SERVICES.has(agent.class) ? agent.type.replace(/\.service$/, '') : undefined;
}
