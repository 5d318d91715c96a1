/** The `status` action of a fence agent. */
import { ok } from '@holdfast/base';
import type { DeviceAnswer, PlugMeasurement } from './power.ts';

type PowerStatus = { readonly isOn: boolean; readonly output: string };

/** Reports off only if every outlet is off, because one of two power supplies is enough to keep a machine running. */
export async function readPowerStatus(
  plugs: readonly string[],
  measure: (plug: string) => Promise<DeviceAnswer<PlugMeasurement>>,
): Promise<DeviceAnswer<PowerStatus>> {
  const measured: PlugMeasurement[] = [];
  for (const plug of plugs) {
    const result = await measure(plug);
    if (!result.ok) return result;
    measured.push(result.value);
  }
  const isOn = measured.some(({ state }) => state === 'on');
  const lines = [`Status: ${isOn ? 'ON' : 'OFF'}`];
  const watts = measured.flatMap((each) => each.watts ?? []);
  const uptimes = measured.flatMap(({ uptimeMs }) => uptimeMs ?? []);
  if (watts.length === plugs.length) lines.push(`Watts: ${watts.map(Math.ceil).join()}`);
  if (uptimes.length === plugs.length) lines.push(`Uptime: ${Math.floor(Math.min(...uptimes))} ms`);
  return ok({ isOn, output: lines.join('\n') });
}
