/** Keeps a DC that is shutting down until it has sent its post-notifications, which the next DC would not know about. */
import { type Instant, instant } from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import { type GraphAction, isFollowUp, type TransitionGraph } from '@holdfast/transition';
import { type ControllerState, localNodeName } from '../state.ts';
import { drainingActions } from './draining.ts';

/** The actions on the other nodes may take hours, or fail indefinitely. */
const WAIT_MS_MAX = 120_000;

/** Orders the DC's shutdown after the graph's post-notifications, or removes it while a draining transition has some. */
export function withOwnShutdownLast(
  state: ControllerState,
  graph: TransitionGraph,
  now: Instant,
): TransitionGraph {
  const { transitionRunner: runner, leavingSince, store } = state;
  const self = localNodeName(state);
  const own = graph.actions.find((each) => each.kind === 'shutdown' && each.node === self);
  if (own === undefined || leavingSince === undefined) return graph;
  const escalationMs = clusterOption(store.configuration, 'shutdown-escalation');
  const until = instant(leavingSince + Math.min(WAIT_MS_MAX, Math.floor(escalationMs / 2)));
  const isDraining = drainingActions(runner).some(isPostNotification);
  const awaited = graph.actions.filter(isPostNotification).map(({ id }) => id);
  if (until <= now || (!isDraining && awaited.length === 0)) return graph;
  runner.shutdownDueAt = until;
  const last = isDraining ? [] : [{ ...own, after: [...own.after, ...awaited] }];
  return { ...graph, actions: graph.actions.flatMap((each) => (each === own ? last : each)) };
}

function isPostNotification(action: GraphAction): boolean {
  return action.kind === 'resource' && isFollowUp(action);
}
