/** Merges sets of name-value pairs into the effective values. */
import type { NvSet } from '../model/model.ts';
import { ruleMatches, type RuleContext } from '../rules/rules.ts';

/** This set takes precedence over all other cluster property sets, regardless of scores (A0.13). */
const FIRST_SET = 'cib-bootstrap-options';

const NOTHING: ReadonlyMap<string, string> = new Map();

/**
 * Merges `sets`, which must be in document order (A0.13). Sets with a higher score take precedence, and among equal
 * scores the later one does. Sets whose rule does not match are skipped. The first value of a name wins, and the
 * value `#default` clears any value found before it.
 */
export function mergeNvSets(
  sets: readonly NvSet[],
  context: RuleContext = {},
): ReadonlyMap<string, string> {
  if (sets.length === 0) return NOTHING;
  const values = new Map<string, string>();
  for (const { rule, pairs } of inPrecedence(sets)) {
    if (rule !== undefined && !ruleMatches(rule, context)) continue;
    for (const { name, value } of pairs) {
      if (value === '#default') values.delete(name);
      else if (!values.has(name)) values.set(name, value);
    }
  }
  return values;
}

/** Adds the entries that `values` does not have yet, so that the first value of a name wins. */
export function addMissingValues(
  values: Map<string, string>,
  more: Iterable<readonly [name: string, value: string]>,
): void {
  for (const [name, value] of more) if (!values.has(name)) values.set(name, value);
}

/** Returns whether any set has a rule, which makes the result depend on the time, node or resource. */
export function hasRule(sets: readonly NvSet[]): boolean {
  return sets.some(({ rule }) => rule !== undefined);
}

function inPrecedence(sets: readonly NvSet[]): readonly NvSet[] {
  if (sets.length < 2) return sets;
  const isFirst = ({ id }: NvSet): number => (id === FIRST_SET ? 1 : 0);
  return [...sets].reverse().sort((a, b) => isFirst(b) - isFirst(a) || b.score - a.score);
}
