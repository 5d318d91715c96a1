/** Formats the result of `crm cluster health`. Problems are listed in full, and notes with one line for each kind. */
import type { HealthFinding } from './findings.ts';

export function healthText(
  findings: readonly HealthFinding[],
  nodes: readonly string[],
  listsAll: boolean,
): string {
  const problems = findings.filter(({ severity }) => severity !== 'note');
  const notes = findings.filter(({ severity }) => severity === 'note');
  const kinds = listsAll ? notes.map((each) => [each]) : kindsOf(notes);
  const lines = [
    ...problems.map((each) => lineOf([each])),
    ...kinds.map(lineOf),
    ...(kinds.length < notes.length
      ? [`To list all ${notes.length} notes: crm cluster health --all`]
      : []),
    ...(problems.length === 0 ? [`No problems found on ${nodes.join(', ')}.`] : []),
  ];
  return lines.map((line) => `${line}\n`).join('');
}

/** The steps of the proof are one kind, because one rehearsal covers most of them. */
function kindsOf(notes: readonly HealthFinding[]): readonly (readonly HealthFinding[])[] {
  const kinds = new Map<string, readonly HealthFinding[]>();
  for (const note of notes) {
    const isProof = note.impact === 'unproven' && note.text.includes(': crm cluster rehearse');
    const kind = note.isAccepted ? 'accepted' : isProof ? 'rehearsal' : note.code;
    kinds.set(kind, [...(kinds.get(kind) ?? []), note]);
  }
  return [...kinds.values()];
}

function lineOf(kind: readonly HealthFinding[]): string {
  const { severity, text } = kind[0] ?? { severity: 'note', text: '' };
  const same = kind.filter((each) => each.text === text);
  const nodes = same.flatMap(({ node }) => node ?? []).join(', ');
  const more = kind.length > same.length ? ` (${kind.length - same.length} more)` : '';
  return `${severity.toUpperCase()}: ${nodes && `${nodes}: `}${text}${more}`;
}
