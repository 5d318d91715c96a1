/** Checks that the timeouts in corosync.conf, the members' watchdogs and the CIB are consistent. */
import { milliseconds } from '@holdfast/base';
import type { Configuration } from '@holdfast/cib';
import { confArbitratorTimes, type CorosyncConf } from '@holdfast/corosync-conf';
import { watchdogFencingTimeConflicts } from '@holdfast/fencing';
import type { NodeMachine } from '@holdfast/node';
import type { WatchdogGuard } from '../node/watchdog.ts';

type Parts = { readonly guard: WatchdogGuard | undefined; readonly node: NodeMachine };

/**
 * Returns one message per conflict. The check uses the longest watchdog timeout of any member, regardless of which
 * node receives the change.
 */
export function timeConflicts(
  { guard, node: { controller } }: Parts,
  configuration: Configuration,
  conf: CorosyncConf,
): readonly string[] {
  const promised = [...controller.config.names.values()].flatMap(
    (name) => controller.replica.watchdogs.get(name) ?? [],
  );
  const slowestMs = Math.max(0, ...promised);
  const slowest = { timeoutMs: milliseconds(slowestMs), msgwaitMs: undefined };
  const watchdogs = [
    ...(slowestMs > (guard?.promisedMs ?? 0) ? [slowest] : []),
    ...(guard === undefined ? [] : [guard]),
  ];
  const ring = confArbitratorTimes(conf);
  return watchdogs.flatMap((each) => watchdogFencingTimeConflicts(each, configuration, ring));
}
