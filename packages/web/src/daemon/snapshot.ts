/** The cluster as one node sees it at one moment. */
import { fail, type Instant, monotonicNow, ok, type Result, wallClockNow } from '@holdfast/base';
import { parseXml, type XmlElement } from '@holdfast/cib';
import { type CrmStatus, readClusterFromXml } from '@holdfast/crm-status';
import type { Client, QuorumDeviceRecord, RpcFault } from '@holdfast/ipc';

export type ClusterSnapshot = Omit<CrmStatus, 'problems'> & {
  readonly cib: XmlElement;
  readonly arbitrator: QuorumDeviceRecord | null;
  readonly revision: string;
  /** The monotonic time before the first request. Nothing in the snapshot is older. */
  readonly readAt: Instant;
  /** The monotonic time at which `cib` and `found` were read. */
  readonly cibReadAt: Instant;
};

/** Rules and failure timeouts depend on the time, so even an unchanged CIB is read again after this interval. */
const CIB_AGE_MS_MAX = 30_000;

/** Reads a snapshot. The CIB, which is by far the largest part, is taken from `previous` if it has not changed. */
export async function readSnapshot(
  client: Client,
  revision: string,
  previous: ClusterSnapshot | undefined,
): Promise<Result<ClusterSnapshot, RpcFault>> {
  const readAt = monotonicNow();
  const isCurrent = previous?.revision === revision && readAt - previous.cibReadAt < CIB_AGE_MS_MAX;
  const [document, cluster, history, fencing, quorum] = await Promise.all([
    isCurrent ? ok(previous) : readCib(client, readAt),
    client.call('cluster.status', {}),
    client.call('fence.history', {}),
    client.call('fence.status', {}),
    client.call('quorum.device', {}),
  ]);
  if (!cluster.ok) return cluster;
  if (!document.ok) return document;
  if (!history.ok) return history;
  if (!fencing.ok) return fencing;
  if (!quorum.ok) return quorum;
  const { cib, found, cibReadAt } = document.value;
  return ok({
    cluster: cluster.value,
    fences: history.value.entries,
    fencing: fencing.value,
    arbitrator: quorum.value.device,
    now: new Date(wallClockNow()),
    ...{ cib, found, cibReadAt, revision, readAt },
  });
}

async function readCib(
  client: Client,
  cibReadAt: Instant,
): Promise<Result<Pick<ClusterSnapshot, 'cib' | 'found' | 'cibReadAt'>, RpcFault>> {
  const cib = await queryCib(client);
  return cib.ok
    ? ok({ cib: cib.value, found: readClusterFromXml(cib.value, wallClockNow()), cibReadAt })
    : cib;
}

export async function queryCib(client: Client): Promise<Result<XmlElement, RpcFault>> {
  const answer = await client.call('cib.query', {});
  if (!answer.ok) return answer;
  const cib = parseXml(answer.value.xml);
  return cib.ok
    ? cib
    : fail({ code: 'garbled', message: `The CIB is not valid XML: ${cib.fault.what}.` });
}
