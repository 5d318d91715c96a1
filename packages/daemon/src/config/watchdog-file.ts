/** Reads the file with the watchdog and shared disk settings, if it exists. */
import { existsSync, readFileSync } from 'node:fs';
import { ok, type Result } from '@holdfast/base';
import { decodeText } from '@holdfast/base/encoding';
import { readWatchdogSettings, type WatchdogSettings } from '@holdfast/watchdog';

export function readWatchdogFile(file: string): Result<WatchdogSettings | undefined, string> {
  if (!existsSync(file)) return ok(undefined);
  return readWatchdogSettings(decodeText(readFileSync(file)), file);
}
