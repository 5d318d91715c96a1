/**
 * The delay before a device switches off its target.
 *
 * A delay gives the target time to fence this node first. If the network that has separated the nodes also carries the
 * devices, the target cannot use that time, and both "off" commands would arrive together when the network returns.
 * The delay therefore runs only while all remaining devices of the level respond to probes, and applies again to every
 * retry and every later level.
 */
import { instant, type Instant, instantAfter, note } from '@holdfast/base';
import {
  isPowerSwitch,
  fenceAgentDelayMs,
  type FenceDevice,
  fenceDeviceTimeoutMs,
  fenceDeviceTries,
  firstFenceWait,
  isRetryableFencingFailure,
  isWatchdogFenceDevice,
  offInFlightMs,
  powerQueryKindOf,
  randomFenceDelay,
  waitOfFenceLevel,
} from '@holdfast/fencing';
import { activeFenceDevice, currentFenceLevel, type FenceDelay, type FenceJob } from './job.ts';
import { findPath, isUnreachable, pathOf } from './paths.ts';
import type { DevicePath, FencerState, StepContext } from './state.ts';

/**
 * The pause after an unreachable device has returned, which applies even without a delay. The ring has probably
 * returned too and will withdraw the request, and the peer's "off" may already be on its way to this node.
 */
const REJOIN_MS = 3000;

/** After these numbers of restarts, probes become rare and then end. Otherwise, an unreliable device would prevent recovery. */
export const RESTARTS = { rare: 2, max: 4 } as const;

/**
 * Returns the device's delay, plus the delays that have not been served: that of the request, and those of the levels
 * that were unreachable or are bypassed. Otherwise, they would no longer protect the target in a fence race.
 */
export function fenceJobDelayMs(turn: StepContext, job: FenceJob, device: FenceDevice): number {
  const current = currentFenceLevel(job);
  let waitMs = deviceDelayMs(turn, job, device) + job.owedDelayMs;
  const passed = job.ahead.splice(0, job.ahead.indexOf(current) + 1);
  const bypassed = passed.filter((level) => job.levels.indexOf(level) > job.level);
  for (const level of bypassed)
    waitMs += Math.max(...level.map((each) => deviceDelayMs(turn, job, each)));
  job.owedDelayMs = waitMs;
  const laterMs = waitOfFenceLevel(current.slice(job.device + 1), job.target).leastMs;
  job.longestDelayMs = Math.max(job.longestDelayMs, waitMs + laterMs);
  if (job.device === 0 && current.some(isPowerSwitch)) waitMs = job.longestDelayMs - laterMs;
  return isWatchdogFenceDevice(device) ? arbitratedDelayMs(turn, job, waitMs) : waitMs;
}

function deviceDelayMs(turn: StepContext, job: FenceJob, device: FenceDevice): number {
  const { waitMs, isCapped, isUnreadable } = randomFenceDelay(device, job.target, turn.state.dice);
  if (isCapped) {
    const text = `${device.id}: pcmk_delay_base is longer than pcmk_delay_max; using pcmk_delay_max`;
    turn.effects.push(note('warning', 'fence-delay-capped', text));
  }
  if (isUnreadable) {
    const text = `${device.id}: the delay for fencing ${job.target} is invalid; using ${waitMs / 1000} s. See crm verify`;
    turn.effects.push(note('error', 'fence-delay-unreadable', text, { node: job.target }));
  }
  return waitMs + fenceAgentDelayMs(device);
}

/**
 * The first node to have the arbitrator's vote is in no race. A later one may be the target of an "off" that was sent
 * without a delay, so it waits even if it is the node that the delay protects.
 */
