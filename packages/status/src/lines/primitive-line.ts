/** Formats the status line of a primitive (B8.4). */
import { ownValue } from '@holdfast/base';
import type { HistoryEntry } from '@holdfast/cib';
import type { ClusterNode } from '../model/node.ts';
import type { ClusterResource } from '../model/resource.ts';
import { currentNode } from '../read/active.ts';
import { resourceStatusTargetRole, topAncestorOf } from '../read/meta-attributes.ts';

export type StatusDescriptionOptions = {
  /** Whether to show pending operations. */
  readonly showsPending: boolean;
  /** Whether to omit inactive resources. */
  readonly isActiveOnly?: boolean;
  /** Whether to show each instance and part on its own line. */
  readonly isDetailed?: boolean;
  /** Whether to summarize primitives as counts by agent and node. */
  readonly isBrief?: boolean;
  /** Whether a member may run resources that it has not probed. */
  readonly isUncertain?: boolean;
};

const PENDING_WORDS: Readonly<Record<string, string>> = {
  start: 'Starting',
  stop: 'Stopping',
  promote: 'Promoting',
  demote: 'Demoting',
  migrate_to: 'Migrating',
  migrate_from: 'Migrating',
};

export function primitiveName({ id, xmlId, isUnique }: ClusterResource): string {
  return isUnique ? id : xmlId;
}

/** Returns the status line of a primitive. `shown` overrides the name and node, as needed for bundles. */
export function describePrimitiveStatus(
  resource: ClusterResource,
  options: StatusDescriptionOptions,
  shown: { readonly name?: string; readonly node?: ClusterNode | undefined } = {},
): string {
  const name = shown.name ?? primitiveName(resource);
  const several = resource.active.length > 1;
  const node = 'node' in shown ? shown.node : nodeOf(resource, several);
  const role = shownRole(resource, options);
  const head = `${name}\t(${resourceStatusAgent(resource)}):\t${resource.isRemoved ? ' ORPHANED' : ''}`;
  const promoted = resourceStatusRoleText(resource) === 'Promoted' ? ' Promoted' : '';
  const state = resource.isFailed ? ` FAILED${promoted}` : ` ${role}`;
  const place = node === undefined ? '' : ` ${node.name}`;
  const why = role === 'Stopped' ? maskedText(resource, node) : '';
  const flags = bracketedFlags(flagsOf(resource, node, options));
  const list = several && !('node' in shown) ? listOf(resource) : '';
  return `${head}${state}${place}${why}${flags}${list}`;
}

function listOf({ active, configured }: ClusterResource): string {
  const description = configured?.description;
  const words = description === undefined || description === '' ? '' : ` (${description})`;
  return `${words} [ ${active.map(({ name }) => name).join(' ')} ]`;
}

function nodeOf(resource: ClusterResource, several: boolean): ClusterNode | undefined {
  if (several) return undefined;
  return currentNode(resource) ?? resource.pendingNode ?? resource.lockedTo;
}

/** Returns the agent name, such as `ocf:heartbeat:IPaddr2`, or an empty string for a collective resource. */
export function resourceStatusAgent({ agent }: ClusterResource): string {
  if (agent === undefined) return '';
  return [agent.class, agent.provider, agent.type].filter((part) => part !== '').join(':');
}

function shownRole(
  resource: ClusterResource,
  { showsPending, isUncertain = false }: StatusDescriptionOptions,
): string {
  const role = resourceStatusRoleText(resource);
  // A fence device has no state outside the daemon.
  const isUnknown = isUncertain && role === 'Stopped' && resource.agent?.class !== 'stonith';
  return (
    (showsPending ? pendingOperationStatusText(resource) : undefined) ??
    (isUnknown ? 'Unknown' : role)
  );
}

/** Describes a pending operation that will change the resource's role, or returns undefined if there is none. */
export function pendingOperationStatusText({ pending }: ClusterResource): string | undefined {
  return pending === undefined ? undefined : ownValue(PENDING_WORDS, pending.task);
}

/** Returns the current role for display. */
export function resourceStatusRoleText(resource: ClusterResource): string {
  const { role } = resource;
  if (role === 'Unknown') return 'Stopped';
  return role === 'Started' && topAncestorOf(resource).isPromotable ? 'Unpromoted' : role;
}

function maskedText({ masked }: ClusterResource, node: ClusterNode | undefined): string {
  const entry = node === undefined ? [...masked.values()][0] : masked.get(node);
  return entry === undefined ? '' : ` (${maskedFailureText(entry)}) `;
}

const EXIT_TEXTS: Readonly<Record<number, string>> = {
  2: 'Invalid parameter',
  5: 'Not installed',
};

export function maskedFailureText({ rc }: HistoryEntry): string {
  return EXIT_TEXTS[rc] ?? 'Not installed';
}

function flagsOf(
  resource: ClusterResource,
  node: ClusterNode | undefined,
  { showsPending }: StatusDescriptionOptions,
): readonly string[] {
  const { pending } = resource;
  const target = resourceStatusTargetRole(resource);
  const isMonitoring = showsPending && pending?.task === 'monitor' && pending.intervalMs > 0;
  return [
    ...(node !== undefined && !node.isOnline && node.isUnclean ? ['UNCLEAN'] : []),
    ...(node !== undefined && node === resource.lockedTo ? ['LOCKED'] : []),
    ...(isMonitoring ? ['Monitoring'] : []),
    ...(target === 'Stopped' ? ['disabled'] : []),
    ...(target === 'Unpromoted' ? ['target-role:Unpromoted'] : []),
    ...careFlag(resource),
    ...(resource.isFailureIgnored ? ['failure ignored'] : []),
  ];
}

/** Returns the first flag that explains why the resource is unmanaged. */
function careFlag({ isBlocked, isManaged, isMaintenance }: ClusterResource): readonly string[] {
  if (isBlocked) return ['blocked'];
  if (isManaged) return [];
  return [isMaintenance ? 'maintenance' : 'unmanaged'];
}

/**
 * Returns true if the resource is considered active. A managed resource is not considered active on a node that is
 * offline and confirmed off.
 */
export function isSeenActive({ active, isManaged }: ClusterResource): boolean {
  return active.some(({ isOnline, isUnclean }) => isOnline || isUnclean || !isManaged);
}

/** Returns true if any part of the resource is active on any node. */
export function isResourceActive(resource: ClusterResource): boolean {
  return resource.variant === 'primitive'
    ? isSeenActive(resource)
    : resource.children.some(isResourceActive) ||
        resource.replicas.some(({ container }) => isResourceActive(container));
}

export function bracketedFlags(flags: readonly string[]): string {
  return flags.length === 0 ? '' : ` (${flags.join(', ')})`;
}

/** Returns the status flags of a collective resource. */
export function resourceStatusFlags(resource: ClusterResource): readonly string[] {
  const { isManaged, isMaintenance } = resource;
  return [
    ...(resourceStatusTargetRole(resource) === 'Stopped' ? ['disabled'] : []),
    ...(isMaintenance ? ['maintenance'] : isManaged ? [] : ['unmanaged']),
  ];
}

export function indentLines(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `  ${line}`);
}
