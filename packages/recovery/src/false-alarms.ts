/**
 * Keeps the address of an overloaded hot standby from alternating between the nodes.
 *
 * A broken instance keeps failing after its address has left, whereas an overloaded one recovers, because the load has
 * left with the address. Every node counts such moves, and lengthens the limit of its fast check.
 */
import {
  type CheckedService,
  type Cluster,
  type HotStandby,
  publishedFastCheck,
} from '@holdfast/status';
import { passIdOf } from './passes.ts';
import { SETTLED_MS } from './policy.ts';

type Instance = { readonly node: string; readonly start: string };

export type FalseAlarms = {
  count: number;
  /** The last false alarm, or the last attempt of this node that would not have passed the configured limit. */
  strainedAt: number;
  holder: Instance | undefined;
  /** The instance that the address has left, for as long as its check keeps failing. */
  suspect: Instance | undefined;
};

const FIRST_FACTOR = 4;

export function newFalseAlarms(): FalseAlarms {
  return { count: 0, strainedAt: -Infinity, holder: undefined, suspect: undefined };
}

/** Returns how long the check must keep failing. It is never longer than the ordinary check's `timeoutMs`. */
export function patienceMs({ count }: FalseAlarms, limitMs: number, timeoutMs: number): number {
  if (count === 0) return 0;
  return count === 1 ? Math.min(FIRST_FACTOR * limitMs, timeoutMs) : timeoutMs;
}

/** Returns true if there has been a new false alarm. */
export function followAlarms(
  alarms: FalseAlarms,
  {
    hot,
    service,
    cluster,
  }: { readonly hot: HotStandby; readonly service: CheckedService; readonly cluster: Cluster },
  now: number,
): boolean {
  if (now - alarms.strainedAt >= SETTLED_MS) alarms.count = 0;
  const holder = hot.addresses[0]?.active[0];
  if (holder !== undefined) {
    if (holder.name !== alarms.holder?.node) alarms.suspect = alarms.holder;
    alarms.holder = { node: holder.name, start: passIdOf(service, holder) };
  }
  // An instance that has been restarted has not recovered by itself.
  const suspect = cluster.nodes.find(
    (node) =>
      node.name === alarms.suspect?.node && passIdOf(service, node) === alarms.suspect.start,
  );
  const state = suspect && publishedFastCheck(hot, suspect);
  if (state !== 'failing') alarms.suspect = undefined;
  if (state !== 'returned') return false;
  alarms.count += 1;
  alarms.strainedAt = now;
  return true;
}
