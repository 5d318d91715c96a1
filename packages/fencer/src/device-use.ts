/** Starts fence agents, and shares a device's `pcmk_action_limit` between jobs and background tasks. */
import { assert, callId, instantAfter, milliseconds, type NodeName } from '@holdfast/base';
import {
  agentDischargeParameters,
  fenceAgentAction,
  fenceAgentDelayMs,
  type FenceDevice,
  fenceDeviceActionLimit,
  fenceDeviceParametersFor,
} from '@holdfast/fencing';
import { currentFenceDevice, type FenceJob } from './job.ts';
import { onPathChecked } from './path-checks.ts';
import type {
  BackgroundRun,
  BackgroundTask,
  DevicePath,
  FencerDrill,
  FencerState,
  StepContext,
} from './state.ts';

export function findDevice(
  { config }: Pick<FencerState, 'config'>,
  id: string,
): FenceDevice | undefined {
  return config.devices.find((device) => device.id === id);
}

export function backgroundTasks({ drills, paths, powerOns }: FencerState): BackgroundTask[] {
  return [...paths, ...powerOns, ...drills];
}

type RunRequest = {
  readonly device: FenceDevice;
  readonly action: string;
  readonly target: NodeName | undefined;
  readonly timeoutMs: number;
  readonly isDrill?: true;
};

export function startDeviceRun(turn: StepContext, request: RunRequest): BackgroundRun {
  const { device, action, target = turn.state.cluster.self } = request;
  assert(target !== undefined, 'a resource is probed only after the cluster has reported it');
  const timeoutMs = milliseconds(Math.round(request.timeoutMs));
  turn.state.lastCall += 1;
  const call = callId(turn.state.lastCall);
  const { plug, parameters } = fenceDeviceParametersFor(device, request.target);
  // The fencer waits for `delay` itself, because the agent would not check that the device responds meanwhile.
  const isPassed = ([name]: [string, string]): boolean =>
    name !== 'delay' || fenceAgentDelayMs(device) === 0;
  turn.effects.push({
    kind: 'run-device',
    call,
    run: {
      device: device.id,
      agent: device.agent,
      action: fenceAgentAction(device, action),
      target,
      plug: action === 'list' ? target : plug,
      parameters: {
        ...Object.fromEntries(Object.entries(parameters).filter(isPassed)),
        ...(action === 'off' && agentDischargeParameters(device)),
      },
      ...(request.isDrill && { isDrill: true }),
      timeoutMs,
    },
  });
  return { call, startedAt: turn.now, killAt: instantAfter(turn.now, timeoutMs) };
}

export function killBackgroundRun({ effects }: StepContext, task: BackgroundTask): void {
  if (task.run !== undefined) effects.push({ kind: 'kill-device', call: task.run.call });
  task.run = undefined;
}

/** Returns the job whose delay depends on the path's probes, if any. */
export function jobAwaiting({ jobs }: FencerState, path: DevicePath): FenceJob | undefined {
  const job = path.target === undefined ? undefined : jobs.get(path.target);
  if (job?.phase.kind !== 'delaying') return undefined;
  return job.phase.probed.some(({ id }) => id === path.device) ? job : undefined;
}

type DeviceUser = BackgroundTask | FenceJob;

/** Fencing comes first, because anything else can be repeated, whereas losing a fence race is irreversible. */
function priorityOf(state: FencerState, user: DeviceUser): number {
  if (!('kind' in user)) return 3;
  if (user.kind !== 'path') return 1;
  if (user.target === undefined) return 0;
  return jobAwaiting(state, user) === undefined ? 1 : 2;
}

/** Returns the tasks that must be interrupted before `user` can run an agent, or undefined if it has to wait. */
export function tasksToInterrupt(
  state: FencerState,
  device: FenceDevice,
  user: DeviceUser,
): readonly BackgroundTask[] | undefined {
  const tasks = backgroundTasks(state).filter(
    (task) => task.run !== undefined && task.device === device.id,
  );
  const jobs = [...state.jobs.values()].filter(
    (job) => job.phase.kind === 'running' && currentFenceDevice(job)?.id === device.id,
  );
  const excess = tasks.length + jobs.length + 1 - (fenceDeviceActionLimit(device) ?? Infinity);
  const lower = tasks.filter((task) => priorityOf(state, task) < priorityOf(state, user));
  return lower.length < excess ? undefined : lower.slice(0, Math.max(0, excess));
}

/** Frees the device for `user`. Returns false if it has to wait. */
export function claimDevice(turn: StepContext, device: FenceDevice, user: DeviceUser): boolean {
  const tasks = tasksToInterrupt(turn.state, device, user);
  for (const task of tasks ?? []) {
    killBackgroundRun(turn, task);
    if (task.kind === 'drill')
      endDrill(turn, task, false, `the device was needed to fence ${user.target ?? 'a node'}`);
  }
  return tasks !== undefined;
}

/** `verdict` is false for a failure, and `off` if the device has reported that status. */
export function endDrill(
  turn: StepContext,
  drill: FencerDrill,
  verdict: boolean | 'off',
  words: string,
): void {
  const { state, now, effects } = turn;
  state.drills = state.drills.filter((each) => each !== drill);
  const { id, target, device, startedAt } = drill;
  const tookMs = milliseconds(now - startedAt);
  const result = {
    kind: 'drilled',
    id,
    target,
    device,
    isGood: verdict !== false,
    isOff: verdict === 'off',
    words,
    tookMs,
  } as const;
  if (drill.check === undefined) effects.push(result);
  else onPathChecked(turn, drill.check, result);
}
