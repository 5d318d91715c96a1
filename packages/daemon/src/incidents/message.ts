/** Words the message about an incident. */
import type { IncidentEvent } from '@holdfast/alerts';
import { formatDuration, listOf, milliseconds, type NodeName } from '@holdfast/base';
import { alarmingFindings, findingText, servicesText } from '@holdfast/crm-status';
import type { Placement } from '../rehearsal/placement.ts';
import { type IncidentNews, type Observation, outageMsOf } from './grouping.ts';

export type IncidentSite = {
  readonly site: string;
  readonly node: NodeName;
  readonly placements: readonly Placement[];
};

const ITEMS_MAX = 5;

export function incidentEvent(
  { phase, incident, findings: own }: IncidentNews,
  { findings, nowMs }: Observation,
  { site, node, placements }: IncidentSite,
): IncidentEvent {
  const cause = incident.cause.text;
  const services = servicesText(findings, placements.length > 0);
  const outageMs = outageMsOf(incident, nowMs);
  const outage = `about ${formatDuration(milliseconds(Math.ceil(outageMs / 1000) * 1000))}${incident.isDown ? ' so far' : ''}`;
  const actions = abridged([...new Set([...own, ...alarmingFindings(findings)].map(findingText))]);
  const details = [
    `Began: ${new Date(incident.beganAtMs).toISOString().replace(/\.\d+/, '')}`,
    `Cause: ${cause}`,
    `Outage: ${outageMs === 0 ? 'none observed' : outage}`,
    `Running: ${abridged(placementTexts(placements)).join('; ') || 'nothing'}`,
    `What to do:${actions.map((each) => `\n- ${each}`).join('') || ' nothing'}`,
    `Reported by: ${node}`,
  ].join('\n');
  const description = `incident ${phase} (${cause}); services are ${services}`;
  const codes = [...new Set(own.map(({ code }) => code))];
  return {
    kind: 'incident',
    id: String(incident.beganAtMs),
    site,
    node,
    phase,
    cause,
    outageMs,
    codes,
    description,
    details,
  };
}

/** Clients use the promoted instance of a promotable clone. */
function placementTexts(placements: readonly Placement[]): readonly string[] {
  const promoted = placements
    .filter(({ task }) => task === 'promote')
    .map(({ resource }) => resource);
  return placements
    .filter(({ resource, task }) => task === 'promote' || !promoted.includes(resource))
    .map(
      ({ resource, task, nodes }) =>
        `${resource}${task === 'promote' ? ' promoted' : ''} on ${listOf(nodes)}`,
    );
}

function abridged(items: readonly string[]): readonly string[] {
  const hidden = items.length - ITEMS_MAX;
  return hidden > 0 ? [...items.slice(0, ITEMS_MAX), `${hidden} more (see crm status)`] : items;
}
