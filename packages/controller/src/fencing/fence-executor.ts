/** Chooses the member that executes a fencing operation. */
import type { Instant, NodeName } from '@holdfast/base';
import type { CibNodeState } from '@holdfast/cib';
import {
  type ControllerState,
  isViewMember,
  nodeNameOf,
  localNodeName,
  wallClockMs,
} from '../state.ts';
import { multicastClusterCommand } from '../emit-effects.ts';
import {
  type FenceAction,
  type FenceDevice,
  type FenceOrder,
  fencePlanFor,
  readFencingConfig,
} from '@holdfast/fencing';
import { raceDelayMs } from './race-delay.ts';
import { lostMemberResetMs } from './watchdog-promises.ts';
import { withImpliedUnfencing } from './unfencing.ts';

type PlannedFence = {
  readonly id: string;
  readonly target: NodeName;
  readonly action: FenceAction;
  readonly reason: string;
  readonly byHand: boolean;
  readonly device: string | undefined;
};

/**
 * Multicasts a fencing order that names the executor and the target. Used for both scheduled and manually requested
 * fencing.
 */
export function multicastFenceOrder(
  state: ControllerState,
  wish: PlannedFence,
  now: Instant,
): void {
  const { target, id, action, reason, byHand, device } = wish;
  const atMs = wallClockMs(state, now);
  multicastClusterCommand(state, {
    kind: 'fence-begin',
    id,
    target,
    action,
    reason,
    byHand,
    origin: chooseFenceExecutor(state, { target, action, device }, []) ?? localNodeName(state),
    device: device ?? null,
    delayMs: byHand ? 0 : raceDelayMs(state, target, atMs),
    watchdogMs: lostMemberResetMs(state, target),
    atMs,
  });
}

/**
 * Returns the member that should execute the fencing operation, or undefined if every candidate has been tried. Every
 * member computes the same result.
 *
 * Members that successfully monitor all devices of the first fencing level are preferred, in order of seniority. The
 * target is chosen only if it is the only member. The exception is unfencing ("on"), which the target must execute
 * itself.
 */
export function chooseFenceExecutor(
  state: ControllerState,
  order: FenceOrder,
  tried: readonly NodeName[],
): NodeName | undefined {
  // Only the DC makes the first choice, so that choice may depend on the metadata on its host.
  const configuration =
    tried.length === 0 ? withImpliedUnfencing(state) : state.store.configuration;
  const first = fencePlanFor(readFencingConfig(configuration), order)[0] ?? [];
  if (order.action === 'on' && first.some(({ isUnfencing }) => isUnfencing === true)) {
    return isViewMember(state, order.target) && !tried.includes(order.target)
      ? order.target
      : undefined;
  }
  const members = state.replica.seniority.map((id) => nodeNameOf(state, id));
  const others = members.filter((name) => name !== order.target);
  const candidates = others.length > 0 ? others : members;
  const free = candidates.filter((name) => !tried.includes(name));
  return free.find((name) => isWatching(state, first, name)) ?? free[0];
}

/**
 * Returns the member that would execute the fencing operation if the cluster were partitioned and `side` were one
 * partition.
 */
export function chooseFenceExecutorAmong(
  state: ControllerState,
  order: FenceOrder,
  side: readonly NodeName[],
): NodeName | undefined {
  const first = fencePlanFor(readFencingConfig(state.store.configuration), order)[0] ?? [];
  const senior = state.replica.seniority.map((id) => nodeNameOf(state, id));
  const rank = (name: NodeName): number => (senior.includes(name) ? senior.indexOf(name) : 999);
  const sorted = [...side].sort((a, b) => rank(a) - rank(b));
  return sorted.find((name) => isWatching(state, first, name)) ?? sorted[0];
}

function isWatching(
  { replica }: ControllerState,
  devices: readonly FenceDevice[],
  name: NodeName,
): boolean {
  return devices.length > 0 && devices.every(({ id }) => watches(replica.nodes.get(name), id));
}

/** Returns true if the device is started on the node and its most recent operation there succeeded. */
function watches(node: CibNodeState | undefined, device: string): boolean {
  const ops = node?.history.find(({ resource }) => resource === device)?.ops ?? [];
  const real = ops.filter(({ task, intervalMs }) => task !== 'monitor' || intervalMs > 0);
  const last = real.reduce<(typeof real)[number] | undefined>(
    (latest, op) => (latest === undefined || op.callId > latest.callId ? op : latest),
    undefined,
  );
  return last !== undefined && last.task !== 'stop' && last.rc === 0 && last.opStatus === 0;
}
