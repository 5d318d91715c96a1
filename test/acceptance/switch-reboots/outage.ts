/** One outage of the switch, and the checks that follow it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import {
  DELAY_MS,
  PROTECTED,
  RELAY_MS,
  type Site,
  type SwitchFailure,
  UNPROTECTED,
  WAIT,
} from './site.ts';

/** Long enough for the pause after a device has returned, a whole new delay, and the relay. */
const WATCH_MS = 5000 + DELAY_MS + RELAY_MS;

export type Outage = {
  readonly failure: SwitchFailure;
  /** The end of the outage, relative to the end of a delay that started when the peer was lost. */
  readonly offsetMs: number;
};

/** Returns a description of the outcome. Rejects if a check fails. */
export async function runOutage(site: Site, { failure, offsetMs }: Outage): Promise<string> {
  const from = Date.now();
  site.setSwitch(failure, false);
  const lostAt = await eventuallyValue(
    `${UNPROTECTED} loses its peer`,
    () => site.loggedAt(UNPROTECTED, 'node-lost', from) ?? 0,
    (time) => time > 0,
    WAIT,
  );
  await sleep(Math.max(0, lostAt + DELAY_MS + offsetMs - Date.now()));
  site.setSwitch(failure, true);
  const seconds = ((Date.now() - from) / 1000).toFixed(1);
  await sleep(WATCH_MS);
  await checkPowerCuts(site, from);
  await site.waitUntilHealthy();
  const cuts = await checkPowerCuts(site, from);
  return `down for ${seconds} s; ${cuts === 0 ? 'no node' : UNPROTECTED} was rebooted`;
}

/** Returns the number of power cuts. Rejects unless there was at most one, of the unprotected node. */
async function checkPowerCuts(site: Site, sinceMs: number): Promise<number> {
  const off = new Set<string>();
  const cuts: string[] = [];
  for (const event of await site.powerEvents(sinceMs)) {
    if (event.kind !== 'machine') continue;
    if (event.power === 'on') {
      off.delete(event.machine);
      continue;
    }
    off.add(event.machine);
    cuts.push(event.machine);
    if (off.size > 1) throw new Error('both nodes were off');
  }
  if (cuts.includes(PROTECTED)) throw new Error(`the protected node ${PROTECTED} was switched off`);
  if (cuts.length > 1) throw new Error(`${UNPROTECTED} was switched off ${cuts.length} times`);
  return cuts.length;
}
