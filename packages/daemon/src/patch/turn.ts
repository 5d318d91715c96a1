/** One step of a patch: what the phases read, and how they wait, advance and stop. */
import { lengthText } from '@holdfast/base/length-text';
import type { PatchState } from '@holdfast/ipc';
import { type OutageMeter, withOutages } from './outages.ts';
import type { PatchEffect, PatchFacts } from './protocol.ts';

export type Effects = readonly PatchEffect[];

/** What a daemon remembers between steps. All of it may be lost, which only restarts the time limits. */
export type PatchMemory = {
  /** Identifies the phase to which the following fields belong. */
  key: string;
  enteredAt: number;
  reportedAt: number;
  knownFailures: ReadonlySet<string>;
  /** Since when each condition has held in every step. */
  conditions: ReadonlyMap<string, number>;
  readonly meter: OutageMeter;
};

export type Turn = PatchFacts & {
  readonly patch: PatchState;
  readonly memory: PatchMemory;
  readonly now: number;
  /** Notes that a condition holds, and returns true if every step has done so for `ms`. */
  readonly lasts: (condition: string, ms: number) => boolean;
};

/** Each report is a write on both nodes, and most texts contain a changing figure. */
const REPORT_MS = 10_000;

export function save(turn: Turn, change: Partial<PatchState>, message?: string): PatchEffect {
  const { patch, memory } = turn;
  const log = message === undefined ? patch.log : [...patch.log, message];
  const services = withOutages(patch.services, memory.meter);
  return { kind: 'save', patch: { ...patch, waiting: null, ...change, services, log } };
}

/** Returns the turns with a change for one node. */
export function turnsWith(
  { turns }: PatchState,
  node: string,
  change: Partial<PatchState['turns'][number]>,
): PatchState['turns'] {
  return turns.map((each) => (each.node === node ? { ...each, ...change } : each));
}

export function resultOf({ turns }: PatchState, node: string): string {
  return turns.find((each) => each.node === node)?.result ?? 'pending';
}

/** An earlier failure remains the cause, and `text` then adds how it ended. */
export function stop(turn: Turn, text: string, output = ''): Effects {
  const { failure: earlier, node } = turn.patch;
  const failure =
    earlier === null ? { node, text, output } : { ...earlier, text: `${earlier.text}; ${text}` };
  const lift: Effects = turn.banned === undefined ? [] : [{ kind: 'ban', bans: [] }];
  return [...lift, save(turn, { phase: 'stopped', failure })];
}

/** Stops the patch if the phase has exceeded its time. */
export function wait(turn: Turn, reason: string): Effects {
  const { patch, memory, now } = turn;
  const { waitTimeoutMs } = patch.job;
  if (now - memory.enteredAt >= waitTimeoutMs)
    return stop(turn, `${patch.node} has waited ${lengthText(waitTimeoutMs)}: ${reason}`);
  if (reason === patch.waiting || now - memory.reportedAt < REPORT_MS) return [];
  memory.reportedAt = now;
  return [save(turn, { waiting: reason })];
}
