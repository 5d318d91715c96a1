/**
 * Draws a long series of memberships. The deepest bugs need six to eight particular memberships in a row, in which
 * single nodes change sides, and independent faults hardly ever produce those.
 */
import { between, drawFrom, pick, type Range } from '@holdfast/world';
import { nodeNames, type Step } from '../scenario/scenario.ts';
import { stepKind } from '../steps/kinds.ts';
import { type Drawing, IN_AGREEMENT } from '../steps/step-kind.ts';
import { aim, drawStep } from './steps.ts';

/** The kinds that change what a node remembers about earlier memberships. */
const COMPANIONS = [
  'stop-daemon',
  'crash-daemon',
  'panic',
  'unplug',
  'write',
  'disk-full',
  'confirm-off',
  'fence',
  'reload',
];
/** A membership lasts long enough to be agreed, or long enough for a fence, a reboot or last_man_standing. */
const PAUSES: readonly Range[] = [
  [2300, 4000],
  [4000, 9000],
  [9000, 16_000],
];
const SIDES = [0, 0, 0, 1, 1, 2];

export function drawMembershipWalk(drawing: Drawing, lengthMs: number): readonly Step[] {
  const { random, cluster } = drawing;
  const names = nodeNames(cluster);
  const sides = new Map(names.map((name) => [name, 0]));
  const companions = Array.from({ length: between(random, 0, 3) }, () => pick(random, COMPANIONS));
  const steps: Step[] = [];
  // While no device responds, a node that is cut off survives and keeps what it knows.
  if (stepKind('device').suits?.(cluster) === true && random.chance(1, 3))
    steps.push({
      atMs: between(random, 0, lengthMs >> 1),
      kind: 'device',
      value: 'silent',
      forMs: lengthMs,
    });
  for (let atMs = 100; atMs < lengthMs; atMs += drawFrom(random, ...PAUSES)) {
    for (let moves = pick(random, [1, 1, 2, 2, 3]); moves > 0; moves -= 1)
      sides.set(pick(random, names), pick(random, SIDES));
    const groups = [...new Set(sides.values())].map((side) =>
      names.filter((name) => sides.get(name) === side),
    );
    const step = { atMs, kind: 'memberships', groups };
    steps.push(
      steps.length > 0 && random.chance(1, 5)
        ? aim(random, { ...step, atMs: steps.at(-1)?.atMs ?? 0 }, pick(random, IN_AGREEMENT))
        : step,
    );
    if (companions.length > 0 && random.chance(1, 2))
      steps.push(
        drawStep(
          drawing,
          pick(random, companions),
          atMs + between(random, 0, 2300),
          pick(random, names),
        ),
      );
  }
  return steps;
}
