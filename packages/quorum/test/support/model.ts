/** Explores every sequence of events in `model-world.ts`, breadth first, and checks each state. */
import { hash } from 'node:crypto';
import { configuredPartitionRules, quorumInfo, quorumView } from '@holdfast/quorum';
import type { Test } from 'tap';
import { configOf, type Rules } from './cluster.ts';
import { type ModelNode, nextEvents, ringsOf, startedWorld, type World } from './model-world.ts';

/** `isShared` marks the modes that permit two quorate partitions by design. */
export type Mode = Omit<Rules, 'nodes'> & { readonly isShared?: true };

const OPTIONS: readonly Mode[] = [
  {},
  { wfa: true },
  { wfa: true, tracks: true },
  { wfa: true, atb: 'lowest' },
  { wfa: true, atb: 'highest' },
  { wfa: true, atb: [2, 1] },
  { wfa: true, lms: true },
  { wfa: true, lms: true, atb: 'lowest' },
  { wfa: true, floor: 1 },
  { wfa: true, floor: 1, atb: 'lowest' },
  { wfa: true, floor: 1, lms: true },
  { device: 1 },
  { device: 1, wfa: true },
];

export const MODES: Readonly<Record<2 | 3 | 4, readonly Mode[]>> = {
  2: [
    ...OPTIONS,
    { twoNode: true, isShared: true },
    { twoNode: true, wfa: false, isShared: true },
    { atb: 'lowest' },
    { votes: [2, 1] },
    { device: 1, masterWins: true },
  ],
  3: [...OPTIONS, { device: 2 }, { votes: [2, 1, 1], atb: 'highest' }],
  4: [
    ...OPTIONS,
    { atb: 'lowest' },
    { device: 3 },
    { lms: true },
    { device: 1, masterWins: true, isShared: true },
  ],
};

const isQuorate = ({ machine }: ModelNode): boolean => quorumView(machine).quorate;

/** Each rule returns true if the world keeps it. */
const RULES: Readonly<
  Record<string, (rings: readonly (readonly ModelNode[])[], world: World) => boolean>
> = {
  'two partitions are never quorate': (rings, { isWaived }) =>
    isWaived || rings.filter((ring) => ring.some(isQuorate)).length < 2,
  'no node gains quorum before wait_for_all is met': (rings) =>
    rings
      .flat()
      .every((node) => !node.machine.config.waitForAll || node.hasWaited || !isQuorate(node)),
  'the members of a ring agree': (rings) =>
    rings.every((ring) => new Set(ring.map(countOf)).size === 1),
  'all nodes together are quorate': (rings, { rules }) =>
    rings.every((ring) => ring.length < rules.nodes || ring.every(isQuorate)),
};

function countOf({ machine }: ModelNode): string {
  const { quorate, totalVotes, expectedVotes, needed } = quorumView(machine);
  return machine.pendingUntil === undefined
    ? [quorate, totalVotes, expectedVotes, needed].join()
    : 'pending';
}

/** Two worlds have the same key if they differ only in the size of their ring numbers, or in what no later event reads. */
function keyOf({ nodes, isWaived }: World): string {
  const epochs = nodes.flatMap(({ machine }) => [
    machine.epoch,
    ...machine.members.map(({ info }) => info.epoch),
  ]);
  const numbers = [...new Set([...nodes, ...epochs].map((each) => each?.ringSeq ?? 0))].sort(
    (a, b) => a - b,
  );
  const infoOf = ({
    epoch,
    isQuorate,
    isWaiting,
    expectedVotes,
    hasDevice,
  }: ReturnType<typeof quorumInfo>): string =>
    [
      epoch?.members,
      epoch && numbers.indexOf(epoch.ringSeq),
      isQuorate,
      isWaiting,
      expectedVotes,
      hasDevice,
    ].join(' ');
  const parts = nodes.map(({ machine, record, ring, ringSeq, hasWaited, isOverridden }) => [
    [
      numbers.indexOf(ringSeq),
      record?.expectedVotes,
      hasWaited,
      machine.highestVotes,
      infoOf(quorumInfo(machine)),
    ],
    ring.length === 0
      ? []
      : [
          ...[ring, isOverridden, machine.expectedVotes, machine.shrinkAt, machine.pendingUntil],
          ...[
            machine.passedOn,
            ...machine.casts,
            ...machine.members.map(({ info }) => infoOf(info)),
          ],
        ],
  ]);
  return hash('md5', `${parts.join(';')}${isWaived}`, 'base64');
}

type Exploration = {
  readonly states: number;
  /** The shortest sequence that breaks a rule, for each rule that is broken. */
  readonly broken: ReadonlyMap<string, string>;
};

function explore(rules: Rules, length: number): Exploration {
  const [seen, broken] = [new Set<string>(), new Map<string, string>()];
  let level = [{ world: startedWorld(rules), path: '' }];
  for (let step = 1; step <= length && level.length > 0; step += 1)
    level = level.flatMap(({ world: before, path }) =>
      nextEvents(before).flatMap(([name, apply]) => {
        const world = apply();
        const key = keyOf(world);
        if (seen.has(key)) return [];
        seen.add(key);
        const rings = ringsOf(world);
        for (const [rule, holds] of Object.entries(RULES))
          if (!broken.has(rule) && !holds(rings, world)) broken.set(rule, `${path}${name}`);
        return step < length ? [{ world, path: `${path}${name}; ` }] : [];
      }),
    );
  return { states: seen.size, broken };
}

/** A shared mode must show its two partitions, which proves that the model can find them. */
export function testModes(t: Test, nodes: 2 | 3 | 4, length: number): void {
  for (const { isShared = false, ...mode } of MODES[nodes]) {
    // As in corosync.conf, the device's votes are expected from the start.
    const rules = {
      ...(mode.device !== undefined && { expected: nodes + mode.device }),
      ...mode,
      nodes,
    };
    const { states, broken } = explore(rules, length);
    const name = `${JSON.stringify(mode)}: ${states} states`;
    t.same([...broken.keys()], isShared ? ['two partitions are never quorate'] : [], name, {
      sequences: [...broken],
    });
    if (isShared)
      t.notOk(configuredPartitionRules(configOf(rules, 1)).isExclusive, 'the controller is told');
  }
}
