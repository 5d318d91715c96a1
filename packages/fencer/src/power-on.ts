/**
 * Restores power after a reboot, and after a fencing operation that failed or was withdrawn.
 *
 * The pending "on" is stored before the "off" is sent, and is repeated until the device reports that the power is on.
 * Otherwise, one lost command or the death of this node would leave the outlet off, and a pair with `wait_for_all`
 * would never start again.
 */
import { instant, type NodeName, note } from '@holdfast/base';
import {
  isPowerSwitch,
  canSwitchOn,
  deviceKnowsTarget,
  fenceLevelsFor,
  deniedLoginRetryMs,
  effectiveFenceAction,
  FENCE_DEVICE_STATUS_EXIT,
  type FenceDevice,
  fenceDeviceTimeoutMs,
  isRetryableFencingFailure,
  outletTimesOf,
  plugsOf,
  proofKindOf,
  cutsOnlyAccess,
} from '@holdfast/fencing';
import {
  claimDevice,
  findDevice,
  killBackgroundRun,
  startDeviceRun,
  tasksToInterrupt,
} from './device-use.ts';
import { currentFenceLevel, type FenceJob, type FenceJobOutcome, RELAY_MS_MAX } from './job.ts';
import { hasLaterManualOff, knowsManualOffs } from './manual-offs.ts';
import { findPath } from './paths.ts';
import { formatPowerOnRecords, pendingPowerOn } from './power-on-records.ts';
import { type DeviceRunEnd, deviceRunText } from './run-results.ts';
import type { FencerState, PendingPowerOn, StepContext } from './state.ts';

const RETRY_MS = 5000;

/** After failed fencing, the power stays off for this long, because the next attempt would only cut it again. */
const AFTER_FAILURE_MS = 30_000;

/** The time for which a device is watched if its "off" was not seen to take effect. */
const UNSETTLED_MS = 3 * RELAY_MS_MAX;

/** After this time, a node without power has left the membership, and an administrator may have acted elsewhere. */
const RECENT_MS = 120_000;

/** The time that the members need to merge their fencing histories, or to begin another attempt. */
const POSTPONE_MS = 2000;

function isRestorable(device: FenceDevice): boolean {
  return isPowerSwitch(device) && canSwitchOn(device) && !cutsOnlyAccess(device);
}

/** Returns true if the job's commands depend on whether the target currently has power. */
export function needsPowerQuery(job: FenceJob, device: FenceDevice): boolean {
  if (job.order.staysOffIfOff !== true || job.hadPower.has(device.id)) return false;
  return isRestorable(device) && proofKindOf(device) === 'status';
}

/** Records that the device is about to switch off the job's target. Returns true if a write must be awaited. */
export function preparePowerOn(turn: StepContext, job: FenceJob, device: FenceDevice): boolean {
  const { state } = turn;
  const { target, action, order } = job;
  const isSame = (each: PendingPowerOn): boolean =>
    each.target === target && each.device === device.id;
  const earlier = state.powerOns.find(isSame);
  // If an "on" is pending, it was an earlier attempt that switched the target off.
  const wasLeftOff = job.hadPower.get(device.id) === false && earlier?.isOnlyForMember !== false;
  const isOnlyForMember = wasLeftOff || effectiveFenceAction(device, action) === 'off';
  if (!isRestorable(device) || (isOnlyForMember && order.isManual === true)) return false;
  if (hasLaterManualOff(state, job)) return false;
  if (earlier?.isOnlyForMember === isOnlyForMember) return false;
  const record = pendingPowerOn({
    target,
    device: device.id,
    earlierManualOffs: job.earlierManualOffs,
    isOnlySupply:
      currentFenceLevel(job).filter(isPowerSwitch).length === 1 &&
      plugsOf(device, target).length === 1,
    isOnlyForMember,
  });
  store(turn, [...state.powerOns.filter((each) => !isSame(each)), record]);
  return true;
}

