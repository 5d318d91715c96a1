/**
 * Switches power and confirms the result. Success depends on the state that the device reports; accepting the command
 * is not enough.
 */
import { fail, ok, type OutletTimes, type Result } from '@holdfast/base';
import type { TimedAgentContext } from '../agent-context.ts';

export type PowerState = 'on' | 'off';

/** The state of a plug, with whatever else the device reports in the same response. */
export type PlugMeasurement = {
  readonly state: PowerState;
  /** The power that the plug delivers, if it is metered. */
  readonly watts?: number | undefined;
  /** The time since the device started. */
  readonly uptimeMs?: number | undefined;
};

/** A device's response, or an error if it could not or did not respond. An error must never be treated as "off". */
export type DeviceAnswer<Value> = Result<Value, string>;

export type PowerSwitch = OutletTimes & {
  readonly plugs: readonly string[];
  /** Returns the name of a plug for use in messages. */
  readonly nameOf: (plug: string) => string;
  readonly set: (plug: string, wanted: PowerState) => Promise<DeviceAnswer<void>>;
  readonly status: (plug: string) => Promise<DeviceAnswer<PowerState>>;
  readonly waitMs: number;
  readonly timeoutMs: number;
  readonly retryOn: number;
  readonly world: TimedAgentContext;
};

/**
 * The initial polling interval. It is short because most outlets switch immediately, and it increases with each poll.
 */
const POLL_FIRST_MS = 20;
const POLL_MAX_MS = 1000;

/**
 * Switches all outlets off and then confirms each one. A machine with two power supplies is off only when both
 * supplies are off and have drained. The outlets are then read again, because a timer may have switched one on.
 */
export async function provePowerOff(device: PowerSwitch): Promise<DeviceAnswer<void>> {
  const off = await prove(device, 'off');
  if (!off.ok || device.dischargeMs === 0) return off;
  await device.world.sleep(device.dischargeMs);
  if (device.world.signal.aborted) return fail('the action was canceled');
  for (const plug of device.plugs) {
    const state = await device.status(plug);
    if (state.ok && state.value === 'off') continue;
    const said = state.ok ? 'the device reports on' : state.fault;
    return fail(`${device.nameOf(plug)} was not confirmed off after discharge_time: ${said}`);
  }
  return off;
}

/** Completes a reboot after `provePowerOff`. */
export async function restorePower(device: PowerSwitch): Promise<DeviceAnswer<void>> {
  if (device.offMs > device.dischargeMs)
    await device.world.sleep(device.offMs - device.dischargeMs);
  return provePowerOn(device);
}

export async function provePowerOn(device: PowerSwitch): Promise<DeviceAnswer<void>> {
  let answer = await prove(device, 'on');
  for (let again = 0; again < device.retryOn && !answer.ok; again += 1) {
    answer = await prove(device, 'on');
  }
  return answer;
}

async function prove(device: PowerSwitch, wanted: PowerState): Promise<DeviceAnswer<void>> {
  for (const plug of device.plugs) {
    const told = await device.set(plug, wanted);
    if (!told.ok) return fail(`could not switch ${device.nameOf(plug)} ${wanted}: ${told.fault}`);
  }
  if (device.waitMs > 0) await device.world.sleep(device.waitMs);
  const until = device.world.monotonicNow() + device.timeoutMs;
  for (const plug of device.plugs) {
    const reached = await waitFor(device, plug, wanted, until);
    if (!reached.ok) return reached;
  }
  return ok(undefined);
}

async function waitFor(
  device: PowerSwitch,
  plug: string,
  wanted: PowerState,
  until: number,
): Promise<DeviceAnswer<void>> {
  let pauseMs = POLL_FIRST_MS;
  for (;;) {
    const state = await device.status(plug);
    if (state.ok && state.value === wanted) return ok(undefined);
    if (device.world.signal.aborted) return fail('the action was canceled');
    const said = state.ok ? `the device reports ${state.value}` : state.fault;
    if (device.world.monotonicNow() >= until) {
      return fail(
        `${device.nameOf(plug)} was not confirmed ${wanted} within ${device.timeoutMs} ms: ${said}`,
      );
    }
    await device.world.sleep(pauseMs);
    pauseMs = Math.min(POLL_MAX_MS, Math.ceil(pauseMs * 1.5));
  }
}
