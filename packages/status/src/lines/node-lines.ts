/** Formats the node status: one line for each node in a special state, then lists of the other nodes (B8.4). */
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import type { ClusterResource } from '../model/resource.ts';
import { nodeHealthStatusOf } from '../read/health.ts';
import { describePrimitiveCounts } from './brief-lines.ts';
import { type StatusDescriptionOptions, describePrimitiveStatus } from './primitive-line.ts';

const TITLES = ['Online', 'OFFLINE', 'RemoteOnline', 'RemoteOFFLINE', 'GuestOnline'];

const KINDS: Readonly<Record<ClusterNode['kind'], string>> = {
  member: '',
  remote: 'Remote',
  guest: 'Guest',
};

/** If given, each node is shown with its ID and the feature set of its daemon. */
export type NodeDetails = { readonly featureSetOf: (node: ClusterNode) => string | undefined };

/** Returns one line per node, followed by the resources that it runs. */
export function describeStatusByNode(
  cluster: Cluster,
  options: StatusDescriptionOptions,
  details?: NodeDetails,
): readonly string[] {
  return cluster.nodes.flatMap((node) => {
    const lines = linesOn(node, options);
    if (options.isBrief === true && lines.length === 0) return [];
    return [
      `${nodeLine(cluster, node, details)}:`,
      '  Resources:',
      ...lines.map((line) => `    ${line}`),
    ];
  });
}

function linesOn(node: ClusterNode, options: StatusDescriptionOptions): readonly string[] {
  if (options.isBrief !== true)
    return shownStatusResourcesOn(node).map((part) =>
      describePrimitiveStatus(part, options, { node: undefined }),
    );
  return describePrimitiveCounts(
    node.running.map((part) => ({ ...part, active: [node] })),
    { hasTotals: false },
  ).map((line) => line.slice(0, -node.name.length));
}

function nodeLine(cluster: Cluster, node: ClusterNode, details: NodeDetails | undefined): string {
  const name = details === undefined ? node.name : nodeStatusName(node);
  const features = details?.featureSetOf(node);
  const state = `${wordFor(node) ?? plainWord(node)}${healthWord(cluster, node) ?? ''}`;
  return `${KINDS[node.kind]}Node ${name}: ${state}${features === undefined ? '' : `, feature set ${features}`}`;
}

/** Returns a name such as `node1 (1)`. A guest node is shown with its host, as in `guest@node1`. */
export function nodeStatusName({ name, id, kind, connection }: ClusterNode): string {
  if (kind === 'guest') return `${name}@${connection?.launcher?.active[0]?.name ?? ''}`;
  return id === name ? name : `${name} (${id})`;
}

/** Returns the configured resources that run on the node, excluding implicit connections such as those of bundles. */
export function shownStatusResourcesOn({ running }: ClusterNode): readonly ClusterResource[] {
  return running.filter(({ isInternal, variant }) => !isInternal || variant !== 'primitive');
}

export function describeNodeStatus(cluster: Cluster, details?: NodeDetails): readonly string[] {
  if (details !== undefined) return cluster.nodes.map((node) => nodeLine(cluster, node, details));
  const special: string[] = [];
  const lists = new Map<string, string[]>();
  for (const node of cluster.nodes) {
    const kind = KINDS[node.kind];
    const health = healthWord(cluster, node);
    const word = wordFor(node) ?? (health === undefined ? undefined : plainWord(node));
    if (word !== undefined) {
      special.push(`${kind}Node ${node.name}: ${word}${health ?? ''}`);
      continue;
    }
    const title = `${kind}${node.isOnline ? 'Online' : 'OFFLINE'}`;
    lists.set(title, [...(lists.get(title) ?? []), node.name]);
  }
  const listed = TITLES.flatMap((title) => {
    const names = lists.get(title) ?? [];
    return names.length === 0 ? [] : [`${title}: [ ${names.join(' ')} ]`];
  });
  return [...special, ...listed];
}

function plainWord({ isOnline }: ClusterNode): string {
  return isOnline ? 'online' : 'OFFLINE';
}

function wordFor(node: ClusterNode): string | undefined {
  const { isOnline, isPending, isStandby, isMaintenance, isStandbyOnFail } = node;
  if (node.isUnclean) {
    const presence = isPending ? 'pending' : isOnline ? 'online' : 'offline';
    return `UNCLEAN (${presence})`;
  }
  if (isPending) return 'pending';
  if (isStandbyOnFail && isOnline) return 'standby (on-fail)';
  if (isStandby) return standbyWord(node);
  if (isMaintenance) return isOnline ? 'maintenance' : 'OFFLINE (maintenance)';
  return undefined;
}

function standbyWord({ isOnline, running }: ClusterNode): string {
  if (!isOnline) return 'OFFLINE (standby)';
  return running.length === 0 ? 'standby' : 'standby (with active resources)';
}

/** Returns a health suffix if a health strategy is enabled and the node is not green. */
function healthWord(cluster: Cluster, node: ClusterNode): string | undefined {
  if (cluster.options.healthStrategy === 'none') return undefined;
  const { worst } = nodeHealthStatusOf(cluster, node);
  if (worst > 0) return undefined;
  return worst < 0 ? ' (health is RED)' : ' (health is YELLOW)';
}
