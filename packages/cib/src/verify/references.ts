/** Checks that the names referred to in the configuration exist. */
import { didYouMean } from '@holdfast/base';
import { everyResource } from '../model/every-resource.ts';
import type { CibFault } from '../fault.ts';
import { compilePosixRegex, POSIX_REGEX_LIMITS } from '../rules/posix-regex.ts';
import { namesMatchingPattern, PATTERN_STEPS_MAX } from '../rules/posix-regex-search.ts';
import { configuredNodeNames } from '../model/node-names.ts';
import type { Configuration, Constraint, FencingLevel, ResourceSet } from '../model/model.ts';
import { dataProtectionOf } from '../records/protection.ts';
import type { WorkBudget } from '../work-budget.ts';

const IDLE_RECORD =
  ', but records that a copy of a DRBD volume is outdated; if you delete it and the volume returns, writes can be lost';

type Mention = {
  readonly attribute: string;
  readonly value: string;
};

export function verifyReferences(configuration: Configuration): readonly CibFault[] {
  const resources = [...everyResource(configuration.resources)];
  const devices = new Set<string>();
  const known = new Set<string>(configuration.tags.keys());
  for (const resource of resources) {
    known.add(resource.id);
    if (resource.kind !== 'primitive') continue;
    if (resource.template !== undefined) known.add(resource.template);
    if (resource.agent.class === 'stonith') devices.add(resource.id);
  }
  const nodes = new Set(configuredNodeNames(configuration));
  return [
    ...configuration.constraints.flatMap((constraint) => checkConstraint(constraint, known)),
    ...configuration.constraints.flatMap((constraint) => checkNode(constraint, nodes)),
    ...checkPatterns(configuration),
    ...configuration.fencingLevels.flatMap((level) => checkLevel(level, devices, nodes)),
  ];
}

function checkConstraint(constraint: Constraint, known: ReadonlySet<string>): readonly CibFault[] {
  return mentionsOf(constraint)
    .filter(({ value }) => !known.has(value))
    .map(({ attribute, value }) => ({
      severity: 'error',
      element: constraint.id,
      attribute,
      value,
      what: `there is no resource with this id${didYouMean(value, known)}`,
    }));
}

/** Checks patterns against top-level resources and explicitly configured nodes only. */
function checkPatterns({
  constraints,
  fencingLevels,
  nodes,
  resources,
}: Configuration): readonly CibFault[] {
  const ids = resources.map(({ id }) => id);
  const names = nodes.map(({ name }) => name);
  const budget = { stepsLeft: PATTERN_STEPS_MAX };
  const faults = [
    ...constraints.flatMap((constraint) => {
      const { id, what } = constraint;
      if (what.kind !== 'pattern') return [];
      const pattern = what.pattern.replace(/^!/, '');
      const place = { element: id, attribute: 'rsc-pattern', value: pattern };
      const isRecord = dataProtectionOf(constraint) === 'outdated-copy';
      return checkPattern(place, ids, budget, isRecord ? IDLE_RECORD : undefined);
    }),
    ...fencingLevels.flatMap(({ id, target }) => {
      if (target.kind !== 'pattern') return [];
      const { pattern } = target;
      return checkPattern(
        { element: id, attribute: 'target-pattern', value: pattern },
        names,
        budget,
      );
    }),
  ];
  if (budget.stepsLeft >= 0) return faults;
  // Always report the same error, so that a stored configuration that exceeds the limit can still be changed.
  const what = `the patterns of all constraints and fencing levels together are too expensive (limit: ${PATTERN_STEPS_MAX} steps); simplify them, or use tags`;
  const place = { element: 'constraints', attribute: 'rsc-pattern', value: '' };
  return [...faults, { ...place, severity: 'error', what }];
}

function checkPattern(
  place: Pick<CibFault, 'element' | 'attribute' | 'value'>,
  names: readonly string[],
  budget: WorkBudget,
  consequence = ' and has no effect',
): readonly CibFault[] {
  if (budget.stepsLeft < 0) return [];
  const pattern = compilePosixRegex(place.value);
  if (pattern === undefined) {
    const what = `expected an extended regular expression, such as ^web-[0-9]+$ (${POSIX_REGEX_LIMITS})`;
    return [{ ...place, severity: 'error', what }];
  }
  const matching = namesMatchingPattern(pattern, names, budget);
  if (matching?.length !== 0 || names.length === 0) return [];
  const kind = place.attribute === 'target-pattern' ? 'node' : 'top-level resource';
  const what = `matches no ${kind}${consequence}`;
  return [{ ...place, severity: 'warning', what }];
}

function mentionsOf(constraint: Constraint): readonly Mention[] {
  const { what } = constraint;
  switch (what.kind) {
    case 'resource':
      return [{ attribute: 'rsc', value: what.id }];
    case 'pattern':
      return [];
    case 'sets':
      return what.sets.flatMap(mentionsOfSet);
    case 'pair':
      return 'first' in what
        ? [
            { attribute: 'first', value: what.first },
            { attribute: 'then', value: what.then },
          ]
        : [
            { attribute: 'rsc', value: what.dependent },
            { attribute: 'with-rsc', value: what.primary },
          ];
  }
}

function mentionsOfSet({ resources }: ResourceSet): readonly Mention[] {
  return resources.map((value) => ({ attribute: 'resource_ref', value }));
}

/**
 * Checks a location constraint's node. An unknown node is only a warning, because a node may be configured before it
 * first joins.
 */
function checkNode(constraint: Constraint, nodes: ReadonlySet<string>): readonly CibFault[] {
  if (constraint.kind !== 'location' || constraint.node === undefined) return [];
  return unknownNode({ element: constraint.id, attribute: 'node', value: constraint.node }, nodes);
}

function unknownNode(
  place: { readonly element: string; readonly attribute: string; readonly value: string },
  nodes: ReadonlySet<string>,
): readonly CibFault[] {
  const isKnown = [...nodes].some((name) => name.toLowerCase() === place.value.toLowerCase());
  if (isKnown || nodes.size === 0) return [];
  const what = `no node with this name has been seen yet${didYouMean(place.value, nodes)}`;
  return [{ ...place, severity: 'warning', what }];
}

function checkLevel(
  { id, target, devices }: FencingLevel,
  known: ReadonlySet<string>,
  nodes: ReadonlySet<string>,
): readonly CibFault[] {
  const missing = devices
    .filter((device) => !known.has(device))
    .map((value): CibFault => {
      const what = `there is no fence device with this id${didYouMean(value, known)}`;
      return { severity: 'error', element: id, attribute: 'devices', value, what };
    });
  if (target.kind !== 'name') return missing;
  return [
    ...missing,
    ...unknownNode({ element: id, attribute: 'target', value: target.name }, nodes),
  ];
}
