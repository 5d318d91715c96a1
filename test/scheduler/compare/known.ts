/**
 * Lists the known differences between the installed Pacemaker version and the newer, recorded one, so that they need
 * not be investigated again.
 */
import { below, elements, type Tree } from '../tree.ts';
import type { Difference } from './judge.ts';

type Known = {
  readonly name: string;
  /** The rule in docs/internals/spec, or the recorded cases, that justify the difference. */
  readonly reason: string;
  readonly explains: (difference: Difference, root: Tree) => boolean;
};

const KNOWN: readonly Known[] = [
  {
    name: 'ordered clones',
    reason: 'B4.5.3: each instance before all later ones; 2.1.5 orders it before the next only',
    explains: ({ level, by, line }) =>
      level === 'edge' && by === 'ours' && isBetweenInstances(line),
  },
  {
    name: 'groups with a hole',
    reason: 'B4.5.2 e: what runs behind a stopped member stops before that one starts; new',
    explains: ({ level, by, line }, root) =>
      level === 'edge' && by === 'ours' && isStopBeforeEarlierStart(line, root),
  },
  {
    name: 'waits for migrations',
    reason:
      'B10.7.2 of docs/internals/spec: a service stops only after the machine on it has migrated away',
    explains: ({ level, by, line }, root) =>
      level === 'edge' &&
      by === 'ours' &&
      /_stop_0 .* -> \S+_(stop|demote)_0/.test(line) &&
      below(root).some(({ tree }) => tree.attributes.get('name') === 'allow-migrate'),
  },
  {
    name: 'scores of clone instances',
    reason: 'A6: 2.1.5 tries instances once, and merges colocations into them elsewhere',
    explains: ({ level, line }, root) => level === 'score' && isInCollective(line, root),
  },
];

type KnownInput = {
  readonly name: string;
  readonly reason: string;
  readonly isIn: (root: Tree, differences: readonly Difference[]) => boolean;
};

/** Known differences that are recognized by a pattern in the minimized input, where no other cause remains. */
const KNOWN_INPUTS: readonly KnownInput[] = [
  {
    name: 'mandatory colocations first',
    reason: 'A4.7: all mandatory ones, then the others; 2.1.5 takes them as they stand in the list',
    isIn: hasBothColocations,
  },
  {
    name: 'cancelled operations',
    reason: 'A2.7.1: a cancel says nothing of activity; 2.1.5 reads it as a sign of life',
    isIn: (_root, differences) =>
      differences.every(
        ({ level, by, line }) =>
          level === 'status' && (by === 'ours' || /: (FAILED |ORPHANED )*Started/.test(line)),
      ),
  },
  {
    name: 'instances that stay',
    reason: 'A4.8.4: an instance is tried again where it is before it moves; 2.1.5 tries once',
    isIn: movesMoreInstances,
  },
  {
    name: 'roles of negative colocations',
    reason:
      'A4.6.9: a role that does not fit ends it; 2.1.5 looks at roles for positive scores only',
    isIn: (root) => negativeColocations(root).some(hasRole),
  },
  {
    name: 'what is disliked by what is disliked',
    reason: 'A4.6.15: a dislike attracts what is apart from it in one case only; new',
    isIn: (root, differences) =>
      negativeColocations(root).length >
      (differences.every(({ level }) => level === 'score') ? 0 : 1),
  },
  {
    name: 'changed while frozen',
    reason: 'B1.2.5: what runs may be started again; 2.1.5 stops it and cannot start it',
    isIn: (root, differences) =>
      below(root).some(({ tree }) => tree.attributes.get('value') === 'freeze') &&
      differences.some(({ line }) => line.endsWith('due to resource definition change')),
  },
  {
    name: 'colocations in a circle',
    reason: 'A4.5.3: where the circle is cut depends on who is asked first, which changed (A4.7)',
    isIn: hasCircle,
  },
];

/**
 * Returns true if all differing actions belong to clones, and Pacemaker stops an instance that Holdfast leaves in
 * place.
 */
function movesMoreInstances(root: Tree, differences: readonly Difference[]): boolean {
  const actions = differences.filter(({ level }) => level === 'action');
  const isOfClone = ({ line }: Difference): boolean =>
    isInCollective(line.replace(/^Cancel /, '').replace(/_[a-z-]+_\d+( .*)?$/, ' '), root);
  return (
    actions.some(({ by, line }) => by === 'reference' && / *_stop_0 /.test(`${line} `)) &&
    actions.every(isOfClone)
  );
}

function negativeColocations(root: Tree): readonly Tree[] {
  return below(root)
    .map(({ tree }) => tree)
    .filter(({ name }) => name === 'rsc_colocation')
    .filter(({ attributes }) => attributes.get('score')?.startsWith('-') === true);
}

function hasRole(colocation: Tree): boolean {
  return [colocation, ...below(colocation).map(({ tree }) => tree)].some(({ attributes }) =>
    ['role', 'rsc-role', 'with-rsc-role'].some((name) => attributes.has(name)),
  );
}

