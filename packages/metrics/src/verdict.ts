/** The series that list the findings and the services, and give the verdicts. */
import { type FailoverVerdict, failoverVerdict } from '@holdfast/crm-status';
import { effectiveImpact } from '@holdfast/findings';
import {
  type FailoverReadiness,
  type Finding,
  type ServiceOverview,
  VERDICT_STATES,
} from '@holdfast/ipc';
import { gauge, type Metric, type Sample } from './exposition.ts';

const VERDICTS: readonly FailoverVerdict[] = [
  'proven',
  'unproven',
  'not-ready',
  'unknown',
  'not-applicable',
];

export function findingMetric(findings: readonly Finding[]): Metric {
  return gauge(
    'holdfast_finding',
    'The current findings. An accepted one has the impact advice.',
    findings.map((each) => {
      const { code, subject, node } = each;
      return [{ code, subject, node: node ?? '', impact: effectiveImpact(each) }, 1];
    }),
  );
}

export function serviceMetrics({ services, verdict }: ServiceOverview): readonly Metric[] {
  return [
    gauge(
      'holdfast_verdict',
      'Whether this is the current verdict of crm status services.',
      VERDICT_STATES.map((state) => [{ verdict: state }, state === verdict.state]),
    ),
    gauge(
      'holdfast_service_state',
      'The current state of each service.',
      services.map(({ name, state }) => [{ service: name, state }, 1]),
    ),
  ];
}

/** `readiness` is undefined if the daemon did not provide it in time. */
export function verdictMetrics(readiness: FailoverReadiness | undefined): readonly Metric[] {
  const current = readiness === undefined ? 'unknown' : failoverVerdict(readiness);
  const { nodes = [], unproven = [], rehearsal } = readiness ?? {};
  const outages = nodes.flatMap(({ node, estimate }) =>
    Object.entries({ hang: estimate?.totalMs, 'power-loss': estimate?.powerLossMs }).flatMap(
      ([failure, ms]): readonly Sample[] =>
        typeof ms === 'number' ? [[{ node, failure }, ms / 1000]] : [],
    ),
  );
  return [
    gauge(
      'holdfast_failover_verdict',
      'Whether this is the current verdict on failover readiness.',
      VERDICTS.map((verdict) => [{ verdict }, verdict === current]),
    ),
    gauge(
      'holdfast_failover_unproven',
      'The steps of a recovery that have not been shown to work.',
      unproven.map(({ code, subject }) => [{ code, subject }, 1]),
    ),
    gauge(
      'holdfast_failover_outage_seconds',
      'The expected outage for each kind of failure.',
      outages,
    ),
    ...(rehearsal === undefined ? [] : rehearsalMetrics(rehearsal)),
  ];
}

function rehearsalMetrics({
  atMs,
  isGood,
  outageMs,
}: NonNullable<FailoverReadiness['rehearsal']>): readonly Metric[] {
  return [
    gauge('holdfast_rehearsal_success', 'Whether the last rehearsal succeeded.', isGood),
    gauge('holdfast_rehearsal_timestamp_seconds', 'When the last rehearsal ended.', atMs / 1000),
    gauge(
      'holdfast_rehearsal_outage_seconds',
      'The outage that the last rehearsal measured.',
      outageMs === null ? [] : outageMs / 1000,
    ),
  ];
}
