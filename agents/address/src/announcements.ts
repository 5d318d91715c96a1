/** Announces the address when that is due, and records the result. */
import type { Warning } from '@holdfast/agent';
import type { HandoverContext as Context } from './handover.ts';
import { findInterface, type HostAddress, type HostNetwork } from './host-addresses.ts';
import { readLinkFile } from './link.ts';
import { announceAddress, type ConflictCheck } from './neighbours.ts';
import { type AddressRecord, storeRecord } from './record.ts';

export function inUse(ip: string, host: string): string {
  return `${ip} is in use by ${host}; remove it there, or choose another address`;
}

/**
 * Returns whether the address must be announced again. A link failure elsewhere in the network cannot be detected
 * here, so the announcement is also repeated periodically.
 */
export async function isAnnouncementDue(
  context: Context,
  { announceEveryMs }: { readonly announceEveryMs: number },
  record: AddressRecord | undefined,
): Promise<boolean> {
  if (record === undefined || record.warnings.length > 0 || record.isCheckDeferred === true)
    return true;
  if (record.linkChanges !== ((await readLinkFile(context, record.nic, 'carrier_changes')) ?? ''))
    return true;
  return announceEveryMs > 0 && context.monotonicNow() - record.announcedAtMs >= announceEveryMs;
}

/**
 * Announces the address and returns any warnings. Every monitor retries the announcement until there are no warnings.
 */
export async function announce(
  context: Context,
  network: HostNetwork,
  { ip, nic }: Pick<HostAddress, 'ip' | 'nic'>,
  check: ConflictCheck,
): Promise<readonly Warning[]> {
  const linkChanges = (await readLinkFile(context, nic, 'carrier_changes')) ?? '';
  const fault = await announceAddress(context, network, { ip, nic }, check);
  const warnings: Warning[] = [];
  if (check.kind === 'conflict')
    warnings.push({ code: 'address-conflict', message: inUse(ip, check.host) });
  if (check.kind === 'unknown')
    warnings.push({
      code: 'conflict-check-failed',
      harmless: true,
      message: `could not check whether another host has ${ip}: ${check.reason}`,
    });
  if (fault !== undefined)
    warnings.push({
      code: 'announcement-failed',
      message: `could not announce ${ip} on ${nic}, so clients may still be sending traffic to the previous node: ${fault}`,
    });
  await storeRecord(context, {
    ip,
    nic,
    nicIndex: findInterface(network, nic)?.index,
    announcedAtMs: context.monotonicNow(),
    linkChanges,
    warnings,
    isCheckDeferred: check.kind === 'deferred',
  });
  return warnings;
}
