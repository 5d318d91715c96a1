/**
 * Reads location, colocation, ordering and ticket constraints and their resource sets. An invalid constraint is
 * skipped and reported as an error. `verify` and the scheduler check whether the resources exist.
 */
import { MINUS_INFINITY, type NodeName, nodeName, ZERO_SCORE } from '@holdfast/base';
import { readManualMove } from '../change/manual-move.ts';
import type {
  ColocationConstraint,
  Constraint,
  ResourceDiscovery,
  LocationConstraint,
  OrderConstraint,
  ResourceSet,
  TicketConstraint,
} from '../model/model.ts';
import {
  readBooleanAttribute,
  readOnce,
  resolveIdRef,
  attributeFault,
  type ReadContext,
  readRoleAttribute,
  readScoreAttribute,
  readWordAttribute,
} from './context.ts';
import { readLocationRules } from './location-rules.ts';
import { childElements, firstChild } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';

export function readConstraints(
  context: ReadContext,
  section: XmlElement | undefined,
): readonly Constraint[] {
  if (section === undefined) return [];
  const constraints: Constraint[] = [];
  for (const child of childElements(section))
    constraints.push(...(readConstraintOnce(context, child) ?? []));
  return constraints;
}

const readConstraintOnce = readOnce(
  new WeakMap<XmlElement, readonly Constraint[]>(),
  readConstraint,
);

function readConstraint(context: ReadContext, element: XmlElement): readonly Constraint[] {
  if (element.name !== 'rsc_location' && firstChild(element, 'lifetime') !== undefined) {
    const what =
      'lifetime applies only to location constraints, so this constraint never expires; delete it when it is no longer needed';
    context.faults.push(attributeFault(element, '', what, 'warning'));
  }
  switch (element.name) {
    case 'rsc_location':
      return readLocation(context, element);
    case 'rsc_colocation':
      return readColocation(context, element);
    case 'rsc_order':
      return readOrder(context, element);
    case 'rsc_ticket':
      return readTicket(context, element);
    default:
      context.faults.push(
        attributeFault(element, '', `<${element.name}> is not a valid constraint type`),
      );
      return [];
  }
}

const ACTIONS = ['start', 'stop', 'promote', 'demote'];

/** Returns the element's resource sets, or undefined if any of them is invalid. */
function readSets(context: ReadContext, element: XmlElement): readonly ResourceSet[] | undefined {
  const sets: ResourceSet[] = [];
  for (const child of childElements(element, 'resource_set')) {
    const set = resolveIdRef(context, child);
    if (set === undefined || readRoleAttribute(context, set, 'role') === undefined)
      return undefined;
    const { attributes } = set;
    sets.push({
      id: attributes['id'] ?? '',
      resources: childElements(set, 'resource_ref').map((each) => each.attributes['id'] ?? ''),
      sequential: readBooleanAttribute(context, set, 'sequential') ?? true,
      ...(set.attributes['sequential'] === undefined ? {} : { isSequentialWritten: true }),
      requireAll: readBooleanAttribute(context, set, 'require-all') ?? true,
      ordering: attributes['ordering'],
      action: readWordAttribute(context, set, 'action', ACTIONS),
      role: attributes['role'],
      score:
        attributes['score'] === undefined ? undefined : readScoreAttribute(context, set, 'score'),
      kind: attributes['kind'],
    });
  }
  return sets;
}

/** Returns true if all of the named attributes are set. Otherwise records an error for the first missing one. */
function has(context: ReadContext, element: XmlElement, ...names: readonly string[]): boolean {
  for (const name of names) {
    if ((element.attributes[name] ?? '') !== '') continue;
    context.faults.push(attributeFault(element, name, 'is missing'));
    return false;
  }
  return true;
}

function areRoles(context: ReadContext, element: XmlElement, ...names: readonly string[]): boolean {
  return names.every((name) => readRoleAttribute(context, element, name) !== undefined);
}

const DISCOVERIES: readonly ResourceDiscovery[] = ['always', 'never', 'exclusive'];

function readDiscovery(context: ReadContext, element: XmlElement): ResourceDiscovery {
  const text = element.attributes['resource-discovery'] ?? 'always';
  const found = DISCOVERIES.find((each) => each === text);
  if (found === undefined) {
    const what = 'expected always, never or exclusive';
    context.faults.push(attributeFault(element, 'resource-discovery', what));
  }
  return found ?? 'always';
}

/**
 * Reads a location constraint. Legacy syntax allowed several top-level rules, or a score together with a lifetime, so
 * one element can yield several constraints (A1.1.3).
 */
function readLocation(context: ReadContext, element: XmlElement): readonly LocationConstraint[] {
  const { attributes } = element;
  const sets = readSets(context, element);
  if (sets === undefined || !areRoles(context, element, 'role')) return [];
  const pattern = attributes['rsc-pattern'];
  if (sets.length === 0 && pattern === undefined && !has(context, element, 'rsc')) return [];
  const hasScore = attributes['score'] !== undefined;
  const score = hasScore ? readScoreAttribute(context, element, 'score') : undefined;
  if (hasScore && score === undefined) return [];
  const common: LocationConstraint = {
    kind: 'location',
    id: attributes['id'] ?? '',
    what: locationTarget(sets, attributes),
    role: attributes['role'],
    node: nodeAt(attributes['node']),
    score,
    rules: [],
    discovery: readDiscovery(context, element),
    ...manualPart(element),
  };
  const rules = readLocationRules(context, element);
  if (rules.kind === 'none') return [common];
  const byRule = rules.replacesNode ? { ...common, node: undefined, score: undefined } : common;
  return rules.rules.map((rule) => ({ ...byRule, rules: [rule] }));
}

