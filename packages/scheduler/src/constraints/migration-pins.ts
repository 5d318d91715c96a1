/**
 * Keeps a planned move from restarting a resource whose live migration was canceled, or is half finished.
 *
 * The assignment is repeated with the resource pinned to its node. The pin overrides standby, manual moves and
 * preferences. If anything else keeps the resource off that node, it is stopped and started as usual.
 */
import { MINUS_INFINITY } from '@holdfast/base';
import type { Constraint, HistoryEntry } from '@holdfast/cib';
import {
  addNodeScore,
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  type FailedOperation,
  noteStatusRecheck,
  placementPreferences,
  primitivesOf,
  tiedResources,
  topAncestorOf,
} from '@holdfast/status';
import { allowsHandover } from '../ordering/handover.ts';
import { isManualMove } from './locations.ts';

const RETRY_SECONDS = 600;

/** Maps a resource's ID to whether it is pinned. False means that a pin was tried without success. */
export type MigrationPins = ReadonlyMap<string, boolean>;

type Pin = {
  readonly resource: ClusterResource;
  readonly node: ClusterNode;
  /** The time, in seconds, from which the resource may migrate again. */
  readonly until: number;
};

function possiblePins(cluster: Cluster): readonly Pin[] {
  return cluster.resources
    .filter(({ variant }) => variant === 'primitive' || variant === 'group')
    .flatMap(primitivesOf)
    .filter(({ isMigratable, isFailed, isManaged }) => isMigratable && isManaged && !isFailed)
    .flatMap((resource) => pinOf(cluster, resource) ?? []);
}

function pinOf(cluster: Cluster, resource: ClusterResource): Pin | undefined {
  const { canceledMigration, partialTarget, dangling, active } = resource;
  const node = partialTarget ?? (active.length === 1 ? active[0] : undefined);
  if (node === undefined) return undefined;
  const until = partialTarget === undefined && dangling.length === 0 ? 0 : cluster.now + 1;
  const failure = canceledMigration ?? findRefusedHandover(cluster, resource)?.entry;
  if (failure !== undefined) return { resource, node, until: Math.max(until, retryTime(failure)) };
  if (until === 0) return undefined;
  // Without a handover, Pacemaker's recovery applies.
  const isHandover = tiedResources(cluster)(resource).some((each) => allowsHandover(each, node));
  return isHandover ? { resource, node, until } : undefined;
}

/** Returns the failed promotion of an instance to which the resource would have migrated. */
export function findRefusedHandover(
  cluster: Cluster,
  guest: ClusterResource,
): FailedOperation | undefined {
  return cluster.failures.find(
    ({ resource, node, entry }) =>
      entry.task === 'promote' &&
      !guest.active.includes(node) &&
      allowsHandover(topAncestorOf(resource), node) &&
      tiedResources(cluster)(guest).includes(topAncestorOf(resource)),
  );
}

function retryTime({ lastRcChange, execMs }: HistoryEntry): number {
  return lastRcChange + Math.ceil(execMs / 1000) + RETRY_SECONDS;
}

/** Applies the pins to the nodes and scores, and returns the constraints that remain in force. */
export function applyMigrationPins(cluster: Cluster, pins: MigrationPins): readonly Constraint[] {
  const { constraints } = cluster.cib.configuration;
  if (pins.size === 0) return constraints;
  const tiedTo = tiedResources(cluster);
  const possible = possiblePins(cluster);
  for (const { resource } of possible)
    if (pins.get(resource.id) === false && resource.canceledMigration !== undefined)
      resource.isMigratable = false;
  const applied = possible.filter(({ resource }) => pins.get(resource.id) === true);
  for (const { resource, node, until } of applied) {
    if (until > cluster.now) noteStatusRecheck(cluster, until);
    for (const other of cluster.nodes)
      if (other !== node)
        addNodeScore(resource, other, MINUS_INFINITY, { kind: 'migration', resource });
    const staying = applied.filter((each) => each.node === node);
    limitStandby(
      cluster,
      node,
      staying.flatMap((each) => tiedTo(each.resource)),
    );
  }
  const tied = applied.flatMap(({ resource }) => tiedTo(resource));
  return constraints.filter(
    (each) =>
      each.kind !== 'location' ||
      !isManualMove(each) ||
      !placementPreferences(cluster, each).some(({ resource }) =>
        tied.includes(topAncestorOf(resource)),
      ),
  );
}

function limitStandby(
  cluster: Cluster,
  node: ClusterNode,
  exempt: readonly ClusterResource[],
): void {
  if (!node.isStandby || node.isStandbyOnFail) return;
  node.isStandby = false;
  for (const resource of cluster.resources)
    if (!exempt.includes(resource)) addNodeScore(resource, node, MINUS_INFINITY, 'node-state');
}

/** Returns the pins with which to repeat the assignment, or undefined if it is final. */
export function revisedMigrationPins(
  cluster: Cluster,
  pins: MigrationPins,
): MigrationPins | undefined {
  const displaced = possiblePins(cluster).filter(
    ({ resource: { id, assigned }, node, until }) =>
      pins.get(id) !== false &&
      assigned?.node !== node &&
      (until > cluster.now || assigned === undefined),
  );
  if (displaced.length === 0) return undefined;
  return new Map([
    ...pins,
    ...displaced.map(({ resource: { id } }) => [id, !pins.has(id)] as const),
  ]);
}
