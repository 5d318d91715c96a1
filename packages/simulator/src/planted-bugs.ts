/** Injected bugs. Each violates one invariant from outside the daemon's code, and a check must detect it. */
import type { TransitionGraph, GraphAction } from '@holdfast/transition';
import type { PlantedNeglect } from './agents.ts';
import type { SimulatedTransition, SimulatedHostSetup, SimulatorPlanner } from './host-setup.ts';
import type { SimulationPlan } from './plan.ts';

/** Time in ms from when a faulty disk acknowledges a write until the write becomes durable. */
export const EARLY_ACK_LAG_MS = 30_000;

/**
 * Selects a daemon bug: leaving the previous daemon's agents running, or trusting a probe after those agents have been
 * killed.
 */
export function plantedNeglectOf({ plant }: Pick<SimulationPlan, 'plant'>): PlantedNeglect {
  if (plant === 'forgotten-agents') return 'leftovers';
  return plant === 'forgotten-starts' ? 'outcomes' : undefined;
}

/** Selects an attribute bug: losing attributes in a daemon crash, or keeping them across a power loss. */
export function plantedAttributeNeglectOf({
  plant,
}: Pick<SimulationPlan, 'plant'>): SimulatedHostSetup['attributeNeglect'] {
  if (plant === 'lost-attributes') return 'lost';
  return plant === 'stale-attributes' ? 'stale' : undefined;
}

/** Makes a member omit its unfinished operations from the previous view when it reports its state in a new view. */
export function plantForgottenOperations(payload: Uint8Array): Uint8Array {
  const text = new TextDecoder().decode(payload);
  if (!text.includes('"kind":"offer"')) return payload;
  const { command, ...envelope } = JSON.parse(text) as {
    readonly command: Readonly<Record<string, unknown>>;
  };
  const offer = { ...command, running: [] };
  return new TextEncoder().encode(JSON.stringify({ ...envelope, command: offer }));
}

/** Wraps the scheduler so that actions do not wait for fencing and recovery starts immediately. */
export function plantMissingFenceWait(planner: SimulatorPlanner): SimulatorPlanner {
  return (cib, wallMs): SimulatedTransition => {
    const planned = planner(cib, wallMs);
    return { ...planned, graph: stripFences(planned.graph) };
  };
}

/** Keeps the fencing actions but removes all dependencies on them. */
function stripFences(graph: TransitionGraph): TransitionGraph {
  const fences = new Set(graph.actions.filter(({ kind }) => kind === 'fence').map(({ id }) => id));
  if (fences.size === 0) return graph;
  const actions = graph.actions.map((action): GraphAction => ({
    ...action,
    after: action.after.filter((id) => !fences.has(id)),
  }));
  return { ...graph, actions };
}
