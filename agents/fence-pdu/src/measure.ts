/** Reads an outlet's state, its meter and the PDU's uptime in a single request, for the cluster's frequent queries. */
import type { DeviceAnswer, PlugMeasurement } from '@holdfast/agent';
import { ok } from '@holdfast/base';
import type { Pdu } from './detect.ts';
import { oidOf, type OutletPosition, outletStateOf } from './outlet-table.ts';
import { getNumbers, isMissingObject } from './snmp.ts';

const SYS_UPTIME = '1.3.6.1.2.1.1.3.0';
const TICK_MS = 10;
const SNMP_TRUE = 1;
const SENSOR_UNAVAILABLE = -1;

/** The time for which the family of a PDU and the number of a named outlet are reused. */
const CACHED_MS = 600_000;

export type LocatedOutlet = {
  readonly device: Pdu;
  readonly place: OutletPosition;
};

type CachedOutlet = LocatedOutlet & {
  readonly untilMs: number;
  /** The uptime, the meter, its sensor and the `switchable` flag, without those that an SNMPv1 device has turned out to lack. */
  readonly optionalOids: string[];
};

type Context = {
  readonly parameters: object;
  readonly monotonicNow: () => number;
  readonly signal: AbortSignal;
};

const cache = new Map<string, CachedOutlet>();

export async function measureOutlet(
  { parameters, monotonicNow, signal }: Context,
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
    const { meter, sensor, switchable } = device.family;
    const templates = [meter, sensor?.available, sensor?.state, switchable].filter(
      (each) => each !== undefined,
    );
    const optionalOids = [SYS_UPTIME, ...templates.map((each) => oidOf(each, place))];
    outlet = { device, place, optionalOids, untilMs: monotonicNow() + CACHED_MS };
  }
  const measured = await readOutlet(outlet, plug, signal);
  if (measured.ok) cache.set(key, outlet);
  else cache.delete(key);
  return measured;
}

async function readOutlet(
  outlet: CachedOutlet,
  plug: string,
  signal: AbortSignal,
): Promise<DeviceAnswer<PlugMeasurement>> {
  const { device, place, optionalOids } = outlet;
  // The cached signal belongs to an earlier query.
  const access = { ...device.access, signal };
  const read = await getNumbers(access, oidOf(device.family.state.oid, place), optionalOids);
  if (!read.ok)
    return isMissingObject(read.fault) && optionalOids.pop() !== undefined
      ? readOutlet(outlet, plug, signal)
      : read;
  const { meter, sensor, switchable } = device.family;
  const valueOf = (template: string | undefined): number | undefined =>
    template === undefined
      ? undefined
      : read.value.others[optionalOids.indexOf(oidOf(template, place))];
  const state = outletStateOf(device.family, plug, read.value.integer, valueOf(switchable));
  if (!state.ok) return state;
  const [ticks] = read.value.others;
  const isMetered =
    sensor === undefined ||
    (valueOf(sensor.available) === SNMP_TRUE && valueOf(sensor.state) !== SENSOR_UNAVAILABLE);
  return ok({
    state: state.value,
    watts: isMetered ? valueOf(meter) : undefined,
    uptimeMs: ticks === undefined ? undefined : ticks * TICK_MS,
  });
}
