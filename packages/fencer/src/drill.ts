/**
 * Fencing drills. A drill queries the device or the target's power status as real fencing would, but does not switch
 * the power on or off. A drill tests the fencing path: agent, network, login and plug.
 */
import { instantAfter, milliseconds, type NodeName, redactSecrets } from '@holdfast/base';
import { currentFenceDevice, type FenceJob } from './job.ts';
import {
  type DeviceRunEnd,
  isFenceDeviceBusy,
  startDeviceRun,
  FENCE_DEVICE_TIMED_OUT,
} from './runs.ts';
import type { FencerDrill, StepContext } from './state.ts';
import {
  type FenceDevice,
  supportsFenceStatus,
  isSbdFenceDevice,
  isWatchdogFenceDevice,
  deviceKnowsTarget,
  fenceDeviceTimeoutMs,
} from '@holdfast/fencing';

/** Maximum number of pending drills. */
const DRILLS_MAX = 256;

export function beginDrill(
  turn: StepContext,
  what: { readonly id: string; readonly target: NodeName; readonly device: string },
): void {
  const drill: FencerDrill = { ...what, startedAt: turn.now, run: undefined };
  const device = find(turn, drill);
  const refusal =
    device === undefined
      ? `there is no fence device ${what.device}`
      : isWatchdogFenceDevice(device)
        ? 'a watchdog cannot be queried'
        : deviceKnowsTarget(device, what.target) === 'no'
          ? `it is not configured for ${what.target}`
          : turn.state.drills.length >= DRILLS_MAX
            ? 'too many drills are in progress'
            : undefined;
  if (refusal !== undefined) end(turn, drill, false, refusal);
  else turn.state.drills.push(drill);
}

function find(turn: StepContext, { device }: FencerDrill): FenceDevice | undefined {
  return turn.state.config.devices.find(({ id }) => id === device);
}

/** Starts the queued drills whose devices are free. */
export function runDrills(turn: StepContext): void {
  for (const drill of [...turn.state.drills]) {
    const device = find(turn, drill);
    if (device === undefined) {
      drop(turn, drill);
      end(turn, drill, false, 'it was removed from the configuration');
      continue;
    }
    if (drill.run !== undefined || isFenceDeviceBusy(turn.state, device)) continue;
    const action = supportsFenceStatus(device) ? 'status' : 'monitor';
    const killAt = instantAfter(turn.now, fenceDeviceTimeoutMs(device, action, turn.state.config));
    const call = startDeviceRun(turn, {
      device,
      step: 'status',
      action,
      target: drill.target,
      killAt,
      isDrill: true,
    });
    drill.run = { call, killAt };
  }
}

/** Handles the end of a device run. Returns true if the run belonged to a drill. */
export function onFencerDrillResult(turn: StepContext, ended: DeviceRunEnd): boolean {
  const drill = turn.state.drills.find(({ run }) => run?.call === ended.call);
  if (drill === undefined) return false;
  drop(turn, drill);
  const device = find(turn, drill);
  const output = redactSecrets(ended.output, device?.parameters ?? {});
  const words = output.trim().split('\n').at(-1) ?? '';
  if (ended.failure !== undefined) end(turn, drill, false, ended.failure);
  else end(turn, drill, ...verdictOf(device, ended.code, words));
  return true;
}

function verdictOf(
  device: FenceDevice | undefined,
  code: number,
  words: string,
): [isGood: boolean, words: string] {
  // The runner has sent a test message and is reporting the result.
  if (device !== undefined && isSbdFenceDevice(device) && words !== '') return [code === 0, words];
  const said = words === '' ? '' : ` (${words})`;
  if (code === 2) return [true, `status: off${said}`];
  if (code !== 0) return [false, `its status cannot be read: exit code ${code}${said}`];
  const isAsked = device === undefined || supportsFenceStatus(device);
  return [true, isAsked ? `status: on${said}` : `the device responds${said}`];
}

export function expireDrills(turn: StepContext): void {
  for (const drill of [...turn.state.drills]) {
    if (drill.run === undefined || drill.run.killAt > turn.now) continue;
    turn.effects.push({ kind: 'kill-device', call: drill.run.call });
    onFencerDrillResult(turn, {
      call: drill.run.call,
      code: 1,
      output: '',
      failure: FENCE_DEVICE_TIMED_OUT,
    });
  }
}

/**
 * Aborts the drills that are using a device needed for fencing. A drill can be repeated later, whereas losing a fence
 * race is irreversible.
 */
export function clearDrills(turn: StepContext, job: FenceJob): void {
  const device = currentFenceDevice(job);
  if (job.phase.kind !== 'ready' || device === undefined || !isFenceDeviceBusy(turn.state, device))
    return;
  for (const drill of [...turn.state.drills]) {
    if (drill.run === undefined || drill.device !== device.id) continue;
    turn.effects.push({ kind: 'kill-device', call: drill.run.call });
    drop(turn, drill);
    end(turn, drill, false, `the device was needed to fence ${job.target}`);
  }
}

function drop({ state }: StepContext, drill: FencerDrill): void {
  state.drills = state.drills.filter((each) => each !== drill);
}

function end(turn: StepContext, drill: FencerDrill, isGood: boolean, words: string): void {
  const { id, target, device, startedAt } = drill;
  const tookMs = milliseconds(turn.now - startedAt);
  turn.effects.push({ kind: 'drilled', id, target, device, isGood, words, tookMs });
}
