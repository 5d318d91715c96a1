/** The first line of a message about an incident. */
import type { IncidentEvent } from './event.ts';

/** RFC 5322 recommends this line length. */
const SUBJECT_MAX = 78;
const SITE_MAX = 24;

/** The state, with which the description begins, and the outlook are never cut off. */
export function incidentSubject({ site, description, outlook }: IncidentEvent): string {
  const end = outlook === undefined ? '' : ` (${outlook})`;
  return shortened(`[${shortened(site, SITE_MAX)}] ${description}`, SUBJECT_MAX - end.length) + end;
}

function shortened(text: string, length: number): string {
  const line = text.replace(/[\s\p{Cc}]+/gu, ' ');
  if (line.length <= length) return line;
  // A letter keeps its combining marks.
  const letters = [...line.matchAll(/\P{M}\p{M}*/gu)];
  return `${line.slice(0, letters.findLast(({ index }) => index < length)?.index ?? 0)}…`;
}
