/** Determines which link's network carries the clients and the replication of each service. */
import {
  type Attachment,
  type Cabling,
  epochMs,
  farthestFromClients,
  listOf,
  overlapOf,
  readPostgresAddresses,
} from '@holdfast/base';
import { probableSubnetOf } from '@holdfast/base/addresses';
import { readCibElement, type XmlElement } from '@holdfast/cib';
import type { CorosyncConf } from '@holdfast/corosync-conf';
import {
  addressParameters,
  followsLink,
  linkedResources,
  readClusterStatus,
  type ReplicatedResource,
  replicatedResources,
} from '@holdfast/status';
import type { LayoutDraft } from './draft.ts';

export type Traffic = {
  /** The floating addresses and the guests. A guest has an empty `ip`. */
  readonly clients: readonly {
    readonly id: string;
    readonly ip: string;
    readonly followsLink: boolean;
  }[];
  readonly replicas: readonly Pick<
    ReplicatedResource,
    'id' | 'volume' | 'parameters' | 'services'
  >[];
  /** Known only for a running pair. */
  readonly cabling: Cabling | undefined;
};

export function readTraffic(cib: XmlElement, cabling: Cabling | undefined): Traffic {
  const cluster = readClusterStatus(readCibElement(cib).cib, epochMs(0));
  const clients = linkedResources(cluster.resources).map((each) => ({
    id: each.xmlId,
    ip: addressParameters(cluster, each).ip,
    followsLink: followsLink(each),
  }));
  return { clients, replicas: replicatedResources(cluster), cabling };
}

/** Assigns the resources that the wiring file does not mention. */
export function deriveTraffic(draft: LayoutDraft, conf: CorosyncConf, traffic: Traffic): void {
  const { cabling } = traffic;
  const [derived, unknown]: [string[], string[]] = [[], []];
  const assign = (id: string, number: number | undefined): void => {
    if (draft.links.some(({ carries }) => carries.includes(id))) return;
    (number === undefined ? unknown : derived).push(id);
    draft.links = draft.links.map((link) =>
      link.number === number ? { ...link, carries: [...link.carries, id] } : link,
    );
  };
  for (const { id, ip } of traffic.clients)
    assign(id, cabling ? observedLink(draft, cabling, id) : linkInSubnet(conf, ip));
  for (const replica of traffic.replicas)
    assign(
      replica.id,
      cabling ? observedLink(draft, cabling, replica.id) : plannedLink(draft, conf, replica),
    );
  for (const { number, carries } of draft.links) {
    const ids = carries.filter((id) => derived.includes(id));
    if (ids.length > 0)
      draft.assumptions.push(`The network of link ${number} carries ${listOf(ids)}.`);
  }
  if (unknown.length > 0)
    draft.assumptions.push(`No row interrupts the network of ${listOf(unknown)}.`);
}

function observedLink(draft: LayoutDraft, cabling: Cabling, id: string): number | undefined {
  const attachments = [...cabling.clients, ...cabling.replicas].flatMap(
    ({ resource, attachment }): readonly Attachment[] => (resource === id ? [attachment] : []),
  );
  const found = cabling.links.find(({ attachment }) =>
    ['interface', 'subnet'].includes(overlapOf(attachment, attachments)),
  );
  // A link without a switch is modeled as one cable, which a bond is not.
  const isOneCable = draft.links.find(({ number }) => number === found?.number)?.via.length === 0;
  return found?.attachment.isBonded === true && isOneCable ? undefined : found?.number;
}

/** The addresses of a volume are not in the CIB, so it is assumed to use the link that a recipe would choose. */
function plannedLink(
  { links }: LayoutDraft,
  conf: CorosyncConf,
  { volume, parameters, services }: Traffic['replicas'][number],
): number | undefined {
  if (volume === undefined) {
    const [address] = readPostgresAddresses(parameters.get('addresses') ?? '').values();
    return address === undefined ? 0 : linkInSubnet(conf, address);
  }
  return farthestFromClients(
    links.map(({ number, carries }) => ({
      number,
      overlap: carries.some((id) => services.includes(id))
        ? ('subnet' as const)
        : ('none' as const),
    })),
  )?.number;
}

function linkInSubnet({ nodes: [node] }: CorosyncConf, ip: string): number | undefined {
  const prefixOf = (address: string): string => probableSubnetOf(address) ?? address;
  const index = node?.addresses.findIndex((each) => prefixOf(each) === prefixOf(ip)) ?? -1;
  return index < 0 ? undefined : index;
}
