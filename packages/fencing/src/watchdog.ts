/**
 * When the time of a node's own watchdog proves that it is off, and whether the cluster's times go with
 * those of this host's watchdog and shared disks.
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

/** Those of corosync.conf. */
export type FencingRingTimes = Pick<WatchdogTimes, 'tokenMs' | 'deviceTimeoutMs'>;

/**
 * How long a lost node is given to be reset by its own watchdog, which ends it within `armedMs` once it
 * has lost its quorum; never less than the ring's times demand. Undefined: its silence proves nothing,
 * since nobody minds the quorum or the time is too short for the watchdog itself.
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
  /** Undefined: there are no disks. */
  readonly msgwaitMs: Milliseconds | undefined;
};

/**
 * A sentence for each set of times that would call a living node dead. `ring`: given where there is an
 * arbitrator; other clusters were never refused for their token, and wait longer by themselves.
 */
export function watchdogFencingTimeConflicts(
  { timeoutMs, msgwaitMs }: OwnTimes,
  configuration: Configuration,
  ring?: FencingRingTimes,
): readonly string[] {
  if (!clusterOption(configuration, 'stonith-enabled')) return [];
  const given = clusterOption(configuration, 'stonith-watchdog-timeout');
  const ownWait = impossibleTimes({
    // With disks nobody counts on the loss of quorum.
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
 * What an operator should know where time is to prove something that this node cannot promise: to be
 * ended within `promisedMs`.
 */
export function watchdogFencingWarnings(
  promisedMs: Milliseconds | undefined,
  configuration: Configuration,
): readonly string[] {
  const isCounted = clusterOption(configuration, 'stonith-watchdog-timeout') !== 0;
  return isCounted && promisedMs === undefined
    ? [
        'stonith-watchdog-timeout is set, but this node has no watchdog that resets it when it loses quorum, so it is never considered fenced by that timeout; set SBD_WATCHDOG_DEV in etc/holdfast/sbd',
      ]
    : [];
}
