/** Determines the role of a collective resource. */
import { type ClusterResource, resourceStatusRoleRank } from '@holdfast/status';

/** Returns the resource's current role. For a collective, this is the highest role of its children. */
export function highestPromotionRoleOf(resource: ClusterResource): ClusterResource['role'] {
  if (resource.children.length === 0) return resource.role;
  let highest: ClusterResource['role'] = 'Unknown';
  for (const child of resource.children) {
    const role = highestPromotionRoleOf(child);
    if (resourceStatusRoleRank(role) > resourceStatusRoleRank(highest)) highest = role;
  }
  return highest;
}
