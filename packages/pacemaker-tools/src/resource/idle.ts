/** Waits until the cluster is idle. */
import { epochMs, ok, type Result } from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import type { ClusterStatus, RpcFault } from '@holdfast/ipc';
import { schedule } from '@holdfast/scheduler';
import { ask, type ToolSteps } from '../call.ts';

const LOOK_EVERY_MS = 500;
/**
 * Number of consecutive polls that must find the cluster idle. One is not enough, because the cluster is briefly idle
 * between two transitions.
 */
const IDLE_LOOKS = 2;
/**
 * Number of polls to allow in the `waiting` state. A newly started daemon finds its peers within seconds, but one
 * without a network would wait forever.
 */
const WAITING_LOOKS = 10;
/** Number of polls between scheduler runs. Running the scheduler is more expensive than polling. */
const DECIDE_EVERY_LOOKS = 4;
/**
 * After this much idle time, the DC is assumed to have given up on the remaining actions, such as fencing that has
 * failed too often.
 */
const GIVEN_UP_MS = 15_000;

/**
 * Waits until the cluster is idle. Returns `late` if it is not idle by the wall clock time `untilMs`.
 *
 * Only the DC knows whether a scheduler run is imminent. On other nodes, this function runs the scheduler to check
 * whether any actions remain.
 */
export function* awaitIdleCluster(
  fromMs: number,
  untilMs: number,
): ToolSteps<Result<'idle' | 'late', RpcFault>> {
  let nowMs = fromMs;
  for (let idle = 0; ;) {
    const status = yield* ask('cluster.status', {});
    if (!status.ok) return status;
    idle = BUSY.has(status.value.controller) ? 0 : idle + 1;
    if (isSettled(status.value, idle)) return ok('idle');
    if (isForScheduler(status.value, idle)) {
      const left = yield* isAnythingLeft(nowMs, idle * LOOK_EVERY_MS);
      if (!left.ok) return left;
      if (!left.value) return ok('idle');
    }
    ({ nowMs } = yield* ask('time.wait', { ms: LOOK_EVERY_MS }));
    if (nowMs > untilMs) return ok('late');
  }
}

const BUSY: ReadonlySet<string> = new Set(['joining', 'scheduling', 'transition']);

/** Returns true if the cluster is known to be idle without running the scheduler. */
function isSettled({ controller, node, dc }: ClusterStatus, idle: number): boolean {
  return controller === 'waiting' ? idle >= WAITING_LOOKS : node === dc && idle >= IDLE_LOOKS;
}

function isForScheduler({ controller }: ClusterStatus, idle: number): boolean {
  return (
    controller === 'idle' && idle >= IDLE_LOOKS && (idle - IDLE_LOOKS) % DECIDE_EVERY_LOOKS === 0
  );
}

/** Returns true if the scheduler still has actions to perform. `quietMs` is how long the cluster has been idle. */
function* isAnythingLeft(nowMs: number, quietMs: number): ToolSteps<Result<boolean, RpcFault>> {
  const read = yield* ask('cib.read', {});
  if (!read.ok) return read;
  const { cib } = read.value;
  const delayMs = clusterOption(cib.configuration, 'transition-delay');
  if (quietMs >= GIVEN_UP_MS + delayMs) return ok(false);
  return ok(schedule({ cib, now: epochMs(nowMs) }).graph.actions.length > 0);
}
