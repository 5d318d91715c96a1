/** Random changes that add, modify or remove constraints between two resources, or between a resource and a node. */
import { elements } from '../tree.ts';
import {
  type Change,
  element,
  freshId,
  idOf,
  nameOf,
  nodes,
  pick,
  type Scene,
  section,
  topResources,
} from './scene.ts';

const SCORES = ['INFINITY', '-INFINITY', '1000', '50', '1', '0', '-1', '-100'];
const ROLES = ['Started', 'Stopped', 'Promoted', 'Unpromoted'];
const ACTIONS = ['start', 'stop', 'promote', 'demote'];

export const constraintChanges: readonly Change[] = [
  { name: 'a location', make: addLocation },
  { name: 'a location by rule', make: addRule },
  { name: 'a location by date', make: addDate },
  { name: 'a colocation', make: addColocation },
  { name: 'a colocation of roles', make: (scene) => addColocation(scene, true) },
  { name: 'an order', make: addOrder },
  { name: 'an order of other actions', make: (scene) => addOrder(scene, true) },
  { name: 'a ticket', make: addTicket },
  { name: 'a constraint less', make: removeConstraint },
  { name: 'another score', make: changeScore },
  { name: 'another kind of order', make: changeOrder },
  { name: 'a constraint the other way round', make: turnRound },
];

type Attributes = Readonly<Record<string, string>>;

function add(scene: Scene, name: string, attributes: Attributes): boolean {
  section(scene, 'constraints').children.push(element(name, { id: freshId(scene), ...attributes }));
  return true;
}

function anyResource(scene: Scene): string {
  return idOf(pick(scene, topResources(scene)));
}

/** Returns two different resource IDs, or undefined if there is only one resource. */
export function anyTwo(scene: Scene): readonly [string, string] | undefined {
  const one = anyResource(scene);
  const other = idOf(
    pick(
      scene,
      topResources(scene).filter((each) => idOf(each) !== one),
    ),
  );
  return other === '' ? undefined : [one, other];
}

/** Returns the attribute with a random value one time in three, and otherwise no attribute. */
export function maybe(scene: Scene, name: string, values: readonly string[]): Attributes {
  return scene.chance.chance(1, 3) ? { [name]: pick(scene, values) ?? '' } : {};
}

function addLocation(scene: Scene): boolean {
  const rsc = anyResource(scene);
  const node = nameOf(pick(scene, nodes(scene)));
  if (rsc === '' || node === '') return false;
  return add(scene, 'rsc_location', {
    ...{ rsc, node, score: pick(scene, SCORES) ?? '' },
    ...maybe(scene, 'resource-discovery', ['always', 'never', 'exclusive']),
    ...maybe(scene, 'role', ['Started', 'Promoted']),
  });
}

function addRule(scene: Scene): boolean {
  const rsc = anyResource(scene);
  if (rsc === '') return false;
  const operation = pick(scene, ['eq', 'ne', 'lt', 'gte', 'defined', 'not_defined']) ?? '';
  const attribute = pick(scene, ['#uname', 'pingd', 'site', '#kind']) ?? '';
  const value = attribute === '#uname' ? nameOf(pick(scene, nodes(scene))) : '100';
  const expression = element('expression', { id: freshId(scene), attribute, operation });
  if (!operation.includes('defined')) expression.attributes.set('value', value);
  const rule = element('rule', { id: freshId(scene), score: pick(scene, SCORES) ?? '' });
  if (scene.chance.chance(1, 4)) rule.attributes.set('role', 'Promoted');
  rule.children.push(expression);
  const location = element('rsc_location', { id: freshId(scene), rsc });
  location.children.push(rule);
  section(scene, 'constraints').children.push(location);
  return true;
}

