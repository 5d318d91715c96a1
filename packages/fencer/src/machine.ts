/**
 * The fencer: turns fencing requests into device runs, and completes each request with a confirmation or a failure. A
 * target counts as confirmed off only if a device reports "off" when queried or its
 * watchdog timeout has elapsed.
 */

import { type CallId, instant, type Instant, prng, redactSecrets } from '@holdfast/base';
import { onClusterChanged, onConfigured, UNKNOWN_CLUSTER } from './cluster.ts';
import { backgroundTasks, findDevice } from './device-use.ts';
import { beginDrill, onFencerDrillResult, runDrills } from './drill.ts';
import { endFenceDelay, fenceDelayDeadline, setYield } from './fence-delay.ts';
import { activeFenceDevice, isSameFenceRequest, type FenceJob } from './job.ts';
import { pathCheckDueAt, startPathChecks } from './path-checks.ts';
import { forgetPaths } from './paths.ts';
import { parsePowerOnRecords } from './power-on-records.ts';
import { onPowerOnResult, powerOnDueAt, reviewPowerOns, runPowerOns } from './power-on.ts';
import { onProbeResult, probeDueAt, runProbes } from './probes.ts';
import type { FencerEffect, FencerInput } from './protocol.ts';
import { type DeviceRunEnd, FENCE_DEVICE_TIMED_OUT } from './run-results.ts';
import { recordStepEnd, runNextFenceStep } from './runs.ts';
import type { BackgroundTask, FencerState, StepContext } from './state.ts';
import { afterDischarge, afterFenceStep, proveNextDeviceOff } from './step-results.ts';
import { beginFencing, giveUpDevice } from './steps.ts';
import { withdraw } from './withdrawal.ts';
import { reportFencingProgress } from './view.ts';
import type { FenceOrder, FencingConfig } from '@holdfast/fencing';

/** Maximum number of requests per job. */
const IDS_MAX = 256;

/** `stored` is the text of the last `persist-power-on` effect, if there was one. */
export function fencer(config: FencingConfig, seed: number, stored?: string): FencerState {
  return {
    config,
    dice: prng(seed),
    jobs: new Map(),
    cluster: UNKNOWN_CLUSTER,
    paths: [],
    powerOns: parsePowerOnRecords(stored),
    powerOnRevision: 0,
    drills: [],
    checks: [],
    withdrawnAt: undefined,
    lastCall: 0,
  };
}

export function stepFencer(state: FencerState, input: FencerInput, now: Instant): FencerEffect[] {
  const effects: FencerEffect[] = [];
  const turn: StepContext = { state, now, effects };
  const before = new Map(state.jobs);
  take(turn, input);
  reviewPowerOns(turn);
  for (const job of state.jobs.values()) runNextFenceStep(turn, job);
  startPathChecks(turn);
  runDrills(turn);
  runPowerOns(turn);
  // Evidence of a power loss may end a new delay at once, so its first probe waits for the next input.
  if (input.kind !== 'request') runProbes(turn);
  reportFencingProgress(turn, before);
  return effects;
}

function take(turn: StepContext, input: FencerInput): void {
  switch (input.kind) {
    case 'configure':
      onConfigured(turn, input.config);
      break;
    case 'cluster':
      onClusterChanged(turn, input.cluster);
      break;
    case 'fence-cleanup':
      forgetPaths(turn, ({ attempts }) => attempts > 0);
      break;
    case 'power-on-stored':
      onStored(turn.state, input.revision);
      break;
    case 'request':
      request(turn, input.id, input);
      break;
    case 'drill':
      beginDrill(turn, input);
      break;
    case 'device-result':
      onResult(turn, { ...input, failure: input.timedOut ? FENCE_DEVICE_TIMED_OUT : undefined });
      break;
    case 'withdraw':
      withdraw(turn, input.target, input.why);
      break;
    case 'power-lost':
      endFenceDelay(turn, turn.state.jobs.get(input.target));
      break;
    case 'neighbor-lost':
      endFenceDelay(turn, turn.state.jobs.get(input.target), 'is hung or disconnected');
      break;
    case 'yield':
      setYield(turn, turn.state.jobs.get(input.target), input.yieldMs);
      break;
    case 'tick':
      turn.state.withdrawnAt = undefined;
      expire(turn);
      break;
  }
}

function onStored({ jobs }: FencerState, revision: number): void {
  for (const job of jobs.values())
    if (job.phase.kind === 'storing' && job.phase.revision <= revision)
      job.phase = { kind: 'ready', step: 'off' };
}

