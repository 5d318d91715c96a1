/**
 * Groups findings into incidents. Findings that appear close together form one
 * incident, which ends when all of them are gone. A finding that lasts for months therefore hides no later incident.
 */
import type { IncidentEvent } from '@holdfast/alerts';
import {
  alarmingFindings,
  findingRule,
  findingsFrom,
  isLatentCause,
  isSameProblem,
} from '@holdfast/findings';
import type { Finding, ServiceOverview, ServiceRecord } from '@holdfast/ipc';
import {
  concerns,
  followSpells,
  hasPassed,
  isFlapping,
  isForgotten,
  newRecurrence,
} from './flapping.ts';
import { type Entry, type Incident, outageMsOf, RANK, WAIT_MS } from './incident.ts';
import { takeDueMessage } from './messages-due.ts';

export type Observation = {
  readonly findings: readonly Finding[];
  readonly overview: Pick<ServiceOverview, 'services' | 'incidents'>;
  readonly records: readonly ServiceRecord[];
  readonly nowMs: number;
  /** False on the members that only prepare to take over the reporting. */
  readonly isReporter: boolean;
  /** True during a rehearsal or a patch that has not failed. */
  readonly isPlanned: boolean;
};

export type IncidentNews = {
  readonly phase: IncidentEvent['phase'];
  readonly incident: Incident;
  /** The incident's current findings, the most severe first. */
  readonly findings: readonly Finding[];
};

type Present = ReadonlyMap<string, Finding>;

/** A recovery may fall between two observations, and leave only the record of the failure. */
const RECENT_FAILURE_MS = 10_000;
const INCIDENTS_MAX = 10;
const SUBJECTS_MAX = 10;

/** Returns the initial state, or undefined while the list is incomplete. An outage is never exempt. */
export function initialIncidents(observation: Observation): Incident[] | undefined {
  const present = presentFindings(observation);
  const standing = new Map([...present].filter(([, { impact }]) => impact !== 'down'));
  if (standing.size < present.size) return [];
  if (isForecastPending(observation)) return undefined;
  return [{ ...newIncident(0), reported: 'exempt', entries: [...standing.keys()].map(newEntry) }];
}

/** Updates `incidents`, and returns the messages that are due. */
export function stepIncidents(
  incidents: Incident[],
  observation: Observation,
): readonly IncidentNews[] {
  const { nowMs, isPlanned } = observation;
  if (isPlanned) {
    incidents.splice(0, Infinity, ...incidents.filter(outlastsPlannedWork));
    return [];
  }
  const present = presentFindings(observation);
  expireEntries(incidents, present, observation);
  assignNewFindings(incidents, present, nowMs);
  const news = incidents
    .filter(({ hasEnded }) => hasEnded !== true)
    .flatMap((incident) => stepIncident(incident, incidents, present, observation));
  const ended = incidents.filter(({ hasEnded }) => hasEnded === true).slice(-INCIDENTS_MAX);
  const kept = incidents.filter((each) => {
    const { reported, entries, recurrence } = each;
    if (each.hasEnded === true)
      return ended.includes(each) && recurrence !== undefined && !isForgotten(recurrence, nowMs);
    return entries.length > 0 || (reported !== 'nothing' && reported !== 'exempt');
  });
  incidents.splice(0, Infinity, ...kept);
  return news;
}

/**
 * Incidents are not followed during planned work, so the waits of an unreported one would all have expired afterwards.
 * Whatever remains of it then begins a new incident. Only a failure is kept, because its finding does not remain.
 */
function outlastsPlannedWork({ reported, hasEnded, cause }: Incident): boolean {
  return reported !== 'nothing' || hasEnded === true || cause.rank === RANK.failure;
}

function stepIncident(
  incident: Incident,
  incidents: readonly Incident[],
  present: Present,
  observation: Observation,
): readonly IncidentNews[] {
  const { nowMs, isReporter } = observation;
  const own = new Map([...present].filter(([key]) => owns(incident, key)));
  track(incident, own, nowMs);
  trackOutage(incident, own, observation);
  if (incident.reported === 'exempt') return [];
  const recurrence = (incident.recurrence ??= newRecurrence(nowMs));
  const keys = incident.entries.filter(({ goneAtMs }) => goneAtMs === null).map(({ key }) => key);
  followSpells(recurrence, keys, nowMs);
  if (!isReporter) return [];
  const findings = [...own.values()];
  const phase = takeDueMessage(incident, {
    ...{ recurrence, nowMs, isAlarming: alarmingFindings(findings).length > 0 },
    earlier: incidents.toReversed().flatMap((each) => (each.hasEnded && each.recurrence) ?? []),
  });
  // A member with 0.6.0 discards an incident without entries, unless it was reported.
  if (phase === 'ended') Object.assign(incident, { hasEnded: true, reported: 'nothing' });
  return phase === undefined ? [] : [{ phase, incident, findings }];
}

function isForecastPending({ findings }: Observation): boolean {
  return findings.some(({ code }) => code === 'forecast-pending');
}

/**
 * Many findings with one code count as one, which limits the size of the state. The node is not part of the key: after a
 * failover, a lasting finding of the service or of the reporter names another node, and must not prolong that incident.
 */
function presentFindings({ findings, nowMs }: Observation): Present {
  const recent = findingsFrom('minor', findings).filter(
    (each) =>
      rankOf(each) === RANK.failure && !hasPassed(RECENT_FAILURE_MS, each.sinceMs ?? 0, nowMs),
  );
  const all = [...new Set([...alarmingFindings(findings), ...recent])];
  const counts = new Map<string, number>();
  for (const { code } of all) counts.set(code, (counts.get(code) ?? 0) + 1);
  const keyOf = ({ code, subject, agentCode }: Finding): string =>
    (counts.get(code) ?? 0) > SUBJECTS_MAX ? code : [code, subject, agentCode].join(' ');
  return new Map(all.map((each) => [keyOf(each), each]));
}

