/** Words the message about an incident. */
import type { IncidentEvent } from '@holdfast/alerts';
import { listOf, type NodeName } from '@holdfast/base';
import { lengthText } from '@holdfast/base/length-text';
import { incidentText, serviceNames } from '@holdfast/crm-status';
import { alarmingFindings, distinctProblems, findingsFrom, findingText } from '@holdfast/findings';
import type { ServiceIncident, ServiceStatus } from '@holdfast/ipc';
import { calmMs, isFlapping } from './flapping.ts';
import type { IncidentNews, Observation } from './grouping.ts';
import type { Incident } from './incident.ts';
import { type RecordedOutage, recordedOutages } from './recorded-outages.ts';

export type IncidentSite = { readonly site: string; readonly node: NodeName };

type Subject = Pick<IncidentEvent, 'description' | 'outlook'>;

const ITEMS_MAX = 5;

export function incidentEvent(
  news: IncidentNews,
  observation: Observation,
  { site, node }: IncidentSite,
): IncidentEvent {
  const { phase, incident, findings: own } = news;
  const { overview, records, nowMs } = observation;
  const outages = recordedOutages(incident, records, nowMs);
  const details = [
    ...(overview.incidents.length > 0
      ? outageLines(news, observation)
      : findingLines(news, observation, outages)),
    ...flappingLines(incident),
    `Services: ${abridged(overview.services.map(serviceText)).join('; ') || 'none'}`,
    `Began: ${timeText(incident.beganAtMs)}`,
    `Reported by: ${node}`,
  ].join('\n');
  return {
    kind: 'incident',
    id: String(incident.beganAtMs),
    site,
    node,
    phase,
    cause: incident.cause.text,
    outageMs: outages[0]?.downMs ?? 0,
    codes: [...new Set(own.map(({ code }) => code))],
    ...withFlapping(
      incident,
      outageSubject(observation) ?? findingSubject(news, observation, outages),
    ),
    details,
  };
}

function timeText(ms: number): string {
  return new Date(ms).toISOString().replace(/\.\d+/, '');
}

function withFlapping(incident: Incident, subject: Subject): Subject {
  if (!isFlapping(incident.recurrence)) return subject;
  const { description, outlook } = subject;
  return {
    description: description.startsWith('OK') ? `WARNING: ${causeOf(incident)}` : description,
    outlook: outlook === 'you must act' ? `flapping; ${outlook}` : 'flapping',
  };
}

function flappingLines({ recurrence }: Incident): readonly string[] {
  if (recurrence === undefined || recurrence.count < 2) return [];
  const { count, firstAtMs, waitMs } = recurrence;
  const history = `this problem has appeared ${count} times since ${timeText(firstAtMs)}`;
  if (waitMs === null) return [`Recurring: ${history}`];
  return [
    `Flapping: ${history}. The next message follows in ${lengthText(waitMs)}, or earlier if the problem gets worse or has been gone for ${lengthText(calmMs(recurrence))}.`,
  ];
}

/** An outage is the subject of every message, whichever incident it belongs to. */
function outageSubject(observation: Observation): Subject | undefined {
  const names = observation.overview.incidents.flatMap(({ services }) => services);
  const outlook = observation.overview.incidents.some((each) => each.needsPerson)
    ? 'you must act'
    : 'recovering automatically';
  if (names.length > 0) return { description: `DOWN: ${serviceNames(names)}`, outlook };
  const [down] = findingsFrom('down', observation.findings);
  return down && { description: `DOWN: ${down.text}` };
}

function findingSubject(
  { phase, incident, findings: own }: IncidentNews,
  { findings, overview }: Observation,
  outages: readonly RecordedOutage[],
): Subject {
  const running = overview.services.filter(({ state }) => ['serving', 'scheduled'].includes(state));
  const [alarm] = alarmingFindings(own);
  if (alarm !== undefined) {
    const description = `${alarm.impact === 'unsafe' ? 'UNSAFE' : 'WARNING'}: ${alarm.text}`;
    const isServed = running.length > 0 && running.length === overview.services.length;
    return isServed ? { description, outlook: 'services are up' } : { description };
  }
  const text =
    returnText(outages, running) ??
    `${phase === 'ended' ? 'resolved' : 'recovered'}: ${causeOf(incident)}`;
  const description = `OK: ${text}`;
  return alarmingFindings(findings).length > 0
    ? { description, outlook: 'other problems remain' }
    : { description };
}

function returnText(
  outages: readonly RecordedOutage[],
  running: readonly ServiceStatus[],
): string | undefined {
  const back = running.filter(({ name }) => outages.some(({ service }) => service === name));
  if (back.length === 0) return undefined;
  const names = serviceNames(back.map(({ name }) => name));
  const place = listOf([...new Set(back.flatMap(({ nodes }) => nodes))]);
  return `${names} ${back.length === 1 ? 'is' : 'are'} back on ${place} after ${downText(outages[0])}`;
}

function downText(outage: RecordedOutage | undefined): string {
  return `${lengthText(Math.max(1000, outage?.downMs ?? 0))}${outage?.isOpen === true ? ' so far' : ''}`;
}

function causeOf({ outage, cause }: Incident): string {
  return outage?.problem ?? cause.text;
}

/** The fix of a finding, such as a cleanup, could undo the recovery, so only the advice for the outage is given. */
function outageLines(
  { phase, incident, findings: own }: IncidentNews,
  { overview, findings, nowMs }: Observation,
): readonly string[] {
  const urgentFirst = overview.incidents.toSorted(
    (a, b) => Number(b.needsPerson) - Number(a.needsPerson),
  );
  const resources = overview.services
    .filter(({ state }) => state === 'down')
    .flatMap((each) => each.resources);
  const others = alarmingFindings([...own, ...findings])
    .filter(({ impact, subject }) => impact !== 'down' && !resources.includes(subject))
    .map(({ text }) => text);
  return [
    ...abridged(urgentFirst.map((each) => paragraphOf(each, nowMs))),
    ...(phase === 'ended' ? [`No longer the case: ${causeOf(incident)}`] : []),
    ...abridged([...new Set(others)]).map((text) => `Also: ${text}`),
  ];
}

function paragraphOf(incident: ServiceIncident, nowMs: number): string {
  const { headline, lines } = incidentText(incident, nowMs);
  return [headline, ...lines.map(({ label, text }) => `  ${label}: ${text}`), ''].join('\n');
}

function findingLines(
  { incident, findings: own }: IncidentNews,
  { findings }: Observation,
  outages: readonly RecordedOutage[],
): readonly string[] {
  const problems = distinctProblems([own, findings].flatMap(alarmingFindings));
  const actions = abridged(problems.map(findingText));
  const lengths = abridged(outages.map((each) => `${each.service} ${downText(each)}`));
  return [
    `Cause: ${outages[0]?.cause ?? causeOf(incident)}`,
    `Outage: ${lengths.join(', ') || 'none observed'}`,
    `What to do:${actions.map((each) => `\n- ${each}`).join('') || ' nothing'}`,
  ];
}

function serviceText({ name, state, nodes }: ServiceStatus): string {
  return `${name} ${state === 'down' ? 'DOWN' : state}${nodes.length === 0 ? '' : ` on ${listOf(nodes)}`}`;
}

function abridged(items: readonly string[]): readonly string[] {
  const hidden = items.length - ITEMS_MAX;
  return hidden > 0 ? [...items.slice(0, ITEMS_MAX), `${hidden} more (see crm status)`] : items;
}
