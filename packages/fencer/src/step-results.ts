/** Decides how a job continues after each run of an agent, and when its target is confirmed off. */
import { instantAfter, milliseconds, note } from '@holdfast/base';
import {
  activeFenceDevice,
  RELAY_MS_MAX,
  currentFenceLevel,
  currentFenceDevice,
  type FenceJob,
  type FenceStep,
  recordFailure,
} from './job.ts';
import { type DeviceRunEnd, deviceRunFailure, deviceRunText, lateRequests } from './run-results.ts';
import { completeFencing, waitAgain } from './confirmation.ts';
import { beginDischarge } from './discharge.ts';
import { pathOf } from './paths.ts';
import type { StepContext } from './state.ts';
import {
  FENCE_DEVICE_STATUS_EXIT,
  isPowerSwitch,
  maintenanceRefusal,
  fenceDeviceFallsBackToStatus,
  type FenceDevice,
  isTargetListed,
  isRetryableFencingFailure,
  fenceDeviceOffCommand,
  type ProvenBy,
  fenceDeviceTries,
} from '@holdfast/fencing';
import { powerOnOtherLevels } from './power-on.ts';
import { aim, approach, finishJob, giveUpDevice, prepareOff, withdrawn } from './steps.ts';

/** Pauses between status queries while the device still reports "on", before the next "off" attempt. */
const PROVE_PAUSES_MS = [1000, 2000] as const;

export function afterFenceStep(
  turn: StepContext,
  job: FenceJob,
  ended: DeviceRunEnd & { readonly step: FenceStep },
): void {
  const failure = ended.failure ?? deviceRunFailure(ended);
  switch (ended.step) {
    case 'list':
    case 'check':
    case 'monitor':
      afterAsking(turn, job, ended);
      return;
    case 'power':
      afterPowerQuery(turn, job, ended);
      return;
    case 'off':
      job.polls = 0;
      if (failure === undefined) proveOnce(turn, job, activeFenceDevice(job));
      else tryAgain(turn, job, failure);
      return;
    case 'status':
      if (failure === undefined) proveNextDeviceOff(turn, job, 'device');
      else if (job.recalled !== undefined) awaitRelay(turn, job, failure);
      else if (isWorthPolling(job, ended, failure)) askAgain(turn, job, failure);
      else tryAgain(turn, job, failure);
      return;
    case 'on':
      if (failure === undefined) switchOnNextDevice(turn, job);
      else tryAgain(turn, job, failure);
      return;
  }
}

/** A device that cannot report the status could not confirm an "off" either, so none is sent. */
function afterPowerQuery(turn: StepContext, job: FenceJob, ended: DeviceRunEnd): void {
  const { id } = activeFenceDevice(job);
  const isOff = ended.code === FENCE_DEVICE_STATUS_EXIT.off;
  if (ended.failure !== undefined || (ended.code !== 0 && !isOff)) {
    giveUpDevice(turn, job, `its status cannot be read: ${deviceRunText(ended)}`);
    return;
  }
  if (!isOff && job.order.staysOnIfOn === true) {
    job.lastFailure = maintenanceRefusal(job.target);
    giveUpDevice(turn, job, '');
    return;
  }
  job.hadPower.set(id, !isOff);
  if (isOff) {
    const text = `${job.target} left the cluster cleanly and ${id} reports that it is off, so it stays off; to switch it on, run crm fence on ${job.target}`;
    turn.effects.push(note('notice', 'power-on-canceled', text, { node: job.target }));
  }
  if (job.recalled === undefined) job.phase = { kind: 'ready', step: 'off' };
  else withdrawn(turn, job);
}

/**
 * Handles a `list` or `check` result. A device without a list may fall back to a status query, and one that cannot
 * fence the target is skipped.
 */
