/** Sums the outcomes of a batch. */
import type { Violation } from '@holdfast/world';
import type { Outcome } from '../batch.ts';
import { formatSeconds } from '../command.ts';

/** The fields are those of the `--json` output. */
export type Totals = {
  seeds: number;
  held: boolean;
  virtualMs: number;
  realMs: number;
  events: number;
  shots: number;
  faults: number;
  readonly explained: { fences: number; moves: number; blocks: number };
  /** The first failure. */
  failure: (Violation & { readonly seed: number }) | null;
};

export function newTotals(): Totals {
  return {
    ...{ seeds: 0, held: true, virtualMs: 0, realMs: 0, events: 0, shots: 0, faults: 0 },
    explained: { fences: 0, moves: 0, blocks: 0 },
    failure: null,
  };
}

export function addToTotals(totals: Totals, outcome: Outcome): void {
  totals.seeds += 1;
  for (const key of ['virtualMs', 'events', 'shots', 'faults'] as const)
    totals[key] += outcome[key];
  for (const key of ['fences', 'moves', 'blocks'] as const)
    totals.explained[key] += outcome.explained[key];
  if (outcome.violation === undefined) return;
  totals.held = false;
  totals.failure ??= { seed: outcome.scenario.seed, ...outcome.violation };
}

export function formatTotals(totals: Totals): readonly string[] {
  const { seeds, virtualMs, faults, shots, events, realMs, explained } = totals;
  return [
    `${seeds} seeds, ${Math.round(virtualMs / 60_000)} virtual minutes, ${faults} steps, ${shots} fencing operations, ${events} events in ${formatSeconds(realMs)}`,
    `explanations checked: ${explained.fences} for fencing, ${explained.moves} for moves, ${explained.blocks} for blocked resources`,
  ];
}
