/**
 * Chooses the addresses between which a recipe replicates.
 *
 * If replication uses the clients' cable, the loss of that cable also outdates the standby, so the service cannot move
 * to the node that clients can still reach. The default is therefore the link that is farthest from the clients.
 */
import {
  type Attachment,
  type ClientPlace,
  closestOverlap,
  farthestFromClients,
  ok,
  type Overlap,
  overlapOf,
  type Result,
} from '@holdfast/base';
import { clientAttachment, ownAttachment } from '@holdfast/base/attachments';
import { findReplicationAddresses } from '../address.ts';
import { type NodePair, onBothNodes } from '../../../change/nodes.ts';
import type { PlanningContext } from '../plan.ts';
import {
  findNetworkAddresses,
  listFloatingAddresses,
  NETWORK_OPTION,
  type NetworkAnswers,
} from './network.ts';
import { findCarrierDependency, type HostNetwork, inspectHostNetwork } from './host-network.ts';
import type { Given } from '../answers.ts';

export type Replication = {
  /** In the order of the nodes. */
  readonly addresses: readonly [string, string];
  /** The lines of the plan that name the link and the reason for it. */
  readonly notes: readonly string[];
  readonly warnings: readonly string[];
};

export type ReplicationContext = PlanningContext<
  NetworkAnswers & Given<{ address: readonly string[] }>
>;

export type Replicator = 'DRBD' | 'PostgreSQL';

type Site = {
  readonly nodes: NodePair;
  readonly hosts: readonly HostNetwork[];
  readonly clients: readonly (readonly Attachment[])[];
};

type Candidate = Pick<Replication, 'addresses'> & {
  /** Such as `eth1: 198.51.100.1 and 198.51.100.2`. */
  readonly text: string;
  readonly overlap: Overlap;
  /** The reasons why an address is unusable without a carrier. */
  readonly dependencies: readonly string[];
};

type Link = Candidate & { readonly number: number };

const REASONS: Readonly<Record<Overlap, string>> = {
  none: 'it shares no cable with the clients',
  port: "it is not the clients' interface, although it uses the same network port",
  interface: "it is not the clients' subnet, although it uses the same interface",
  subnet: 'no other link is usable, so it also carries the clients',
};

/** DRBD 8.4 stops connecting when its address disappears, and such a copy is not promoted. */
const DRBD_RISK =
  'on a direct cable, DRBD would then be unable to take over from a node that is off';

export async function chooseReplication(
  context: ReplicationContext,
  replicator: Replicator,
): Promise<Result<Replication, string>> {
  const { nodes, cib, answers } = context;
  const hosts = await onBothNodes(nodes, inspectHostNetwork);
  if (!hosts.ok) return hosts;
  const clients = hosts.value.map((host) => findClients(context, host));
  const site = { nodes, hosts: hosts.value, clients };
  const network = answers.replicationNetwork;
  if (network === undefined) return chooseLink(context, site, replicator);
  const addresses = await findNetworkAddresses(nodes, cib, network);
  if (!addresses.ok) return addresses;
  const given = await examine(site, addresses.value);
  return ok({
    addresses: addresses.value,
    notes: [`${replicator} replicates over ${given.text}, as --${NETWORK_OPTION} specifies.`],
    warnings: carrierWarnings(given, replicator),
  });
}

async function chooseLink(
  { links = [] }: ReplicationContext,
  site: Site,
  replicator: Replicator,
): Promise<Result<Replication, string>> {
  const candidates: Link[] = [];
  for (const { number, hosts } of links.filter(({ isUp }) => isUp)) {
    const addresses = await findReplicationAddresses(site.nodes, hosts);
    if (addresses.ok) candidates.push({ ...(await examine(site, addresses.value)), number });
  }
  const best = farthestFromClients(candidates);
  const usable = candidates.filter(
    ({ dependencies }) => replicator !== 'DRBD' || dependencies.length === 0,
  );
  const chosen = farthestFromClients(usable) ?? candidates[0];
  if (best === undefined || chosen === undefined) {
    const addresses = await findReplicationAddresses(site.nodes);
    const notes = [`${replicator} replicates over link 0, the cluster's first link.`];
    return addresses.ok ? ok({ addresses: addresses.value, notes, warnings: [] }) : addresses;
  }
  const reason = describeReason(site, chosen, { isOnly: links.length === 1, best });
  return ok({
    addresses: chosen.addresses,
    notes: [`${replicator} replicates over link ${chosen.number} (${chosen.text}): ${reason}.`],
    warnings: [...new Set([best, chosen])].flatMap((each) => carrierWarnings(each, replicator)),
  });
}

function describeReason(
  { clients }: Site,
  chosen: Link,
  { isOnly, best }: { readonly isOnly: boolean; readonly best: Link },
): string {
  if (isOnly) return "it is the cluster's only link";
  if (chosen !== best) return `link ${best.number} is unusable without a carrier`;
  return clients.flat().length === 0
    ? "it is the first link that is up, and the clients' network is not known"
    : REASONS[chosen.overlap];
}

function carrierWarnings({ dependencies }: Candidate, replicator: Replicator): readonly string[] {
  return replicator === 'DRBD' && dependencies.length > 0
    ? dependencies.map((each) => each.replace('; ', `, and ${DRBD_RISK}; `))
    : dependencies;
}

/** Without an address or a bridge of its own, a service is presumably reached like the others, or over the gateway. */
function findClients(
  { cib, answers: { address = [] }, clients = [] }: ReplicationContext,
  { interfaces, defaultNics }: HostNetwork,
): readonly Attachment[] {
  const attach = (places: readonly ClientPlace[]): readonly Attachment[] =>
    places.flatMap((place) => clientAttachment(interfaces, place) ?? []);
  const own = attach([...clients, ...address.map((ip) => ({ ip }))]);
  return own.length > 0
    ? own
    : attach([
        ...listFloatingAddresses(cib).map((ip) => ({ ip })),
        ...defaultNics.map((nic) => ({ nic })),
      ]);
}

async function examine(site: Site, addresses: Replication['addresses']): Promise<Candidate> {
  const ends = await Promise.all(
    site.nodes.map(async (node, index) => {
      const address = addresses[index] ?? '';
      const own = ownAttachment(site.hosts[index]?.interfaces ?? [], address);
      // The port test reports a missing address.
      if (own === undefined) return { overlap: 'subnet' } as const;
      const overlap = overlapOf(own, site.clients[index] ?? []);
      // The clients' cable leads to a switch, which supplies a carrier.
      const dependency =
        overlap === 'none' ? await findCarrierDependency(node, own.nic, address) : undefined;
      return { nic: own.nic, overlap, dependency };
    }),
  );
  const nics = [...new Set(ends.flatMap(({ nic }) => nic ?? []))].join('/');
  return {
    addresses,
    text: [nics, addresses.join(' and ')].filter((part) => part !== '').join(', '),
    overlap: closestOverlap(ends.map(({ overlap }) => overlap)),
    dependencies: ends.flatMap(({ dependency }) => dependency ?? []),
  };
}
