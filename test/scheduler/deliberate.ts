/**
 * Recorded cases in which Holdfast deliberately deviates from Pacemaker. Each is listed by name and may differ only
 * as described here.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { simulate } from '@holdfast/scheduler';
import { CASES } from './places.ts';

/**
 * A service on which a virtual machine depends stops only after the machine has migrated away, even if the ordering
 * between them is optional (B10.7.2 of docs/internals/spec/scheduler-b.md).
 */
export const WAITS_FOR_MIGRATION: ReadonlySet<string> = new Set([
  'migrate-5',
  'migrate-stop',
  'migrate-stop-complex',
  'novell-252693',
]);

/** The comparison levels that the wait affects: edges and execution order. */
const CHANGED: ReadonlySet<string> = new Set(['L2', 'L2c', 'L4', 'L4c', 'L5', 'L5s']);

export type CaseScore = { readonly L: Readonly<Record<string, boolean>>; readonly pass: boolean };

/**
 * Returns the case's score with the deliberate difference counted as correct, or undefined if there is no difference
 * or an unexpected one.
 */
export function excused(name: string, score: CaseScore): CaseScore | undefined {
  if (score.pass || !WAITS_FOR_MIGRATION.has(name)) return undefined;
  const others = Object.entries(score.L).filter(([level]) => !CHANGED.has(level));
  if (!others.every(([, isMet]) => isMet) || !differsByWaitAlone(name)) return undefined;
  return { L: Object.fromEntries(Object.keys(score.L).map((level) => [level, true])), pass: true };
}

function differsByWaitAlone(name: string): boolean {
  const cib = readFileSync(join(CASES, 'xml', `${name}.xml`), 'utf8');
  const ours = lines(simulate(cib, { want: ['dot'] }).dot);
  const theirs = lines(readFileSync(join(CASES, 'dot', `${name}.dot`), 'utf8'));
  const added = [...ours].filter((line) => !theirs.has(line));
  const missing = [...theirs].filter((line) => !ours.has(line));
  return (
    added.length === missing.length &&
    added.every(
      (line) =>
        /_stop_0 [^"]*" -> "[^"]*_(stop|demote)_0/.test(line) &&
        missing.includes(line.replace('style = bold', 'style = dashed')),
    )
  );
}

function lines(dot: string): ReadonlySet<string> {
  return new Set(dot.split('\n').map((line) => line.trim()));
}