/** An outage is usually the effect of another finding. */
function rankOf({ code, impact }: Finding): number {
  if (findingRule(code).isFailure === true) return RANK.failure;
  return impact === 'down' ? RANK.outage : RANK.other;
}

function newIncident(nowMs: number): Incident {
  const cause = { key: '', text: '', rank: RANK.none };
  return {
    beganAtMs: nowMs,
    changedAtMs: nowMs,
    switchedAtMs: nowMs,
    entries: [],
    cause,
    isDown: false,
    outageMs: 0,
    reported: 'nothing',
  };
}

function newEntry(key: string): Entry {
  return { key, forecast: null, goneAtMs: null, isReported: false };
}

function owns({ entries }: Incident, key: string): boolean {
  return entries.some((each) => each.key === key);
}

/** The forecast says nothing about an absent standby, so a later cause can hide an earlier one that still exists. */
function expireEntries(
  incidents: readonly Incident[],
  present: Present,
  observation: Observation,
): void {
  const { nowMs } = observation;
  let mayBeHidden = isForecastPending(observation);
  for (const incident of incidents.toReversed()) {
    for (const entry of incident.entries) {
      const exists = present.has(entry.key);
      if (
        exists !== (entry.goneAtMs !== null) ||
        (!exists && mayBeHidden && entry.forecast !== null)
      )
        continue;
      entry.goneAtMs = exists ? null : nowMs;
      // The same change may bring a finding that hides this one, and that belongs to a new incident.
      if (entry.forecast === null) incident.changedAtMs = nowMs;
    }
    incident.entries = incident.entries.filter(
      ({ goneAtMs, forecast }) =>
        goneAtMs === null ||
        (mayBeHidden && forecast !== null) ||
        !hasPassed(WAIT_MS.gone, goneAtMs, nowMs),
    );
    mayBeHidden ||= incident.entries.some(({ forecast }) => forecast === 'acute');
  }
}

/** A flapping incident never settles, so it takes only its own findings. Any other problem is reported as usual. */
function assignNewFindings(incidents: Incident[], present: Present, nowMs: number): void {
  for (const [key, finding] of present) {
    const open = incidents.filter(({ hasEnded }) => hasEnded !== true);
    if (open.some((each) => owns(each, key))) continue;
    const incident =
      open.find(
        ({ recurrence }) => recurrence && isFlapping(recurrence) && concerns(recurrence, key),
      ) ??
      open.find((each) => isForecastOf(each, finding, present)) ??
      open.findLast(
        ({ reported, changedAtMs, recurrence }) =>
          reported !== 'exempt' &&
          !isFlapping(recurrence) &&
          !hasPassed(WAIT_MS.settled, changedAtMs, nowMs),
      ) ??
      open[INCIDENTS_MAX - 1] ??
      newIncident(nowMs);
    if (!incidents.includes(incident)) incidents.push(incident);
    incident.entries.push(newEntry(key));
    incident.changedAtMs = nowMs;
  }
}

/** On a busy host, the forecast may name the effect of a problem long after the problem has been reported. */
function isForecastOf(
  { reported, entries }: Incident,
  finding: Finding,
  present: Present,
): boolean {
  if (reported === 'exempt' || finding.isCause !== true || rankOf(finding) !== RANK.other)
    return false;
  return entries.some(({ key }) => {
    const known = present.get(key);
    return known !== undefined && isSameProblem(known, finding);
  });
}

function track(incident: Incident, own: Present, nowMs: number): void {
  for (const entry of incident.entries) {
    const finding = own.get(entry.key);
    if (finding === undefined) continue;
    if (finding.isCause === true && finding.impact !== 'down')
      entry.forecast = isLatentCause(finding) ? 'latent' : 'acute';
    noteCause(incident, entry.key, finding);
  }
  const isDown = [...own.values()].some(({ impact }) => impact === 'down');
  if (isDown === incident.isDown) return;
  incident.outageMs = outageMsOf(incident, nowMs);
  incident.isDown = isDown;
  incident.switchedAtMs = nowMs;
}

function trackOutage(incident: Incident, own: Present, { overview, nowMs }: Observation): void {
  const subjects = new Set([...own.values()].map(({ subject }) => subject));
  const names = overview.services
    .filter(({ resources }) => resources.some((id) => subjects.has(id)))
    .map(({ name }) => name);
  const all = incident.isDown ? overview.incidents : [];
  const named = all.filter(({ services }) => services.some((name) => names.includes(name)));
  // A finding may stand for many, or concern no resource.
  const outages = named.length === 0 || own.has('resource-down') ? all : named;
  incident.stuckAtMs = outages.some((each) => each.needsPerson)
    ? (incident.stuckAtMs ?? nowMs)
    : undefined;
  if (outages[0] === undefined) return;
  const { problem } = outages[0];
  const outage = (incident.outage ??= { services: [], count: 0, problem, unnoticedMs: 0 });
  const services = new Set([...outage.services, ...outages.flatMap((each) => each.services)]);
  outage.services = [...services].slice(0, SUBJECTS_MAX);
  outage.count = Math.max(outage.count, services.size);
}

/** The text of a failure is kept current, as when a lost node is confirmed off. */
function noteCause(incident: Incident, key: string, finding: Finding): void {
  const rank = rankOf(finding);
  if (rank > incident.cause.rank || (rank === RANK.failure && key === incident.cause.key))
    incident.cause = { key, text: finding.text, rank };
}