function arbitratedDelayMs(turn: StepContext, job: FenceJob, configuredMs: number): number {
  const { cluster, config } = turn.state;
  const { vote, self, members } = cluster;
  const { target, order } = job;
  if (vote === undefined || self === undefined) return configuredMs;
  if (order.isManual === true || members.includes(target)) return configuredMs;
  if (vote.order === 'later') {
    const ownMs = Math.max(
      firstFenceWait(config, self).mostMs + vote.priorityDelayMs,
      offInFlightMs(config, self),
    );
    job.longestDelayMs = Math.max(job.longestDelayMs, ownMs);
    return job.device === 0 ? Math.max(configuredMs, ownMs) : configuredMs;
  }
  job.owedDelayMs = 0;
  if (configuredMs > 0) {
    const text = `skipping the fencing delay of ${configuredMs} ms, because ${target} cannot fence without the arbitrator's vote`;
    turn.effects.push(note('info', 'fence-delay-ended', text, { node: target, tookMs: 0 }));
  }
  return 0;
}

/** Makes "off" the job's next step, after the delay and once the level's devices are known to respond. */
export function beginFenceDelay(turn: StepContext, job: FenceJob, configuredMs: number): void {
  const { now, effects } = turn;
  const waitMs = arbitratedDelayMs(turn, job, configuredMs);
  const probed = currentFenceLevel(job).slice(job.device).filter(isPowerSwitch);
  const paths = probed.map(({ id }) => pathOf(turn, id, job.target));
  const isDoubtful =
    paths.some((path) => isUnreachable(path, now)) || rejoinEnd(turn, job, probed) > now;
  if (waitMs === 0 && (!isDoubtful || job.order.isManual === true)) {
    job.phase = { kind: 'ready', step: 'off' };
    return;
  }
  for (const path of paths) path.nextProbeAt = now;
  const silent = new Set(probed.map(({ id }) => id));
  const until = silent.size === 0 ? instant(now + waitMs) : giveUpTime(turn, job);
  job.phase = {
    kind: 'delaying',
    since: now,
    waitMs,
    probed,
    silent,
    until,
    failures: [],
    restarts: 0,
  };
  const { id } = activeFenceDevice(job);
  const reason = waitMs > configuredMs ? ", which may have had the arbitrator's vote first" : '';
  const text =
    waitMs === 0
      ? `${id} was unreachable; waiting for it to respond before fencing ${job.target}`
      : `${id} is waiting ${waitMs} ms before fencing ${job.target}${reason}`;
  effects.push(note('notice', 'fence-delay', text, { node: job.target }));
}

/** An unreachable level takes as long to fail here as it does on the node that sends "off" without a delay. */
function giveUpTime({ state, now }: StepContext, job: FenceJob): Instant {
  const own = instantAfter(now, fenceDeviceTimeoutMs(activeFenceDevice(job), 'off', state.config));
  return job.phase.kind === 'delaying' ? own : (job.triesEnd ?? own);
}

/** A device that may have only one login gets no pause, because it may merely have been serving the other node. */
function rejoinEnd(
  { state, now }: StepContext,
  job: FenceJob,
  devices: readonly FenceDevice[],
): number {
  const returns = devices
    .filter((device) => powerQueryKindOf(device) !== undefined)
    .flatMap(({ id }) => findPath(state, id, job.target)?.returnedAt ?? []);
  return Math.max(now, ...returns.map((at) => at + REJOIN_MS));
}

export function needsProbe({ phase }: FenceJob, path: DevicePath): boolean {
  if (phase.kind !== 'delaying') return false;
  if (phase.silent.has(path.device)) return true;
  return phase.waitMs > 0 && phase.restarts < RESTARTS.max && path.nextProbeAt < phase.until;
}

/** Starts or interrupts the delay after a probe. Returns false if the device has failed for this job. */
export function onDelayProbe(
  turn: StepContext,
  job: FenceJob,
  device: FenceDevice,
  { failure, isLate = false }: { readonly failure?: string; readonly isLate?: boolean },
): boolean {
  const { phase } = job;
  if (phase.kind !== 'delaying') return true;
  if (failure !== undefined || isLate) interrupt(turn, job, phase, device);
  if (failure !== undefined) {
    phase.failures.push(device.id);
    const tries = job.tries + phase.failures.filter((id) => id === device.id).length;
    return tries < fenceDeviceTries(device, 'off') && isRetryableFencingFailure(failure);
  }
  if (phase.silent.delete(device.id) && phase.silent.size === 0) {
    const start = rejoinEnd(turn, job, phase.probed);
    const hadOutage = start > turn.now || phase.restarts + phase.failures.length > 0;
    phase.until = instant(hadOutage ? start + phase.waitMs : retrySlot(job, start + phase.waitMs));
    phase.failures = [];
  }
  return true;
}

