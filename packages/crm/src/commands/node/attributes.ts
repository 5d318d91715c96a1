/** Queries the daemon for transient attribute values that are not visible in the CIB. */
import { callDaemonFromShell, type CrmShell } from '../../core/shell.ts';

/**
 * Returns a message if the daemon's value differs from the one in the CIB because the attribute is private or its
 * update is still being dampened. Otherwise returns undefined.
 */
export async function newerAttributeValue(
  shell: CrmShell,
  node: string,
  name: string,
  counted: string | undefined,
): Promise<string | undefined> {
  const read = await callDaemonFromShell(shell, 'attribute.query', { name });
  const record = read.ok ? read.value.attributes[0] : undefined;
  const value = record?.values[node];
  if (record === undefined || record.isUtilization || value === counted) return undefined;
  const what = value === undefined ? `${name} was removed` : `${name} is ${value}`;
  return record.isPrivate
    ? `${what}; the attribute is private and visible only to agents`
    : `${what}; the change takes effect once the attribute has been stable for ${record.delayMs / 1000} s`;
}
