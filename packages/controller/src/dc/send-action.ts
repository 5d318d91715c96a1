/** Multicasts the request for an action of a transition. */
import { type Instant, instantAfter, milliseconds } from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import type { GraphAction, ResourceGraphAction } from '@holdfast/transition';
import { multicastClusterCommand } from '../emit-effects.ts';
import { multicastFenceOrder } from '../fencing/fence-executor.ts';
import type { ControllerState } from '../state.ts';
import type { DcActionInFlight, DcWalk } from './runner-state.ts';
import { withExtendedTimeout } from './action-timeouts.ts';
import { scheduledFenceAction } from '../resume/facts.ts';
import { fenceActionWithinLimit } from '../fence-limits/node-limits.ts';
import { takeStopRequest } from '../fence-limits/requested-stops.ts';

/** Sends the request, and records the action as in flight. */
export function sendDcAction(
  state: ControllerState,
  walk: DcWalk,
  action: GraphAction,
  now: Instant,
): void {
  const key = keyOf(state, walk, action);
  // How long the DC waits for an operation's result beyond the operation's own timeout.
  const delayMs = clusterOption(state.store.configuration, 'cluster-delay');
  const track = (giveUpAfterMs: number | undefined): void => {
    const flight: DcActionInFlight = {
      action,
      firedAt: now,
      giveUpAt:
        giveUpAfterMs === undefined
          ? undefined
          : instantAfter(now, milliseconds(giveUpAfterMs + delayMs)),
    };
    walk.inFlight.set(key, flight);
  };
  switch (action.kind) {
    case 'resource': {
      const sent = withExtendedTimeout(state, action);
      track((sent.timeoutLimitMs ?? sent.timeoutMs) + sent.startDelayMs);
      execute(state, sent, key);
      break;
    }
    case 'cancel':
      track(0);
      multicastClusterCommand(state, {
        kind: 'cancel',
        transitionKey: key,
        node: action.node,
        resource: action.resource,
        task: action.task,
        intervalMs: action.intervalMs,
      });
      break;
    case 'fence': {
      const wanted = { ...action, id: key, action: scheduledFenceAction(state, action) };
      const order = { ...wanted, action: fenceActionWithinLimit(state, wanted, now) };
      track(undefined);
      multicastFenceOrder(state, { ...order, device: undefined, byHand: false }, now);
      break;
    }
    case 'shutdown':
      track(0);
      multicastClusterCommand(state, { kind: 'shutdown-go', node: action.node }, key);
      break;
    case 'forget':
      track(0);
      forget(state, action, key);
      break;
    case 'pseudo':
      break;
  }
}

/** Returns the transition key, `<action>:<transition>:<expected exit code>:<DC incarnation>`. */
function keyOf({ config }: ControllerState, { number }: DcWalk, action: GraphAction): string {
  const target = action.kind === 'resource' ? action.targetRc : 0;
  return `${action.id}:${number}:${target}:${config.incarnation}`;
}

function execute(state: ControllerState, action: ResourceGraphAction, transitionKey: string): void {
  const request = takeStopRequest(state, action);
  multicastClusterCommand(state, { kind: 'execute', transitionKey, action, request });
}

function forget(
  state: ControllerState,
  { resource, node, what }: GraphAction & { kind: 'forget' },
  key: string,
): void {
  multicastClusterCommand(state, { kind: 'cleanup', resource, node, what }, key);
}
