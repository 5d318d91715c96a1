/**
 * The times of ring, arbitrator, watchdogs and disks depend on each other: each waits for the one before it. Where one is too
 * short, a running node is taken for dead. Such a set is refused, with both values.
 */
import { formatDuration, type Milliseconds, milliseconds } from '@holdfast/base';

/** Whatever is known of them; what is not set is not checked. */
export type WatchdogTimes = {
  /** A node that may not go on is reset within this time. */
  readonly watchdogMs?: Milliseconds | undefined;
  /** A message on the disk counts as delivered after this time. */
  readonly msgwaitMs?: Milliseconds | undefined;
  /** `stonith-timeout`, or a device's own `pcmk_off_timeout`. */
  readonly fenceTimeoutMs?: Milliseconds | undefined;
  /** `stonith-watchdog-timeout`: after it a lost node counts as reset. */
  readonly watchdogWaitMs?: Milliseconds | undefined;
  /** `totem.token`: one side of a cut may notice it so much later than the other one. */
  readonly tokenMs?: Milliseconds | undefined;
  /** `quorum.device.timeout`: so long a node may count on an arbitrator that has dropped its connection. */
  readonly deviceTimeoutMs?: Milliseconds | undefined;
};

/**
 * A node may read its slot just before the message is written, and then has its watchdog's time; the
 * two sides of a cut do not notice it at the same moment either.
 */
export const WATCHDOG_FACTOR = 2;
/** Room for starting the agent and writing the message. */
const FENCE_FACTOR = 1.2;

/** One sentence for each pair that cannot be; none: the chain holds. */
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

/** From when the others have their quorum until a lost node has certainly been reset. */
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
