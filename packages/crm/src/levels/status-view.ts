/** The view that `crm status` is to show, selected with crmsh keywords and `crm_mon` options. */
import { assert, type Milliseconds, milliseconds } from '@holdfast/base';
import {
  type CrmMonSectionChange,
  crmMonShownSections,
  type CrmMonView,
} from '@holdfast/pacemaker-tools';
import { readShellWords } from './command-words.ts';
import {
  type CrmStatusInput,
  STATUS_ARGUMENTS,
  STATUS_OPTIONS,
  type StatusWord,
} from './status-table.ts';

export type CrmStatusView = {
  readonly format: (typeof FORMATS)[number];
  readonly isSimple: boolean;
  readonly hasHeaders: boolean;
  /** Maximum line width, or undefined for no limit. */
  readonly columns: number | undefined;
  /** Refresh interval, or undefined to show the status once. */
  readonly everyMs: Milliseconds | undefined;
  /** Settings shared with `crm_mon`. */
  readonly monitor: CrmMonView;
};

/** Returns the requested view, or undefined if the arguments are invalid. */
export function parseCrmStatusWords(words: readonly string[]): CrmStatusView | undefined {
  const table = { arguments: STATUS_ARGUMENTS, options: STATUS_OPTIONS };
  const input = readShellWords(table, words);
  return input.ok ? crmStatusView(input.value as CrmStatusInput) : undefined;
}

const LIVE_EVERY_MS = milliseconds(5000);
/** Minimum refresh interval, which limits the load on the daemon. */
const LIVE_EVERY_MS_MIN = milliseconds(200);

export function crmStatusView(input: CrmStatusInput): CrmStatusView {
  const flags = Object.entries(input).flatMap(([name, value]) => (value === true ? [name] : []));
  const asked = new Set<string>([...input.what, ...flags]);
  const has = (...names: readonly (StatusWord | keyof CrmStatusInput)[]): boolean =>
    names.some((name) => asked.has(name));
  const format =
    input.outputAs ?? FORMATS.find((each) => each !== 'text' && asked.has(each)) ?? 'text';
  const include = SECTION_NAMES.filter(([, names]) => has(...names)).map(([section]) => section);
  const sections = crmMonShownSections(format === 'xml', [
    ...(format === 'xml' ? [] : [EXCLUDED]),
    ...include.map((names) => ({ kind: 'include', names }) as const),
  ]);
  assert(sections.ok, 'all section names are valid for crm_mon');
  return {
    format,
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

function liveInterval(wanted: Milliseconds | undefined): Milliseconds | undefined {
  return wanted === undefined || wanted >= LIVE_EVERY_MS_MIN ? wanted : LIVE_EVERY_MS_MIN;
}

const FORMATS = ['text', 'xml', 'html', 'json'] as const;

/** Optional sections, and the keywords and options that enable them. */
const SECTION_NAMES: readonly (readonly [
  section: string,
  names: readonly (StatusWord | keyof CrmStatusInput)[],
])[] = [
  ['failcounts', ['full', 'failcounts']],
  ['tickets', ['full', 'tickets']],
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
