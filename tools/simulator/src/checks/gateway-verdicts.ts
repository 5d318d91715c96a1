/**
 * Checks each node's verdict that it is cut off from the clients. Unlike the checks of `client-links.ts`, these also
 * apply while other nodes are absent or have faults.
 */
import { CLIENT_LINK_PREFIX, linkedResources } from '@holdfast/status';
import type { Host, World } from '@holdfast/world';
import { REVIEW_GAP_MS, Stopwatch } from './stopwatch.ts';

/** Time for the next round of requests, and for a review. */
const ROUND_MS = 9000;
/** A node that has joined is avoided for 10 s, unless something responds to it. */
const UNVERIFIED_MS = 9000;

export function watchGatewayVerdicts(world: World): void {
  const network = world.clientNetwork;
  const stopwatch = new Stopwatch(world, REVIEW_GAP_MS);
  const cutOff = new Set<string>();
  const faultyAt = new Map<string, number>();
  world.on('links-reviewed', ({ node, reports }) => {
    const isCutOff = reports.some((each) => each.isCutOff);
    const isSound = network.gatewayResponse(node) !== 'none' && !network.has(node, 'wrong-vlan');
    if (!isSound) faultyAt.set(node, world.now());
    const isStale = isCutOff && isSound && !network.has(node, 'no-queries');
    if (stopwatch.heldMs(node, isStale) > ROUND_MS)
      world.report('stale-link', `${node} remains cut off, although the gateway responds to it`);
    if (isCutOff && !cutOff.has(node) && world.now() - (faultyAt.get(node) ?? 0) > ROUND_MS)
      world.report('false-cut-off', `${node} is cut off, although the gateway responds to it`);
    if (isCutOff) cutOff.add(node);
    else if (reports.length > 0) cutOff.delete(node);
  });
  watchNewcomers(world);
}

function isInWrongVlan({ clientNetwork }: World, { name }: Host): boolean {
  return (
    clientNetwork.has(name, 'wrong-vlan') &&
    !clientNetwork.has(name, 'no-carrier', 'no-address', 'no-queries')
  );
}

/** Reports `wrong-link` if a daemon that joins in the wrong VLAN offers to take a resource that runs elsewhere. */
function watchNewcomers(world: World): void {
  /** The time of each daemon's first review, or -Infinity once the rule no longer applies to that daemon. */
  const joinedAt = new Map<string, number>();
  const values = new Map<string, string | null>();
  world.on('daemon-started', ({ node }) => {
    joinedAt.delete(node);
    values.delete(node);
  });
  world.on('link-attribute', ({ node, name, value }) => {
    if (name.startsWith(CLIENT_LINK_PREFIX)) values.set(node, value);
  });
  world.on('links-reviewed', ({ node, situation: { cluster, self, reports } }) => {
    const applies =
      reports.length > 0 &&
      isInWrongVlan(world, world.host(node)) &&
      linkedResources(cluster.resources).every(
        ({ active }) => active.length > 0 && !active.includes(self),
      );
    const since = applies ? (joinedAt.get(node) ?? world.now()) : -Infinity;
    joinedAt.set(node, since);
    if (world.now() - since < UNVERIFIED_MS && values.get(node) === 'up')
      world.report('wrong-link', `${node} publishes up, although nothing has responded to it`);
  });
}
