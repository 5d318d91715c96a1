/** Computes the live view. */
import { ok } from '@holdfast/base';
import { type CibVersion, firstChild } from '@holdfast/cib';
import { type EmbeddedCaller, findStatusProblems, openEmbeddedShell } from '@holdfast/crm';
import {
  failoverVerdict,
  isExplainedFinding,
  liveDownServices,
  warningLines,
  withFailedAttempts,
} from '@holdfast/crm-status';
import { findingsFrom, silentMembers } from '@holdfast/findings';
import type { Finding } from '@holdfast/ipc';
import { failedOperationText, type FailedOperation } from '@holdfast/status';
import { readFindings, readOverview } from '../../daemon/findings.ts';
import { type ClusterSnapshot, readSnapshot } from '../../daemon/snapshot.ts';
import type { ClusterView } from '../types.ts';
import type { Outcome, Query } from './request.ts';
import { nodeRow, resourceRows } from './rows.ts';

type ServiceView = Pick<ClusterView, 'overview' | 'records'>;
type ResourceView = Omit<ClusterView, keyof ServiceView>;

type Cached = {
  readonly snapshot: ClusterSnapshot;
  readonly inputs: string;
  readonly view: ResourceView;
};

const OUTAGES_MAX = 10;
const CACHED_RIGHTS_MAX = 8;
/** A change is shown at once, and the forecast of a large cluster follows in a later view. */
const READINESS_WAIT_MS = 100;
const byRights = new Map<string, Cached>();

export function configurationVersion({ adminEpoch, epoch }: CibVersion): string {
  return `${adminEpoch}.${epoch}`;
}

/** `rights` and `revision` come from the daemon, never from the browser. */
export const clusterView: Query<ClusterView> = async (
  caller,
  { rights = '', revision = '' },
): Promise<Outcome<ClusterView>> => {
  const cached = byRights.get(rights);
  const read = await readSnapshot(caller.client, revision, cached?.snapshot);
  if (!read.ok) return read;
  const snapshot = read.value;
  const { cluster, fences, fencing, arbitrator, cibReadAt } = snapshot;
  const answer = await caller.client.call('cluster.readiness', { waitMs: READINESS_WAIT_MS });
  const readiness = answer.ok ? answer.value : null;
  const findings = await readFindings(caller.client);
  // The text of a finding may state its age.
  const listed = findings.map((each) => ({ ...each, text: '' }));
  const inputs = JSON.stringify(
    [cluster, fences, fencing, arbitrator, cibReadAt, readiness, listed],
    (key, value: unknown) => (key === 'counters' || key === 'rttMs' ? undefined : value),
  );
  const view =
    cached?.inputs === inputs ? cached.view : await viewOf(caller, snapshot, readiness, findings);
  if (cached === undefined && byRights.size >= CACHED_RIGHTS_MAX) byRights.clear();
  byRights.set(rights, { snapshot, inputs, view });
  const facts = { ...snapshot, findings, failover: readiness ?? undefined };
  return ok({ ...view, ...(await serviceView(caller, facts)) });
};

async function serviceView(
  { client }: EmbeddedCaller,
  facts: Parameters<typeof readOverview>[1],
): Promise<ServiceView> {
  const overview = await readOverview(client, facts);
  const record = await client.call('cluster.outages', {});
  const records = record.ok ? record.value.records : [];
  return {
    overview,
    records: records.map((each) => ({ ...each, outages: each.outages.slice(0, OUTAGES_MAX) })),
  };
}

async function viewOf(
  caller: EmbeddedCaller,
  snapshot: ClusterSnapshot,
  readiness: ClusterView['readiness'],
  findings: readonly Finding[],
): Promise<ResourceView> {
  const { cluster, found, fences, fencing, arbitrator } = snapshot;
  const down = liveDownServices(snapshot);
  const silent = silentMembers(cluster.ring);
  const resources = resourceRows(found, firstChild(snapshot.cib, 'configuration'), down, cluster);
  const past = findings.filter(({ code }) => code === 'past-failure');
  const isPast = ({ resource }: FailedOperation): boolean =>
    past.some(({ subject }) => subject === resource.xmlId);
  const failures = found.failures.filter((each) => !isPast(each));
  const status = { ...snapshot, found: { ...found, failures }, findings, problems: [] };
  const facts = {
    ...{
      resources,
      readiness,
      quorum: cluster.quorum,
      outages: findingsFrom('down', findings).map(({ text }) => text),
    },
    nodes: found.nodes.map((node) => nodeRow(node, silent)),
    failover: readiness === null ? 'unknown' : failoverVerdict(readiness),
    isMaintenance: found.options.isMaintenance,
    problems: findings.some((each) => isExplainedFinding(each) && !past.includes(each))
      ? await findStatusProblems(openEmbeddedShell(caller), status)
      : [],
  };
  return {
    ...facts,
    ...{
      cluster: cluster.cluster,
      node: cluster.node,
      dc: cluster.dc,
      warnings: warningLines(findings),
    },
    ...{ fences, fencing: withFailedAttempts(fencing, fences), arbitrator },
    version: configurationVersion(found.cib.version),
    peers: cluster.ring.members
      .filter((node) => node !== cluster.node)
      .map((node) => ({ node, url: cluster.dashboards?.[node] ?? null })),
    links: cluster.ring.links.map(({ link, node, state }) => ({ link, node, state })),
    pastFailures: found.failures.filter(isPast).map(({ resource, node, entry }) => ({
      resource: resource.xmlId,
      text: `${entry.task} failed on ${node.name}: ${failedOperationText(entry)}`,
      atMs: entry.lastRcChange * 1000,
    })),
  };
}
