/** Renders the transition graph in Graphviz DOT format (B8.2). */
import { assert } from '@holdfast/base';
import type { ScheduledAction } from '../work/action.ts';
import { TARGET_NODE } from '../work/relation.ts';
import type { SchedulerWork } from '../work/work.ts';
import { type GraphBuild, actionInputsOf } from './graph.ts';
import { actionLabelOf } from './names.ts';

export function scheduledGraphDot(work: SchedulerWork, graph: GraphBuild): string {
  const { before } = graph;
  assert(before !== undefined, 'DOT output requires a calculation that keeps scores');
  const lines = [' digraph "g" {'];
  const shown = new Set<ScheduledAction>();
  const actions = [...work.actions].reverse();
  for (const action of actions) {
    const style = styleOf(action);
    if (style === undefined) continue;
    shown.add(action);
    const font = action.isPseudo ? 'orange' : 'black';
    lines.push(`"${actionLabelOf(action)}" [ style=${style} fontcolor="${font}"]`);
  }
  for (const action of actions) {
    const inputs = new Set(actionInputsOf(graph, action));
    for (const { first, flags } of before[action.id] ?? []) {
      const isBold = inputs.has(first.id);
      if (flags === 0 && !isBold) continue;
      const isDashed = shown.has(first) && shown.has(action) && flags !== TARGET_NODE;
      if (!isBold && !isDashed) continue;
      const style = isBold ? 'bold' : 'dashed';
      lines.push(`"${actionLabelOf(first)}" -> "${actionLabelOf(action)}" [ style = ${style}]`);
    }
  }
  return [...lines, '}', ''].join('\n');
}

function styleOf({ isGraphed, resource, isOptional }: ScheduledAction): string | undefined {
  if (isGraphed) return 'bold color="green"';
  if (resource?.isManaged === false || isOptional) return undefined;
  return 'dashed color="red"';
}
