/** Fence agent that switches a Shelly or Tasmota smart plug over HTTP. */
import { defineFenceAgent, type Warning } from '@holdfast/agent';
import { expiryWarnings } from '@holdfast/device-http';
import { type Plug, withPlug } from './connect.ts';
import type { UnsafeSetting } from './firmware.ts';
import { PLUG_PARAMETERS, type PlugContext } from './parameters.ts';
import { measure, readPlug, readRelay, readState } from './relay.ts';

const CONSEQUENCES: Readonly<Record<UnsafeSetting['code'], string>> = {
  'power-on-default': 'may stay off after a power failure',
  meter: 'is not metered while it is off, which hides welded contacts',
  timer: 'is switched by a timer',
  locked: 'is locked, and cannot be switched off',
};

const warnings = new WeakMap<PlugContext, readonly Warning[]>();

export const agent = defineFenceAgent({
  name: 'fence-smartplug',
  version: '1.0.0',
  shortdesc: 'Fence agent for Shelly and Tasmota smart plugs',
  longdesc:
    'Switches a relay of a smart plug through its local HTTP API. Relays are numbered from 1, so a single plug needs pcmk_host_map=NODE:1. A node counts as off only if the relay stays off for discharge_time and its meter, if any, shows no load. The monitor warns about timers and about a relay that would stay off after a power failure.',
  parameters: PLUG_PARAMETERS,
  actions: {
    set: (context, relay, wanted) =>
      withPlug(context, async (plug) => {
        // This verifies the plug and the relay's number. For Tasmota, relay 0 would mean all relays.
        await readRelay(plug, relay);
        await plug.firmware.set(plug.client, Number(relay), wanted);
      }),
    status: (context, relay) => withPlug(context, (plug) => readState(plug, relay)),
    measure: (context, relay) =>
      withPlug(context, (plug) => measure(plug, relay), { retries: false }),
    list: (context) =>
      withPlug(context, async (plug) => {
        const { relays } = await readPlug(plug);
        return relays.map(({ number }) => ({ plug: String(number), name: '' }));
      }),
    monitor: (context) =>
      withPlug(context, async (plug) => {
        warnings.set(context, await checkSettings(plug));
      }),
    warnings: (context) => warnings.get(context) ?? [],
  },
});

/** Returns the warnings, or throws if no relay can be switched. */
async function checkSettings(plug: Plug): Promise<readonly Warning[]> {
  const { client, firmware, memory } = plug;
  const { relays } = await readPlug(plug);
  const unsafe = await firmware.findUnsafeSettings(client, relays);
  const describe = (code: string): string =>
    unsafe
      .filter((each) => each.code === code)
      .map((each) => `relay ${each.relay} ${CONSEQUENCES[each.code]}: ${each.fix}`)
      .join('; ');
  if (
    relays.every((relay) =>
      unsafe.some((each) => each.relay === relay.number && each.code === 'locked'),
    )
  )
    throw new Error(describe('locked'));
  return [
    ...[...new Set(unsafe.map(({ code }) => code))].map((code) => ({
      code,
      message: describe(code),
    })),
    ...expiryWarnings('plug', client.context.now(), memory.certificateValidUntilMs),
  ];
}
