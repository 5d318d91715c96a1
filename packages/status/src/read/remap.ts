/** Maps the recorded exit code and execution status to their effective values (A2.7.4). */
import { OCF, OCF_OPERATION_STATUS } from '@holdfast/base';
import type { HistoryEntry } from '@holdfast/cib';
import { forgetFailures, isProbeEntry, type HistoryReading } from './history-reading.ts';
import { bundleOf } from './meta-attributes.ts';

const DONE = OCF_OPERATION_STATUS.done;
const ERROR = OCF_OPERATION_STATUS.error;
const HARD_ERROR = OCF_OPERATION_STATUS['hard-error'];

/** Exit codes 190 and 191 are the degraded forms of 0 and 8. */
const DEGRADED: ReadonlyMap<number, number> = new Map([
  [OCF.degraded, OCF.ok],
  [OCF.promotedDegraded, OCF.promoted],
]);

/** Returns true if the operation succeeded but reported a degraded state. */
export function isDegraded({ rc }: HistoryEntry): boolean {
  return DEGRADED.has(rc);
}

type Remapped = {
  readonly status: number;
  readonly rc: number;
  /** Whether this is a hard error, which a retry on the same node cannot fix. */
  readonly isHard: boolean;
};

type Circumstances = { readonly isExpired: boolean; readonly masks: boolean };

export function remapResult(
  reading: HistoryReading,
  entry: HistoryEntry,
  { isExpired, masks }: Circumstances,
): Remapped {
  const wasFine = entry.opStatus === DONE && entry.rc === OCF.notRunning;
  const isQuiet = masks && bundleOf(reading.resource) === undefined && !wasFine;
  const rc = isQuiet ? OCF.notRunning : (DEGRADED.get(entry.rc) ?? entry.rc);
  const status = isQuiet ? DONE : entry.opStatus;
  const base = { rc, isHard: false };
  if (status === 10 || status === 11) return { ...base, status: HARD_ERROR };
  if (status !== DONE && status !== ERROR) return { ...base, status };
  const isExpected = entry.targetRc >= 0 && rc === entry.targetRc;
  return byCode(reading, entry, {
    rc,
    status: isExpected ? DONE : ERROR,
    isExpired,
    isExpected,
  });
}

type Found = {
  readonly rc: number;
  readonly status: number;
  readonly isExpired: boolean;
  readonly isExpected: boolean;
};

/** Handles the exit codes that indicate the resource's role. */
function byCode(reading: HistoryReading, entry: HistoryEntry, found: Found): Remapped {
  const { rc, status, isExpired, isExpected } = found;
  const { resource } = reading;
  const isLook = isProbeEntry(entry);
  const plain = { rc, status, isHard: false };
  switch (rc) {
    case OCF.ok:
      return isLook && entry.targetRc === OCF.notRunning ? { ...plain, status: DONE } : plain;
    case OCF.notRunning:
      if (!isLook && !isExpected && resource.isManaged) return plain;
      resource.role = 'Stopped';
      forgetFailures(reading);
      return { ...plain, status: DONE };
    case OCF.promoted:
      if (!isExpired || isExpected) resource.role = 'Promoted';
      return isLook && !isExpected ? { ...plain, status: DONE } : plain;
    case OCF.promotedFailed:
      if (!isExpired) resource.role = 'Promoted';
      return { ...plain, status: ERROR };
    default:
      return byError(entry, plain);
  }
}

/** Classifies an error exit code as soft, hard or fatal. */
function byError({ intervalMs }: HistoryEntry, plain: Remapped): Remapped {
  switch (plain.rc) {
    case OCF.notConfigured:
      return { ...plain, status: OCF_OPERATION_STATUS['fatal-error'] };
    case OCF.unimplemented:
      if (intervalMs > 0) return { ...plain, status: OCF_OPERATION_STATUS.unsupported };
      return { ...plain, status: HARD_ERROR, isHard: true };
    case OCF.badArgument:
    case OCF.noPrivilege:
    case OCF.notInstalled:
      return { ...plain, status: HARD_ERROR, isHard: true };
    default:
      return plain.status === DONE ? { ...plain, status: ERROR } : plain;
  }
}
