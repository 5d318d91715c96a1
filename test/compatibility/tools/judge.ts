/** Decides whether the outcomes of a call differ in a way that a script would not notice. */
import type { Case } from './calls.ts';
import { effectOf } from './effect.ts';
import { ABNORMAL, type Outcome } from './programs.ts';

/** `changes` has the facts that the call added (`+`) and removed (`-`). */
type Side = Outcome & { readonly changes: readonly string[] };
export type Comparison = Case & { readonly ours: Side; readonly theirs: Side };

export function compareOutcomes(given: Case, ours: Outcome, theirs: Outcome): Comparison {
  const before = new Set(effectOf(given.cib, theirs.nowMs));
  const side = (outcome: Outcome): Side => {
    const after = outcome.cib === given.cib ? before : new Set(effectOf(outcome.cib, theirs.nowMs));
    const added = [...after].filter((fact) => !before.has(fact)).map((fact) => `+${fact}`);
    const removed = [...before].filter((fact) => !after.has(fact)).map((fact) => `-${fact}`);
    return { ...outcome, changes: [...added, ...removed].sort() };
  };
  return { ...given, ours: side(ours), theirs: side(theirs) };
}

/** Returns the verdict, or undefined for a silent difference. A warning does not excuse a different effect. */
export function verdictOf({ ours, theirs }: Comparison): string | undefined {
  if (ours.code === ABNORMAL) return undefined;
  if (theirs.code === ABNORMAL) return 'not compared, because Pacemaker crashed';
  if (ours.code !== 0) {
    if (ours.changes.length > 0) return undefined;
    return theirs.code === 0 ? 'refused only by Holdfast' : 'refused by both';
  }
  if (theirs.code !== 0)
    return ours.stderr === '' ? undefined : 'refused by Pacemaker, accepted with a warning';
  return ours.changes.join('\n') === theirs.changes.join('\n') ? 'same effect' : undefined;
}
