/** Recognizes the patterns in inputs and differences by which known.ts identifies a known difference. */
import { below, elements, type Tree } from '../tree.ts';
import type { Difference } from './judge.ts';

/**
 * Returns true if all differing actions belong to clones, and Pacemaker stops an instance that Holdfast leaves in
 * place.
 */
export function movesMoreInstances(root: Tree, differences: readonly Difference[]): boolean {
  const actions = differences.filter(({ level }) => level === 'action');
  const isOfClone = ({ line }: Difference): boolean =>
    isInCollective(line.replace(/^Cancel /, '').replace(/_[a-z-]+_\d+( .*)?$/, ' '), root);
  return (
    actions.some(({ by, line }) => by === 'reference' && / *_stop_0 /.test(`${line} `)) &&
    actions.every(isOfClone)
  );
}

/** Returns true if no difference remains once `pattern` is replaced in the lines of one scheduler. */
export function differsOnlyBy(
  differences: readonly Difference[],
  side: Difference['by'],
  pattern: RegExp,
  replacement = '',
): boolean {
  const changed = differences
    .filter(({ by }) => by === side)
    .map(({ line }) => line.replace(pattern, replacement));
  const others = differences.filter(({ by }) => by !== side).map(({ line }) => line);
  return changed.sort().join('\n') === others.sort().join('\n');
}

/** Returns true if every differing line names an instance of the primitive, or lists the nodes of a clone. */
export function concernsOnly(differences: readonly Difference[], primitive: string): boolean {
  const idOf = (word: string): string =>
    word.replace(/_(migrate_)?[a-z]+_\d+$/, '').replace(/:\d+$/, '');
  return differences.every(
    ({ line }) =>
      /^\* (Started|Stopped): \[/.test(line) || line.split(' ').map(idOf).includes(idOf(primitive)),
  );
}

/** Returns the colocations whose dependent is itself the primary of a colocation, each with that dependent. */
export function chainsOf(
  root: Tree,
): readonly { readonly colocation: Tree; readonly dependent: string }[] {
  const colocations = named(root, 'rsc_colocation');
  const primaries = new Set(
    colocations.flatMap(pairsOf).map(([, primary]) => topOf(root, primary)),
  );
  return colocations
    .flatMap((colocation) =>
      pairsOf(colocation).map(([id]) => ({ colocation, dependent: topOf(root, id) })),
    )
    .filter(({ dependent }) => primaries.has(dependent));
}

export function isMandatory({ attributes }: Tree): boolean {
  return (attributes.get('score') ?? '').endsWith('INFINITY');
}

export function isOnlyScores(differences: readonly Difference[]): boolean {
  return differences.every(({ level }) => level === 'score');
}

export function named(root: Tree, name: string): readonly Tree[] {
  return below(root)
    .map(({ tree }) => tree)
    .filter((tree) => tree.name === name);
}

export function negativeColocations(root: Tree): readonly Tree[] {
  return named(root, 'rsc_colocation').filter(
    ({ attributes }) => attributes.get('score')?.startsWith('-') === true,
  );
}

export function hasRole(colocation: Tree): boolean {
  return [colocation, ...below(colocation).map(({ tree }) => tree)].some(({ attributes }) =>
    ['role', 'rsc-role', 'with-rsc-role'].some((name) => attributes.has(name)),
  );
}

/** Returns true if the colocations form a cycle from dependents to primaries. */
export function hasCircle(root: Tree): boolean {
  const primaries = new Map<string, string[]>();
  for (const tree of named(root, 'rsc_colocation')) {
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
export function hasBothColocations(root: Tree): boolean {
  const kinds = new Map<string, Set<boolean>>();
  for (const tree of named(root, 'rsc_colocation')) {
    const ids = named(tree, 'resource_ref').map(({ attributes }) => attributes.get('id'));
    for (const id of [tree.attributes.get('rsc'), ...ids]) {
      const top = topOf(root, id ?? '');
      kinds.set(top, (kinds.get(top) ?? new Set()).add(isMandatory(tree)));
    }
  }
  kinds.delete('');
  return [...kinds.values()].some(({ size }) => size > 1);
}

/** Returns the ID of the group that contains the resource, or the resource's own ID if there is none. */
function topOf(root: Tree, id: string): string {
  const isMember = (tree: Tree): boolean =>
    elements(tree, 'primitive').some(({ attributes }) => attributes.get('id') === id);
  return named(root, 'group').find(isMember)?.attributes.get('id') ?? id;
}

export function isStopBeforeEarlierStart(line: string, root: Tree): boolean {
  const [, stopped, started] =
    /^(\S+?)(?::\d+)?_(?:stop|monitor)_0 .* -> (\S+?)(?::\d+)?_start_0 /.exec(`${line} `) ?? [];
  return named(root, 'group').some((tree) => {
    const members = elements(tree, 'primitive').map(({ attributes }) => attributes.get('id'));
    const [later, earlier] = [members.indexOf(stopped), members.indexOf(started)];
    return earlier >= 0 && later > earlier;
  });
}

/**
 * Returns true if a line such as `web:0 allocation score on haone: 5` refers to part of a clone or bundle, with or
 * without an instance number.
 */
export function isInCollective(line: string, root: Tree): boolean {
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
export function isBetweenInstances(line: string): boolean {
  const [, one, task, other, again] =
    /^(\S+?)(?::\d+)?_(start|stop|monitor)_0 .* -> (\S+?)(?::\d+)?_(start|stop)_0 /.exec(
      `${line} `,
    ) ?? [];
  return one !== undefined && one === other && (task === again || task === 'monitor');
}