export function fencerDeadline(state: FencerState): Instant | undefined {
  let next = state.withdrawnAt ?? Infinity;
  for (const job of state.jobs.values()) next = Math.min(next, dueOf(state, job) ?? Infinity);
  for (const task of backgroundTasks(state)) next = Math.min(next, taskDueAt(state, task));
  for (const check of state.checks) next = Math.min(next, pathCheckDueAt(state, check));
  return next === Infinity ? undefined : instant(next);
}

function taskDueAt(state: FencerState, task: BackgroundTask): number {
  if (task.run !== undefined) return task.run.killAt;
  if (task.kind === 'drill') return Infinity;
  return task.kind === 'path' ? probeDueAt(state, task) : powerOnDueAt(state, task);
}

function dueOf(state: FencerState, job: FenceJob): Instant | undefined {
  const { phase } = job;
  switch (phase.kind) {
    case 'ready':
    case 'over':
      return undefined;
    case 'delaying':
      return fenceDelayDeadline(state, job, phase);
    case 'storing':
    case 'proving':
    case 'discharging':
    case 'watchdog':
      return phase.until;
    case 'running':
      return phase.killAt;
  }
}

function request(turn: StepContext, id: string, order: FenceOrder): void {
  const { target, action } = order;
  const job = turn.state.jobs.get(target);
  if (job === undefined) {
    beginFencing(turn, order, [id]);
    return;
  }
  if (job.ids.length + job.later.length >= IDS_MAX) {
    const reason = `${IDS_MAX} requests to fence ${target} are already pending`;
    const failed = { ids: [id], target, action, reason, isHopeless: false };
    turn.effects.push({ kind: 'fence-failed', ...failed });
  } else if (isSameFenceRequest(job.order, order)) {
    job.ids.push(id);
    job.askedAt.set(id, turn.now);
    job.recalled = undefined;
  } else job.later.push({ id, order });
}

/** Handles the end of a device run. Results of abandoned calls are ignored. */
function onResult(turn: StepContext, ended: DeviceRunEnd): void {
  onBackgroundResult(turn, ended);
  for (const job of turn.state.jobs.values()) {
    if (job.phase.kind === 'running' && job.phase.call === ended.call) {
      const { step: run, startedAt } = job.phase;
      // The output of `list` is only parsed and never logged, so it is not redacted. Masking could hide the target's
      // name.
      const isRead = run === 'list' && ended.code === 0;
      const secrets = isRead ? {} : activeFenceDevice(job).parameters;
      const output = redactSecrets(ended.output, secrets);
      recordStepEnd(turn, job, { ...ended, step: run, startedAt });
      afterFenceStep(turn, job, { ...ended, output, step: run });
      return;
    }
  }
}

function onBackgroundResult(turn: StepContext, result: DeviceRunEnd): void {
  const task = backgroundTasks(turn.state).find(({ run }) => run?.call === result.call);
  if (task?.run === undefined) return;
  const secrets = findDevice(turn.state, task.device)?.parameters;
  const output = secrets === undefined ? '' : redactSecrets(result.output, secrets);
  const ended = { ...result, ...task.run, output };
  task.run = undefined;
  switch (task.kind) {
    case 'drill':
      onFencerDrillResult(turn, task, ended);
      break;
    case 'path':
      onProbeResult(turn, task, ended);
      break;
    case 'power-on':
      onPowerOnResult(turn, task, ended);
      break;
  }
}

function timeOut(turn: StepContext, call: CallId): void {
  turn.effects.push({ kind: 'kill-device', call });
  onResult(turn, { call, code: 1, output: '', failure: FENCE_DEVICE_TIMED_OUT });
}

function expire(turn: StepContext): void {
  const { state, now } = turn;
  for (const { run } of backgroundTasks(state))
    if (run !== undefined && run.killAt <= now) timeOut(turn, run.call);
  for (const job of [...state.jobs.values()])
    if ((dueOf(state, job) ?? Infinity) <= now) expirePhase(turn, job);
}

function expirePhase(turn: StepContext, job: FenceJob): void {
  const { phase } = job;
  switch (phase.kind) {
    case 'delaying': {
      const silent = phase.probed.find(({ id }) => phase.silent.has(id));
      if (silent === undefined) endFenceDelay(turn, job);
      else giveUpDevice(turn, job, FENCE_DEVICE_TIMED_OUT, silent);
      break;
    }
    case 'storing':
      job.phase = { kind: 'ready', step: 'off' };
      break;
    case 'proving':
      job.phase = { kind: 'ready', step: 'status' };
      break;
    case 'discharging':
      afterDischarge(turn, job);
      break;
    case 'watchdog':
      proveNextDeviceOff(turn, job, 'watchdog');
      break;
    case 'running':
      timeOut(turn, phase.call);
      break;
    case 'ready':
    case 'over':
      break;
  }
}