/** Completes a manual "on" with the levels that it has not used, because one of them may have switched the node off. */
export function powerOnOtherLevels(turn: StepContext, job: FenceJob): void {
  const { state, now } = turn;
  const { target, earlierManualOffs } = job;
  const hasTopology = fenceLevelsFor(state.config, target).length > 0;
  const records = [...new Set(job.levels.flat())]
    .filter((device) => isRestorable(device) && !currentFenceLevel(job).includes(device))
    .filter((device) => hasTopology || deviceKnowsTarget(device, target) === 'yes')
    .filter(({ id }) => recordsOf(state, target).every(({ device }) => device !== id))
    .map(({ id: device }) => ({
      ...pendingPowerOn({
        target,
        device,
        earlierManualOffs,
        isOnlySupply: true,
        isOnlyForMember: false,
      }),
      releasedAt: now,
      dueAt: now,
    }));
  if (records.length > 0) store(turn, [...state.powerOns, ...records]);
}

function store(turn: StepContext, records: PendingPowerOn[]): void {
  const { state, effects } = turn;
  for (const each of state.powerOns) if (!records.includes(each)) killBackgroundRun(turn, each);
  state.powerOns = records;
  state.powerOnRevision += 1;
  const text = formatPowerOnRecords(records);
  effects.push({ kind: 'persist-power-on', text, revision: state.powerOnRevision });
}

function remove(turn: StepContext, record: PendingPowerOn): void {
  const others = turn.state.powerOns.filter((each) => each !== record);
  store(turn, others);
}

function recordsOf({ powerOns }: FencerState, target: NodeName): readonly PendingPowerOn[] {
  return powerOns.filter((each) => each.target === target);
}

function offMsOf(state: FencerState, record: PendingPowerOn): number {
  const device = findDevice(state, record.device);
  return device === undefined ? 0 : outletTimesOf(device).offMs;
}

/** Schedules the pending commands of a job that has ended. */
export function releasePowerOn(turn: StepContext, job: FenceJob, outcome: FenceJobOutcome): void {
  const { state, now } = turn;
  for (const record of job.action === 'on' ? [] : recordsOf(state, job.target)) {
    const isTouched = job.touched.some(({ id }) => id === record.device);
    if (outcome === 'fenced' && record.isOnlyForMember) remove(turn, record);
    if (outcome === 'failed' && !isTouched) continue;
    record.releasedAt = now;
    record.step = 'on';
    const offUntil = (job.offSince ?? now) + offMsOf(state, record);
    record.dueAt = instant(Math.max(offUntil, now + (outcome === 'failed' ? AFTER_FAILURE_MS : 0)));
    if (isTouched && job.unsettled.has(record.device))
      record.unsettledUntil = instant(now + UNSETTLED_MS);
  }
}

/** Makes the pending commands unconditional, because fencing was withdrawn from a target that has rejoined. */
export function requirePowerOn(turn: StepContext, target: NodeName): void {
  const records = recordsOf(turn.state, target).filter((each) => each.isOnlyForMember);
  for (const record of records) record.isOnlyForMember = false;
  if (records.length > 0) store(turn, turn.state.powerOns);
}

/** Holds back the pending commands of a node that has run since and left cleanly, because a person may switch it off. */
export function deferPowerOn(turn: StepContext, target: NodeName): void {
  const records = turn.state.jobs.has(target) ? [] : recordsOf(turn.state, target);
  for (const record of records) record.isOnlyForMember = true;
  if (records.length > 0) store(turn, turn.state.powerOns);
}

/** Stops watching for a late relay once the target has rejoined, so that a later, deliberate "off" is not undone. */
export function endRelayWatch({ state, now }: StepContext, target: NodeName): void {
  for (const record of recordsOf(state, target)) {
    if (record.step !== 'status' || record.releasedAt === undefined) continue;
    record.unsettledUntil = undefined;
    record.dueAt = now;
  }
}

export function postponePowerOn({ state, now }: StepContext, target: NodeName): void {
  for (const record of recordsOf(state, target))
    if (record.dueAt !== undefined)
      record.dueAt = instant(Math.max(record.dueAt, now + POSTPONE_MS));
}

/** Returns the reason why the command must not be sent now, or undefined if it may be. */
export function whyPowerOnWaits(state: FencerState, record: PendingPowerOn): string | undefined {
  const { cluster } = state;
  const { target, device } = record;
  if (state.jobs.has(target) || cluster.fencedByOthers.includes(target))
    return `${target} is being fenced`;
  if (record.isOnlyForMember && !cluster.members.includes(target))
    return `${target} is meant to stay off`;
  if (findDevice(state, device)?.cuts === 'unknown')
    return `it is not known whether ${device} switches power`;
  if (cluster.failedTargets.includes(target) && findPath(state, device, target)?.outage)
    return `${device} does not respond`;
  return record.releasedAt !== undefined || knowsManualOffs(state, target)
    ? undefined
    : `an administrator may have switched off ${target} from a node that is absent`;
}

