/**
 * Counts the daemon's crashes on one configuration, and decides at startup whether to enter safe mode. A crash is
 * recognized by the report that it leaves in the state directory, so a kill or a power failure does not count. A daemon
 * that aborts cannot write a report, so the systemd unit's `after-stop` script writes it.
 */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { md5, milliseconds } from '@holdfast/base';
import { installedVersion } from '@holdfast/base/installation';
import { replaceFile } from '@holdfast/base/replace-file';
import { cibConfigurationElement, formatXml, type XmlElement } from '@holdfast/cib';
import type { SafeModeStart } from '@holdfast/controller';

const FILE = 'crashes.json';
const REPORT = /^broken-\d+\.txt$/;

const CRASHES_MAX = 3;
/** The first length of safe mode. It doubles with every further crash. */
const RETRY_MS = 10 * 60_000;
const RETRY_MS_MAX = 60 * 60_000;
/** A daemon that runs for this long outside safe mode resets the count. */
const STABLE_MS = 10 * 60_000;

type CrashRecord = {
  /** The digest of the Holdfast version and the configuration. */
  readonly digest: string;
  readonly crashes: number;
  /** The reports that have been counted. The newest is last. */
  readonly reports: readonly string[];
};

/** Updates the record, and returns the settings for safe mode, or undefined if the daemon may start normally. */
export async function countCrashes(
  directory: string,
  root: XmlElement,
): Promise<SafeModeStart | undefined> {
  const present = (await readdir(directory)).filter((name) => REPORT.test(name)).sort();
  if (present.length === 0) return undefined;
  const before = await readRecord(directory);
  const counted = before?.reports.filter((name) => present.includes(name)) ?? [];
  const reports = [...new Set([...counted, ...present])];
  const digest = md5(`${installedVersion()} ${formatXml(cibConfigurationElement(root))}`);
  const earlier = before?.digest === digest ? before.crashes : 0;
  const crashes = earlier + (reports.length > counted.length ? 1 : 0);
  await writeRecord(directory, { digest, crashes, reports });
  const safeMode = safeModeAfter(crashes, join(directory, reports.at(-1) ?? ''));
  const reset = (): void => void writeRecord(directory, { digest, crashes: 0, reports });
  setTimeout(reset, (safeMode?.retryAfterMs ?? 0) + STABLE_MS).unref();
  return safeMode;
}

/** Every user may read the reason, so it only refers to the error, which may quote any part of the configuration. */
function safeModeAfter(crashes: number, report: string): SafeModeStart | undefined {
  if (crashes < CRASHES_MAX) return undefined;
  return {
    reason: `holdfastd crashed ${crashes} times on this configuration (see ${report})`,
    retryAfterMs: milliseconds(Math.min(RETRY_MS * 2 ** (crashes - CRASHES_MAX), RETRY_MS_MAX)),
  };
}

/** Returns undefined if the record is missing or damaged. */
async function readRecord(directory: string): Promise<CrashRecord | undefined> {
  try {
    const record = JSON.parse(await readFile(join(directory, FILE), 'utf8')) as CrashRecord;
    return Number.isInteger(record.crashes) && Array.isArray(record.reports) ? record : undefined;
  } catch {
    return undefined;
  }
}

/** Ignores errors, because other writes report a failing disk. */
async function writeRecord(directory: string, record: CrashRecord): Promise<void> {
  await replaceFile(join(directory, FILE), JSON.stringify(record), { mode: 0o600 }).catch(
    () => undefined,
  );
}
