/** Keeps a DC that is shutting down until it has sent its post-notifications, which the next DC would not know about. */
import { type GraphAction, isFollowUp, type TransitionGraph } from '@holdfast/transition';
import { retryKey } from '../retries.ts';
import { type ControllerState, localNodeName } from '../state.ts';

/** The DC does not wait behind fencing or a repeated attempt, because either may fail indefinitely. */
export function withOwnShutdownLast(
  state: ControllerState,
  graph: TransitionGraph,
): TransitionGraph {
  const self = localNodeName(state);
  const own = graph.actions.find((each) => each.kind === 'shutdown' && each.node === self);
  if (own === undefined || graph.actions.some((each) => mayNeverSucceed(state, each))) return graph;
  const notifications = graph.actions.filter(
    (each) => each.kind === 'resource' && isFollowUp(each),
  );
  const last = { ...own, after: [...own.after, ...notifications.map(({ id }) => id)] };
  return { ...graph, actions: graph.actions.map((each) => (each === own ? last : each)) };
}

function mayNeverSucceed({ agreement }: ControllerState, action: GraphAction): boolean {
  if (action.kind !== 'resource') return action.kind === 'fence';
  const failures = agreement.failing.get(retryKey(action.node, action.resource));
  return failures !== undefined && failures.count > 1;
}
