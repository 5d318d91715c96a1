/**
 * Formats the status of clones. Healthy instances are listed together, and each of the other instances gets its own
 * line (B8.4).
 */
import { compareNodeNames } from '../read/names.ts';
import { type ClusterNode, isUnprobedMember } from '../model/node.ts';
import type { ClusterResource } from '../model/resource.ts';
import {
  everyResourcePart,
  primitivesOf,
  resourceStatusTargetRole,
} from '../read/meta-attributes.ts';
import {
  maskedFailureText,
  bracketedFlags,
  indentLines,
  isSeenActive,
  type StatusDescriptionOptions,
  resourceStatusFlags,
} from './primitive-line.ts';

/** Returns the status lines of a clone. `linesOf` formats an instance that is shown separately. */
export function describeCloneStatus(
  clone: ClusterResource,
  options: StatusDescriptionOptions,
  linesOf: (instance: ClusterResource) => readonly string[],
): readonly string[] {
  const isDemoted = resourceStatusTargetRole(clone) === 'Unpromoted';
  const title = cloneTitle(clone, isDemoted);
  if (options.isDetailed === true) return [title, ...indentLines(clone.children.flatMap(linesOf))];
  const alone: string[] = [];
  const promoted: ClusterNode[] = [];
  const others: ClusterNode[] = [];
  const active = new Set<ClusterNode>();
  for (const instance of clone.children) {
    for (const part of primitivesOf(instance)) for (const node of part.active) active.add(node);
    if (isShownAlone(clone, instance, options)) {
      alone.push(...linesOf(instance));
      continue;
    }
    const [node] = placesOf(instance);
    if (node === undefined || !primitivesOf(instance).some(isSeenActive)) continue;
    (highestRole(instance) === 'Promoted' ? promoted : others).push(node);
  }
  const targeted = isDemoted ? ' (target-role)' : '';
  const rest = clone.isPromotable ? `Unpromoted${targeted}` : 'Started';
  const hasRoom = !clone.isUnique && clone.instancesMax > promoted.length + others.length;
  return [
    title,
    ...indentLines(alone),
    ...indentLines(listLine('Promoted', promoted)),
    ...indentLines(listLine(rest, others)),
    ...indentLines(hasRoom && options.isActiveOnly !== true ? stoppedLists(clone, active) : []),
  ];
}

function cloneTitle(clone: ClusterResource, isDemoted: boolean): string {
  const child = clone.configured?.kind === 'clone' ? clone.configured.child.id : '';
  const flags = [
    ...(clone.isPromotable ? ['promotable'] : []),
    ...(clone.isUnique ? ['unique'] : []),
    // A clone that is not allowed to be promoted is shown as disabled, as a stopped clone is.
    ...(isDemoted ? ['disabled'] : []),
    ...resourceStatusFlags(clone),
  ];
  return `Clone Set: ${clone.id} [${child}]${bracketedFlags(flags)}:`;
}

function placesOf(instance: ClusterResource): readonly ClusterNode[] {
  const places = new Set<ClusterNode>();
  for (const part of primitivesOf(instance)) for (const node of part.active) places.add(node);
  return [...places];
}

function highestRole(instance: ClusterResource): string {
  for (const part of primitivesOf(instance)) if (part.role === 'Promoted') return 'Promoted';
  return 'Started';
}

function isShownAlone(
  clone: ClusterResource,
  instance: ClusterResource,
  { showsPending }: StatusDescriptionOptions,
): boolean {
  const parts = primitivesOf(instance);
  const isPartlyActive = parts.some(isSeenActive);
  if (clone.isUnique) return isPartlyActive || !instance.isRemoved;
  if (showsPending && instance.pending !== undefined) return true;
  if (!isPartlyActive) return false;
  const all = everyResourcePart([instance]);
  if (all.some(({ isRemoved, isFailed, isManaged }) => isRemoved || isFailed || !isManaged)) {
    return true;
  }
  if (!parts.every(({ active }) => active.length > 0)) return true;
  const [node, second] = placesOf(instance);
  return second !== undefined || (node !== undefined && !node.isOnline && node.isUnclean);
}

/** Lists the nodes on which the clone is allowed but not running. */
function stoppedLists(clone: ClusterResource, active: ReadonlySet<ClusterNode>): readonly string[] {
  const lists = new Map<string, ClusterNode[]>();
  const nodes =
    clone.allowed.size > 0 ? [...clone.allowed.values()].map(({ node }) => node) : [...clone.known];
  for (const node of nodes) {
    if (active.has(node)) continue;
    const why = whyStopped(clone, node);
    const state = isUnprobedMember(node) ? 'Unknown' : 'Stopped';
    const title = why === undefined ? state : `${state} (${why})`;
    lists.set(title, [...(lists.get(title) ?? []), node]);
  }
  return [...lists]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([title, found]) => listLine(title, found));
}

function whyStopped(clone: ClusterResource, node: ClusterNode): string | undefined {
  const parts = primitivesOf(clone);
  const isToStop = (part: ClusterResource): boolean => resourceStatusTargetRole(part) === 'Stopped';
  if (isToStop(clone) || parts.every(isToStop)) return 'disabled';
  for (const part of parts) {
    const entry = part.masked.get(node);
    // Show the reason only if the operation key uses the resource ID without an instance number.
    if (entry?.operationKey.startsWith(`${part.xmlId}_`) === true) return maskedFailureText(entry);
  }
  return undefined;
}

function listLine(title: string, nodes: readonly ClusterNode[]): readonly string[] {
  if (nodes.length === 0) return [];
  const names = nodes.map(({ name }) => name).sort(compareNodeNames);
  return [`${title}: [ ${names.join(' ')} ]`];
}
