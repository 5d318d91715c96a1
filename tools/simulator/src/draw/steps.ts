/**
 * Draws the steps of a scenario. Each seed enables a random subset of the kinds, with random weights (swarm testing): if
 * every kind were always enabled, a bug that needs the same three kinds in a row would hardly ever be reached.
 */
import type { Prng } from '@holdfast/base';
import { between, drawFrom, pick, type Range } from '@holdfast/world';
import { type Moment, nodeNames, type Step } from '../scenario/scenario.ts';
import { FAULTS, OPERATOR_ACTIONS, STEP_KINDS, stepKind } from '../steps/kinds.ts';
import type { Drawing, StepKinds } from '../steps/step-kind.ts';
import { acrossReturn, onTwoNodes } from './correlated-faults.ts';

/** The pauses between steps, and the length of the fault period. */
export type Tempo = { readonly pauses: readonly Range[]; readonly lengthMs: number };

const HECTIC: readonly Range[] = [
  [10, 500],
  [500, 4000],
];
const BUSY: readonly Range[] = [
  [10, 1500],
  [1500, 8000],
];
const LEISURELY: readonly Range[] = [
  [10, 1500],
  [3000, 8000],
  [8000, 20_000],
];
/** The longer timers expire between the steps. */
const SLOW: readonly Range[] = [
  [10, 8000],
  [8000, 30_000],
  [30_000, 70_000],
];

/** The factors by which a seed multiplies the weights of its kinds. */
const WEIGHT_FACTORS = [1, 1, 2, 4, 8];
const KINDS_PER_TURN = 4;

/** The delays between a moment and the step that is aimed at it. */
const AIM_DELAYS: readonly Range[] = [
  [0, 0],
  [0, 5],
  [0, 30],
  [0, 600],
  [0, 4000],
];

const FAULT_CONDITIONS = [
  'split',
  'split',
  'split',
  'unplug',
  'device',
  'stop-device',
  'disk-full',
  'wrong-sbd-file',
  'no-quorum-policy',
];
const WORK_CONDITIONS = [
  'maintenance',
  'maintenance',
  'maintenance',
  'unmanage',
  'node-maintenance',
  'standby',
  'stop-daemon',
  'no-quorum-policy',
];

/** The faults of the state directory, to which both sides write when a node rejoins. */
const STATE_DISK_FAULTS = ['disk-read-only', 'disk-full', 'disk-slow', 'disk-hangs'];

export type StepChoice = {
  readonly isAllowed: (kind: string) => boolean;
  readonly isAdministration: boolean;
  /** The kinds of which several are always enabled. */
  readonly stresses: RegExp | undefined;
  readonly turn: number;
};

type Weights = ReadonlyMap<string, number>;

export function drawTempo(random: Prng, isSlow: boolean): Tempo {
  if (isSlow || random.chance(1, 7))
    return { pauses: SLOW, lengthMs: between(random, 200_000, 400_000) };
  const pauses = pick(random, [HECTIC, BUSY, LEISURELY]);
  return { pauses, lengthMs: between(random, 40_000, 120_000) };
}

function drawWeighted(random: Prng, weights: Weights): string {
  let left = random.below(weights.values().reduce((sum, weight) => sum + weight, 0));
  return weights.entries().find(([, weight]) => (left -= weight) < 0)?.[0] ?? '';
}

