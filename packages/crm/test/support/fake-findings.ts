/** The forecast and the findings of the fake daemon. */
import { wallClockNow } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { readClusterFromXml } from '@holdfast/crm-status';
import { collectFindings, findingsOfTexts } from '@holdfast/findings/producers';
import type {
  ClusterStatus,
  FailoverReadiness,
  FencingStatus,
  Finding,
  Methods,
} from '@holdfast/ipc';

type Sources = {
  readonly status: ClusterStatus;
  readonly cib: XmlElement;
  readonly fencing: FencingStatus;
  readonly failover?: FailoverReadiness | undefined;
};

export const READY: Methods['cluster.readiness']['result'] = {
  state: 'ready',
  nodes: [],
  causes: [],
  overrides: [],
  sinceMs: 0,
  isCurrent: true,
  isProven: true,
  unproven: [],
};

export function findingsOf({ status, cib, fencing, failover }: Sources): readonly Finding[] {
  const now = wallClockNow();
  const found = readClusterFromXml(cib, now);
  const reported = findingsOfTexts({ certificate: status.warnings }, status.node);
  return collectFindings({
    cluster: status,
    reported,
    found,
    fencing,
    failover,
    now: new Date(now),
  });
}
