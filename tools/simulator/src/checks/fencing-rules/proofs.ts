/**
 * Checks the proof on which the fencer confirms a request. A missing query or wait does harm only if an outlet is
 * switched on, or the target restarts, just then.
 */
import { DEFAULT_DISCHARGE_MS } from '@holdfast/base';
import { FENCE_DEVICE_STATUS_EXIT, isWatchdogFenceDevice } from '@holdfast/fencing';
import type { NodeMachine } from '@holdfast/node';
import type { World } from '@holdfast/world';
import type { ClusterDesign } from '../../scenario/scenario.ts';
import { shortestWaitMs } from '../../steps/fencing-actions.ts';
import { clockOf, type EndedRun, type FenceJob, isWired, watchDeviceRuns } from './device-runs.ts';

type Progress = {
  /** The arrival of each request that has not been confirmed. */
  readonly askedAt: Map<string, number>;
  readonly runs: EndedRun[];
};

/** Returns the reason why the job's level does not prove that the target has been off since `askedAt`. */
function objectionTo(
  {
    world,
    cluster,
    now,
  }: { readonly world: World; readonly cluster: ClusterDesign; readonly now: number },
  job: FenceJob,
  runs: readonly EndedRun[],
  askedAt: number,
): string | undefined {
  const level = job.levels[job.level] ?? [];
  const waitedMs = now - askedAt;
  if (level.some(isWatchdogFenceDevice) && waitedMs < shortestWaitMs(cluster) - 1)
    return `it has waited only ${waitedMs} ms for the watchdog`;
  const ids = level.map(({ id }) => id).filter((id) => isWired(world, id));
  const offAt = runs.findLast(
    ({ action, device }) => action === 'off' && ids.includes(device),
  )?.endedAt;
  const distrusted = ids.find((id) => job.order.distrustedDevices?.includes(id));
  if (distrusted !== undefined) return `${distrusted} is distrusted`;
  const isDraining = cluster.holdUpMs !== undefined && ids.some((id) => id.startsWith('pdu'));
  const drainedAt = (offAt ?? -Infinity) + (isDraining ? DEFAULT_DISCHARGE_MS - 1 : 0);
  const unproven = ids.find((id) => {
    const last = runs.findLast(({ device }) => device === id);
    const isOff = last?.action === 'status' && last.code === FENCE_DEVICE_STATUS_EXIT.off;
    return !isOff || last.sentAt < Math.max(askedAt, drainedAt);
  });
  return unproven && `${unproven} has not reported "off" since the request and the discharge time`;
}

/** Reports `unproven-fence`, and `needless-fence` if an agent keeps sending "off" for a withdrawn request. */
export function watchFenceProofs(world: World, cluster: ClusterDesign): void {
  const open = new WeakMap<NodeMachine, Map<FenceJob, Progress>>();
  watchDeviceRuns(world, {
    onEnd: (run) => run.job && open.get(run.machine)?.get(run.job)?.runs.push(run),
  });
  const follow = (node: string, job: FenceJob, { askedAt, runs }: Progress): void => {
    const { ids, target, phase, recalled } = job;
    const now = clockOf(world, node);
    for (const id of ids) askedAt.getOrInsert(id, now);
    // A job keeps the IDs of the requests that have failed or were withdrawn.
    for (const [id, at] of askedAt) {
      if (ids.includes(id)) continue;
      askedAt.delete(id);
      const why = objectionTo({ world, cluster, now }, job, runs, at);
      if (why !== undefined)
        world.report('unproven-fence', `${node} confirms that ${target} is off, but ${why}`);
    }
    const isSwitching = phase.kind === 'running' && phase.step === 'off';
    if (
      isSwitching &&
      recalled !== undefined &&
      isWired(world, job.levels[job.level]?.[job.device]?.id ?? '')
    )
      world.report('needless-fence', `${node} keeps switching off ${target} after a withdrawal`);
  };
  world.on('stepped', ({ node, machine }) => {
    const { jobs } = machine.fencer;
    const known = open.getOrInsertComputed(machine, () => new Map());
    for (const job of jobs.values())
      if (job.action !== 'on' && !known.has(job)) known.set(job, { askedAt: new Map(), runs: [] });
    for (const [job, progress] of known) {
      if (jobs.get(job.target) !== job) known.delete(job);
      // The phase of a finished job is outdated.
      follow(node, known.has(job) ? job : { ...job, recalled: undefined }, progress);
    }
  });
}
