/** The view that `crm status` displays, selected with crmsh keywords and `crm_mon` options. */
import { assert, type Milliseconds, milliseconds } from '@holdfast/base';
import {
  type CrmMonSectionChange,
  crmMonShownSections,
  type CrmMonView,
} from '@holdfast/pacemaker-tools';
import { STATUS_OPTIONS, STATUS_WORDS, type StatusWord } from './status-table.ts';

/** The options without a value that affect the view, in camel case. */
type StatusFlag =
  | 'inactive'
  | 'groupByNode'
  | 'failcounts'
  | 'showNodeAttributes'
  | 'negLocations'
  | 'fenceHistory'
  | 'tickets'
  | 'operations'
  | 'timingDetails'
  | 'showDetail'
  | 'brief'
  | 'hideHeaders'
  | 'simpleStatus'
  | 'json';

/** The parsed arguments and options of `crm status`. */
export type CrmStatusInput = Readonly<Record<StatusFlag, boolean>> & {
  readonly what: readonly StatusWord[];
  readonly interval: Milliseconds | undefined;
  readonly outputAs: CrmStatusView['format'] | undefined;
  readonly columns: number | undefined;
};

export type CrmStatusView = {
  readonly format: (typeof FORMATS)[number];
  readonly subject: 'resources' | 'services' | 'outages';
  readonly isSimple: boolean;
  readonly hasHeaders: boolean;
  /** Maximum line width, or undefined for no limit. */
  readonly columns: number | undefined;
  /** Refresh interval, or undefined to show the status once. */
  readonly everyMs: Milliseconds | undefined;
  /** Settings shared with `crm_mon`. */
  readonly monitor: CrmMonView;
};

/**
 * Returns the view for the common command lines: keywords, options without a value, and a final `--columns=COUNT`.
 * Returns undefined for anything else, which requires the shell's parser.
 */
export function parseSimpleStatusArguments(words: readonly string[]): CrmStatusView | undefined {
  const [, width] = /^--columns=([2-9]\d|[1-9]\d{2,3})$/.exec(words.at(-1) ?? '') ?? [];
  const what: StatusWord[] = [];
  const flags: Record<string, boolean> = {};
  for (const word of width === undefined ? words : words.slice(0, -1)) {
    const keyword = STATUS_WORDS.find((each) => each === word);
    const flag = flagName(word);
    if (keyword !== undefined) what.push(keyword);
    else if (flag !== undefined) flags[flag] = true;
    else return undefined;
  }
  return crmStatusView({
    ...flags,
    what,
    columns: width === undefined ? undefined : Number(width),
  });
}

/** Maps `-n` and `--group-by-node` to `groupByNode`. Returns undefined unless `word` is an option without a value. */
function flagName(word: string): string | undefined {
  const option = STATUS_OPTIONS.find(
    (each) => each.name === word || ('short' in each && each.short === word),
  );
  if (option === undefined || 'value' in option) return undefined;
  return option.name.slice(2).replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
}

const LIVE_EVERY_MS = milliseconds(5000);
/** Minimum refresh interval, which limits the load on the daemon. */
const LIVE_EVERY_MS_MIN = milliseconds(200);

export function crmStatusView(input: Partial<CrmStatusInput>): CrmStatusView {
  const flags = Object.entries(input).flatMap(([name, value]) => (value === true ? [name] : []));
  const asked = new Set<string>([...(input.what ?? []), ...flags]);
  const has = (...names: readonly (StatusWord | StatusFlag)[]): boolean =>
    names.some((name) => asked.has(name));
  const format =
    input.outputAs ?? FORMATS.find((each) => each !== 'text' && asked.has(each)) ?? 'text';
  const include = SECTION_NAMES.filter(([, names]) => has(...names)).map(([section]) => section);
  const sections = crmMonShownSections(format === 'xml', [
    ...(format === 'xml' ? [] : [EXCLUDED]),
    // The section is empty, and therefore omitted, in a cluster without tickets.
    ...['tickets', ...include].map((names) => ({ kind: 'include', names }) as const),
  ]);
  assert(sections.ok, 'all section names are valid for crm_mon');
  return {
    format,
    subject: (['outages', 'services'] as const).find((each) => has(each)) ?? 'resources',
    isSimple: has('simple', 'simpleStatus'),
    hasHeaders: !has('noheaders', 'hideHeaders'),
    columns: input.columns,
    everyMs: liveInterval(input.interval ?? (has('live') ? LIVE_EVERY_MS : undefined)),
    monitor: {
      ...sections.value,
      isInactiveShown: format === 'xml' || has('full', 'inactive'),
      isByNode: has('bynode', 'groupByNode'),
      hasTimes: has('timing', 'timingDetails'),
      isDetailed: has('detail', 'showDetail'),
      isBrief: has('brief'),
    },
  };
}

/** At a terminal, the full status ends with the services, because its beginning scrolls away. */
export function showsServices({
  subject,
  format,
  columns,
  isSimple,
  hasHeaders,
}: CrmStatusView): boolean {
  return (
    subject === 'services' ||
    (format === 'text' && columns !== undefined && hasHeaders && !isSimple)
  );
}

function liveInterval(wanted: Milliseconds | undefined): Milliseconds | undefined {
  return wanted === undefined || wanted >= LIVE_EVERY_MS_MIN ? wanted : LIVE_EVERY_MS_MIN;
}

const FORMATS = ['text', 'xml', 'html', 'json'] as const;

/** Optional sections, and the keywords and options that enable them. */
const SECTION_NAMES: readonly (readonly [
  section: string,
  names: readonly (StatusWord | StatusFlag)[],
])[] = [
  ['failcounts', ['full', 'failcounts']],
  ['attributes', ['full', 'showNodeAttributes']],
  ['bans', ['negLocations']],
  ['fencing', ['fenceHistory']],
  ['operations', ['ops', 'timing', 'operations', 'timingDetails']],
];

/** Sections that `crm status` replaces with its own, more detailed versions. */
const EXCLUDED: CrmMonSectionChange = {
  kind: 'exclude',
  names: 'stack,dc,times,counts,options,fencing',
};