/** Returns true if the colocations form a cycle from dependents to primaries. */
function hasCircle(root: Tree): boolean {
  const primaries = new Map<string, string[]>();
  for (const { tree } of below(root)) {
    if (tree.name !== 'rsc_colocation') continue;
    for (const [dependent, primary] of pairsOf(tree)) {
      const from = topOf(root, dependent);
      primaries.set(from, [...(primaries.get(from) ?? []), topOf(root, primary)]);
    }
  }
  const leadsTo = (from: string, to: string, seen: Set<string>): boolean =>
    (primaries.get(from) ?? []).some((next) => {
      if (next === to) return true;
      return !seen.has(next) && leadsTo(next, to, seen.add(next));
    });
  return [...primaries.keys()].some((each) => leadsTo(each, each, new Set()));
}

/**
 * Returns the colocated pairs. In sets, each member is colocated with the members before it and with all later sets.
 */
function pairsOf(colocation: Tree): readonly (readonly [dependent: string, primary: string])[] {
  const { attributes } = colocation;
  const [dependent, primary] = [attributes.get('rsc'), attributes.get('with-rsc')];
  if (dependent !== undefined && primary !== undefined) return [[dependent, primary]];
  const sets = elements(colocation, 'resource_set').map((set) =>
    elements(set, 'resource_ref').map((ref) => ref.attributes.get('id') ?? ''),
  );
  return sets.flatMap((set, index) =>
    set.flatMap((id, at) =>
      [...set.slice(0, at), ...sets.slice(index + 1).flat()].map((other) => [id, other] as const),
    ),
  );
}

/** Returns true if a resource is the dependent of both a mandatory and an optional colocation. */
function hasBothColocations(root: Tree): boolean {
  const kinds = new Map<string, Set<boolean>>();
  for (const { tree } of below(root)) {
    if (tree.name !== 'rsc_colocation') continue;
    const isMandatory = (tree.attributes.get('score') ?? '').endsWith('INFINITY');
    const members = below(tree).filter((each) => each.tree.name === 'resource_ref');
    const ids = members.map((each) => each.tree.attributes.get('id'));
    for (const id of [tree.attributes.get('rsc'), ...ids]) {
      const top = topOf(root, id ?? '');
      kinds.set(top, (kinds.get(top) ?? new Set()).add(isMandatory));
    }
  }
  kinds.delete('');
  return [...kinds.values()].some(({ size }) => size > 1);
}

/** Returns the ID of the group that contains the resource, or the resource's own ID if there is none. */
function topOf(root: Tree, id: string): string {
  const isMember = (tree: Tree): boolean =>
    elements(tree, 'primitive').some(({ attributes }) => attributes.get('id') === id);
  const group = below(root).find(({ tree }) => tree.name === 'group' && isMember(tree));
  return group?.tree.attributes.get('id') ?? id;
}

function isStopBeforeEarlierStart(line: string, root: Tree): boolean {
  const [, stopped, started] =
    /^(\S+?)(?::\d+)?_(?:stop|monitor)_0 .* -> (\S+?)(?::\d+)?_start_0 /.exec(`${line} `) ?? [];
  return below(root).some(({ tree }) => {
    const members = elements(tree, 'primitive').map(({ attributes }) => attributes.get('id'));
    const [later, earlier] = [members.indexOf(stopped), members.indexOf(started)];
    return tree.name === 'group' && earlier >= 0 && later > earlier;
  });
}

/**
 * Returns true if a line such as `web:0 allocation score on haone: 5` refers to part of a clone or bundle, with or
 * without an instance number.
 */
function isInCollective(line: string, root: Tree): boolean {
  const id = line.split(' ')[0] ?? '';
  return below(root).some(
    ({ tree }) =>
      ['clone', 'master', 'bundle'].includes(tree.name) &&
      [tree, ...below(tree).map((each) => each.tree)].some(
        ({ attributes }) =>
          attributes.get('id') !== undefined &&
          (id === attributes.get('id') || id.startsWith(`${attributes.get('id') ?? ''}:`)),
      ),
  );
}

/** Returns true for an edge between instances of one clone, such as `web:0_start_0 haone -> web:2_start_0 hathree`. */
function isBetweenInstances(line: string): boolean {
  const [, one, task, other, again] =
    /^(\S+?)(?::\d+)?_(start|stop|monitor)_0 .* -> (\S+?)(?::\d+)?_(start|stop)_0 /.exec(
      `${line} `,
    ) ?? [];
  return one !== undefined && one === other && (task === again || task === 'monitor');
}

/** Returns the reason why the named difference is not a Holdfast bug. */
export function reasonOf(name: string): string {
  return [...KNOWN, ...KNOWN_INPUTS].find((each) => each.name === name)?.reason ?? '';
}

export function known(difference: Difference, root: Tree): string | undefined {
  return KNOWN.find(({ explains }) => explains(difference, root))?.name;
}

export function knownInput(smallest: Tree, differences: readonly Difference[]): string | undefined {
  return KNOWN_INPUTS.find(({ isIn }) => isIn(smallest, differences))?.name;
}

/**
 * Returns true if the differences disappear without instance numbers, which means that a different instance of the
 * same clone was chosen.
 */
export function isAnotherInstance(differences: readonly Difference[]): boolean {
  const by = (who: Difference['by']): string =>
    differences
      .filter((each) => each.by === who && (each.level === 'action' || each.level === 'edge'))
      .map(({ line }) => line.replace(/:\d+(?=_)/g, ''))
      .sort()
      .join('\n');
  return by('ours') !== '' && by('ours') === by('reference');
}
