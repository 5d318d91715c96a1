/** The input data for status output, and the values shared by the text and XML formats. */
import type { Cib } from '@holdfast/cib';
import type { FenceRecord } from '@holdfast/ipc';
import { type PlacementBan, placementBans } from '@holdfast/scheduler';
import { type Cluster, type ClusterNode, type ClusterResource } from '@holdfast/status';
import type { CrmMonShownSections } from './sections.ts';

export type CrmMonFacts = {
  readonly cluster: Cluster;
  /** Set if `cluster` has been narrowed to a node or a resource. The summary describes the whole cluster. */
  readonly whole?: Cluster;
  /** Returns true if the narrowed status includes the resource, regardless of where it runs. */
  readonly isSelected?: (resource: ClusterResource) => boolean;
  readonly now: Date;
  /** Data from the live cluster, or undefined if the CIB was read from a file. */
  readonly live: { readonly version: string; readonly fences: readonly FenceRecord[] } | undefined;
};

/**
 * Builds the status data for the live cluster. The daemon supplies the name of the DC, whereas a CIB file identifies
 * the DC in `dc-uuid`.
 */
export function liveCrmMonFacts(
  cluster: Cluster,
  now: Date,
  live: {
    readonly dc: string | null | undefined;
    readonly version: string;
    readonly fences: readonly FenceRecord[];
  },
): CrmMonFacts {
  cluster.dc ??= cluster.nodeByName.get(live.dc?.toLowerCase() ?? '');
  if (cluster.dc !== undefined) cluster.dc.isDc = true;
  return { cluster, now, live: { version: `holdfast-${live.version}`, fences: live.fences } };
}

export type CrmMonView = CrmMonShownSections & {
  readonly isInactiveShown: boolean;
  readonly isByNode: boolean;
  /** Whether to show operation times and results. */
  readonly hasTimes: boolean;
  /** Whether to show node IDs and one line per instance. */
  readonly isDetailed: boolean;
  /** Whether to summarize primitives as counts per agent and node. */
  readonly isBrief: boolean;
};

/** Returns the bans of the selected resources. As in Pacemaker, selecting a node hides none. */
export function crmMonBans(facts: CrmMonFacts, prefix: string): readonly PlacementBan[] {
  const { cluster, whole = cluster, isSelected = () => true } = facts;
  return placementBans(whole).filter(
    ({ id, resource }) => id.startsWith(prefix) && isSelected(resource),
  );
}

/** Returns the raw value of a cluster property. Pacemaker also stores its own metadata in these properties. */
function property({ configuration }: Cib, name: string): string | undefined {
  for (const { pairs } of configuration.properties) {
    const pair = pairs.find((each) => each.name === name);
    if (pair !== undefined) return pair.value;
  }
  return undefined;
}

export function crmMonStackName({ cluster, live }: CrmMonFacts): string {
  if (live !== undefined) return 'corosync';
  return property(cluster.cib, 'cluster-infrastructure') ?? 'unknown';
}

export function crmMonDcVersion({ cluster, live }: CrmMonFacts): string | undefined {
  return live?.version ?? property(cluster.cib, 'dc-version');
}

/** Returns true if the nodes have different feature sets, which indicates an upgrade in progress. */
export function crmMonHasMixedVersions({ nodes }: Cluster): boolean {
  const versions = nodes
    .filter(({ kind, isOnline }) => kind === 'member' && isOnline)
    .map(({ attributes }) => attributes.get(FEATURE_SET));
  return new Set(versions).size > 1;
}

const FEATURE_SET = '#feature-set';

/** Returns a node's feature set, or undefined if the node is offline or not a full cluster member. */
export function crmMonFeatureSet(
  { cluster, live }: CrmMonFacts,
  { kind, isOnline, attributes }: ClusterNode,
): string | undefined {
  if (kind !== 'member' || !isOnline) return undefined;
  const common = live === undefined ? undefined : cluster.cib.attributes['crm_feature_set'];
  return attributes.get(FEATURE_SET) ?? common ?? '<3.15.1';
}
