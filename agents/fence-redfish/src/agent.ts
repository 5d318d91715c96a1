/** Fence agent that controls a BMC over Redfish (DMTF DSP0266). */
import {
  type DeviceAnswer,
  defineFenceAgent,
  type FenceAgent,
  type PlugMeasurement,
  type PowerState,
} from '@holdfast/agent';
import { fail, ok } from '@holdfast/base';
import { expiryWarnings, httpTransport } from '@holdfast/device-http';
import { RedfishClient } from './client.ts';
import { type BmcMemory, recallBmc } from './memory.ts';
import { REDFISH_PARAMETERS, type RedfishContext } from './parameters.ts';
import { NO_RESET_ACTION, switchPower } from './reset.ts';
import { readSettings } from './settings.ts';
import { findSystem, powerOf, readSystem, type SystemHandle } from './system.ts';

export const agent = defineRedfishAgent(httpTransport);

export function defineRedfishAgent(makeTransport: typeof httpTransport): FenceAgent {
  const memories = new Map<string, BmcMemory>();
  const expiries = new WeakMap<RedfishContext, number>();
  const connect = async (
    context: RedfishContext,
    isPeriodic: boolean,
  ): Promise<DeviceAnswer<SystemHandle>> => {
    const settings = await readSettings(context);
    if (!settings.ok) return settings;
    const memory = recallBmc(memories, context, settings.value);
    const transport = makeTransport(settings.value, context.signal, (validUntilMs) =>
      expiries.set(context, validUntilMs),
    );
    const client = new RedfishClient(context, settings.value, transport, { memory, isPeriodic });
    if (isPeriodic && memory.link !== undefined) return ok({ client, link: memory.link });
    return withAddress(context, await findSystem(client));
  };
  // All steps of one action share a context, so the password is read and the system is located once per action.
  const systems = new WeakMap<RedfishContext, DeviceAnswer<SystemHandle>>();
  const withSystem = async <Value>(
    context: RedfishContext,
    work: (handle: SystemHandle) => Promise<DeviceAnswer<Value>>,
    isPeriodic = false,
  ): Promise<DeviceAnswer<Value>> => {
    const handle = systems.get(context) ?? (await connect(context, isPeriodic));
    systems.set(context, handle);
    if (!handle.ok) return handle;
    return withAddress(context, await work(handle.value));
  };
  return defineFenceAgent({
    name: 'fence-redfish',
    version: '1.0.0',
    shortdesc: 'Fence agent for BMCs over Redfish',
    longdesc:
      "Controls a machine's power through its BMC (iDRAC, iLO, XClarity, OpenBMC or any other that supports Redfish). The machine counts as off only if the BMC reports the power state Off after the command. The BMC's certificate is verified before the password is sent, so set ssl_fingerprint or ssl_ca_file. A BMC stops responding when its machine loses power, and a missing response is never treated as off, so you need a second fencing level: a PDU, or the watchdog with an arbitrator. Each device controls one machine, so set pcmk_host_list.",
    parameters: REDFISH_PARAMETERS,
    isSingle: true,
    actions: {
      set: (context, _plug, wanted) => withSystem(context, (handle) => switchPower(handle, wanted)),
      status: (context) => withSystem(context, status),
      measure: (context) => withSystem(context, measure, true),
      monitor: (context) => withSystem(context, monitor),
      warnings: (context) => expiryWarnings('BMC', context.now(), expiries.get(context)),
    },
  });
}

async function measure(handle: SystemHandle): Promise<DeviceAnswer<PlugMeasurement>> {
  const state = await status(handle);
  // The path can change with the firmware, so it is discovered again after a failure.
  handle.client.memory.link = state.ok ? handle.link : undefined;
  return state.ok ? ok({ state: state.value }) : state;
}

async function status(handle: SystemHandle): Promise<DeviceAnswer<PowerState>> {
  const system = await readSystem(handle);
  return system.ok ? powerOf(handle.client, system.value) : system;
}

/** Checks as much as is possible without switching. Some BMCs list ForceOff only while the system is on. */
async function monitor(handle: SystemHandle): Promise<DeviceAnswer<void>> {
  const system = await readSystem(handle);
  if (!system.ok) return system;
  const { state, resetTarget, resetTypes } = system.value;
  if (resetTarget === undefined) return fail(NO_RESET_ACTION);
  if (state === 'On' && resetTypes?.includes('ForceOff') === false)
    return fail(
      'the system does not offer the reset type ForceOff, so it cannot be fenced; update the firmware or use another device',
    );
  return ok(undefined);
}

/** Adds the BMC's address to an error. */
function withAddress<Value>(
  { parameters }: RedfishContext,
  result: DeviceAnswer<Value>,
): DeviceAnswer<Value> {
  return result.ok
    ? result
    : fail(`BMC ${parameters.ip} port ${parameters.ipport}: ${result.fault}`);
}
