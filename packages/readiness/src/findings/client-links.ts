/** The findings about the links on which clients reach the floating addresses and the guests. */
import { isGuestAgent } from '@holdfast/base';
import { newFinding } from '@holdfast/crm-status';
import type { Finding } from '@holdfast/ipc';
import {
  clientLinkState,
  type Cluster,
  type ClusterResource,
  linkedResources,
} from '@holdfast/status';
import { needsFailover } from '../services.ts';

export function clientLinkFindings(found: Cluster): readonly Finding[] {
  return linkedResources(found.resources)
    .filter(({ active }) => active.length > 0)
    .flatMap((address) => [...deadLinks(found, address), ...unfollowedLink(found, address)]);
}

function deadLinks({ nodes }: Cluster, address: ClusterResource): readonly Finding[] {
  const { xmlId: subject, active } = address;
  return nodes
    .filter((node) => clientLinkState(address, node) === 'down')
    .filter((node) => active.includes(node) || needsFailover(address))
    .map((node) => {
      const text = `${node.name} has no link for ${subject}`;
      const details = {
        subject,
        node: node.name,
        fix: `check the cable and the switch port of ${node.name}`,
      };
      return active.includes(node)
        ? newFinding('client-link-down', `${text}, so clients cannot reach it`, details)
        : newFinding('standby-link-down', text, details);
    });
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
