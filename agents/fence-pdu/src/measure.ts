/** Reads an outlet's state, its meter and the PDU's uptime in a single request, for the cluster's frequent queries. */
import type { DeviceAnswer, PlugMeasurement } from '@holdfast/agent';
import { ok } from '@holdfast/base';
import { oidOf, type OutletPosition, outletStateOf, type PduFamily } from './families.ts';
import { getNumbers, isMissingObject, type SnmpTarget } from './snmp.ts';

const SYS_UPTIME = '1.3.6.1.2.1.1.3.0';
const TICK_MS = 10;

/** The time for which the family of a PDU and the number of a named outlet are reused. */
const CACHED_MS = 600_000;

export type LocatedOutlet = {
  readonly device: { readonly access: SnmpTarget; readonly family: PduFamily };
  readonly place: OutletPosition;
};

type CachedOutlet = LocatedOutlet & {
  readonly untilMs: number;
  /** The uptime and the meter, without those that an SNMPv1 device has turned out to lack. */
  readonly optionalOids: string[];
};

type Context = { readonly parameters: object; readonly monotonicNow: () => number };

const cache = new Map<string, CachedOutlet>();

export async function measureOutlet(
  { parameters, monotonicNow }: Context,
  plug: string,
  locate: () => Promise<DeviceAnswer<LocatedOutlet>>,
): Promise<DeviceAnswer<PlugMeasurement>> {
  for (const [key, { untilMs }] of cache) if (untilMs <= monotonicNow()) cache.delete(key);
  const key = JSON.stringify([parameters, plug]);
  let outlet = cache.get(key);
  if (outlet === undefined) {
    const located = await locate();
    if (!located.ok) return located;
    const { device, place } = located.value;
    const { meter } = device.family;
    const optionalOids = [SYS_UPTIME, ...(meter === undefined ? [] : [oidOf(meter, place)])];
    outlet = { device, place, optionalOids, untilMs: monotonicNow() + CACHED_MS };
  }
  const measured = await readOutlet(outlet, plug);
  if (measured.ok) cache.set(key, outlet);
  else cache.delete(key);
  return measured;
}

async function readOutlet(
  outlet: CachedOutlet,
  plug: string,
): Promise<DeviceAnswer<PlugMeasurement>> {
  const { device, place, optionalOids } = outlet;
  const read = await getNumbers(device.access, oidOf(device.family.state.oid, place), optionalOids);
  if (!read.ok)
    return isMissingObject(read.fault) && optionalOids.pop() !== undefined
      ? readOutlet(outlet, plug)
      : read;
  const state = outletStateOf(device.family, plug, read.value.integer);
  if (!state.ok) return state;
  const [ticks, watts] = read.value.others;
  return ok({
    state: state.value,
    watts,
    uptimeMs: ticks === undefined ? undefined : ticks * TICK_MS,
  });
}
