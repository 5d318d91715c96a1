/** Queries the daemon for transient attribute values that the CIB does not show. */
import { callDaemonFromShell, type CrmShell } from '../../core/shell.ts';

/**
 * Returns a message if the daemon has a value that differs from the CIB because it is private or still dampened, and
 * undefined otherwise.
 */
export async function newerAttributeValue(
  shell: CrmShell,
  node: string,
  name: string,
  counted: string | undefined,
): Promise<string | undefined> {
  const read = await callDaemonFromShell(shell, 'attribute.query', { name });
  // A 0.1.0 daemon does not support this query.
  const record = read.ok ? read.value.attributes[0] : undefined;
  const value = record?.values[node];
  if (record === undefined || record.isUtilization || value === counted) return undefined;
  const what = value === undefined ? `${name} was removed` : `${name} is ${value}`;
  return record.isPrivate
    ? `${what}; the attribute is private and visible only to agents`
    : `${what}; the change takes effect once the attribute has been stable for ${record.delayMs / 1000} s`;
}
