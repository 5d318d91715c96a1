/** The findings about single cables and switches whose failure stops a service or prevents its failover. */
import { type Cabling, findSeparateLink, findSharedCable } from '@holdfast/base';
import { newFinding } from '@holdfast/crm-status';
import type { Finding } from '@holdfast/ipc';

export function cablingFindings(cabling: Cabling): readonly Finding[] {
  return sharedCableFindings(cabling);
}

function sharedCableFindings(cabling: Cabling): readonly Finding[] {
  return cabling.replicas.flatMap((replica) => {
    const { resource: subject } = replica;
    const shared = findSharedCable(cabling, replica);
    if (shared === undefined) return [];
    const link = findSeparateLink(cabling, replica);
    const text = `${subject} replicates over the cable of its clients (${shared.nic}), so it cannot fail over if that cable is pulled`;
    const fix = `crm setup update ${subject} --replication-network ${link?.ends ?? 'CIDR (of a network without clients)'}`;
    return newFinding('replication-shares-cable', text, { subject, fix });
  });
}
