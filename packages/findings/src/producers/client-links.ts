/** The findings about the links on which clients reach the floating addresses and the guests. */
import { isGuestAgent } from '@holdfast/base';
import type { Finding } from '@holdfast/ipc';
import {
  clientLinkState,
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  linkedResources,
  metaList,
  needsFailover,
  primitivesOf,
  separationOf,
  tiedResources,
} from '@holdfast/status';
import { newFinding } from '../finding.ts';

export function clientLinkFindings(found: Cluster): readonly Finding[] {
  return linkedResources(found.resources)
    .filter(({ active }) => active.length > 0)
    .flatMap((address) => [
      ...deadLinks(found, address),
      ...undecidedLink(found, address),
      ...unfollowedLink(found, address),
    ]);
}

function deadLinks({ nodes }: Cluster, address: ClusterResource): readonly Finding[] {
  const { xmlId: subject, active } = address;
  return nodes
    .filter((node) => clientLinkState(address, node) === 'down')
    .filter((node) => active.includes(node) || needsFailover(address))
    .map((node) => {
      const separation = separationOf(address, node);
      const { name } = node;
      const [reason, fix] =
        separation?.kind === 'cut-off'
          ? [
              ` (the gateway ${separation.gateway} responds to ${othersOf(nodes, node)}, but not to ${name})`,
              `check the VLAN and the uplink of the switch port of ${name}`,
            ]
          : ['', `check the cable and the switch port of ${name}`];
      const text = `${name} has no link for ${subject}${reason}`;
      const details = { subject, node: name, fix };
      return active.includes(node)
        ? newFinding('client-link-down', `${text}, so clients cannot reach it`, details)
        : newFinding('standby-link-down', text, details);
    });
}

function othersOf(nodes: readonly ClusterNode[], node: ClusterNode): string {
  const [only, ...more] = nodes.filter((each) => each !== node && each.isOnline);
  return only === undefined || more.length > 0 ? 'other nodes' : only.name;
}

/** A site that has accepted `service-unreachable` keeps its nodes apart on purpose. */
function undecidedLink(found: Cluster, address: ClusterResource): readonly Finding[] {
  const node = found.nodes.find(
    (each) => !address.active.includes(each) && separationOf(address, each)?.kind === 'no-gateway',
  );
  if (node === undefined || !needsFailover(address)) return [];
  const isIntended = tiedResources(found)(address)
    .flatMap(primitivesOf)
    .some(isMeantToBeUnreachable);
  return isIntended ? [] : [separationFinding(address, node, 'no gateway responds')];
}

export function isMeantToBeUnreachable(resource: ClusterResource): boolean {
  return metaList(resource, 'harmless-warnings').includes('service-unreachable');
}

/** One of two nodes has a broken link, but it may be either. A failover is therefore unsafe, and an outage is unproven. */
export function separationFinding(
  { xmlId: subject, active }: ClusterResource,
  { name: node }: ClusterNode,
  evidence: string,
): Finding {
  const owner = active.map(({ name }) => name).join(', ');
  return newFinding(
    'nodes-separated',
    `${node} cannot reach ${owner} on the network of ${subject}, and ${evidence}, so it is unknown which of them the clients can reach`,
    {
      subject,
      node,
      fix: `try ${subject} from a client, and check the VLANs of both nodes' switch ports`,
    },
  );
}

/** An explicit `follow-link=false` is the administrator's decision. */
function unfollowedLink({ nodes }: Cluster, address: ClusterResource): readonly Finding[] {
  const { xmlId: subject, meta } = address;
  if (meta.has('follow-link') || nodes.length < 2 || !needsFailover(address)) return [];
  const isWatched = nodes.some((node) => clientLinkState(address, node) !== undefined);
  if (isGuestAgent(address.agent) && !isWatched) return [];
  const fix = `crm resource meta ${subject} set follow-link true`;
  return [
    newFinding(
      'link-not-followed',
      `${subject} does not follow its link, so a pulled cable may not move it`,
      { subject, fix },
    ),
  ];
}
