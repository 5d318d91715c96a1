/**
 * Fencing drills. A drill queries the device or the target's power status as real fencing would, but does not switch
 * the power on or off. A drill tests the fencing path: agent, network, login and plug.
 */
import type { NodeName } from '@holdfast/base';
import {
  claimDevice,
  endDrill,
  findDevice,
  killBackgroundRun,
  startDeviceRun,
} from './device-use.ts';
import type { DeviceRunEnd } from './run-results.ts';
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
  const drill: FencerDrill = { ...what, kind: 'drill', startedAt: turn.now, run: undefined };
  const device = findDevice(turn.state, drill.device);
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
  if (refusal !== undefined) endDrill(turn, drill, false, refusal);
  else turn.state.drills.push(drill);
}

/** Starts the queued drills whose devices are free. */
export function runDrills(turn: StepContext): void {
  for (const drill of [...turn.state.drills]) {
    const device = findDevice(turn.state, drill.device);
    if (device === undefined) {
      killBackgroundRun(turn, drill);
      endDrill(turn, drill, false, 'it was removed from the configuration');
      continue;
    }
    if (drill.run !== undefined || !claimDevice(turn, device, drill)) continue;
    const action = supportsFenceStatus(device) && drill.isMonitor !== true ? 'status' : 'monitor';
    const timeoutMs = fenceDeviceTimeoutMs(device, action, turn.state.config);
    drill.run = startDeviceRun(turn, {
      device,
      action,
      target: drill.target,
      timeoutMs,
      isDrill: true,
    });
  }
}

export function onFencerDrillResult(
  turn: StepContext,
  drill: FencerDrill,
  ended: DeviceRunEnd,
): void {
  const device = findDevice(turn.state, drill.device);
  const words = ended.output.trim().split('\n').at(-1) ?? '';
  if (ended.failure !== undefined) endDrill(turn, drill, false, ended.failure);
  else if (drill.isMonitor === true)
    endDrill(turn, drill, ended.code === 0, ended.code === 0 ? 'the device responds' : words);
  else endDrill(turn, drill, ...verdictOf(device, ended.code, words));
}

function verdictOf(
  device: FenceDevice | undefined,
  code: number,
  words: string,
): [verdict: boolean | 'off', words: string] {
  // The runner has sent a test message and is reporting the result.
  if (device !== undefined && isSbdFenceDevice(device) && words !== '') return [code === 0, words];
  const said = words === '' ? '' : ` (${words})`;
  if (code === 2) return ['off', `status: off${said}`];
  if (code !== 0) return [false, `its status cannot be read: exit code ${code}${said}`];
  const isAsked = device === undefined || supportsFenceStatus(device);
  return [true, isAsked ? `status: on${said}` : `the device responds${said}`];
}
