/** Groups a timeline's decisions, so that a burst of them takes one marker. */
import type { TimelineDecision } from './states.ts';

export type DecisionGroup = {
  readonly x: number;
  readonly decisions: readonly TimelineDecision[];
  readonly hasFencing: boolean;
};

export function isFencingDecision({ summary }: TimelineDecision): boolean {
  return summary.some((action) => action.startsWith('fence '));
}

/** Returns groups whose positions are at least `spacing` apart. */
export function groupDecisions(
  decisions: readonly TimelineDecision[],
  xOf: (atMs: number) => number,
  spacing: number,
): readonly DecisionGroup[] {
  const groups: { x: number; decisions: TimelineDecision[] }[] = [];
  for (const decision of decisions) {
    const [x, last] = [xOf(decision.atMs), groups.at(-1)];
    if (last !== undefined && x - last.x < spacing) last.decisions.push(decision);
    else groups.push({ x, decisions: [decision] });
  }
  return groups.map((group) => ({ ...group, hasFencing: group.decisions.some(isFencingDecision) }));
}
