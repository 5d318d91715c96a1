/** The context shared by all parts of the simulation: time, random numbers, the log, and violation reports. */
import type { Prng } from '@holdfast/base';
import type { SimulationEventQueue } from './event-queue.ts';
import type { SimulationHistory } from './history.ts';

/** The names of the checks. */
export type CheckerName =
  | 'two-owners'
  | 'started-twice'
  | 'fenced-before-recovered'
  | 'delivery-order'
  | 'equal-cibs'
  | 'acknowledged-lost'
  | 'refused-returned'
  | 'one-survivor'
  | 'two-quorate-parts'
  | 'fence-loop'
  | 'frozen-acts'
  | 'attribute-lost'
  | 'attribute-returned'
  | 'dampening'
  | 'liveness'
  | 'answers'
  | 'explained'
  | 'invariant';

export type Violation = {
  readonly checker: CheckerName;
  readonly at: number;
  readonly text: string;
};

export type SimulationContext = {
  readonly agenda: SimulationEventQueue;
  readonly history: SimulationHistory;
  readonly dice: Prng;
  /** The first violation, which ends the run. */
  violation: Violation | undefined;
};

export function recordEvent(stage: SimulationContext, who: string, text: string): void {
  stage.history.tell(stage.agenda.now(), who, text);
}

export function reportViolation(
  stage: SimulationContext,
  checker: CheckerName,
  text: string,
): void {
  recordEvent(stage, 'CHECKER', `${checker}: ${text}`);
  stage.violation ??= { checker, at: stage.agenda.now(), text };
}

/** Returns a random integer from `least` to `most`, inclusive. */
export function drawInSimulation(dice: Prng, least: number, most: number): number {
  return least + dice.below(most - least + 1);
}

/** Returns a random element of a non-empty list. */
export function pickInSimulation<Value>(dice: Prng, values: readonly [Value, ...Value[]]): Value {
  return values[dice.below(values.length)] ?? values[0];
}

/** Returns a random element, or undefined if the list is empty. */
export function pickInSimulationOrNone<Value>(
  dice: Prng,
  values: readonly Value[],
): Value | undefined {
  return values[dice.below(Math.max(1, values.length))];
}
