/** What every part of the simulation uses: time, random numbers, the log, and reports of violations. */
import type { Prng } from '@holdfast/base';
import type { SimulationEventQueue } from './event-queue.ts';
import type { SimulationHistory } from './history.ts';

/** What is checked (issue 2), each by its name. */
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
  /** The first objection ends the run. */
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

/** A whole number from `least` to `most`, both included. */
export function drawInSimulation(dice: Prng, least: number, most: number): number {
  return least + dice.below(most - least + 1);
}

/** One of several; there must be one. */
export function pickInSimulation<Value>(dice: Prng, values: readonly [Value, ...Value[]]): Value {
  return values[dice.below(values.length)] ?? values[0];
}

/** One of a list that may be empty. */
export function pickInSimulationOrNone<Value>(
  dice: Prng,
  values: readonly Value[],
): Value | undefined {
  return values[dice.below(Math.max(1, values.length))];
}
