// Generates the command reference from the manual pages.
import { code, escape, page } from './markdown.mjs';

/** The exit codes have a page of their own. */
const OMITTED_SECTIONS = ['EXIT STATUS', 'SEE ALSO'];

/** @typedef {import('../../../packages/crm/src/reference/manual-page.ts').ManualPage} ManualPage */

/** @param {readonly ManualPage[]} programs */
export function commandsPage(programs) {
  return page([
    '# Commands',
    'This page contains the same text as `--help`, `crm help` and the manual pages. See also the [exit codes](exit-codes.md) and the [Pacemaker-compatible commands](../operate/pacemaker-commands.md).',
    programs.map(({ name, summary }) => `- [${name}](#${name}): ${escape(summary)}`).join('\n'),
    ...programs.flatMap(programBlocks),
  ]);
}

/** @param {ManualPage} program */
function programBlocks({ name, parts }) {
  let section = '';
  const blocks = parts.flatMap((part) => {
    if (part.kind === 'section') section = part.text;
    return OMITTED_SECTIONS.includes(section) ? [] : [formatPart(part)];
  });
  return [`## ${name}`, ...blocks];
}

/** @param {ManualPage['parts'][number]} part */
function formatPart(part) {
  const lines = part.text.split('\n').filter((line) => line !== '');
  switch (part.kind) {
    case 'section':
      return `### ${part.text[0]}${part.text.slice(1).toLowerCase()}`;
    case 'subsection':
      return `#### ${part.text}`;
    case 'paragraph':
      return lines.map(escape).join('\n\n');
    default:
      return [`- ${code(part.name)}`, ...lines.map((line) => escape(line.trim()))].join('\n\n  ');
  }
}
