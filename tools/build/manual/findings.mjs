// The reference page of the finding codes.
import { FINDING_CODES, FINDING_IMPACTS } from '../../../packages/findings/dist/index.js';
import { findingEntryLink } from './finding-entries.mjs';
import { page, table } from './markdown.mjs';

/** @returns {string} */
export function findingsPage() {
  const sections = Object.entries(FINDING_IMPACTS).flatMap(([impact, meaning]) => [
    `## ${impact}`,
    meaning,
    table(
      ['code', 'meaning', 'can be accepted', 'prevents', 'see'],
      Object.entries(FINDING_CODES)
        .filter(([, rule]) => rule.impact === impact)
        .map(([code, rule]) => [
          `\`${code}\``,
          [
            rule.meaning,
            rule.healthSeverity &&
              `Its severity in \`crm cluster health\` is \`${rule.healthSeverity}\`.`,
            rule.isSetting && '`crm status simple` omits it.',
          ]
            .filter(Boolean)
            .join(' '),
          rule.isAcceptable ? 'yes' : '',
          (rule.blocks ?? []).join(', '),
          findingEntryLink(code),
        ]),
    ),
  ]);
  return page([
    '# Finding codes',
    'The impact of a [finding](../operate/readiness.md#findings) determines which outputs report it. A finding may prevent any `rehearsal`, a rehearsal with a `power-cycle`, the `takeover` from a member whose disk hangs, or the start of `crm setup`.',
    ...sections,
  ]);
}
