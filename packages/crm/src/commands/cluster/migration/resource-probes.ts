/**
 * Finds, without a running cluster, which configured resources are running on this host and which agents are missing.
 */
import { formatAgentName, milliseconds, OCF, resourceId, wallClockNow } from '@holdfast/base';
import { readCibElement, type XmlElement } from '@holdfast/cib';
import type { Runners } from '@holdfast/runners';
import {
  type Cluster,
  type ClusterResource,
  everyResourcePart,
  instanceParameters,
  readClusterStatus,
  usesRemoteAgent,
} from '@holdfast/status';
import { withLocalAgents } from '../../../host/local-agents.ts';

export type ResourceProbes = {
  /** IDs of the resources running on this host. */
  readonly running: readonly string[];
  /** One message for each missing agent or secret. */
  readonly missing: readonly string[];
};

const PROBE_MS_MAX = 20_000;
const RUNNING: ReadonlySet<number> = new Set([
  OCF.ok,
  OCF.promoted,
  OCF.promotedFailed,
  OCF.degraded,
  OCF.promotedDegraded,
]);

/** Probes each resource, or each of `ids`, as the cluster does when a node joins. Fence agents are only checked for presence. */
export function probeConfiguredResources(
  root: string,
  cib: XmlElement,
  node: string,
  ids?: readonly string[],
): Promise<ResourceProbes> {
  return withLocalAgents(root, async (runners) => {
    const cluster = readClusterStatus(readCibElement(cib).cib, wallClockNow());
    const parts = new Map(everyResourcePart(cluster.resources).map((part) => [part.xmlId, part]));
    const answers = await Promise.all(
      [...parts.values()]
        .filter(({ xmlId }) => ids?.includes(xmlId) ?? true)
        .map((part) => probe(runners, cluster, part, node)),
    );
    return {
      running: answers.flatMap(({ running }) => running ?? []),
      missing: answers.flatMap(({ missing }) => missing ?? []),
    };
  });
}

type Answer = { readonly running?: string; readonly missing?: string };

async function probe(
  runners: Runners,
  cluster: Cluster,
  part: ClusterResource,
  node: string,
): Promise<Answer> {
  const agent = part.primitive?.agent;
  // A remote node resource is a connection built into the cluster and has no agent.
  if (agent === undefined || usesRemoteAgent(part)) return {};
  const name = formatAgentName(agent);
  const missing = `${part.xmlId}: agent ${name} was not found on this host; install its package`;
  if (agent.class === 'stonith') {
    const xml = await runners.queryMetadata(name, PROBE_MS_MAX);
    if (!xml.ok) return { missing: `${part.xmlId}: ${xml.fault}` };
    return xml.value === undefined ? { missing } : {};
  }
  const { rc, status, reason } = await runners.runDirectly({
    resource: resourceId(part.isUnique ? part.id : part.xmlId),
    agent,
    task: 'monitor',
    intervalMs: milliseconds(0),
    timeoutMs: milliseconds(PROBE_MS_MAX),
    startDelayMs: milliseconds(0),
    parameters: {
      ...Object.fromEntries(instanceParameters(cluster, part, cluster.nodeByName.get(node))),
      CRM_meta_on_node: node,
    },
    userData: '',
  });
  if (RUNNING.has(rc)) return { running: part.xmlId };
  // A secret referenced by lrm:// is missing.
  if (status === 'no-secrets') return { missing: `${part.xmlId}: ${reason}` };
  return status === 'not-installed' ? { missing } : {};
}
