/** The one verdict of every interface: whether they are served, and what would happen if a node failed now. */
import { lengthText } from '@holdfast/base/length-text';
import {
  alarmingFindings,
  distinctProblems,
  effectiveImpact,
  findingRule,
  findingsFrom,
  unexaminedFindings,
} from '@holdfast/findings';
import type { FailoverReadiness, Finding, ServiceOverview, ServiceStatus } from '@holdfast/ipc';
import { formatAge } from '../fence-text.ts';
import { failoverVerdict } from '../readiness-text.ts';
import { serviceNames } from './incident-text.ts';

type Verdict = Required<ServiceOverview['verdict']>;
type Services = readonly Pick<ServiceStatus, 'name' | 'state'>[];

type Facts = {
  readonly findings: readonly Finding[];
  readonly failover?: FailoverReadiness | undefined;
  readonly now: Date;
};

const LEVELS: Readonly<Record<Verdict['state'], Verdict['level']>> = {
  ...{ down: 'critical', unsafe: 'critical', 'no-failover': 'warning', attention: 'warning' },
  ...{ starting: 'neutral', unknown: 'neutral', stopped: 'neutral', unconfigured: 'neutral' },
  ...{ unproven: 'neutral', ok: 'ok' },
};

const ALARMS = {
  down: 'DOWN',
  unsafe: 'UNSAFE',
  'no-failover': 'NO FAILOVER',
  attention: 'ATTENTION',
};

function verdictOf(state: Verdict['state'], text: string, fix: string | null = null): Verdict {
  return { state, level: LEVELS[state], text, fix };
}

function namesIn(services: Services, ...states: readonly ServiceStatus['state'][]): string[] {
  return services.filter(({ state }) => states.includes(state)).map(({ name }) => name);
}

function isAnyRunning(services: Services): boolean {
  return namesIn(services, 'serving', 'scheduled', 'unknown').length > 0;
}

function stoppedText(services: Services): string {
  const names = namesIn(services, 'stopped');
  return `${serviceNames(names)} ${names.length === 1 ? 'is' : 'are'} stopped, as configured`;
}

export function serviceVerdict(services: Services, facts: Facts): Verdict {
  for (const state of ['down', 'starting'] as const) {
    const names = serviceNames(namesIn(services, state));
    if (names !== '') return verdictOf(state, `${state.toUpperCase()}: ${names}.`);
  }
  const alarm = alarmOf(facts.findings);
  if (alarm !== undefined) return alarm;
  if (services.length === 0)
    return verdictOf('unconfigured', 'No service is configured.', 'crm setup service');
  if (!isAnyRunning(services))
    return verdictOf('stopped', 'All services are stopped, as configured.');
  const forecast = forecastOf(facts);
  return namesIn(services, 'stopped').length === 0
    ? forecast
    : { ...forecast, text: `${forecast.text} ${stoppedText(services)}.` };
}

/** Returns the part of the verdict that concerns only the present, as the rest of a sentence about the services. */
export function servedText(services: Services, findings: readonly Finding[]): string {
  const [first, ...rest] = findingsFrom('down', findings);
  if (first !== undefined)
    return `NOT being served: ${first.text}${rest.length === 0 ? '' : ` (and ${rest.length} more)`}`;
  if (!isAnyRunning(services)) return 'stopped or not configured';
  const doubts = findingsFrom('unproven', findings);
  const separation = doubts.find(({ code }) => code === 'nodes-separated');
  if (separation !== undefined) return `running, but may be unreachable: ${separation.text}`;
  const isUnknown = namesIn(services, 'unknown').length > 0;
  if (isUnknown && doubts.some(({ code }) => code === 'safe-mode'))
    return 'in an unknown state, because of safe mode';
  const isUnwatched =
    isUnknown || doubts.some(({ code }) => findingRule(code).hidesOutages === true);
  const served = isUnwatched ? 'started and not fully monitored' : 'being served';
  return namesIn(services, 'stopped').length === 0
    ? served
    : `${served}, but ${stoppedText(services)}`;
}

function alarmOf(findings: readonly Finding[]): Verdict | undefined {
  const [first, ...rest] = alarmingFindings(findings);
  if (first === undefined) return undefined;
  const state = effectiveImpact(first) as keyof typeof ALARMS;
  const others = distinctProblems([first, ...rest]).filter(
    ({ subject }) => subject !== first.subject,
  ).length;
  const more = others === 0 ? '' : ` (${others} more: crm cluster health)`;
  return verdictOf(state, `${ALARMS[state]}: ${first.text}${more}.`, first.fix);
}

/** Only a proven failover is green. */
function forecastOf({ failover, findings, now }: Facts): Verdict {
  const verdict = failover === undefined ? 'unknown' : failoverVerdict(failover);
  if (verdict === 'not-applicable') return verdictOf('ok', 'OK.');
  const [unexamined] = unexaminedFindings(findings);
  if (failover?.state !== 'ready' || unexamined !== undefined)
    return verdictOf(
      'unknown',
      'Running. Whether a failover would work is not known yet.',
      unexamined?.fix,
    );
  const step = findings.find((each) => effectiveImpact(each) === 'unproven');
  if (verdict === 'unproven' || step !== undefined)
    return unprovenVerdict(takeoverText(failover), step);
  const { rehearsal } = failover;
  const proof =
    rehearsal?.isGood === true ? `rehearsed ${formatAge(rehearsal.atMs, now.getTime())}` : 'proven';
  return verdictOf('ok', `OK. ${takeoverText(failover)} (${proof}).`);
}

function unprovenVerdict(takeover: string, step: Finding | undefined): Verdict {
  const reason = step === undefined ? '' : `: ${step.text}`;
  return verdictOf('unproven', `OK. ${takeover}, but that is not proven${reason}.`, step?.fix);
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
