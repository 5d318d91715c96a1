/** Reduces the cluster model to the rows of the dashboard's tables. */
import { everyElement, manualMoveKind, type XmlElement } from '@holdfast/cib';
import { activeNodesOfParts, borrowerOf } from '@holdfast/crm-status';
import type { ClusterStatus } from '@holdfast/ipc';
import {
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  primitivesOf,
  resourceStatusAgent,
  type DownService,
  downServices,
  topAncestorOf,
} from '@holdfast/status';
import type { NodeRow, Place, ResourceRow } from '../types.ts';

export function nodeRow(node: ClusterNode, silent: readonly string[]): NodeRow {
  const { name, isStandby, isMaintenance } = node;
  const state = node.isOnline && silent.includes(name) ? 'silent' : nodeState(node);
  return { name, state, isStandby, isMaintenance };
}

function nodeState(node: ClusterNode): NodeRow['state'] {
  if (node.isUnclean) return 'unclean';
  if (node.isPending) return 'pending';
  if (!node.isOnline) return 'offline';
  if (node.isMaintenance) return 'maintenance';
  return node.isStandby ? 'standby' : 'online';
}

/** Returns a row for each top-level resource, followed by its primitives if it has several. */
export function resourceRows(
  found: Cluster,
  configuration?: XmlElement,
  down = downServices(found),
  live: Pick<ClusterStatus, 'loans'> = {},
): readonly ResourceRow[] {
  const descriptions = new Map<string | undefined, string | undefined>();
  for (const { attributes } of configuration === undefined ? [] : everyElement(configuration))
    descriptions.set(attributes['id'], attributes['description']);
  const moved = new Set(
    found.cib.configuration.constraints.flatMap((each) =>
      each.kind === 'location' &&
      each.what.kind === 'resource' &&
      manualMoveKind(each.id, each.what.id)
        ? [each.what.id]
        : [],
    ),
  );
  const row = (first: ClusterResource, parts: readonly ClusterResource[]): ResourceRow => {
    const places = activeNodesOfParts(parts);
    const { xmlId: id, variant, isPromotable, isMaintenance } = first;
    const kind = variant === 'primitive' ? resourceStatusAgent(first) : variant;
    return {
      ...{ id, places, isPromotable, isMaintenance, top: topAncestorOf(first).xmlId },
      kind: isPromotable ? 'promotable clone' : kind,
      description: descriptions.get(id) ?? '',
      state: resourceState(
        first,
        parts,
        places,
        down.find((each) => each.id === id || each.top === first),
      ),
      isFenceDevice: first.agent?.class === 'stonith',
      isMoved: moved.has(id),
      ...loanOf(live, parts),
    };
  };
  return found.resources
    .filter(({ isRemoved, active }) => !isRemoved || active.length > 0)
    .flatMap((top) => {
      const members = primitivesById([top]);
      const isExpanded = top.variant === 'group' || members.length > 1;
      return [row(top, [top]), ...(isExpanded ? members.map((parts) => row(parts[0], parts)) : [])];
    });
}

/** The CIB still has a borrowed address on its silent owner. */
function loanOf(
  live: Pick<ClusterStatus, 'loans'>,
  parts: readonly ClusterResource[],
): Pick<ResourceRow, 'state' | 'places'> | undefined {
  const [node] = parts.flatMap(primitivesOf).flatMap(({ xmlId }) => borrowerOf(live, xmlId) ?? []);
  return node === undefined
    ? undefined
    : { state: 'borrowed', places: [{ node, role: 'Started', isFailed: false }] };
}

type Instances = [ClusterResource, ...ClusterResource[]];

function primitivesById(resources: readonly ClusterResource[]): readonly Instances[] {
  const byId = new Map<string, Instances>();
  for (const part of resources.flatMap((each) => primitivesOf(each))) {
    const known = byId.get(part.xmlId);
    if (known === undefined) byId.set(part.xmlId, [part]);
    else known.push(part);
  }
  return [...byId.values()];
}

function resourceState(
  first: ClusterResource,
  parts: readonly ClusterResource[],
  places: readonly Place[],
  outage: DownService | undefined,
): ResourceRow['state'] {
  const members = primitivesById(parts);
  if (members.flat().some(({ isBlocked }) => isBlocked) && first.isManaged) return 'blocked';
  if (places.some(({ isFailed }) => isFailed)) return 'failed';
  if (outage !== undefined) return outage.reason;
  if (!first.isManaged) return 'unmanaged';
  return places.length === 0 ? 'disabled' : 'running';
}
