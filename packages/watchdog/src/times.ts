/**
 * Validates the timeouts of the ring, arbitrator, watchdog and disks. Each timeout must be long enough to cover the
 * preceding one; otherwise a running node could be declared dead. An unsafe combination is rejected with a message
 * that shows both values.
 */
import { formatDuration, type Milliseconds, milliseconds } from '@holdfast/base';

/** The known timeouts. Those that are not set are not checked. */
export type WatchdogTimes = {
  /** A node that must not continue is reset within this time. */
  readonly watchdogMs?: Milliseconds | undefined;
  /** A message on the disk counts as delivered after this time. */
  readonly msgwaitMs?: Milliseconds | undefined;
  /** `stonith-timeout`, or a device's own `pcmk_off_timeout`. */
  readonly fenceTimeoutMs?: Milliseconds | undefined;
  /** `stonith-watchdog-timeout`, after which a lost node is assumed to have been reset. */
  readonly watchdogWaitMs?: Milliseconds | undefined;
  /** `totem.token`. One side of a network split may detect it up to this much later than the other. */
  readonly tokenMs?: Milliseconds | undefined;
  /** `quorum.device.timeout`. A node may rely on an arbitrator's vote for this long after losing the connection. */
  readonly deviceTimeoutMs?: Milliseconds | undefined;
};

/**
 * Safety factor on the watchdog timeout. A node may read its slot just before the message is written and then run for
 * a full watchdog timeout. The two sides of a network split also do not detect it at the same time.
 */
export const WATCHDOG_FACTOR = 2;
/** Safety margin for starting the fence agent and writing the message to the disks. */
const FENCE_FACTOR = 1.2;

/** Returns one error message for each invalid pair of timeouts. The result is empty if all are consistent. */
export function impossibleTimes(times: WatchdogTimes): readonly string[] {
  const { watchdogMs, msgwaitMs, fenceTimeoutMs } = times;
  const dog = { name: WATCHDOG, ms: watchdogMs };
  const msgwait = { name: 'msgwait', ms: msgwaitMs };
  return [
    ...tooShort(msgwait, dog, WATCHDOG_FACTOR, true),
    ...tooShort({ name: 'stonith-timeout', ms: fenceTimeoutMs }, msgwait, FENCE_FACTOR, false),
    ...tooShortWait(times),
  ];
}

/** Returns how long the other nodes must wait, once they have quorum, to be certain that a lost node has been reset. */
export function leastWatchdogWaitMs(
  watchdogMs: Milliseconds,
  { tokenMs, deviceTimeoutMs }: Pick<WatchdogTimes, 'tokenMs' | 'deviceTimeoutMs'>,
): Milliseconds {
  const lateMs = Math.max(tokenMs ?? 0, deviceTimeoutMs ?? 0);
  return milliseconds(Math.max(WATCHDOG_FACTOR * watchdogMs, watchdogMs + lateMs));
}

function tooShortWait(times: WatchdogTimes): string[] {
  const { watchdogMs, watchdogWaitMs, tokenMs = 0, deviceTimeoutMs = 0 } = times;
  if (watchdogMs === undefined || watchdogWaitMs === undefined) return [];
  const leastMs = leastWatchdogWaitMs(watchdogMs, times);
  if (watchdogWaitMs >= leastMs) return [];
  const wait = { name: 'stonith-watchdog-timeout', ms: watchdogWaitMs };
  if (leastMs === WATCHDOG_FACTOR * watchdogMs)
    return tooShort(wait, { name: WATCHDOG, ms: watchdogMs }, WATCHDOG_FACTOR, true);
  const name = tokenMs > deviceTimeoutMs ? 'totem.token' : 'quorum.device.timeout';
  const late = formatDuration(milliseconds(leastMs - watchdogMs));
  const canShorten = watchdogWaitMs >= WATCHDOG_FACTOR * watchdogMs;
  const mostMs = watchdogWaitMs - watchdogMs;
  const both =
    Math.min(tokenMs, deviceTimeoutMs) > mostMs ? 'totem.token and quorum.device.timeout' : name;
  const other = canShorten ? `, or ${both} to at most ${mostMs}` : '';
  return [
    `${wait.name} is ${formatDuration(watchdogWaitMs)}, ${WATCHDOG} is ${formatDuration(watchdogMs)} and ${name} is ${late}: ${RISK}; set ${wait.name} to at least ${formatDuration(leastMs)} (-1 derives it from these timeouts)${other}`,
  ];
}

const WATCHDOG = 'the watchdog timeout';
const RISK = 'a node could be declared fenced while it is still running';

type Named = { readonly name: string; readonly ms: Milliseconds | undefined };

function tooShort(long: Named, short: Named, factor: number, mayEqual: boolean): string[] {
  if (long.ms === undefined || short.ms === undefined) return [];
  const least = milliseconds(Math.round(short.ms * factor));
  if (long.ms > least || (mayEqual && long.ms === least)) return [];
  const wanted = mayEqual
    ? `at least ${formatDuration(least)}`
    : `more than ${formatDuration(least)}`;
  return [
    `${long.name} is ${formatDuration(long.ms)} and ${short.name} is ${formatDuration(short.ms)}: ${RISK}; set ${long.name} to ${wanted}`,
  ];
}