function whyCanceled(state: FencerState, record: PendingPowerOn): string | undefined {
  const device = findDevice(state, record.device);
  if (hasLaterManualOff(state, record))
    return 'an administrator has switched it off or confirmed that it is off';
  if (state.jobs.has(record.target)) return undefined;
  if (device === undefined) return 'the device has been disabled or deleted';
  return isRestorable(device) ? undefined : 'the device does not restore power';
}

/** Returns the time at which the record's next run can start, which is infinite if it has to wait. */
export function powerOnDueAt(state: FencerState, record: PendingPowerOn): number {
  const device = findDevice(state, record.device);
  if (device === undefined || record.run !== undefined) return Infinity;
  if (whyPowerOnWaits(state, record) !== undefined) return Infinity;
  return tasksToInterrupt(state, device, record) === undefined
    ? Infinity
    : (record.dueAt ?? Infinity);
}

/** Removes the commands that are no longer wanted, and interrupts those that have to wait. */
export function reviewPowerOns(turn: StepContext): void {
  const { state, now, effects } = turn;
  for (const record of state.powerOns) {
    const { target, device } = record;
    if (now - (record.releasedAt ?? now) > RECENT_MS) record.releasedAt = undefined;
    const why = whyCanceled(state, record);
    if (why !== undefined) {
      const text = `${device} will not power ${target} back on, because ${why}`;
      effects.push(note('notice', 'power-on-canceled', text, { node: target }));
      remove(turn, record);
    } else if (whyPowerOnWaits(state, record) !== undefined) killBackgroundRun(turn, record);
    else if (record.dueAt === undefined) {
      record.dueAt = instant(now + Math.max(POSTPONE_MS, offMsOf(state, record)));
      record.unsettledUntil = instant(now + UNSETTLED_MS);
    }
  }
}

export function runPowerOns(turn: StepContext): void {
  const { state, now } = turn;
  for (const record of state.powerOns) {
    const { target, step: action } = record;
    const device = findDevice(state, record.device);
    if (device === undefined || powerOnDueAt(state, record) > now) continue;
    claimDevice(turn, device, record);
    const timeoutMs = fenceDeviceTimeoutMs(device, action, state.config);
    record.run = startDeviceRun(turn, { device, action, target, timeoutMs });
  }
}

export function onPowerOnResult(
  turn: StepContext,
  record: PendingPowerOn,
  ended: DeviceRunEnd,
): void {
  const { state, now, effects } = turn;
  if (ended.failure !== undefined || ended.code !== 0) {
    const isOff = record.step === 'status' && ended.code === FENCE_DEVICE_STATUS_EXIT.off;
    const text = isOff ? 'it reports that the power is off' : undefined;
    retry(turn, record, ended.failure ?? text ?? `it failed with ${deviceRunText(ended)}`);
    return;
  }
  const device = findDevice(state, record.device);
  if (record.step === 'on' && device !== undefined && proofKindOf(device) === 'status')
    record.step = 'status';
  else if (now < (record.unsettledUntil ?? now)) record.dueAt = instant(now + RETRY_MS);
  else {
    const text = `${record.device} has powered ${record.target} back on`;
    effects.push(note('info', 'power-restored', text, { node: record.target }));
    remove(turn, record);
  }
}

function retry(turn: StepContext, record: PendingPowerOn, failure: string): void {
  const { state, now, effects } = turn;
  const { target, device } = record;
  // The target evidently has power. If the device were repaired next month, it must not switch anything.
  const isRunning = record.releasedAt === undefined && state.cluster.members.includes(target);
  if (record.isOnlySupply && isRunning && now >= (record.unsettledUntil ?? now)) {
    remove(turn, record);
    return;
  }
  if (record.failure === undefined) {
    const text = `${device} could not power ${target} back on: ${failure}; retrying until it succeeds`;
    effects.push(note('warning', 'power-on-failed', text, { node: target }));
  }
  record.failure = failure;
  record.step = 'on';
  record.denials = isRetryableFencingFailure(failure) ? 0 : record.denials + 1;
  const pauseMs = record.denials === 0 ? RETRY_MS : deniedLoginRetryMs(record.denials);
  record.dueAt = instant(now + pauseMs);
}
