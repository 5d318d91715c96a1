/**
 * Lists the known differences from the installed Pacemaker version, so that they need not be investigated again.
 * Holdfast either follows the newer, recorded version in these, or deviates deliberately.
 */
import { below, elements, type Tree } from '../tree.ts';
import type { Difference } from './judge.ts';
import {
  chainsOf,
  concernsOnly,
  differsOnlyBy,
  hasBothColocations,
  hasCircle,
  hasRole,
  isBetweenInstances,
  isInCollective,
  isMandatory,
  isOnlyScores,
  isStopBeforeEarlierStart,
  movesMoreInstances,
  named,
  negativeColocations,
} from './patterns.ts';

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
      (by === 'reference') === line.endsWith('(not waited for)') &&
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
      negativeColocations(root).length > (isOnlyScores(differences) ? 0 : 1),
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
  {
    name: 'dependents of a dependent group',
    reason: "A6 item 14: 2.1.5 does not pass them on to the group's primary",
    isIn: (root, differences) =>
      isOnlyScores(differences) &&
      chainsOf(root).some(({ dependent }) =>
        named(root, 'group').some(({ attributes }) => attributes.get('id') === dependent),
      ),
  },
  {
    name: 'chains with a finite score',
    reason: 'A6 item 9: the scores of a chain are multiplied; in 2.1.5 only the last one counts',
    isIn: (root, differences) =>
      isOnlyScores(differences) &&
      chainsOf(root).some(({ colocation }) => !isMandatory(colocation)),
  },
  {
    name: 'instances behind an unrunnable probe',
    reason: 'B2.7 1a: no further instance starts; 2.1.5 starts it if the probed instance is active',
    isIn: (_root, differences) =>
      differences.some(({ by, line }) => {
        const [, blocked] =
          /^\* Start (\S+):\d+ .* due to unrunnable \1:\d+ monitor \(blocked\)$/.exec(line) ?? [];
        return by === 'ours' && blocked !== undefined && concernsOnly(differences, blocked);
      }),
  },
  {
    name: 'failed migrations of instances',
    reason:
      'B10.7.8: the instance is also stopped on the target; 2.1.5 stops it on the source only',
    isIn: (root, differences) =>
      named(root, 'lrm_resource').some(
        (tree) =>
          isInCollective(tree.attributes.get('id') ?? '', root) &&
          concernsOnly(differences, tree.attributes.get('id') ?? '') &&
          elements(tree, 'lrm_rsc_op').some(
            ({ attributes }) =>
              attributes.get('operation') === 'migrate_to' && attributes.get('rc-code') !== '0',
          ),
      ),
  },
  {
    name: 'launchers on several nodes',
    reason: 'B10.7.7: a guest is off when its launcher has stopped on every node, not on one',
    isIn: (root, differences) =>
      differences.every(({ by, line }) => {
        const [, launcher] = /^(\S+)_stop_0 \S+ -> stonith /.exec(line) ?? [];
        const histories = named(root, 'lrm_resource').filter(
          ({ attributes }) => attributes.get('id') === launcher,
        );
        return by === 'ours' && histories.length > 1;
      }),
  },
  {
    name: 'masked probes of unique instances',
    reason: 'B8.4: the status names the probe result; 2.1.5 omits it for a unique instance',
    isIn: (_root, differences) =>
      differsOnlyBy(
        differences,
        'ours',
        /(?<=:\d+ \S+ Stopped) \((not installed|invalid parameter)\)/,
      ),
  },
  {
    name: 'pending monitors that have failed',
    reason: 'A2.7.8: a pending entry that is not newer than its failure is ignored; new',
    isIn: (_root, differences) =>
      differsOnlyBy(differences, 'reference', /(?<=FAILED.*) \(Monitoring\)/),
  },
  {
    name: 'starts that are required and unrunnable',
    reason: 'B4.7.5: either is the reason for a stop; the recorded cases all say "unrunnable"',
    isIn: (_root, differences) =>
      differsOnlyBy(
        differences,
        'reference',
        /(?<=^\* Stop .* due to )required(?= \S+-(docker|podman)-\d+ start$)/,
        'unrunnable',
      ),
  },
];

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
