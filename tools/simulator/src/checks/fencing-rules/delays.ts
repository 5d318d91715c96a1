/**
 * Checks that every "off" waits for its fencing delay, also in a retry or a later level, and after a failed probe. A
 * missing delay does harm only if the target is about to fence the sender, and its own command is just as fast.
 */
import { FENCE_DEVICE_STATUS_EXIT, waitOfFenceLevel } from '@holdfast/fencing';
import type { NodeMachine } from '@holdfast/node';
import { hasNeighborEvidence, powerEvidence } from '@holdfast/power-monitor';
import type { World } from '@holdfast/world';
import type { ClusterDesign } from '../../scenario/scenario.ts';
import {
  clockOf,
  type DeviceRun,
  type EndedRun,
  type FenceJob,
  watchDeviceRuns,
} from './device-runs.ts';

type Wait = {
  since: number;
  /** Whether evidence or the arbitrator's vote has allowed the job to skip the wait. */
  isExcused: boolean;
  isDelaying: boolean;
};

/** Returns the shortest wait before the job's current "off". The request's delay precedes a level, and every retry. */
function leastWaitMs({ delay, rehearsedRelayMs }: ClusterDesign, job: FenceJob): number {
  const { target, order, device, tries } = job;
  const own = waitOfFenceLevel(job.levels[job.level]?.slice(device, device + 1) ?? [], target);
  const isDesigned =
    delay?.node === target &&
    delay.style !== 'priority' &&
    (delay.mistake ?? rehearsedRelayMs) === undefined;
  const requestedMs = device === 0 || tries > 1 ? (order.delayMs ?? 0) + job.yieldMs : 0;
  return Math.max(own.leastMs, isDesigned ? delay.ms : 0, requestedMs);
}

/** Returns true if the job's command comes within the turn of a peer that may have this node's waiver. */
function ignoresWaiver({ power }: NodeMachine, job: FenceJob, now: number): boolean {
  const { own, lostAt = Infinity } = power.peers.get(job.target)?.pairing ?? {};
  if (own?.waiver === undefined || job.order.isManual === true || job.startedAt < lostAt)
    return false;
  return now < lostAt + (own.turns?.yieldMs ?? 0);
}

function isFailedProbe(run: EndedRun, { levels, level, device }: FenceJob): boolean {
  const { on, off } = FENCE_DEVICE_STATUS_EXIT;
  const isProbe = run.action === 'status' && (run.isDrill ?? run.isPowerQuery) === undefined;
  const hasFailed = run.code !== undefined && run.code !== on && run.code !== off;
  return isProbe && hasFailed && levels[level]?.[device]?.id === run.device;
}

/** Reports `early-off`. */
export function watchFenceDelays(world: World, cluster: ClusterDesign): void {
  const waits = new WeakMap<FenceJob, Wait>();
  const checkOff = ({ node, machine, job, action, device, target, sentAt }: DeviceRun): void => {
    const wait = job && waits.get(job);
    if (job === undefined || wait === undefined || action !== 'off') return;
    const [waitedMs, leastMs] = [sentAt - wait.since, leastWaitMs(cluster, job)];
    if (!wait.isExcused && waitedMs < leastMs - 1)
      world.report(
        'early-off',
        `${node} switches off ${target} with ${device} after ${waitedMs} ms instead of ${leastMs} ms`,
      );
    const isFirst = job.level + job.device === 0 && job.tries === 1;
    if (isFirst && !wait.isExcused && ignoresWaiver(machine, job, sentAt))
      world.report('early-off', `${node} switches off ${target}, which has its waiver`);
  };
  watchDeviceRuns(world, {
    onStart: checkOff,
    onEnd: (run) => {
      const job = run.job ?? run.machine.fencer.jobs.get(run.target);
      const wait = job && waits.get(job);
      if (job === undefined || wait === undefined) return;
      if (run.action === 'off') Object.assign(wait, { since: run.endedAt, isExcused: false });
      else if (wait.isDelaying && isFailedProbe(run, job)) wait.since = run.endedAt;
    },
  });
  world.on('stepped', ({ node, machine: { fencer, power } }) => {
    for (const job of fencer.jobs.values()) {
      const now = clockOf(world, node);
      const wait = waits.getOrInsert(job, { since: now, isExcused: false, isDelaying: false });
      wait.isDelaying = job.phase.kind === 'delaying';
      wait.isExcused ||=
        fencer.cluster.vote?.order === 'first' ||
        powerEvidence(power, job.target, now) !== undefined ||
        hasNeighborEvidence(power, job.target, now);
    }
  });
}
