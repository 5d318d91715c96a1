/** Parses operation intervals and looks up configured operations. */
import { type OpEntry, operationOptionValue, parseDurationLeniently } from '@holdfast/cib';

/** Returns the interval in milliseconds, or 0 if it is missing or invalid. */
export function parseIntervalMs(text: string): number {
  return parseDurationLeniently(text) ?? 0;
}

export function isOperationDisabled({ options }: OpEntry): boolean {
  return !operationOptionValue('enabled', options['enabled']);
}

/** Returns the configured operation with this name and interval (B1.4). */
export function findConfiguredOperation(
  operations: readonly OpEntry[],
  name: string,
  intervalMs: number,
  includeDisabled = true,
): OpEntry | undefined {
  const found = findExact(operations, name, intervalMs, includeDisabled);
  if (found !== undefined || (name !== 'migrate_to' && name !== 'migrate_from')) return found;
  return findExact(operations, 'migrate', 0, includeDisabled);
}

function findExact(
  operations: readonly OpEntry[],
  name: string,
  intervalMs: number,
  includeDisabled: boolean,
): OpEntry | undefined {
  for (const op of operations) {
    if (op.name !== name || parseIntervalMs(op.interval) !== intervalMs) continue;
    if (includeDisabled || !isOperationDisabled(op)) return op;
  }
  return undefined;
}
