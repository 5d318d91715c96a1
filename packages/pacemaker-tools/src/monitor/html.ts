/** Renders the status as an HTML page, with the sections of the text format as lists. */
import type { CrmMonTextSection } from './text.ts';

export type CrmMonPageOptions = {
  readonly title: string;
  readonly stylesheet: string | undefined;
  /** The interval at which the browser reloads the page. */
  readonly refreshSeconds: number | undefined;
};

const STYLE = `.bold { font-weight: bold }
.online, .rsc-ok { color: green }
.offline, .rsc-failed { color: red }
.standby, .maint, .rsc-managed { color: blue }
.warning { color: red; font-weight: bold }`;

export function crmMonPage(
  sections: readonly CrmMonTextSection[],
  options: CrmMonPageOptions,
): string {
  const { title, stylesheet, refreshSeconds } = options;
  return [
    '<!DOCTYPE html>',
    '<html lang="en">',
    '<head>',
    `<title>${escaped(title)}</title>`,
    '<meta charset="utf-8">',
    ...(refreshSeconds === undefined
      ? []
      : [`<meta http-equiv="refresh" content="${refreshSeconds}">`]),
    `<style>${STYLE}</style>`,
    ...(stylesheet === undefined ? [] : [`<link rel="stylesheet" href="${escaped(stylesheet)}">`]),
    '</head>',
    '<body>',
    ...sections.flatMap(sectionLines),
    '</body>',
    '</html>',
    '',
  ].join('\n');
}

function sectionLines({ title, lines }: CrmMonTextSection): readonly string[] {
  if (title === '') return [`<p class="warning">${escaped(lines.join(' ').trim())}</p>`];
  return [`<h2>${escaped(title)}</h2>`, ...listLines(lines, 0)];
}

/** Converts lines to an HTML list. Lines indented further than the preceding line form a nested list. */
function listLines(lines: readonly string[], depth: number): readonly string[] {
  const items: string[] = [];
  for (let at = 0; at < lines.length;) {
    let end = at + 1;
    while (end < lines.length && depthOf(lines[end] ?? '') > depth) end += 1;
    const line = lines[at] ?? '';
    const inner = lines.slice(at + 1, end);
    const text = `<span${classOf(line)}>${escaped(line.replace(/^ *\* /, ''))}</span>`;
    items.push('<li>', text, ...(inner.length === 0 ? [] : listLines(inner, depth + 1)), '</li>');
    at = end;
  }
  return ['<ul>', ...items, '</ul>'];
}

function depthOf(line: string): number {
  return (/^ */.exec(line)?.[0].length ?? 0) / 2;
}

const CLASSES: readonly (readonly [pattern: RegExp, name: string])[] = [
  [/\):\t.* FAILED/, 'rsc-failed'],
  [/\):\t.*\((.*, )?(unmanaged|maintenance)/, 'rsc-managed'],
  [/\):\t.* (Started|Promoted|Unpromoted)/, 'rsc-ok'],
  [/UNCLEAN|OFFLINE/, 'offline'],
  [/^\* Node .*standby/, 'standby'],
  [/^\* Node .*maintenance/, 'maint'],
  [/^\* \w*Online:|^\* Node .*online/, 'online'],
  [/WITHOUT quorum/, 'warning'],
];

function classOf(line: string): string {
  const name = CLASSES.find(([pattern]) => pattern.test(line))?.[1];
  return name === undefined ? '' : ` class="${name}"`;
}

const ESCAPES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
};

function escaped(text: string): string {
  return text.replace(/[&<>"]/g, (found) => ESCAPES[found] ?? found);
}