function afterAsking(
  turn: StepContext,
  job: FenceJob,
  ended: DeviceRunEnd & { readonly step: FenceStep },
): void {
  const device = currentFenceDevice(job);
  if (device === undefined) return;
  const hasAnswered = ended.failure === undefined;
  if (ended.step === 'list') {
    const isList = hasAnswered && ended.code === 0;
    if (isList && isTargetListed(ended.output, device, job.target)) aim(turn, job, device);
    else if (isList) skipDevice(turn, job, device);
    else if (fenceDeviceFallsBackToStatus(device)) job.phase = { kind: 'ready', step: 'check' };
    else giveUpDevice(turn, job, `cannot list targets: ${deviceRunText(ended)}`);
    return;
  }
  if (ended.step === 'check') afterCheck(turn, job, ended);
  else if (hasAnswered && ended.code === 0) skipDevice(turn, job, device);
  else giveUpDevice(turn, job, `it does not respond: ${deviceRunText(ended)}`);
}

/** An error can mean an unknown plug or a dead device. Only in the first case may the rest of the level continue. */
function afterCheck(turn: StepContext, job: FenceJob, ended: DeviceRunEnd): void {
  const hasAnswered = ended.failure === undefined;
  if (hasAnswered && (ended.code === 0 || ended.code === 2)) aim(turn, job, activeFenceDevice(job));
  else if (hasAnswered && currentFenceLevel(job).length > 1)
    job.phase = { kind: 'ready', step: 'monitor' };
  else giveUpDevice(turn, job, `it does not recognize ${job.target}: ${deviceRunText(ended)}`);
}

/** An implied level has every PDU that may supply the target, so it continues without one that turns out not to. */
function skipDevice(turn: StepContext, job: FenceJob, device: FenceDevice): void {
  const level = currentFenceLevel(job);
  const rest = level.filter((each) => each !== device);
  if (rest.length === 0) {
    giveUpDevice(turn, job, '');
    return;
  }
  job.levels = job.levels.with(job.level, rest);
  if (job.ahead.includes(level)) job.ahead[job.ahead.indexOf(level)] = rest;
  if (job.device < rest.length) {
    approach(turn, job);
    return;
  }
  job.device -= 1;
  if (job.action === 'on') switchOnNextDevice(turn, job);
  else proveNextDeviceOff(turn, job, 'device');
}

/** A level that has been off needs no further command merely because one query has failed. */
function isWorthPolling(job: FenceJob, ended: DeviceRunEnd, failure: string): boolean {
  if (ended.failure !== undefined) return false;
  return ended.code === 0 || (job.offSince !== undefined && isRetryableFencingFailure(failure));
}

/** Polls the status again before the next "off" attempt, because relays can be slow. */
function askAgain(turn: StepContext, job: FenceJob, failure: string): void {
  const pause = PROVE_PAUSES_MS[job.polls];
  if (pause === undefined) {
    tryAgain(turn, job, failure);
    return;
  }
  job.polls += 1;
  recordFailure(job, failure);
  job.phase = { kind: 'proving', until: instantAfter(turn.now, milliseconds(pause)) };
}

/** Polls the status of a withdrawn job for as long as the device may still execute the "off". */
function awaitRelay(turn: StepContext, job: FenceJob, failure: string): void {
  const sentAt = job.unsettled.get(activeFenceDevice(job).id) ?? -Infinity;
  if (turn.now >= sentAt + RELAY_MS_MAX || !isRetryableFencingFailure(failure))
    withdrawn(turn, job);
  else
    job.phase = {
      kind: 'proving',
      until: instantAfter(turn.now, milliseconds(PROVE_PAUSES_MS[0])),
    };
}

function tryAgain(turn: StepContext, job: FenceJob, failure: string): void {
  const device = currentFenceDevice(job);
  if (device === undefined) return;
  pathOf(turn, device.id, job.target).lastFailure = failure;
  const again = job.action === 'on' ? 'on' : 'off';
  const isInTime = job.triesEnd === undefined || job.triesEnd > turn.now;
  const hasTries =
    job.tries < fenceDeviceTries(device, again) && isRetryableFencingFailure(failure);
  if (job.recalled === undefined && hasTries && isInTime) {
    recordFailure(job, failure);
    if (again === 'on') job.phase = { kind: 'ready', step: again };
    else prepareOff(turn, job, isPowerSwitch(device) ? job.longestDelayMs : 0);
    return;
  }
  giveUpDevice(turn, job, failure);
}

