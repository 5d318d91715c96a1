/**
 * Checks that the timeouts in a corosync.conf are consistent with this host's watchdog and the cluster's
 * configuration.
 */
import { join } from 'node:path';
import { WATCHDOG_CONF_PATH } from '@holdfast/bootstrap';
import { readConfiguration } from '@holdfast/cib';
import { confArbitratorTimes, type CorosyncConf } from '@holdfast/corosync-conf';
import { watchdogFencingTimeConflicts } from '@holdfast/fencing';
import { readWatchdogSettings } from '@holdfast/watchdog';
import { fetchCib } from '../core/cib/change.ts';
import { readSettingsFile } from '../core/settings-file.ts';
import type { CrmShell } from '../core/shell.ts';

/**
 * Returns one sentence per conflict. Returns an empty list if no daemon is running, because the daemon performs the
 * same check at startup.
 */
export async function corosyncConfTimeConflicts(
  shell: CrmShell,
  conf: CorosyncConf,
): Promise<readonly string[]> {
  const ring = confArbitratorTimes(conf);
  if (ring === undefined) return [];
  const path = join(shell.options.root, WATCHDOG_CONF_PATH);
  const text = await readSettingsFile(shell, path).catch(() => undefined);
  const settings = text === undefined ? undefined : readWatchdogSettings(text, path);
  const watchdog = settings?.ok === true ? settings.value : undefined;
  if (watchdog === undefined || watchdog.disks.length > 0) return [];
  const read = await fetchCib(shell);
  if (!read.ok) return [];
  const { configuration } = readConfiguration(read.value.cib);
  const own = { timeoutMs: watchdog.timeoutMs, msgwaitMs: undefined };
  return watchdogFencingTimeConflicts(own, configuration, ring);
}
