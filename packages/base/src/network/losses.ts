/** The rule by which the findings and `crm analyze` judge the failure of one cable or switch. */
import {
  type Attachment,
  closestOverlap,
  farthestFromClients,
  type Overlap,
  overlapOf,
} from './cables.ts';

/** The connections that one failure interrupts. */
export type NetworkLoss = {
  /** No link connects the nodes. */
  readonly ring: boolean;
  /** No node can reach a fence device. */
  readonly fencing: boolean;
  /** False for a service that replicates nothing. */
  readonly replication: boolean;
  /** The nodes that the service's clients cannot reach. */
  readonly clients: 'none' | 'some' | 'all';
  /** Set if `follow-link` is off, so that only a lost ring moves the service. */
  readonly ignoresLink?: boolean;
};

export type LossEffect = 'writes-wait' | 'unreachable' | 'no-failover';

/**
 * Returns undefined if the service continues or moves.
 *
 * A primary writes without its standby only when the cluster has recorded the standby as outdated, or has fenced it.
 * The first needs the ring, and the second a fence device. An outdated standby is not promoted, so the service then
 * stays on its node even if the clients cannot reach it.
 */
export function lossEffect(loss: NetworkLoss): LossEffect | undefined {
  const isUnresolved = loss.ring && loss.fencing;
  if (isUnresolved && loss.replication) return 'writes-wait';
  if (loss.clients === 'all') return 'unreachable';
  const isPinned = loss.ring ? isUnresolved : loss.replication || loss.ignoresLink === true;
  return isPinned && loss.clients === 'some' ? 'no-failover' : undefined;
}

export type CabledLink = {
  readonly number: number;
  readonly attachment: Attachment;
  /** The addresses in the form `NODE=ADDRESS,NODE=ADDRESS`. */
  readonly ends: string;
};

/** A volume or a database. */
export type CabledReplica = {
  readonly resource: string;
  readonly attachment: Attachment;
  /** The floating addresses and guests that move with it. */
  readonly services: readonly string[];
};

/** The networks of one node of a pair. Its peer is assumed to be wired in the same way. */
export type Cabling = {
  readonly links: readonly CabledLink[];
  /** Empty if a fence device needs no network. */
  readonly fenceDevices: readonly Attachment[];
  readonly clients: readonly { readonly resource: string; readonly attachment: Attachment }[];
  readonly replicas: readonly CabledReplica[];
};

/** An `interface` fails alone if its VLAN is missing from the switch port, for example. */
type Cut = { readonly part: 'interface' | 'cable' | 'switch'; readonly at: Attachment };

/** Returns the clients' interface whose failure would prevent the failover, or undefined if there is none. */
export function findSharedCable(cabling: Cabling, replica: CabledReplica): Attachment | undefined {
  return clientsOf(cabling, replica).find((at) =>
    (['interface', 'cable'] as const).some(
      (part) => lossEffect(lossOf(cabling, { part, at }, replica)) === 'no-failover',
    ),
  );
}

/** Returns the link on which the replica would share no cable with its clients. */
export function findSeparateLink(cabling: Cabling, replica: CabledReplica): CabledLink | undefined {
  const clients = clientsOf(cabling, replica);
  return farthestFromClients(
    cabling.links
      .filter(({ attachment }) => !findSharedCable(cabling, { ...replica, attachment }))
      .map((link) => ({ ...link, overlap: overlapOf(link.attachment, clients) })),
  );
}

export type SingleRingPath = {
  readonly attachment: Attachment;
  /** Whether the fence devices are behind the same switch. */
  readonly losesFencing: boolean;
  /** The replicas whose writes wait while that switch is down. */
  readonly waiting: readonly string[];
};

/** Returns undefined if the ring survives the failure of any one cable or switch. */
export function findSingleRingPath(cabling: Cabling): SingleRingPath | undefined {
  const cut = cabling.links
    .map(({ attachment: at }): Cut => ({ part: 'switch', at }))
    .find((each) => lossOf(cabling, each).ring);
  return (
    cut && {
      attachment: cut.at,
      losesFencing: lossOf(cabling, cut).fencing,
      waiting: cabling.replicas
        .filter((replica) => lossEffect(lossOf(cabling, cut, replica)) === 'writes-wait')
        .map(({ resource }) => resource),
    }
  );
}

/** Returns the floating addresses and guests that the failure of one switch makes unreachable on both nodes. */
export function findClientsBehindOneSwitch(cabling: Cabling): Cabling['clients'] {
  return cabling.clients.filter(({ attachment: at }) => {
    const loss = lossOf(cabling, { part: 'switch', at }, undefined, [at]);
    return lossEffect(loss) === 'unreachable';
  });
}

function clientsOf({ clients }: Cabling, replica?: CabledReplica): readonly Attachment[] {
  return clients
    .filter(({ resource }) => replica?.services.includes(resource))
    .map(({ attachment }) => attachment);
}

/** The ports of a bond are assumed to be on different switches. */
function lossOf(
  cabling: Cabling,
  { part, at }: Cut,
  replica?: CabledReplica,
  clients = clientsOf(cabling, replica),
): NetworkLoss {
  const least: Overlap = part === 'interface' ? 'interface' : 'port';
  const isLost = (attachment: Attachment): boolean => {
    const overlap = overlapOf(attachment, [at]);
    return !at.isBonded && closestOverlap([overlap, least]) === overlap;
  };
  const { links, fenceDevices } = cabling;
  const reach = part === 'switch' ? 'all' : 'some';
  return {
    ring: links.every(({ attachment }) => isLost(attachment)),
    fencing: part === 'switch' && fenceDevices.length > 0 && fenceDevices.every(isLost),
    replication: replica !== undefined && isLost(replica.attachment),
    clients: clients.some(isLost) ? reach : 'none',
  };
}
