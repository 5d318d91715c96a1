/**
 * Determines when a node's own watchdog timeout confirms that it is off, and whether the cluster's timeouts are
 * consistent with this host's watchdog and shared disks.
 */
import { type Milliseconds, milliseconds } from '@holdfast/base';
import { clusterOption, type Configuration } from '@holdfast/cib';
import {
  impossibleTimes,
  leastWatchdogWaitMs,
  WATCHDOG_FACTOR,
  type WatchdogTimes,
} from '@holdfast/watchdog';
import { everyFenceDevice } from './configuration.ts';
import { fenceDeviceTimeoutMs } from './device.ts';
import { isSbdFenceDevice, fenceDeviceOffCommand } from './proof.ts';

/** The relevant timeouts from corosync.conf. */
export type FencingRingTimes = Pick<WatchdogTimes, 'tokenMs' | 'deviceTimeoutMs'>;

/**
 * Returns how long to wait for a lost node to be reset by its own watchdog, which fires within `armedMs` after the
 * node loses quorum. The result is never less than the ring's timeouts require. Returns undefined if waiting cannot
 * confirm that the node is off, either because quorum loss is ignored or because the configured time is too short for
 * the watchdog.
 */
export function watchdogFencingWaitMs(
  configuration: Configuration,
  armedMs: Milliseconds,
  ring: FencingRingTimes = {},
): Milliseconds | undefined {
  if (clusterOption(configuration, 'no-quorum-policy') === 'ignore') return undefined;
  const given = clusterOption(configuration, 'stonith-watchdog-timeout');
  const leastMs = leastWatchdogWaitMs(armedMs, ring);
  if (given === 'auto') return leastMs;
  return given >= WATCHDOG_FACTOR * armedMs ? milliseconds(Math.max(given, leastMs)) : undefined;
}

type OwnTimes = {
  readonly timeoutMs: Milliseconds;
  /** Undefined if there are no shared disks. */
  readonly msgwaitMs: Milliseconds | undefined;
};

/**
 * Returns a message for each combination of timeouts that could cause a running node to be declared dead. `ring` is
 * given only if there is an arbitrator. A cluster without an arbitrator has never been rejected because of its token
 * timeout; it automatically waits longer instead.
 */
export function watchdogFencingTimeConflicts(
  { timeoutMs, msgwaitMs }: OwnTimes,
  configuration: Configuration,
  ring?: FencingRingTimes,
): readonly string[] {
  if (!clusterOption(configuration, 'stonith-enabled')) return [];
  const given = clusterOption(configuration, 'stonith-watchdog-timeout');
  const ownWait = impossibleTimes({
    // With shared disks, fencing does not rely on the loss of quorum.
    ...(msgwaitMs === undefined ? ring : {}),
    watchdogMs: timeoutMs,
    watchdogWaitMs: given === 'auto' || given === 0 ? undefined : given,
  });
  const common = { timeoutMs: clusterOption(configuration, 'stonith-timeout') };
  const onDisk = everyFenceDevice(configuration)
    .filter(({ device }) => isSbdFenceDevice(device))
    .flatMap(({ device }) =>
      (['off', 'reboot'] as const).flatMap((wanted) => {
        const fenceTimeoutMs = fenceDeviceTimeoutMs(
          device,
          fenceDeviceOffCommand(device, wanted).action,
          common,
        );
        return impossibleTimes({ msgwaitMs, fenceTimeoutMs });
      }),
    );
  return [...new Set([...ownWait, ...onDisk])];
}

/**
 * Warns if the cluster relies on watchdog fencing but this node cannot guarantee that it will be reset (`promisedMs`
 * is undefined).
 */
export function watchdogFencingWarnings(
  promisedMs: Milliseconds | undefined,
  configuration: Configuration,
): readonly string[] {
  const isCounted = clusterOption(configuration, 'stonith-watchdog-timeout') !== 0;
  return isCounted && promisedMs === undefined
    ? [
        'stonith-watchdog-timeout is set, but this node has no watchdog to reset it when it loses quorum, so it will never be considered fenced by that timeout; set SBD_WATCHDOG_DEV in etc/holdfast/sbd',
      ]
    : [];
}
