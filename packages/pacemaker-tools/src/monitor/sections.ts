/** Determines the status sections to show, from each format's defaults and from `--include` and `--exclude`. */
import { fail, ok, type Result } from '@holdfast/base';

const SUMMARY = ['stack', 'dc', 'times', 'counts', 'options', 'maint-mode'] as const;
const FENCING = ['fencing-failed', 'fencing-pending', 'fencing-succeeded'] as const;
const OTHERS = [
  'attributes',
  'bans',
  'failcounts',
  'failures',
  'nodes',
  'operations',
  'resources',
  'tickets',
] as const;
const SECTIONS = [...SUMMARY, ...FENCING, ...OTHERS] as const;

export type CrmMonSection = (typeof SECTIONS)[number];

export type CrmMonShownSections = {
  readonly shown: ReadonlySet<CrmMonSection>;
  /** Only bans whose constraint ID starts with this prefix are shown. */
  readonly banPrefix: string;
};

export type CrmMonSectionChange = {
  readonly kind: 'include' | 'exclude';
  /** Comma-separated section names. */
  readonly names: string;
};

const IN_TEXT: readonly CrmMonSection[] = [
  'stack',
  'dc',
  'times',
  'counts',
  'maint-mode',
  'nodes',
  'resources',
  'failures',
  'fencing-failed',
  'fencing-pending',
];

/** Returns the sections to show, or an error that lists the valid section names. */
export function crmMonShownSections(
  isXml: boolean,
  changes: readonly CrmMonSectionChange[],
): Result<CrmMonShownSections, string> {
  const first = isXml ? SECTIONS : IN_TEXT;
  let shown: ReadonlySet<CrmMonSection> = new Set(first);
  let banPrefix = '';
  for (const { kind, names } of changes) {
    for (const name of names.split(',')) {
      const [word = '', prefix] = name.split(':', 2);
      const next = changed(shown, kind, { word, first });
      if (next === undefined) return fail(`--${kind} options: ${CHOICES}`);
      shown = next;
      if (word === 'bans' && prefix !== undefined) banPrefix = prefix;
    }
  }
  return ok({ shown, banPrefix });
}

/** Applies one change to the set of sections. Returns undefined if the section name is invalid. */
function changed(
  shown: ReadonlySet<CrmMonSection>,
  kind: CrmMonSectionChange['kind'],
  { word, first }: { readonly word: string; readonly first: readonly CrmMonSection[] },
): ReadonlySet<CrmMonSection> | undefined {
  if (word === 'none') return new Set(kind === 'include' ? [] : SECTIONS);
  if (word === 'default') return kind === 'include' ? new Set(first) : undefined;
  const named = GROUPS[word] ?? SECTIONS.filter((section) => section === word);
  if (named.length === 0) return undefined;
  if (kind === 'include') return new Set([...shown, ...named]);
  return new Set([...shown].filter((section) => !named.includes(section)));
}

const GROUPS: Readonly<Record<string, readonly CrmMonSection[]>> = {
  all: SECTIONS,
  summary: SUMMARY,
  fencing: FENCING,
};

const CHOICES = [...SECTIONS, 'bans:PREFIX', 'all', 'default', 'none', 'summary', 'fencing']
  .sort()
  .join(', ');
