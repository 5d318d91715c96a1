/** Reads a relay, and decides whether its node is off. These functions throw if that is unknown. */
import { checkDeviceIdentity, type PlugMeasurement, type PowerState } from '@holdfast/agent';
import type { Plug } from './connect.ts';
import type { PlugStatus } from './firmware.ts';
import type { PlugContext } from './parameters.ts';

/** The reading of an open relay can be slightly above zero. */
const NOISE_WATTS = 1;

export async function readPlug({ client, firmware }: Plug): Promise<PlugStatus> {
  const status = await firmware.read(client);
  const mismatch = await checkMac(client.context, status.mac);
  if (mismatch !== undefined) throw new Error(mismatch);
  if (status.relays.length === 0)
    throw new Error('the device reports no relay; check ip and firmware');
  return status;
}

/** With DHCP, another plug can get the address of this one. */
async function checkMac(context: PlugContext, seen = ''): Promise<string | undefined> {
  const { ip, ipport, mac } = context.parameters;
  const digitsOf = (text: string): string => text.toUpperCase().replaceAll(/[^\dA-F]/g, '');
  if (digitsOf(seen) === '') return mac && 'it does not report its MAC address; remove mac';
  return checkDeviceIdentity(context, digitsOf(seen), {
    address: `${ip}:${ipport ?? ''}`,
    noun: 'MAC address',
    parameter: 'mac',
    configured: mac && digitsOf(mac),
  });
}

export async function readRelay(plug: Plug, relay: string): Promise<PlugMeasurement> {
  const { relays, uptimeSeconds } = await readPlug(plug);
  const found = relays.find(({ number }) => String(number) === relay);
  if (found === undefined) {
    const numbers = relays.map(({ number }) => number).join(', ');
    throw new Error(`there is no relay ${relay}, only ${numbers}; use pcmk_host_map=NODE:NUMBER`);
  }
  const { state, watts } = found;
  if (state === undefined) throw new Error(`relay ${relay} is neither on nor off`);
  return {
    state,
    // A meter that is wired in reverse reports negative values.
    watts: watts === undefined ? undefined : Math.abs(watts),
    uptimeMs: uptimeSeconds === undefined ? undefined : uptimeSeconds * 1000,
  };
}

/** A plug reports the state that it has commanded. Only its meter can show that the contacts have not opened. */
export async function readState(plug: Plug, relay: string): Promise<PowerState> {
  const { state, watts = 0 } = await readRelay(plug, relay);
  if (state === 'off' && watts > NOISE_WATTS)
    throw new Error(
      `relay ${relay} reports off, but delivers ${watts} W; if this persists, its contacts are welded and the plug must be replaced`,
    );
  return state;
}

export async function measure(plug: Plug, relay: string): Promise<PlugMeasurement> {
  const measured = await readRelay(plug, relay);
  return (measured.watts ?? 0) > NOISE_WATTS ? { ...measured, state: 'on' } : measured;
}
