/** The invariants of the links. The links do not decide on membership, so the daemon does not run this check. */
import { InvariantError } from '@holdfast/base';
import type { LinkPeer, LinksState } from './state.ts';

/** Checks all invariants of the link state machine. */
export function checkLinksInvariants(state: LinksState): void {
  const { peers, settings } = state;
  for (const peer of peers.values()) {
    const hasAllLinks = settings.links.every(({ link }) => peer.paths.has(link));
    if (
      !settings.peers.includes(peer.id) ||
      !hasAllLinks ||
      peer.paths.size > settings.links.length
    )
      throw new InvariantError(
        `paths exist for exactly the configured peers and links: node ${peer.id} has links ${[...peer.paths.keys()].join(', ')}`,
      );
    checkPaths(state, peer);
  }
}

function checkPaths({ interfaces, dueAt }: LinksState, peer: LinkPeer): void {
  let upCount = 0;
  for (const { isUp, link } of peer.paths.values()) {
    if (!isUp) continue;
    upCount += 1;
    if (!interfaces.has(link))
      throw new InvariantError(
        `a link is up only if it has a local interface: link ${link} to node ${peer.id}`,
      );
    if (dueAt === undefined)
      throw new InvariantError(`a link that is up is monitored: link ${link} to node ${peer.id}`);
  }
  if (peer.isReachable !== upCount > 0)
    throw new InvariantError(
      `a peer is reachable exactly if one of its links is up: node ${peer.id} has ${upCount} links up`,
    );
}
