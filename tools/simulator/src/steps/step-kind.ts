/** The definition of a kind of step: how it is drawn, and what it does. */
import type { Prng } from '@holdfast/base';
import type { MethodName } from '@holdfast/ipc';
import { drawFrom, type Host, pick, type Wiring, type World } from '@holdfast/world';
import type { DurabilityChecker } from '../checks/durability.ts';
import type { Operator } from '../run/operator.ts';
import type { Waivers } from '../run/waivers.ts';
import { type ClusterDesign, type Moment, primitivesOf, type Step } from '../scenario/scenario.ts';

export type Drawing = {
  readonly random: Prng;
  readonly cluster: ClusterDesign;
  readonly wiring: Wiring;
};

/** Everything that a step can act on. */
export type Stage = {
  readonly world: World;
  readonly cluster: ClusterDesign;
  readonly operator: Operator;
  readonly waivers: Waivers;
  readonly durability: DurabilityChecker;
};

export type Action = Stage & {
  readonly step: Step;
  /** The hosts that `step.node` and `step.peer` refer to. */
  readonly host: Host;
  readonly peer: Host;
  /** Calls `undo` after `step.forMs`, unless all faults have been repaired by then. */
  readonly afterward: (undo: () => void) => void;
  /** Calls `undo` after `step.forMs`, or when all faults are repaired if that is earlier. */
  readonly atTheLatest: (undo: () => void) => void;
};

export type StepKind = {
  /** The relative frequency among the kinds that a seed has enabled. */
  readonly weight: number;
  /** Returns true if the kind makes sense in the cluster. The default is true. */
  readonly suits?: (cluster: ClusterDesign) => boolean;
  /** Draws the fields that this kind uses, other than `node` and `peer`. */
  readonly draw?: (drawing: Drawing) => Partial<Step>;
  /** The moments that usually follow a step of this kind, at which the next step may be aimed. */
  readonly causes?: readonly Moment[];
  /** The moments at which a step of this kind is most dangerous. */
  readonly threatens?: readonly Moment[];
  /** Whether the point of the kind is that it ends quickly, so that a topic must not extend it. */
  readonly isBrief?: boolean;
  /** The socket methods that send the same request. */
  readonly methods?: readonly MethodName[];
  /** Whether the check of the explanations understands the consequences of this kind. Faults need not say so. */
  readonly isExplainable?: boolean;
  readonly apply: (action: Action) => void;
};

export type StepKinds = Readonly<Record<string, StepKind>>;

/** The moments that follow the loss of a node, and those that follow a change of the placement. */
export const AFTER_LOSS: readonly Moment[] = [
  'view-change',
  'view-agreed',
  'decision',
  'fence',
  'fence',
  'fence-confirmed',
  'start',
  'promote',
  'boot',
];
export const AFTER_MOVE: readonly Moment[] = [
  'flush',
  'decision',
  'stop',
  'stop',
  'start',
  'start',
  'demote',
  'promote',
  'migration',
];

/** The moments at which an operation, a write to the disk, or an agreement between the nodes is half done. */
export const IN_OPERATION: readonly Moment[] = [
  'start',
  'start',
  'stop',
  'promote',
  'demote',
  'migration',
];
export const IN_WRITE: readonly Moment[] = ['flush', 'commit'];
export const IN_AGREEMENT: readonly Moment[] = [
  'view-change',
  'view-agreed',
  'decision',
  'fence',
  'fence-confirmed',
  'leave',
];

/** Draws a duration that is shorter than the token timeout, about as long as a failover, or much longer. */
export function drawDuration({ random }: Drawing): Pick<Step, 'forMs'> {
  return { forMs: drawFrom(random, [50, 1500], [1500, 8000], [8000, 25_000], [25_000, 60_000]) };
}

/** Draws a duration that lets the cluster react, and during which further steps are likely to occur. */
export function drawLongDuration({ random }: Drawing): Pick<Step, 'forMs'> {
  return { forMs: drawFrom(random, [2000, 15_000], [15_000, 60_000]) };
}

export function drawPrimitive({ random, cluster }: Drawing): Pick<Step, 'target'> {
  return { target: pick(random, cluster.resources.flatMap(primitivesOf)) };
}
