/**
 * Finds conditions that block a resource or node but that the scheduler cannot explain because they are not in the
 * CIB.
 */
import { borrowerOf } from '@holdfast/crm-status';
import {
  type Answer,
  type ClusterFacts,
  explainAbsentNode,
  explainDiskTrouble,
  explainDownLink,
  explainNoQuorum,
  explainOpenFence,
  explainStop,
  findFailedStops,
  isStopOf,
  nodesToFence,
} from '@holdfast/crm-status/explain';
import { type ClusterNode, everyResourcePart, topAncestorOf } from '@holdfast/status';

/**
 * Returns the blocking condition, or undefined if the scheduler's explanation is complete. A resource takes
 * precedence over a node of the same name.
 */
export function findLiveObstacle(facts: ClusterFacts, subject: string): Answer | undefined {
  const { resources, nodes } = facts.found;
  const part = everyResourcePart(resources).find(
    ({ id, xmlId }) => id === subject || xmlId === subject,
  );
  if (part !== undefined) return resourceObstacle(facts, topAncestorOf(part).id);
  const node = nodes.find(({ name }) => name === subject);
  return node && nodeObstacle(facts, node);
}

function resourceObstacle(facts: ClusterFacts, id: string): Answer | undefined {
  if (findFailedStops(facts).some((stop) => isStopOf(stop, id))) return explainStop(facts, id);
  const open = nodesToFence(facts);
  const { quorate } = facts.cluster.quorum;
  if (open.length === 0 && quorate) return undefined;
  const parts = facts.ledger()?.explain(id)?.parts ?? [];
  const causes = parts.flatMap(({ stoppedBy, keptBy }) => [...stoppedBy, ...keptBy]);
  if (causes.some((cause) => cause.id === 'no-quorum-policy')) {
    const quorum = explainNoQuorum(facts);
    const state = `${id} cannot run here: this partition has no quorum`;
    // If the resource is also blocked for another reason, leave the explanation to the scheduler.
    const isOnly = causes.every(
      (cause) => cause.id === 'no-quorum-policy' || cause.kind === 'node',
    );
    return isOnly ? { ...quorum, state } : undefined;
  }
  const host = open.find(({ name }) => parts.some(({ active }) => active.includes(name)));
  if (host === undefined) return undefined;
  return { ...explainOpenFence(facts, host), state: lostResourceText(facts, id, host.name) };
}

function lostResourceText({ cluster, found }: ClusterFacts, id: string, host: string): string {
  const parts = everyResourcePart(found.resources.filter((top) => top.id === id));
  const [borrower] = parts.flatMap(({ xmlId }) => borrowerOf(cluster, xmlId) ?? []);
  return borrower === undefined
    ? `${id} was last seen on ${host} and cannot be recovered until ${host} is confirmed off`
    : `${id} is served by ${borrower}, which has borrowed it until ${host} returns or is confirmed off`;
}

function nodeObstacle(facts: ClusterFacts, node: ClusterNode): Answer | undefined {
  const { cluster } = facts;
  if (nodesToFence(facts).includes(node)) return explainOpenFence(facts, node);
  if (node.kind !== 'member') return undefined;
  if (!cluster.ring.members.includes(node.name)) return explainAbsentNode(facts, node);
  if (!cluster.quorum.quorate && facts.found.options.quorumPolicy !== 'ignore')
    return explainNoQuorum(facts);
  if (node.isLeaving) return explainStop(facts, node.name);
  // The scheduler's explanation of standby or maintenance is more relevant.
  if (node.isStandby || node.isMaintenance) return undefined;
  const disk = cluster.disks.find((each) => each.node === node.name);
  if (disk !== undefined) return explainDiskTrouble(disk);
  const link = cluster.ring.links.find((each) => each.node === node.name && each.state !== 'up');
  return link && explainDownLink(facts, link);
}
