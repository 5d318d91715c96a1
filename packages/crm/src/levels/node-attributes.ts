/** Transient attributes as the daemon knows them, beyond what the CIB shows. */
import { callDaemonFromShell, type CrmShell } from '../shell/shell.ts';

/** A value that the cluster does not go by, or not yet; a sentence on it. */
export async function newerAttributeValue(
  shell: CrmShell,
  node: string,
  name: string,
  counted: string | undefined,
): Promise<string | undefined> {
  const read = await callDaemonFromShell(shell, 'attribute.query', { name });
  // A daemon of 0.1.0 has none.
  const record = read.ok ? read.value.attributes[0] : undefined;
  const value = record?.values[node];
  if (record === undefined || record.isUtilization || value === counted) return undefined;
  const what = value === undefined ? `${name} was removed` : `${name} is ${value}`;
  return record.isPrivate
    ? `${what}; the attribute is private and visible only to agents`
    : `${what}; the change takes effect once the attribute has been stable for ${record.delayMs / 1000} s`;
}
