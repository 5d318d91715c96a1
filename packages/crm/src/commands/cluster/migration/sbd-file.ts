/** Finds SBD's configuration file on a Pacemaker host. */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  environmentFiles,
  errorMessage,
  fail,
  isMissingFileError,
  ok,
  type Result,
} from '@holdfast/base';
import { decodeText } from '@holdfast/base/encoding';
import { clusterOption, type Configuration } from '@holdfast/cib';
import { isSbdFenceDevice, readFencingConfig } from '@holdfast/fencing';
import { readWatchdogSettings, SOFTDOG } from '@holdfast/watchdog';
import { isSoftdog } from '@holdfast/watchdog-keeper';
import { enabledBootUnits } from '../../../host/boot-units.ts';

const PLACES = environmentFiles('sbd');

export type PacemakerSbdFile = { readonly path: string; readonly content: Uint8Array };

/**
 * Returns SBD's configuration file, or undefined if the cluster does not use SBD. The file alone does not indicate
 * use, because the sbd package always installs it.
 */
export async function readPacemakerSbdFile(
  root: string,
  configuration: Configuration,
): Promise<Result<PacemakerSbdFile | undefined, string>> {
  const reason = await whySbdIsInUse(root, configuration);
  if (reason === undefined) return ok(undefined);
  const paths = PLACES.map((place) => join(root, place));
  const found: { path: string; content: Buffer }[] = [];
  for (const path of paths) {
    try {
      found.push({ path, content: await readFile(path) });
    } catch (cause) {
      if (!isMissingFileError(cause)) return fail(`${path} cannot be read: ${errorMessage(cause)}`);
    }
  }
  const [first, second] = found;
  if (first === undefined)
    return fail(
      `this cluster uses SBD (${reason}), but neither ${paths.join(' nor ')} exists; copy the file from another node`,
    );
  return second === undefined || second.content.equals(first.content)
    ? ok(first)
    : fail(`${paths.join(' and ')} differ; move aside the one that sbd.service does not use`);
}

/** Returns an error if the file's watchdog is `softdog`, which needs the user's consent as in a new cluster. */
export function softdogObstacles(
  root: string,
  file: PacemakerSbdFile | undefined,
): readonly string[] {
  const read = file && readWatchdogSettings(decodeText(file.content), file.path);
  if (read?.ok !== true || read.value.device.kind !== 'device') return [];
  const path = join(root, read.value.device.path);
  return existsSync(path) && isSoftdog(path, join(root, 'sys/class/watchdog'))
    ? [SOFTDOG.risk]
    : [];
}

async function whySbdIsInUse(
  root: string,
  configuration: Configuration,
): Promise<string | undefined> {
  if (clusterOption(configuration, 'have-watchdog')) return 'have-watchdog is true';
  const device = readFencingConfig(configuration).devices.find(isSbdFenceDevice);
  if (device !== undefined && clusterOption(configuration, 'stonith-enabled'))
    return `fence device ${device.id}`;
  if (clusterOption(configuration, 'stonith-watchdog-timeout') !== 0)
    return 'stonith-watchdog-timeout is set';
  const units = await enabledBootUnits(root, ['sbd.service']);
  return units.length > 0 ? 'sbd.service is enabled' : undefined;
}
