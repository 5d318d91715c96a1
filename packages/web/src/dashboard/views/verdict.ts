/** The sentence at the top of the dashboard. It says whether the services are served, and then the worst finding. */
import { type FailoverVerdict, servicesText } from '@holdfast/crm-status';
import {
  effectiveImpact,
  type FindingImpact,
  findingsFrom,
  unexaminedFindings,
} from '@holdfast/findings';
import type { Finding } from '@holdfast/ipc';
import type { ClusterView } from '../types.ts';

type Verdict = ClusterView['verdict'];

const ALARMS: Partial<Record<FindingImpact, Verdict>> = {
  down: { level: 'critical', text: '' },
  unsafe: { level: 'critical', text: ', but the cluster is unsafe' },
  'no-failover': { level: 'warning', text: ', but failover is not ready' },
  attention: { level: 'warning', text: ', but the cluster needs attention' },
};

export function verdictOf(
  findings: readonly Finding[],
  failover: FailoverVerdict,
  isAnyRunning: boolean,
): Verdict {
  const impacts = findingsFrom('unproven', findings).map(effectiveImpact);
  const { level, text } =
    ALARMS[impacts[0] ?? 'advice'] ??
    (isAnyRunning
      ? proofOf(
          unexaminedFindings(findings).length > 0 ? 'unknown' : failover,
          impacts.includes('unproven'),
        )
      : { level: 'neutral', text: '' });
  return { level, text: `Services are ${servicesText(findings, isAnyRunning)}${text}.` };
}

function proofOf(failover: FailoverVerdict, hasUnproven: boolean): Verdict {
  if (failover === 'not-applicable') return { level: 'ok', text: '' };
  if (failover === 'unknown' || failover === 'not-ready')
    return { level: 'neutral', text: '; checking failover readiness' };
  return failover === 'proven' && !hasUnproven
    ? { level: 'ok', text: ', and failover is ready and proven' }
    : { level: 'neutral', text: ', and failover is ready but not proven' };
}
