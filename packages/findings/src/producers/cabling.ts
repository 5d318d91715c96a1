/** The findings about single cables and switches whose failure stops a service or prevents its failover. */
import {
  type Cabling,
  findClientsBehindOneSwitch,
  findSeparateLink,
  findSharedCable,
  findSingleRingPath,
  listOf,
} from '@holdfast/base';
import type { ClusterStatus, Finding } from '@holdfast/ipc';
import { newFinding } from '../finding.ts';

export function cablingFindings(cabling: Cabling): readonly Finding[] {
  return [...sharedCableFindings(cabling), ...ringFindings(cabling), ...switchFindings(cabling)];
}

/** Returns the addresses of the ring if one network can take all of it down, and otherwise none. */
export function exposedRingAddresses({ ring, cabling }: ClusterStatus): readonly string[] {
  const hasOneLink = new Set(ring.links.map(({ link }) => link)).size <= 1;
  const isExposed = cabling === undefined || findSingleRingPath(cabling) !== undefined;
  return hasOneLink && isExposed ? ring.addresses : [];
}

function sharedCableFindings(cabling: Cabling): readonly Finding[] {
  return cabling.replicas.flatMap((replica) => {
    const { resource: subject } = replica;
    const shared = findSharedCable(cabling, replica);
    if (shared === undefined) return [];
    const link = findSeparateLink(cabling, replica);
    const text = `${subject} replicates over the cable of its clients (${shared.nic}), so it may be unable to fail over if that cable is pulled`;
    const fix = `crm setup update ${subject} --replication-network ${link?.ends ?? 'CIDR (of a network without clients)'}`;
    return newFinding('replication-shares-cable', text, { subject, fix });
  });
}

function ringFindings(cabling: Cabling): readonly Finding[] {
  const path = findSingleRingPath(cabling);
  if (path === undefined) return [];
  const { attachment, losesFencing, waiting } = path;
  const isOnly = cabling.links.length === 1;
  const state = isOnly
    ? `the ring's only link uses ${attachment.nic}, which is not a bond`
    : `all links of the ring use ${listOf(attachment.ports)}`;
  const writes = waiting.length === 0 ? '' : `, so synchronous writes to ${listOf(waiting)} wait`;
  const effect = losesFencing
    ? `if a cable fails, a node is fenced, and while the switch is down, no node can be fenced${writes}`
    : 'if that network fails, a node is fenced';
  const fix = isOnly
    ? 'connect the nodes directly, and add that link with crm corosync link add'
    : 'move one of them to another port';
  return [newFinding('single-link', `${state}: ${effect}`, { fix })];
}

function switchFindings(cabling: Cabling): readonly Finding[] {
  const clients = findClientsBehindOneSwitch(cabling);
  return [...new Set(clients.map(({ attachment }) => attachment.nic))].map((nic) => {
    const ids = clients.flatMap(({ resource, attachment }) =>
      attachment.nic === nic ? resource : [],
    );
    const text = `clients cannot reach ${listOf(ids)} on either node while the switch of ${nic} is down`;
    const fix = 'use a bond whose ports are on two switches';
    return newFinding('single-switch', text, { subject: nic, fix });
  });
}