/**
 * Returns the first time from `earliest` at which the job may send "off". After an outage there are no slots, because
 * both nodes then count their delays from its end.
 */
function retrySlot(
  { order, tries, startedAt, longestDelayMs }: FenceJob,
  earliest: number,
): number {
  const { retrySlots, delayMs = 0 } = order;
  if (retrySlots === undefined || tries === 0 || delayMs === 0) return earliest;
  const { cycleMs, offsetMs } = retrySlots;
  const origin = startedAt + longestDelayMs - delayMs + offsetMs;
  return origin + cycleMs * Math.ceil((earliest - origin) / cycleMs);
}

function interrupt(turn: StepContext, job: FenceJob, phase: FenceDelay, { id }: FenceDevice): void {
  if (phase.silent.size === 0) {
    phase.restarts += 1;
    phase.until = giveUpTime(turn, job);
    const text = `the fencing delay for ${job.target} starts again, because ${id} did not respond promptly`;
    turn.effects.push(note('notice', 'fence-delay', text, { node: job.target }));
  }
  phase.silent.add(id);
}

/** Returns the time at which the delay ends or its level fails. The delay does not end while a probe is unanswered. */
export function fenceDelayDeadline(
  state: FencerState,
  job: FenceJob,
  phase: FenceDelay,
): Instant | undefined {
  const isProbing = phase.probed.some(
    ({ id }) => findPath(state, id, job.target)?.run !== undefined,
  );
  return phase.silent.size === 0 && isProbing ? undefined : phase.until;
}

/** Changes the part of the current and all later delays that is due to a waiver. */
export function setYield(turn: StepContext, job: FenceJob | undefined, yieldMs: number): void {
  if (job?.phase.kind !== 'delaying') return;
  const { phase, target } = job;
  const addedMs = yieldMs - job.yieldMs;
  const waitMs = Math.max(0, phase.waitMs + addedMs);
  job.yieldMs = yieldMs;
  job.owedDelayMs = Math.max(0, job.owedDelayMs + addedMs);
  job.longestDelayMs = Math.max(0, job.longestDelayMs + addedMs);
  if (addedMs < 0) beginFenceDelay(turn, job, waitMs);
  else {
    job.phase = {
      ...phase,
      waitMs,
      until: instant(phase.until + (phase.silent.size === 0 ? addedMs : 0)),
    };
    const text = `waiting ${addedMs} ms more, because ${target} may be about to fence this node`;
    turn.effects.push(note('notice', 'fence-delay', text, { node: target }));
  }
}

/** Ends the job's delay, if it is in one. `evidence` describes the target if the delay ends early. */
export function endFenceDelay(
  { now, effects }: StepContext,
  job: FenceJob | undefined,
  evidence = 'has no power',
): void {
  if (job?.phase.kind !== 'delaying') return;
  const { since, until, silent, waitMs } = job.phase;
  const fields = { node: job.target, tookMs: Math.round(now - since) };
  const leftMs = silent.size > 0 ? waitMs : Math.round(until - now);
  const text =
    now < until
      ? `skipping the remaining ${leftMs} ms of the fencing delay, because ${job.target} ${evidence}`
      : `the fencing delay for ${job.target} has expired`;
  effects.push(note('info', 'fence-delay-ended', text, fields));
  job.owedDelayMs = 0;
  job.delayedMs += now - since;
  if (job.triesEnd !== undefined) job.triesEnd = instant(job.triesEnd + now - since);
  job.phase = { kind: 'ready', step: 'off' };
}
