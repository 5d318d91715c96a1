/** Finds constraints that are valid but can never have an effect, or that keep their resource from running at all. */
import { INFINITY, MINUS_INFINITY } from '@holdfast/base';
import { everyResource } from '../model/every-resource.ts';
import type { CibFault } from '../fault.ts';
import { parseRole } from '../model/literals.ts';
import type { Configuration, Constraint, OrderConstraint, Resource, Rule } from '../model/model.ts';
import { configuredNodeNames } from '../model/node-names.ts';
import { isPromotableResource } from './misplaced-options.ts';

export function verifyConstraints(configuration: Configuration): readonly CibFault[] {
  const { constraints } = configuration;
  return [
    ...constraints.flatMap(checkSelf),
    ...checkOpposites(constraints),
    ...checkRoles(configuration),
    ...checkRules(configuration),
    ...checkForbidden(configuration),
  ];
}

function at({ id }: Constraint, attribute: string, value: string, what: string): CibFault {
  return { severity: 'warning', element: id, attribute, value, what };
}

function checkSelf(constraint: Constraint): readonly CibFault[] {
  const { what } = constraint;
  if (what.kind !== 'pair') return [];
  const [attribute, one, other] =
    'first' in what ? ['then', what.first, what.then] : ['with-rsc', what.dependent, what.primary];
  if (one !== other || ('first' in what && what.firstAction !== thenActionOf(what))) return [];
  return [
    at(
      constraint,
      attribute,
      one,
      'a constraint between a resource and itself has no effect; specify a different resource',
    ),
  ];
}

/** Returns `then-action`, which defaults to `first-action`. */
function thenActionOf(pair: Extract<OrderConstraint['what'], { kind: 'pair' }>): string {
  return pair.thenAction ?? pair.firstAction;
}

/** Finds pairs of contradictory constraints and reports the later one. */
function checkOpposites(constraints: readonly Constraint[]): readonly CibFault[] {
  const seen = new Map<string, string>();
  return constraints.flatMap((constraint) => {
    const keys = keysOf(constraint);
    if (keys === undefined) return [];
    const other = seen.get(keys.opposite);
    seen.set(keys.own, constraint.id);
    if (other === undefined || other === constraint.id) return [];
    const [attribute, value] =
      constraint.kind === 'order' ? ['then', keys.value] : ['score', keys.value];
    return [at(constraint, attribute, value, `contradicts ${other}; remove one of the two`)];
  });
}

type Keys = { readonly own: string; readonly opposite: string; readonly value: string };

function keysOf({ kind, ...constraint }: Constraint): Keys | undefined {
  const { what } = constraint;
  if (what.kind !== 'pair') return undefined;
  if ('first' in what) {
    const isPlain = what.firstAction === 'start' && thenActionOf(what) === 'start';
    if (!isPlain || !('orderKind' in constraint) || constraint.orderKind !== 'Mandatory')
      return undefined;
    const { first, then } = what;
    return { own: `${kind} ${first} ${then}`, opposite: `${kind} ${then} ${first}`, value: then };
  }
  const score = 'score' in constraint ? constraint.score : undefined;
  if (score !== INFINITY && score !== MINUS_INFINITY) return undefined;
  const pair = [what.dependent, what.dependentRole, what.primary, what.primaryRole].join(' ');
  const value = score === INFINITY ? 'INFINITY' : '-INFINITY';
  return {
    own: `${value} ${pair}`,
    opposite: `${value === 'INFINITY' ? '-INFINITY' : 'INFINITY'} ${pair}`,
    value,
  };
}

/** Finds constraints on a role that the resource can never have. */
function checkRoles({ constraints, resources }: Configuration): readonly CibFault[] {
  const plain = new Set<string>();
  for (const top of resources) {
    if (isPromotableResource(top)) continue;
    for (const { id } of everyResource([top])) plain.add(id);
  }
  const fault = (constraint: Constraint, attribute: string, id: string, role: string | undefined) =>
    plain.has(id) && parseRole(role) === 'Promoted'
      ? [
          at(
            constraint,
            attribute,
            role ?? '',
            `${id} cannot be promoted, so this constraint never applies; make the resource a promotable clone, or remove the role`,
          ),
        ]
      : [];
  return constraints.flatMap((constraint) => {
    const { what } = constraint;
    if (constraint.kind === 'location' && what.kind === 'resource') {
      return fault(constraint, 'role', what.id, constraint.role);
    }
    if (what.kind !== 'pair' || 'first' in what) return [];
    return [
      ...fault(constraint, 'rsc-role', what.dependent, what.dependentRole),
      ...fault(constraint, 'with-rsc-role', what.primary, what.primaryRole),
    ];
  });
}

/** Finds rules whose `#uname eq` conditions name a nonexistent node or require two different nodes at once. */
function checkRules(configuration: Configuration): readonly CibFault[] {
  const { constraints, nodes } = configuration;
  const known = new Set(configuredNodeNames(configuration).map((name) => name.toLowerCase()));
  return constraints.flatMap((constraint) => {
    if (constraint.kind !== 'location' || nodes.length === 0) return [];
    return constraint.rules.flatMap((rule) => {
      const names = namesIn(rule);
      const foreign = names.find((name) => !known.has(name.toLowerCase()));
      if (rule.booleanOp === 'or' && names.length > 1) return [];
      if (foreign !== undefined) {
        return [
          at(constraint, '#uname', foreign, 'no node has this name, so the rule never applies'),
        ];
      }
      const [one, two] = [...new Set(names.map((name) => name.toLowerCase()))];
      if (one === undefined || two === undefined) return [];
      const what = `no node can be both ${one} and ${two}, so the rule never applies; combine the conditions with "or"`;
      return [at(constraint, '#uname', two, what)];
    });
  });
}

function namesIn({ expressions }: Rule): readonly string[] {
  return expressions.flatMap((each) =>
    each.kind === 'attribute' &&
    each.attribute === '#uname' &&
    each.operation === 'eq' &&
    each.valueSource === undefined &&
    each.value !== undefined
      ? [each.value]
      : [],
  );
}

/** Finds resources that are banned from every node, usually because of a leftover `move` or `ban`. */
function checkForbidden(configuration: Configuration): readonly CibFault[] {
  const { constraints, resources } = configuration;
  const names = configuredNodeNames(configuration).map((name) => name.toLowerCase());
  const bans = new Map<string, Map<string, Constraint>>();
  for (const constraint of constraints) {
    if (constraint.kind !== 'location' || constraint.what.kind !== 'resource') continue;
    const { node, score, role, what } = constraint;
    if (node === undefined || role !== undefined || score !== MINUS_INFINITY) continue;
    const own = bans.get(what.id) ?? new Map<string, Constraint>();
    bans.set(what.id, own.set(node.toLowerCase(), constraint));
  }
  return resources.flatMap(({ id }: Resource): readonly CibFault[] => {
    const own = bans.get(id);
    if (own === undefined || names.length < 2 || !names.every((name) => own.has(name))) return [];
    const ids = [...own.values()].map((each) => each.id).join(', ');
    const what = `is banned from every node (${ids}) and cannot run; remove a ban (crm resource clear ${id})`;
    return [{ severity: 'warning', element: id, attribute: '', value: '', what }];
  });
}
