/** The file format of the pending "on" commands. */
import type { PendingPowerOn, PowerOnRecord } from './state.ts';

export function pendingPowerOn(record: PowerOnRecord): PendingPowerOn {
  return {
    ...storedFields(record),
    kind: 'power-on',
    releasedAt: undefined,
    unsettledUntil: undefined,
    step: 'on',
    dueAt: undefined,
    run: undefined,
    failure: undefined,
    denials: 0,
  };
}

function storedFields(record: PowerOnRecord): PowerOnRecord {
  const { target, device, earlierManualOffs, isOnlySupply, isOnlyForMember } = record;
  return { target, device, earlierManualOffs, isOnlySupply, isOnlyForMember };
}

export function formatPowerOnRecords(records: readonly PowerOnRecord[]): string {
  return `${JSON.stringify({ version: 1, pending: records.map(storedFields) })}\n`;
}

/** Parses the stored records. A damaged record is ignored, so that it cannot switch on the wrong node. */
export function parsePowerOnRecords(text: string | undefined): PendingPowerOn[] {
  try {
    const { pending } = JSON.parse(text ?? '{}') as Readonly<Record<string, unknown>>;
    return Array.isArray(pending) ? pending.filter(isRecord).map(pendingPowerOn) : [];
  } catch {
    return [];
  }
}

function isRecord(value: unknown): value is PowerOnRecord {
  if (typeof value !== 'object' || value === null) return false;
  const fields = value as Readonly<Record<keyof PowerOnRecord, unknown>>;
  return (
    [fields.target, fields.device].every((each) => typeof each === 'string') &&
    [fields.isOnlySupply, fields.isOnlyForMember].every((each) => typeof each === 'boolean') &&
    Array.isArray(fields.earlierManualOffs)
  );
}
