/** The one verdict below the services: whether they are served, and what would happen if a node failed now. */
import { lengthText } from '@holdfast/base/length-text';
import {
  type FindingImpact,
  alarmingFindings,
  effectiveImpact,
  unexaminedFindings,
} from '@holdfast/findings';
import type { FailoverReadiness, Finding, ServiceOverview, ServiceStatus } from '@holdfast/ipc';
import { formatAge } from '../fence-text.ts';
import { failoverVerdict } from '../readiness-text.ts';
import { serviceNames } from './incident-text.ts';

type Verdict = ServiceOverview['verdict'];

type Facts = {
  readonly findings: readonly Finding[];
  readonly failover?: FailoverReadiness | undefined;
  readonly now: Date;
};

const ALARMS: Partial<Record<FindingImpact, Pick<Verdict, 'level' | 'text'>>> = {
  down: { level: 'critical', text: 'DOWN' },
  unsafe: { level: 'critical', text: 'UNSAFE' },
  'no-failover': { level: 'warning', text: 'NO FAILOVER' },
  attention: { level: 'warning', text: 'ATTENTION' },
};

export function serviceVerdict(services: readonly ServiceStatus[], facts: Facts): Verdict {
  const namesIn = (wanted: ServiceStatus['state']): string =>
    serviceNames(services.filter(({ state }) => state === wanted).map(({ name }) => name));
  const has = (...states: readonly ServiceStatus['state'][]): boolean =>
    services.some(({ state }) => states.includes(state));
  if (has('down')) return { level: 'critical', text: `DOWN: ${namesIn('down')}.`, fix: null };
  if (has('starting'))
    return { level: 'neutral', text: `STARTING: ${namesIn('starting')}.`, fix: null };
  const alarm = alarmOf(facts.findings);
  if (alarm !== undefined) return alarm;
  if (has('serving', 'scheduled', 'unknown')) return forecastOf(facts);
  return services.length === 0
    ? { level: 'neutral', text: 'No service is configured.', fix: 'crm setup service' }
    : { level: 'neutral', text: 'All services are stopped, as configured.', fix: null };
}

function alarmOf(findings: readonly Finding[]): Verdict | undefined {
  const [first, ...rest] = alarmingFindings(findings);
  const alarm = first && ALARMS[effectiveImpact(first)];
  if (first === undefined || alarm === undefined) return undefined;
  const others = rest.filter(({ subject }) => subject !== first.subject).length;
  const more = others === 0 ? '' : ` (${others} more: crm cluster health)`;
  return { level: alarm.level, text: `${alarm.text}: ${first.text}${more}.`, fix: first.fix };
}

/** Only a proven failover is green. */
function forecastOf({ failover, findings, now }: Facts): Verdict {
  const verdict = failover === undefined ? 'unknown' : failoverVerdict(failover);
  if (verdict === 'not-applicable') return { level: 'ok', text: 'OK.', fix: null };
  const [unexamined] = unexaminedFindings(findings);
  if (failover?.state !== 'ready' || unexamined !== undefined)
    return {
      level: 'neutral',
      text: 'Running. Whether a failover would work is not known yet.',
      fix: unexamined?.fix ?? null,
    };
  const step = findings.find((each) => effectiveImpact(each) === 'unproven');
  if (verdict === 'unproven' || step !== undefined)
    return unprovenVerdict(takeoverText(failover), step);
  const { rehearsal } = failover;
  const proof =
    rehearsal?.isGood === true ? `rehearsed ${formatAge(rehearsal.atMs, now.getTime())}` : 'proven';
  return { level: 'ok', text: `OK. ${takeoverText(failover)} (${proof}).`, fix: null };
}

function unprovenVerdict(takeover: string, step: Finding | undefined): Verdict {
  const reason = step === undefined ? '' : `: ${step.text}`;
  return {
    level: 'neutral',
    text: `OK. ${takeover}, but that is not proven${reason}.`,
    fix: step?.fix ?? null,
  };
}

function takeoverText({ nodes }: FailoverReadiness): string {
  const active = nodes.filter(({ estimate }) => estimate !== null);
  const [only, second] = active;
  if (only === undefined) return 'The services outlast the loss of a node';
  const time = lengthText(Math.max(1000, ...active.map(({ estimate }) => estimate?.totalMs ?? 0)));
  const [to, other] = new Set(only.moves.map((move) => move.to));
  return second === undefined && to !== undefined && other === undefined
    ? `If ${only.node} fails, ${to} takes over in about ${time}`
    : `If a node fails, another takes over in about ${time}`;
}
