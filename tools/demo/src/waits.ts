/** The waits of the steps. They share one limit, which ends a run that is stuck but not one that is slow. */
import { setTimeout as sleep } from 'node:timers/promises';
import * as polling from '@holdfast/playground';

export const WAIT_LIMIT_MS = 180_000;
const REST_FACTOR = 4;
const REST_MS_MAX = 200;

type Query<Value> = () => Value | Promise<Value>;

let onWait: ((activity: string) => void) | undefined;

/** Sets the function that receives a description of each wait when it starts. */
export function followWaits(listener: (activity: string) => void): void {
  onWait = listener;
}

export function announceWait(activity: string): void {
  onWait?.(activity);
}

/** Rests before a query in proportion to the duration of the last one, so that polling leaves the CPU to the nodes. */
function paced<Value>(query: Query<Value>): Query<Value> {
  let restMs = 0;
  return async () => {
    if (restMs >= 1) await sleep(restMs);
    const from = performance.now();
    const value = await query();
    restMs = Math.min(REST_MS_MAX, REST_FACTOR * (performance.now() - from));
    return value;
  };
}

export function waitForValue<Value>(what: string, query: Query<Value | undefined>): Promise<Value> {
  announceWait(`waiting until ${what}`);
  return polling.waitForValue(what, WAIT_LIMIT_MS, paced(query));
}

export async function waitForCondition(what: string, query: Query<boolean>): Promise<void> {
  await waitForValue(what, async () => (await query()) || undefined);
}

export function staysTrue(forMs: number, query: Query<boolean>): Promise<boolean> {
  announceWait('checking that nothing changes');
  return polling.staysTrue(forMs, paced(query));
}