/** A third of the picks ignore the weights. */
function drawSubset(
  { random, cluster }: Drawing,
  kinds: StepKinds,
  count: number,
  isAllowed: (name: string) => boolean,
): string[] {
  const names = Object.keys(kinds).filter(
    (name) => isAllowed(name) && kinds[name]?.suits?.(cluster) !== false,
  );
  const weights = new Map(names.map((name) => [name, stepKind(name).weight]));
  return Array.from({ length: names.length === 0 ? 0 : count }, () =>
    random.chance(1, 3) ? pick(random, names) : drawWeighted(random, weights),
  );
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
  const [kind] = drawSubset(
    drawing,
    FAULTS,
    1,
    (name) => isAllowed(name) && stepKind(name).threatens !== undefined,
  );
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

/** Consecutive runs take all kinds in turn, so that a short search misses none. */
function kindsInTurn({ cluster }: Drawing, { isAllowed, turn }: StepChoice): readonly string[] {
  const period = Math.ceil(Object.keys(STEP_KINDS).length / KINDS_PER_TURN);
  return Object.keys(STEP_KINDS).filter(
    (name, index) =>
      index % period === turn % period &&
      isAllowed(name) &&
      stepKind(name).suits?.(cluster) !== false,
  );
}

/** Returns the kinds that a seed enables. During administration, there are few faults and many operator actions. */
function drawKinds(
  drawing: Drawing,
  { isAllowed, isAdministration, stresses }: StepChoice,
): readonly string[] {
  const { random } = drawing;
  const isSpecific = (name: string): boolean =>
    isAllowed(name) && stepKind(name).suits !== undefined;
  return [
    ...drawSubset(
      drawing,
      FAULTS,
      pick(random, isAdministration ? [0, 1, 1, 2] : [1, 2, 3, 4, 6, 12]),
      isAllowed,
    ),
    // The faults of an arbitrator, of shared disks or of a device suit few clusters, so those clusters get more of them.
    ...drawSubset(
      drawing,
      FAULTS,
      pick(random, isAdministration ? [0, 0, 1] : [0, 1, 2, 3]),
      isSpecific,
    ),
    ...drawSubset(
      drawing,
      OPERATOR_ACTIONS,
      pick(random, isAdministration ? [2, 3, 5, 8] : [0, 1, 2, 3, 5, 12]),
      isAllowed,
    ),
    ...(isAdministration ? ['stop-daemon'] : []),
    ...drawSubset(drawing, OPERATOR_ACTIONS, 1, (name) => name === 'upgrade' && isAllowed(name)),
    ...drawSubset(drawing, STEP_KINDS, 5, (name) => stresses?.test(name) === true),
  ];
}

/** Draws conditions that last for a large part of the scenario, because many faults do harm only under one of them. */
function drawConditions(
  drawing: Drawing,
  lengthMs: number,
  { isAllowed, isAdministration }: StepChoice,
): readonly Step[] {
  const { random, cluster } = drawing;
  const names = isAdministration ? WORK_CONDITIONS : FAULT_CONDITIONS;
  const count = pick(random, isAdministration ? [1, 2, 2] : [0, 1, 1, 2]);
  const kinds = Array.from({ length: count }, () => pick(random, names));
  return kinds
    .filter((kind) => isAllowed(kind) && stepKind(kind).suits?.(cluster) !== false)
    .map((kind, index) => {
      const step = drawStep(
        drawing,
        kind,
        between(random, 0, ((index + 1) * lengthMs) >> 2),
        pick(random, nodeNames(cluster)),
      );
      return { ...step, forMs: between(random, lengthMs >> 2, lengthMs >> 1) };
    });
}

/** Returns the step, possibly repeated on a second node, or with a fault that is in effect when its outage ends. */
function correlate(drawing: Drawing, step: Step, faults: readonly string[]): readonly Step[] {
  const { random } = drawing;
  const isOutage = step.forMs !== undefined && stepKind(step.kind).causes?.includes('boot');
  if (!isOutage || random.chance(1, 4))
    return step.kind in FAULTS ? onTwoNodes(drawing, step) : [step];
  if (faults.length === 0) return [step];
  const fault = drawStep(drawing, pick(random, faults), step.atMs, '@owner');
  return [step, acrossReturn(drawing, step, fault)];
}

export function drawSteps(drawing: Drawing, tempo: Tempo, choice: StepChoice): readonly Step[] {
  const { random, cluster } = drawing;
  const { pauses, lengthMs } = tempo;
  const theme = drawTheme(drawing, choice.isAllowed);
  const enabled = [
    ...(theme === undefined ? [] : [theme.cause]),
    ...drawKinds(drawing, choice),
    ...kindsInTurn(drawing, choice),
  ];
  const kinds = new Map(
    enabled.map((name) => [
      name,
      Math.max(4, stepKind(name).weight) * pick(random, WEIGHT_FACTORS),
    ]),
  );
  const focus = pick(random, nodeNames(cluster));
  const aimedPerTen = pick(random, [0, 3, 6]);
  const correlatedPerTen = pick(random, [0, 0, 1, 3]);
  const faults = [
    ...kinds.keys().filter((name) => name in FAULTS),
    ...STATE_DISK_FAULTS.filter(choice.isAllowed),
  ];
  const steps = [...drawConditions(drawing, lengthMs, choice)];
  for (let atMs = between(random, 10, 2000); atMs < lengthMs; atMs += drawFrom(random, ...pauses)) {
    let step = drawStep(drawing, drawWeighted(random, kinds), atMs, focus);
    steps.push(
      ...(random.chance(correlatedPerTen, 10) ? correlate(drawing, step, faults) : [step]),
    );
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
  return steps.sort((a, b) => a.atMs - b.atMs);
}
