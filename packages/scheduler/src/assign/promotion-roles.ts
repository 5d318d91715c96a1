/** Assigns roles after the promotion scores are known (A4.9.6). */
import {
  type ClusterNode,
  type ClusterResource,
  decideNextRole,
  everyResourcePart,
  hasAvailableNodeStatus,
} from '@holdfast/status';
import type { SchedulerWork } from '../work/work.ts';
import { nextRoleOf } from './apply-colocation.ts';
import { singleNodeOf } from './matching.ts';
import { highestPromotionRoleOf } from './roles.ts';
import { formatAssignmentScore } from './scores.ts';

export function setPromotedRoles(work: SchedulerWork, clone: ClusterResource): void {
  for (const entry of clone.allowed.values()) entry.count = 0;
  let promoted = 0;
  for (const instance of clone.children) {
    const node = singleNodeOf(instance, false);
    print(work, instance, node);
    const entry = node === undefined ? undefined : clone.allowed.get(node.id);
    const isFree = promoted < clone.promotedMax || !clone.isManaged;
    const isPromoted = isFree && node !== undefined && mayBePromoted(work, clone, instance, node);
    for (const part of everyResourcePart([instance])) {
      decideNextRole(part, isPromoted ? 'promoted' : 'not-promoted');
    }
    if (!isPromoted) continue;
    if (entry !== undefined) entry.count += 1;
    promoted += 1;
  }
}

function print(
  { scores }: SchedulerWork,
  { id, promotionPriority }: ClusterResource,
  node: ClusterNode | undefined,
): void {
  const where = node === undefined ? '(inactive)' : `on ${node.name}`;
  scores?.push(`${id} promotion score ${where}: ${formatAssignmentScore(promotionPriority)}`);
}

function mayBePromoted(
  work: SchedulerWork,
  clone: ClusterResource,
  instance: ClusterResource,
  node: ClusterNode,
): boolean {
  if (instance.promotionPriority < 0) return false;
  if (!canBePromoted(clone, instance, node)) return false;
  const { isQuorate, quorumPolicy } = work.cluster.options;
  const isUp = highestPromotionRoleOf(instance) !== 'Promoted';
  return !(isUp && !isQuorate && quorumPolicy === 'freeze');
}

function canBePromoted(
  clone: ClusterResource,
  instance: ClusterResource,
  node: ClusterNode,
): boolean {
  if (!instance.children.every((member) => canMember(clone, member, node))) return false;
  return canMember(clone, instance, node);
}

function canMember(clone: ClusterResource, part: ClusterResource, node: ClusterNode): boolean {
  const entry = clone.allowed.get(node.id);
  if (entry === undefined) return false;
  if (!part.isManaged)
    return highestPromotionRoleOf(part) === 'Promoted' || nextRoleOf(part) === 'Promoted';
  if (part.priority < 0 || !hasAvailableNodeStatus(node)) return false;
  if (node.kind === 'guest' && node.connection?.launcher?.assigned === undefined) return false;
  return entry.count < clone.promotedPerNode;
}
