/** The floor lists the cases of Pacemaker's suite that must keep passing, each with the aspects that may differ. */
import { readFileSync } from 'node:fs';
import { SCHEDULER_FLOOR } from '@holdfast/base/test/scheduler-cases.js';
import type { CaseScore } from './score.ts';

export type Floor = ReadonlyMap<string, readonly string[]>;

export function readFloor(): Floor {
  return new Map(
    Object.entries(JSON.parse(readFileSync(SCHEDULER_FLOOR, 'utf8')) as Record<string, string[]>),
  );
}

/** Returns one message for each difference that the floor does not allow. */
export function regressions(floor: Floor, scores: readonly CaseScore[]): readonly string[] {
  return scores.flatMap(({ name, result, differences }) => {
    const allowed = floor.get(name);
    if (allowed === undefined) return [];
    return [...differences]
      .filter(([aspect]) => result === 'failed' || !allowed.includes(aspect))
      .map(([aspect, difference]) => `${name}: ${aspect}: ${difference}`);
  });
}

/** Adds the cases that pass, and removes the differences that no longer occur. The floor is never lowered. */
export function raised(floor: Floor, scores: readonly CaseScore[]): Floor {
  const next = new Map(floor);
  for (const { name, differences } of scores.filter(({ result }) => result !== 'failed')) {
    const allowed = floor.get(name) ?? [...differences.keys()];
    next.set(
      name,
      allowed.filter((aspect) => differences.has(aspect)),
    );
  }
  return next;
}
