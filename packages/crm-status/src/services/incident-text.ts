/** The words for an incident in the status, the alerts and the dashboard. The browser imports this file too. */
import { lengthText } from '@holdfast/base/length-text';
import type { ServiceIncident, ServiceRecord } from '@holdfast/ipc';

export type IncidentText = {
  readonly headline: string;
  readonly lines: readonly {
    readonly label: string;
    readonly text: string;
    readonly isCommand: boolean;
  }[];
};

const NAMES_MAX = 4;

export function serviceNames(names: readonly string[]): string {
  const first = names.slice(0, Math.min(names.length, NAMES_MAX) - 1);
  const last =
    names.length > NAMES_MAX ? `${names.length - first.length} more` : (names.at(-1) ?? '');
  return first.length === 0 ? last : `${first.join(', ')} and ${last}`;
}

export function recordText(
  { sinceMs, count, downMs, unknownMs }: ServiceRecord,
  nowMs: number,
): string {
  const period = lengthText(nowMs - sinceMs)
    .split(' ', 2)
    .join(' ');
  const totals = [
    ...(downMs > 0 ? [`lasting ${lengthText(downMs)} in total`] : []),
    ...(unknownMs > 0 ? [`unknown for ${lengthText(unknownMs)}`] : []),
  ];
  return [`${count || 'no'} ${count > 1 ? 'outages' : 'outage'} in ${period}`, ...totals].join(
    ', ',
  );
}

export function incidentText(incident: ServiceIncident, nowMs: number): IncidentText {
  const { services, sinceMs, problem, tried, next, needsPerson, advice } = incident;
  const [is, has] = services.length === 1 ? ['is', 'has'] : ['are', 'have'];
  const state =
    sinceMs === null ? `${is} DOWN` : `${has} been DOWN for ${lengthText(nowMs - sinceMs)}`;
  const waitMs = (next?.atMs ?? nowMs) - nowMs;
  const step = `${next?.text ?? 'the cluster can do nothing more'}${waitMs >= 1000 ? ` in ${lengthText(waitMs)}` : ''}`;
  return {
    headline: `${serviceNames(services)} ${state}: ${problem}.`,
    lines: [
      ...(tried.length === 0 ? [] : [{ label: 'Done', text: tried.join('; '), isCommand: false }]),
      {
        label: 'Next',
        text: `${step}; ${needsPerson ? 'YOU MUST ACT' : 'you need not act'}`,
        isCommand: false,
      },
      ...advice.map(({ label, command }) => ({ label, text: command, isCommand: true })),
    ],
  };
}