function addDate(scene: Scene): boolean {
  const rsc = anyResource(scene);
  if (rsc === '') return false;
  const operation = pick(scene, ['gt', 'lt', 'date_spec']) ?? '';
  const date = element('date_expression', { id: freshId(scene), operation });
  const limit = pick(scene, ['2005-01-01', '2037-06-01 12:00:00Z']) ?? '';
  if (operation === 'gt') date.attributes.set('start', limit);
  if (operation === 'lt') date.attributes.set('end', limit);
  if (operation === 'date_spec') {
    const hours = pick(scene, ['0-11', '12-23', '22']) ?? '';
    date.children.push(element('date_spec', { id: freshId(scene), hours }));
  }
  const rule = element('rule', { id: freshId(scene), score: pick(scene, SCORES) ?? '' });
  rule.children.push(date);
  const location = element('rsc_location', { id: freshId(scene), rsc });
  location.children.push(rule);
  section(scene, 'constraints').children.push(location);
  return true;
}

function addColocation(scene: Scene, hasRoles = false): boolean {
  const two = anyTwo(scene);
  if (two === undefined) return false;
  return add(scene, 'rsc_colocation', {
    ...{ rsc: two[0], 'with-rsc': two[1], score: pick(scene, SCORES) ?? '' },
    ...maybe(scene, 'influence', ['true', 'false']),
    ...maybe(scene, 'node-attribute', ['site', '#uname']),
    ...(hasRoles ? maybe(scene, 'rsc-role', ROLES) : {}),
    ...(hasRoles ? { 'with-rsc-role': pick(scene, ['Promoted', 'Unpromoted']) ?? '' } : {}),
  });
}

function addOrder(scene: Scene, hasActions = false): boolean {
  const two = anyTwo(scene);
  if (two === undefined) return false;
  return add(scene, 'rsc_order', {
    ...{ first: two[0], then: two[1] },
    ...maybe(scene, 'kind', ['Mandatory', 'Optional', 'Serialize']),
    ...maybe(scene, 'symmetrical', ['true', 'false']),
    ...maybe(scene, 'require-all', ['true', 'false']),
    ...(hasActions ? { 'first-action': pick(scene, ACTIONS) ?? '' } : {}),
    ...(hasActions ? maybe(scene, 'then-action', ACTIONS) : {}),
  });
}

function addTicket(scene: Scene): boolean {
  const rsc = anyResource(scene);
  if (rsc === '') return false;
  const granted = pick(scene, ['true', 'false']) ?? '';
  const standby = pick(scene, ['false', 'false', 'true']) ?? '';
  let [tickets] = elements(section(scene, 'status'), 'tickets');
  if (tickets === undefined) {
    tickets = element('tickets', {});
    section(scene, 'status').children.push(tickets);
  }
  const ticket = `ticket-${freshId(scene)}`;
  tickets.children.push(element('ticket_state', { id: ticket, granted, standby }));
  return add(scene, 'rsc_ticket', {
    ...{ rsc, ticket },
    ...maybe(scene, 'loss-policy', ['stop', 'demote', 'fence', 'freeze']),
    ...maybe(scene, 'rsc-role', ROLES),
  });
}

function removeConstraint(scene: Scene): boolean {
  const list = section(scene, 'constraints');
  const victim = pick(scene, elements(list));
  list.children = list.children.filter((child) => child !== victim);
  return victim !== undefined;
}

function changeScore(scene: Scene): boolean {
  const scored = elements(section(scene, 'constraints')).filter(({ name, attributes }) =>
    name === 'rsc_order' ? false : attributes.has('score'),
  );
  const chosen = pick(scene, scored);
  chosen?.attributes.set('score', pick(scene, SCORES) ?? '');
  return chosen !== undefined;
}

function changeOrder(scene: Scene): boolean {
  const order = pick(scene, elements(section(scene, 'constraints'), 'rsc_order'));
  if (order === undefined) return false;
  order.attributes.delete('score');
  order.attributes.set('kind', pick(scene, ['Mandatory', 'Optional', 'Serialize']) ?? '');
  if (scene.chance.chance(1, 2)) order.attributes.set('symmetrical', 'false');
  return true;
}

const OPPOSITES = [
  ['first', 'then'],
  ['rsc', 'with-rsc'],
] as const;

function turnRound(scene: Scene): boolean {
  const constraint = pick(scene, elements(section(scene, 'constraints')));
  for (const [one, other] of OPPOSITES) {
    const [a, b] = [constraint?.attributes.get(one), constraint?.attributes.get(other)];
    if (a === undefined || b === undefined) continue;
    constraint?.attributes.set(one, b).set(other, a);
    return true;
  }
  return false;
}
