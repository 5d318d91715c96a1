/** Unpacks (A4.2.4 to A4.2.9) and applies (A4.2.10) location constraints. */
import { type LocationConstraint, manualMoveKind } from '@holdfast/cib';
import {
  addAllowedScore,
  type ClusterResource,
  newAllowedNode,
  placementPreferences,
} from '@holdfast/status';
import type { PlacementPreference, SchedulerWork } from '../work/work.ts';

export { placementAttributeNode, placementPreferences } from '@holdfast/status';

/** Returns true for a constraint of `crm resource move` or `ban`. */
export function isManualMove({ id, what, manual }: LocationConstraint): boolean {
  return what.kind === 'resource' && (manual ?? manualMoveKind(id, what.id)) !== undefined;
}

export function unpackLocation(work: SchedulerWork, constraint: LocationConstraint): void {
  for (const { resource, location } of placementPreferences(work.cluster, constraint)) {
    addLocation(work, resource, location);
  }
}

export function addLocation(
  work: SchedulerWork,
  resource: ClusterResource,
  location: PlacementPreference,
): void {
  work.locations.push({ resource, location });
  const own = work.locationsOf.get(resource);
  if (own === undefined) work.locationsOf.set(resource, [location]);
  else own.unshift(location);
  if (location.discovery === 'exclusive') resource.isExclusive = true;
}

/** Applies all location preferences, newest first (A4.1.2). */
export function applyLocations(work: SchedulerWork): void {
  for (const { resource, location } of [...work.locations].reverse()) {
    applyLocation(work, resource, location);
  }
}

/** Applies a location preference to a resource and, depending on its variant, to its children (A4.2.10). */
function applyLocation(
  work: SchedulerWork,
  resource: ClusterResource,
  location: PlacementPreference,
): void {
  switch (resource.variant) {
    case 'primitive':
      applyHere(resource, location);
      return;
    case 'clone':
      applyHere(resource, location);
      for (const child of resource.children) applyLocation(work, child, location);
      return;
    case 'group':
      applyToGroup(work, resource, location);
      return;
    case 'bundle':
      applyHere(resource, location);
      for (const { container, ip } of resource.replicas) {
        applyLocation(work, container, location);
        if (ip !== undefined) applyLocation(work, ip, location);
      }
      if (location.role === 'Promoted' && resource.innerClone !== undefined) {
        const own = work.locationsOf.get(resource.innerClone) ?? [];
        work.locationsOf.set(resource.innerClone, [location, ...own]);
      }
  }
}

function applyToGroup(
  work: SchedulerWork,
  group: ClusterResource,
  location: PlacementPreference,
): void {
  applyHere(group, location);
  const nothing: PlacementPreference = {
    ...location,
    scores: new Map([...location.scores].map(([node]) => [node, 0])),
  };
  for (const [index, member] of group.children.entries()) {
    const isLater = index > 0 && group.isCollocated;
    applyLocation(work, member, isLater ? nothing : location);
  }
}

const MODE_RANK = { always: 0, never: 1, exclusive: 2 } as const;

function applyHere(resource: ClusterResource, location: PlacementPreference): void {
  if (location.role !== undefined && location.role !== resource.nextRole) return;
  const { discovery } = location;
  for (const [node, score] of location.scores) {
    let entry = resource.allowed.get(node.id);
    if (entry === undefined) {
      entry = newAllowedNode(node, score, location);
      resource.allowed.set(node.id, entry);
    } else {
      addAllowedScore(entry, score, location);
    }
    if (MODE_RANK[entry.mode] < MODE_RANK[discovery]) entry.mode = discovery;
    if (discovery === 'exclusive') resource.isExclusive = true;
  }
}
