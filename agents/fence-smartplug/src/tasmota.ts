/** Tasmota's web commands (https://tasmota.github.io/docs/Commands/). */
import type { PowerState } from '@holdfast/agent';
import { isRecord } from '@holdfast/base';
import { numberAt, textAt, valueAt } from '@holdfast/device-http';
import { bodyOf, LOGIN_DENIED, type PlugClient, request } from './client.ts';
import { type Firmware, type UnsafeSetting, unsafeSettings } from './firmware.ts';

/** Values of `PowerOnState`. */
const POWER_ON = { on: 1, last: 3, lockedOn: 4 } as const;
const STANDARD_TEXTS = { StateText1: 'OFF', StateText2: 'ON' };

export const TASMOTA: Firmware = {
  read: async (client) => {
    const status = await command(client, 'Status 0');
    const state = valueAt(status, 'StatusSTS');
    const powers = Object.entries(isRecord(state) ? state : {}).filter(([name]) =>
      /^POWER\d*$/.test(name),
    );
    const texts = await readStateTexts(
      client,
      powers.map(([, text]) => text),
    );
    const readings = [valueAt(status, 'StatusSNS', 'ENERGY', 'Power')].flat();
    const relays = powers.map(([name, text], index) => {
      // A power strip may have one meter for all its outlets, which says nothing about any one of them.
      const watts: unknown = readings.length === powers.length ? readings[index] : undefined;
      return {
        number: name === 'POWER' ? 1 : Number(name.slice('POWER'.length)),
        state: stateOf(text, texts),
        watts: typeof watts === 'number' ? watts : undefined,
      };
    });
    return {
      relays,
      mac: textAt(status, 'StatusNET', 'Mac'),
      uptimeSeconds: numberAt(state, 'UptimeSec'),
    };
  },
  set: async (client, relay, wanted) => {
    const response = await command(client, `Power${relay} ${wanted === 'on' ? 1 : 0}`);
    if (valueAt(response, 'Command') !== undefined)
      throw new Error('the plug rejected the command');
  },
  findUnsafeSettings: async (client, relays) => {
    const status = valueAt(await command(client, 'Status'), 'Status');
    const powerOn = numberAt(status, 'PowerOnState');
    const isSaved = numberAt(status, 'SaveState') !== 0 && numberAt(status, 'SaveData') !== 0;
    const returns = powerOn === POWER_ON.on || (powerOn === POWER_ON.last && isSaved);
    const found: UnsafeSetting[] = [];
    const meterOption = valueAt(await command(client, 'SetOption21'), 'SetOption21');
    const isMeterPaused =
      stateOf(meterOption, await readStateTexts(client, [meterOption])) === 'off';
    for (const { number: relay, watts } of relays) {
      const pulse = `PulseTime${relay}`;
      const pulseTime = numberAt(await command(client, pulse), pulse, 'Set') ?? 0;
      found.push(
        ...unsafeSettings(relay, [
          [powerOn === POWER_ON.lockedOn, 'locked', 'run PowerOnState 3'],
          // The last digit belongs to the first relay.
          [textAt(status, 'PowerLock')?.at(-relay) === '1', 'locked', `run PowerLock${relay} 0`],
          [!returns, 'power-on-default', 'run PowerOnState 3, SetOption0 1 and SaveData 1'],
          [watts !== undefined && isMeterPaused, 'meter', 'run SetOption21 1'],
          [pulseTime > 0, 'timer', `run ${pulse} 0`],
        ]),
      );
    }
    return found;
  },
};

/** Recognizes Tasmota without sending the password. */
export async function isTasmota(client: PlugClient): Promise<boolean> {
  const { json } = await request(client, '/cm?cmnd=Status');
  return asksForLogin(json) || valueAt(json, 'Status', 'PowerOnState') !== undefined;
}

async function command(client: PlugClient, cmnd: string): Promise<unknown> {
  const { password } = client.endpoint;
  const login =
    password === '' ? [] : Object.entries({ user: client.context.parameters.username, password });
  const query = [...login, ['cmnd', cmnd] as const].map(
    ([name, value]) => `${name}=${encodeURIComponent(value)}`,
  );
  const body = bodyOf(await request(client, `/cm?${query.join('&')}`));
  // Older versions send this with the status 200.
  if (asksForLogin(body)) throw new Error(LOGIN_DENIED);
  return body;
}

/** The text is translated in localized builds. */
function asksForLogin(json: unknown): boolean {
  return /=<.+>/.test(textAt(json, 'WARNING') ?? '');
}

/** The words for on and off can be changed. */
async function readStateTexts(client: PlugClient, seen: readonly unknown[]): Promise<unknown> {
  const isStandard = seen.every((text) => stateOf(text, STANDARD_TEXTS) !== undefined);
  return isStandard ? STANDARD_TEXTS : command(client, 'StateText');
}

function stateOf(text: unknown, texts: unknown): PowerState | undefined {
  if (text === textAt(texts, 'StateText2')) return 'on';
  return text === textAt(texts, 'StateText1') ? 'off' : undefined;
}