function manualPart(element: XmlElement): Pick<LocationConstraint, 'manual'> {
  const manual = readManualMove(element);
  return manual === undefined ? {} : { manual };
}

function nodeAt(text: string | undefined): NodeName | undefined {
  return text === undefined || text === '' ? undefined : nodeName(text);
}

function locationTarget(
  sets: readonly ResourceSet[],
  { 'rsc-pattern': pattern, rsc: id = '' }: XmlElement['attributes'],
): LocationConstraint['what'] {
  if (sets.length > 0) return { kind: 'sets', sets };
  return pattern === undefined ? { kind: 'resource', id } : { kind: 'pattern', pattern };
}

/** Returns the constraint for a legacy ping node, which is a member that may not run any resource (A1.1.3). */
export function pingNodeConstraint(id: string, node: NodeName): LocationConstraint {
  return {
    kind: 'location',
    id: `ping-node-${id}`,
    what: { kind: 'pattern', pattern: '.*' },
    role: undefined,
    node,
    score: MINUS_INFINITY,
    rules: [],
    discovery: 'never',
  };
}

/** Reads a colocation constraint. The score defaults to 0, which has no effect (A4.2.11). */
function readColocation(
  context: ReadContext,
  element: XmlElement,
): readonly ColocationConstraint[] {
  const { attributes } = element;
  const sets = readSets(context, element);
  if (sets === undefined || !areRoles(context, element, 'rsc-role', 'with-rsc-role')) return [];
  if (sets.length === 0 && !has(context, element, 'rsc', 'with-rsc')) return [];
  const score = readScoreAttribute(context, element, 'score', ZERO_SCORE);
  if (score === undefined) return [];
  readBooleanAttribute(context, element, 'influence');
  return [
    {
      kind: 'colocation',
      id: attributes['id'] ?? '',
      score,
      nodeAttribute: attributes['node-attribute'],
      influence: attributes['influence'],
      what:
        sets.length > 0
          ? { kind: 'sets', sets }
          : {
              kind: 'pair',
              dependent: attributes['rsc'] ?? '',
              dependentRole: attributes['rsc-role'],
              primary: attributes['with-rsc'] ?? '',
              primaryRole: attributes['with-rsc-role'],
            },
    },
  ];
}

function readOrder(context: ReadContext, element: XmlElement): readonly OrderConstraint[] {
  const { attributes } = element;
  const sets = readSets(context, element);
  if (sets === undefined) return [];
  if (sets.length === 0 && !has(context, element, 'first', 'then')) return [];
  return [
    {
      kind: 'order',
      id: attributes['id'] ?? '',
      orderKind: readOrderKind(context, element),
      symmetrical: readBooleanAttribute(context, element, 'symmetrical'),
      requireAll: readBooleanAttribute(context, element, 'require-all') ?? true,
      what:
        sets.length > 0
          ? { kind: 'sets', sets }
          : {
              kind: 'pair',
              first: attributes['first'] ?? '',
              firstAction: readWordAttribute(context, element, 'first-action', ACTIONS) ?? 'start',
              then: attributes['then'] ?? '',
              thenAction: readWordAttribute(context, element, 'then-action', ACTIONS),
            },
    },
  ];
}

/** Reads an ordering's kind. If `kind` is absent, a legacy score of 0 means Optional (B4.3.1). */
function readOrderKind(context: ReadContext, element: XmlElement): OrderConstraint['orderKind'] {
  const kind = element.attributes['kind'];
  if (kind === 'Mandatory' || kind === 'Optional' || kind === 'Serialize') return kind;
  if (kind !== undefined) {
    context.faults.push(
      attributeFault(element, 'kind', 'expected Mandatory, Optional or Serialize'),
    );
    return 'Mandatory';
  }
  if (element.attributes['score'] === undefined) return 'Mandatory';
  return readScoreAttribute(context, element, 'score') === ZERO_SCORE ? 'Optional' : 'Mandatory';
}

const LOSS_POLICIES = ['stop', 'demote', 'fence', 'freeze'];

function readTicket(context: ReadContext, element: XmlElement): readonly TicketConstraint[] {
  const { attributes } = element;
  const sets = readSets(context, element);
  if (sets === undefined || !areRoles(context, element, 'rsc-role')) return [];
  if (!has(context, element, 'ticket')) return [];
  if (sets.length === 0 && !has(context, element, 'rsc')) return [];
  return [
    {
      kind: 'ticket',
      id: attributes['id'] ?? '',
      ticket: attributes['ticket'] ?? '',
      lossPolicy: readWordAttribute(context, element, 'loss-policy', LOSS_POLICIES),
      what:
        sets.length > 0
          ? { kind: 'sets', sets }
          : { kind: 'resource', id: attributes['rsc'] ?? '', role: attributes['rsc-role'] },
    },
  ];
}
