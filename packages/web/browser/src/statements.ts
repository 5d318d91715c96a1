/** Decides where the overview states each problem and each fix, so that it states them once. */
import type { ClusterView } from '#src/dashboard/types.js';

export const INCIDENTS_SHOWN = 3;

export type Item = {
  readonly text: string;
  readonly sinceMs: number | null;
  readonly fix: string | null;
  readonly notes?: readonly string[];
  readonly by?: string | null;
};

type Statements = Readonly<
  Record<'problems' | 'causes' | 'steps' | 'warnings', readonly Item[]>
> & {
  /** The item that the verdict states, and that therefore is in none of the lists. */
  readonly inVerdict: Item | undefined;
};

export function statementsOf(view: ClusterView): Statements {
  const { overview, readiness, failover, outages } = view;
  const { verdict, incidents } = overview;
  const isInVerdict = ({ text }: Item): boolean => verdict.text.includes(text);
  const texts = new Set<string>();
  const advice = incidents.slice(0, INCIDENTS_SHOWN).flatMap((each) => each.advice);
  const fixes = [verdict.fix ?? '', ...advice.map(({ command }) => command)];
  const once = (items: readonly Item[]): readonly Item[] =>
    items.flatMap((item) => {
      const { text, fix } = item;
      if (isInVerdict(item) || texts.has(text)) return [];
      const isGiven = fixes.some((each) => `${each} `.includes(`${fix ?? ''} `));
      texts.add(text);
      if (fix !== null) fixes.push(fix);
      return isGiven ? { ...item, fix: null } : item;
    });
  const problems = view.problems.map((each) => ({ ...each, fix: each.advice ?? each.remedy }));
  const causes = readiness?.causes.filter(({ text }) => !outages.includes(text)) ?? [];
  const unproven = failover === 'unproven' ? (readiness?.unproven ?? []) : [];
  const warnings = view.warnings.filter(
    (text) => ![...outages, ...causes.map((each) => each.text)].some((each) => text.includes(each)),
  );
  return {
    inVerdict: [...problems, ...causes].find(isInVerdict),
    problems: once(problems),
    // Beside the fix of an outage, one that only prepares a failover could be mistaken for it.
    causes: once(advice.length === 0 ? causes : causes.map((each) => ({ ...each, fix: null }))),
    steps: once(unproven.map((each) => ({ ...each, sinceMs: null }))),
    warnings: once(warnings.map((text) => ({ text, sinceMs: null, fix: null }))),
  };
}
