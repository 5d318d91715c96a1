/** Reads the file with the watchdog and shared disk settings, if it exists. */
import { existsSync, readFileSync } from 'node:fs';
import { decodeTextFile, ok, type Result } from '@holdfast/base';
import { readWatchdogSettings, type WatchdogSettings } from '@holdfast/watchdog';

export function readWatchdogFile(file: string): Result<WatchdogSettings | undefined, string> {
  if (!existsSync(file)) return ok(undefined);
  const bytes = readFileSync(file);
  const text = decodeTextFile(bytes);
  // A file that contains a character from a legacy encoding must keep working.
  return readWatchdogSettings(text.ok ? text.value : bytes.toString('utf8'), file);
}
