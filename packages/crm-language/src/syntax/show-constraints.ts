/** Formats constraints as commands. */
import { childElements, parseBoolean, type XmlElement } from '@holdfast/cib';
import { abbreviateScore } from './scores.ts';
import { showRule, type ShowOptions, quoteWord } from './show-parts.ts';

/** Formats a constraint, or returns undefined if the element is not a constraint that the language supports. */
export function showConstraint(
  object: XmlElement,
  options: ShowOptions,
): readonly string[] | undefined {
  switch (object.name) {
    case 'rsc_location':
      return showLocation(object, options);
    case 'rsc_colocation':
      return [showColocation(object)];
    case 'rsc_order':
      return [showOrder(object)];
    case 'rsc_ticket':
      return [showTicket(object)];
    default:
      return undefined;
  }
}

function showLocation(object: XmlElement, options: ShowOptions): readonly string[] {
  const { id = '', rsc, 'rsc-pattern': pattern, role, score, node } = object.attributes;
  const discovery = object.attributes['resource-discovery'];
  const sets = showSets(object, 'role');
  const what = pattern !== undefined ? `/${pattern}/` : (rsc ?? `{ ${sets.join(' ')} }`);
  const head = [
    'location',
    id,
    what,
    ...(role === undefined ? [] : [`role=${role}`]),
    ...(discovery === undefined ? [] : [`resource-discovery=${discovery}`]),
    ...(node === undefined ? [] : [`${abbreviateScore(score ?? '0')}:`, quoteWord(node)]),
  ];
  return [head.join(' '), ...childElements(object, 'rule').map((rule) => showRule(rule, options))];
}

function showColocation(object: XmlElement): string {
  const { id = '', score, rsc, 'with-rsc': withRsc } = object.attributes;
  const nodeAttribute = object.attributes['node-attribute'];
  const what =
    rsc === undefined
      ? showSets(object, 'role')
      : [
          qualified(rsc, object.attributes['rsc-role']),
          qualified(withRsc ?? '', object.attributes['with-rsc-role']),
        ];
  return [
    'colocation',
    id,
    `${abbreviateScore(score ?? 'INFINITY')}:`,
    ...what,
    ...(nodeAttribute === undefined ? [] : [`node-attribute=${nodeAttribute}`]),
  ].join(' ');
}

function showOrder(object: XmlElement): string {
  const { id = '', kind, score, first, then, symmetrical } = object.attributes;
  const what =
    first === undefined
      ? showSets(object, 'action')
      : [
          qualified(first, object.attributes['first-action']),
          qualified(then ?? '', object.attributes['then-action']),
        ];
  const label = kind ?? (score === undefined ? undefined : abbreviateScore(score));
  return [
    'order',
    id,
    ...(label === undefined ? [] : [`${label}:`]),
    ...what,
    ...(symmetrical === undefined ? [] : [`symmetrical=${symmetrical}`]),
  ].join(' ');
}

function showTicket(object: XmlElement): string {
  const { id = '', ticket = '', rsc, 'loss-policy': policy } = object.attributes;
  const what =
    rsc === undefined ? showSets(object, 'role') : [qualified(rsc, object.attributes['rsc-role'])];
  return [
    'rsc_ticket',
    id,
    `${ticket}:`,
    ...what,
    ...(policy === undefined ? [] : [`loss-policy=${policy}`]),
  ].join(' ');
}

function qualified(id: string, behind: string | undefined): string {
  return behind === undefined ? id : `${id}:${behind}`;
}

function showSets(object: XmlElement, qualifier: string): readonly string[] {
  const sets = childElements(object, 'resource_set');
  const count = sets.reduce((sum, set) => sum + childElements(set).length, 0);
  // Without brackets, this many resources would be read as a constraint without sets.
  const isLikePlain = count === PLAIN_COUNTS[object.name] && sets.every(isSequentialSet);
  let isAfterBare = false;
  return sets.map((set, index) => {
    const isMerged =
      isAfterBare && sets[index - 1]?.attributes[qualifier] === set.attributes[qualifier];
    const needsBrackets = isMerged || (isLikePlain && index === 0);
    isAfterBare = isSequentialSet(set) && !needsBrackets;
    return showSet(set, qualifier, needsBrackets);
  });
}

const PLAIN_COUNTS: Readonly<Record<string, number>> = {
  rsc_colocation: 2,
  rsc_order: 2,
  rsc_ticket: 1,
};

function isSequentialSet({ attributes }: XmlElement): boolean {
  return ['sequential', 'require-all'].every((name) => parseBoolean(attributes[name]) !== false);
}

function showSet(set: XmlElement, qualifier: string, needsBrackets: boolean): string {
  const behind = set.attributes[qualifier];
  const ids = childElements(set, 'resource_ref').map(({ attributes }) =>
    qualified(attributes['id'] ?? '', behind),
  );
  const isSequential = parseBoolean(set.attributes['sequential']) !== false;
  const requiresAll = parseBoolean(set.attributes['require-all']) !== false;
  if (!requiresAll) return `[ ${ids.join(' ')}${isSequential ? ' sequential=true' : ''} ]`;
  if (!isSequential) return `( ${ids.join(' ')} )`;
  return needsBrackets ? `( ${ids.join(' ')} sequential=true )` : ids.join(' ');
}
