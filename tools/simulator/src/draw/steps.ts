/**
 * Draws the steps of a scenario. Each seed enables only a few kinds (swarm testing): if every kind were always enabled,
 * a bug that needs the same three kinds in a row would hardly ever be reached.
 */
import type { Prng } from '@holdfast/base';
import { between, drawFrom, pick, type Range } from '@holdfast/world';
import { type Moment, nodeNames, type Step } from '../scenario/scenario.ts';
import { FAULTS, OPERATOR_ACTIONS, STEP_KINDS, stepKind } from '../steps/kinds.ts';
import type { Drawing, StepKinds } from '../steps/step-kind.ts';

/** The pauses between steps in a hectic, a busy and a leisurely scenario. */
const PACES: readonly (readonly Range[])[] = [
  [
    [10, 500],
    [500, 4000],
  ],
  [
    [10, 1500],
    [1500, 8000],
  ],
  [
    [10, 1500],
    [3000, 8000],
    [8000, 20_000],
  ],
];

/** The delays between a moment and the step that is aimed at it. */
const AIM_DELAYS: readonly Range[] = [
  [0, 0],
  [0, 5],
  [0, 30],
  [0, 600],
  [0, 4000],
];

export function drawWeighted(random: Prng, names: readonly string[]): string {
  let left = random.below(names.reduce((sum, name) => sum + stepKind(name).weight, 0));
  return names.find((name) => (left -= stepKind(name).weight) < 0) ?? '';
}

function drawSubset(
  { random, cluster }: Drawing,
  kinds: StepKinds,
  count: number,
  isAllowed: (name: string) => boolean,
): string[] {
  const names = Object.keys(kinds).filter(
    (name) => isAllowed(name) && kinds[name]?.suits?.(cluster) !== false,
  );
  return [
    ...new Set(
      Array.from({ length: names.length === 0 ? 0 : count }, () => drawWeighted(random, names)),
    ),
  ];
}

/** Draws one step. `focus` is a node that is chosen more often than the others, so that faults accumulate on it. */
export function drawStep(drawing: Drawing, kind: string, atMs: number, focus: string): Step {
  const { random, cluster } = drawing;
  const any = (): string => pick(random, nodeNames(cluster));
  return {
    atMs,
    kind,
    node: pick(random, [focus, any(), any(), '@owner', '@dc']),
    peer: any(),
    ...stepKind(kind).draw?.(drawing),
  };
}

export function aim(random: Prng, step: Step, when: Moment): Step {
  const node = pick(random, ['@actor', '@actor', '@other', step.node ?? '@actor']);
  return { ...step, when, delayMs: drawFrom(random, ...AIM_DELAYS), node };
}

/** A fault and a dangerous moment for it. A scenario with a theme aims that fault at that moment again and again. */
type Theme = { readonly kind: string; readonly moment: Moment; readonly cause: string };

function drawTheme(drawing: Drawing, isAllowed: (name: string) => boolean): Theme | undefined {
  const { random } = drawing;
  const [kind] = drawSubset(drawing, FAULTS, 1, (name) => stepKind(name).threatens !== undefined);
  if (kind === undefined || random.chance(1, 2)) return undefined;
  const moment = pick(random, stepKind(kind).threatens ?? []);
  const [cause] = drawSubset(
    drawing,
    STEP_KINDS,
    1,
    (name) => isAllowed(name) && stepKind(name).causes?.includes(moment) === true,
  );
  return cause === undefined ? undefined : { kind, moment, cause };
}

export function drawSteps(
  drawing: Drawing,
  lengthMs: number,
  isAllowed: (name: string) => boolean,
): readonly Step[] {
  const { random, cluster } = drawing;
  const theme = drawTheme(drawing, isAllowed);
  const kinds = [
    ...(theme === undefined ? [] : [theme.cause]),
    ...drawSubset(drawing, FAULTS, pick(random, [1, 2, 3, 4, 6, 12]), isAllowed),
    // The faults of an arbitrator, of shared disks or of a device suit few clusters, so those clusters get more of them.
    ...drawSubset(
      drawing,
      FAULTS,
      pick(random, [0, 1, 2, 3]),
      (name) => isAllowed(name) && stepKind(name).suits !== undefined,
    ),
    ...drawSubset(drawing, OPERATOR_ACTIONS, pick(random, [0, 1, 2, 3, 5, 10]), isAllowed),
  ];
  const pace = pick(random, PACES);
  const focus = pick(random, nodeNames(cluster));
  const aimedPerTen = pick(random, [0, 3, 6]);
  const steps: Step[] = [];
  // Some faults matter only while the cluster is split, so a third of the scenarios begin with a long split.
  if (random.chance(1, 3))
    steps.push({
      ...drawStep(drawing, 'split', between(random, 0, 10_000), focus),
      forMs: between(random, 20_000, 80_000),
    });
  for (let atMs = between(random, 10, 2000); atMs < lengthMs; atMs += drawFrom(random, ...pace)) {
    let step = drawStep(drawing, drawWeighted(random, kinds), atMs, focus);
    steps.push(step);
    if (step.kind === theme?.cause)
      steps.push(aim(random, drawStep(drawing, theme.kind, atMs, focus), theme.moment));
    // An aimed step is armed together with the step that is expected to cause its moment.
    for (
      let causes = stepKind(step.kind).causes;
      causes !== undefined && random.chance(aimedPerTen, 10);
      causes = stepKind(step.kind).causes
    ) {
      step = aim(
        random,
        drawStep(drawing, drawWeighted(random, kinds), atMs, focus),
        pick(random, causes),
      );
      steps.push(step);
    }
  }
  return steps;
}