/**
 * Continues after one device is confirmed off. Moves to the level's next device; after the last one, the target is
 * fenced.
 */
export function proveNextDeviceOff(turn: StepContext, job: FenceJob, by: ProvenBy): void {
  const { id } = activeFenceDevice(job);
  job.confirmed.add(id);
  job.unsettled.delete(id);
  pathOf(turn, id, job.target).attempts = 0;
  job.device += 1;
  const next = currentFenceDevice(job);
  if (next !== undefined) {
    if (job.isReproving) proveOnce(turn, job, next);
    else if (job.recalled !== undefined) withdrawn(turn, job);
    else approach(turn, job);
    return;
  }
  if (by === 'device' && recheckLevel(turn, job)) return;
  job.recalled = undefined;
  const late = lateRequests(job, by);
  job.ids = job.ids.filter((each) => !late.includes(each));
  if (job.ids.length > 0) completeFencing(turn, job, by);
  if (late.length > 0) {
    if (by === 'watchdog') waitAgain(turn, job, late);
    else proveAgain(turn, job, late);
    return;
  }
  finishJob(turn, job, 'fenced');
}

/**
 * Queries the devices once more after the discharge time, or after several of them have been switched off. A node with
 * two power supplies is off only while both outlets are, and a timer, an operator or another partition may have
 * switched one on again in the meantime. Returns false if the target can be confirmed off now.
 */
function recheckLevel(turn: StepContext, job: FenceJob): boolean {
  if (job.offSince !== undefined) return false;
  job.offSince = turn.now;
  if (beginDischarge(turn, job)) return true;
  if (queriedDevices(job).length < 2) return false;
  queryLevelAgain(turn, job);
  return true;
}

export function afterDischarge(turn: StepContext, job: FenceJob): void {
  if (queriedDevices(job).length > 0) queryLevelAgain(turn, job);
  else proveNextDeviceOff(turn, job, 'device');
}

function queriedDevices(job: FenceJob): readonly FenceDevice[] {
  return currentFenceLevel(job).filter(
    (device) => fenceDeviceOffCommand(device, job.action).worth === 'status',
  );
}

/**
 * Queries all devices of the level again on behalf of requests that arrived late. No power commands are sent as long
 * as all devices report "off".
 */
function proveAgain(turn: StepContext, job: FenceJob, late: string[]): void {
  job.ids = late;
  job.polls = 0;
  job.tries = 0;
  job.triesEnd = undefined;
  queryLevelAgain(turn, job);
}

function queryLevelAgain(turn: StepContext, job: FenceJob): void {
  job.device = 0;
  job.provingSince = undefined;
  job.askingSince = undefined;
  job.isReproving = true;
  const first = currentFenceDevice(job);
  if (first !== undefined) proveOnce(turn, job, first);
}

/** Queries the device's status again, or skips the device if it cannot be queried. */
function proveOnce(turn: StepContext, job: FenceJob, device: FenceDevice): void {
  if (fenceDeviceOffCommand(device, job.action).worth === 'status')
    job.phase = { kind: 'ready', step: 'status' };
  else proveNextDeviceOff(turn, job, 'device');
}

/** Continues a request for "on" with the level's next device, or completes it. */
function switchOnNextDevice(turn: StepContext, job: FenceJob): void {
  job.device += 1;
  job.tries = 0;
  job.triesEnd = undefined;
  if (currentFenceDevice(job) !== undefined) job.phase = { kind: 'ready', step: 'on' };
  else {
    completeFencing(turn, job, 'device');
    if (job.order.isManual === true) powerOnOtherLevels(turn, job);
    finishJob(turn, job, 'fenced');
  }
}
