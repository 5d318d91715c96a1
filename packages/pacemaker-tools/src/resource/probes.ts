/** Waits for the probes that the cluster runs after a cleanup. */
import { epochMs, ok, type Result } from '@holdfast/base';
import { type Cib, type CibNodeState, clusterOption } from '@holdfast/cib';
import type { RpcFault } from '@holdfast/ipc';
import { schedule } from '@holdfast/scheduler';
import { ask, type ToolSteps } from '../call.ts';

const LOOK_EVERY_MS = 200;
/** Running the scheduler is more expensive than polling the CIB, so it is done less often. */
const DECIDE_EVERY_MS = 5000;
/** Maximum time to wait, in case an agent hangs. */
const WAIT_MS_MAX = 60_000;

type ResourceCleanup = {
  /** The status before the cleanup. */
  readonly before: readonly CibNodeState[];
  /** The primitives that were cleaned up, or undefined for all. */
  readonly resources: readonly string[] | undefined;
  /** The node that was cleaned up, or undefined for all. */
  readonly node: string | undefined;
  /** The wall clock time. */
  readonly nowMs: number;
};

/**
 * Waits until every cleared resource has a new probe result, and returns the number of such results.
 *
 * Only the DC knows whether a probe is imminent, so another node may appear idle while a probe is still to come. This
 * function therefore runs the scheduler to find the outstanding probes. For example, an offline node has no
 * outstanding probes.
 */
export function* awaitCleanupProbes(cleanup: ResourceCleanup): ToolSteps<Result<number, RpcFault>> {
  const before = cleanedRecords(cleanup);
  let { nowMs } = cleanup;
  let probes: ReadonlySet<string> = new Set();
  for (let waitedMs = 0; ; waitedMs += LOOK_EVERY_MS) {
    const read = yield* ask('cib.read', {});
    if (!read.ok) return read;
    const { cib } = read.value;
    const forgotten = forgottenRecords(before, cib.status.nodes);
    const open = forgotten.filter(({ state }) => state !== 'probed');
    if (open.length > 0 && waitedMs % DECIDE_EVERY_MS === 0) probes = probesToCome(cib, nowMs);
    const isAwaited = open.some(({ key, state }) => state === 'pending' || probes.has(key));
    // No probe runs before `transition-delay` has passed.
    const delayMs = clusterOption(cib.configuration, 'transition-delay');
    if (!isAwaited || waitedMs >= WAIT_MS_MAX + delayMs) return ok(forgotten.length - open.length);
    ({ nowMs } = yield* ask('time.wait', { ms: LOOK_EVERY_MS }));
  }
}

function cleanedRecords({ before, resources, node }: ResourceCleanup): readonly CibNodeState[] {
  const isMeant = (resource: string): boolean =>
    resources === undefined || resources.includes(resource.replace(/:\d+$/, ''));
  return before
    .filter(({ name }) => node === undefined || node === name)
    .map((state) => ({
      ...state,
      history: state.history.filter(({ resource }) => isMeant(resource)),
    }));
}

type ForgottenRecord = {
  readonly key: string;
  readonly state: 'missing' | 'pending' | 'probed';
};

/** Returns one entry for each history record that was removed or replaced. */
function forgottenRecords(
  before: readonly CibNodeState[],
  now: readonly CibNodeState[],
): readonly ForgottenRecord[] {
  return before.flatMap(({ name, history }) => {
    const known = now.find((node) => node.name === name)?.history ?? [];
    return history.flatMap(({ resource, ops }): readonly ForgottenRecord[] => {
      const record = known.find((each) => each.resource === resource)?.ops ?? [];
      const isKept = ops.every((op) => record.some(({ id }) => id === op.id));
      const isSame = record[0]?.transitionKey === ops[0]?.transitionKey;
      if (isKept && isSame) return [];
      const key = recordKey(name, resource);
      if (record.length === 0) return [{ key, state: 'missing' }];
      const isPending = record.some(({ callId, task }) => callId < 0 && task === 'monitor');
      return [{ key, state: isPending ? 'pending' : 'probed' }];
    });
  });
}

function probesToCome(cib: Cib, nowMs: number): ReadonlySet<string> {
  const { actions } = schedule({ cib, now: epochMs(nowMs) }).graph;
  return new Set(
    actions.flatMap((action) =>
      action.kind === 'resource' && action.task === 'monitor' && action.intervalMs === 0
        ? [recordKey(action.node, action.resource)]
        : [],
    ),
  );
}

function recordKey(node: string, resource: string): string {
  return `${node} ${resource}`;
}
