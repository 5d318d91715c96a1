/** `crm_mon`: shows the cluster status once or periodically (C5.8.5). */
import { epochMs } from '@holdfast/base';
import { formatXml, newXmlElement, parseDurationLeniently } from '@holdfast/cib';
import { readClusterStatus } from '@holdfast/status';
import { ask, type ToolCall, type ToolRepeat, type ToolResult, type ToolSteps } from '../call.ts';
import { cibFileOf, readToolCib } from '../cib/source.ts';
import { CRM_EXIT, toolExitCodeOfFault } from '../exit-codes.ts';
import { type CrmMonFacts, type CrmMonView, liveCrmMonFacts } from '../monitor/facts.ts';
import { crmMonPage } from '../monitor/html.ts';
import {
  type CrmMonSectionChange,
  crmMonShownSections,
  type CrmMonSection,
} from '../monitor/sections.ts';
import { narrowCrmMonFacts } from '../monitor/selection.ts';
import { crmMonSimpleStatus } from '../monitor/simple.ts';
import { crmMonText, crmMonTextSections } from '../monitor/text.ts';
import { crmMonXmlElements } from '../monitor/xml.ts';
import { crmMonTimeText } from '../monitor/xml-history.ts';
import type { ToolOptions } from '../options.ts';
import { xmlResult } from '../pacemaker-result.ts';
import { OUTPUT_OPTIONS, writeToolOutput } from '../output.ts';
import { defineTool, toolFailure, toolSuccess } from '../tool.ts';

const USE_ALERTS = 'configure an alert with "crm configure alert"';

const OPTIONS = {
  once: { spelled: '-1 --one-shot', help: 'show the status once and exit' },
  ...OUTPUT_OPTIONS,
  output: { ...OUTPUT_OPTIONS.output, help: 'console, text, xml, html or none' },
  fancy: { spelled: '--text-fancy', help: 'text is always shown as nested lists' },
  include: {
    spelled: '-I --include',
    value: 'SECTIONS',
    help: 'also show these sections; see list',
  },
  exclude: { spelled: '-U --exclude', value: 'SECTIONS', help: 'hide these sections' },
  byNode: { spelled: '-n --group-by-node', help: 'list the resources of each node' },
  inactive: { spelled: '-r --inactive', help: 'also show inactive resources' },
  failcounts: { spelled: '-f --failcounts', help: 'show resource fail counts' },
  operations: { spelled: '-o --operations', help: 'show the operation history of each node' },
  timing: {
    spelled: '-t --timing-details',
    help: 'show the operation history with times and results',
  },
  tickets: { spelled: '-c --tickets', help: 'show tickets' },
  fences: {
    spelled: '-m --fence-history',
    value: '[LEVEL]',
    help: 'show the fencing history (0: none, 2: all)',
  },
  bans: {
    spelled: '-L --neg-locations',
    value: '[PREFIX]',
    help: 'show negative location constraints',
  },
  attributes: { spelled: '-A --show-node-attributes', help: 'show node attributes' },
  noHeaders: { spelled: '-D --hide-headers', help: 'hide the summary' },
  simple: { spelled: '-s --simple-status', help: 'print one line for monitoring systems' },
  interval: { spelled: '-i --interval', value: 'TIME', help: 'refresh interval (default: 5s)' },
  daemonize: { spelled: '-d --daemonize', help: 'run in the background; requires --output-to' },
  pidFile: { spelled: '-p --pid-file', value: 'FILE', help: 'write the PID to this file' },
  title: { spelled: '--html-title', value: 'TITLE', help: 'title of the HTML page' },
  stylesheet: { spelled: '--html-stylesheet', value: 'URL', help: 'stylesheet of the HTML page' },
  asHtml: { spelled: '-h --as-html', value: 'FILE' },
  asXml: { spelled: '-X --as-xml' },
  plain: { spelled: '-N --disable-ncurses' },
  quiet: { spelled: '-Q --quiet', help: "omit the line with the daemon's status" },
  detail: { spelled: '-R --show-detail', help: 'show node IDs and one line per instance' },
  brief: { spelled: '-b --brief', help: 'count resources by agent and node' },
  node: { spelled: '--node', value: 'NODE', help: 'show only what concerns this node or tag' },
  resource: {
    spelled: '--resource',
    value: 'RESOURCE',
    help: 'show only what concerns this resource or tag',
  },
  cgi: { spelled: '--html-cgi', help: 'precede the HTML page with a CGI header' },
  asCgi: { spelled: '-w --web-cgi' },
  agent: { spelled: '-E --external-agent', value: 'FILE', refusal: USE_ALERTS },
  recipient: { spelled: '-e --external-recipient', value: 'TEXT', refusal: USE_ALERTS },
  watchFencing: { spelled: '-W --watch-fencing', refusal: USE_ALERTS },
} as const;

type Options = ToolOptions<keyof typeof OPTIONS>;

export const crmMon = defineTool({
  summary: 'show the cluster status',
  options: OPTIONS,
  formats: ['console', 'text', 'xml', 'html'],
  *run(call, options) {
    if (
      options.has('daemonize') &&
      (options.text('asHtml') ?? options.text('outputTo') ?? '-') === '-'
    )
      return toolFailure(call, CRM_EXIT.usage, '--daemonize requires --output-to');
    const format = formatOf(options);
    const sections = crmMonShownSections(format === 'xml', sectionChanges(options));
    if (!sections.ok) return toolFailure(call, CRM_EXIT.usage, sections.fault);
    const facts = yield* readFacts(call);
    if ('code' in facts) return facts;
    const view: CrmMonView = {
      ...sections.value,
      isInactiveShown: format === 'xml' || options.has('inactive'),
      isByNode: options.has('byNode'),
      hasTimes: options.has('timing'),
      isDetailed: options.has('detail'),
      isBrief: options.has('brief'),
    };
    const repeat = repeatOf(call, options, format);
    const selection = {
      node: options.text('node') ?? '*',
      resource: options.text('resource') ?? '*',
    };
    const shown: ToolResult = {
      ...written(call, options, narrowCrmMonFacts(facts, selection, view.isByNode), view),
      isFormatted: true,
      ...(repeat === undefined ? {} : { repeat }),
    };
    return yield* writeToolOutput(call, options.text('asHtml'), shown);
  },
});

/** The formats that the deprecated options select. */
const FORMAT_OF = { asXml: 'xml', asHtml: 'html', asCgi: 'html', plain: 'text' } as const;

function formatOf(options: Options): string {
  const last = options.last('output', 'asHtml', 'asXml', 'asCgi') ?? options.last('plain');
  if (last === undefined) return 'console';
  return last === 'output' ? (options.text('output') ?? '') : FORMAT_OF[last];
}

/** Returns the section changes in command-line order. */
function sectionChanges(options: Options): readonly CrmMonSectionChange[] {
  return options.given.flatMap(({ name, value = '' }): readonly CrmMonSectionChange[] => {
    if (name === 'include' || name === 'exclude') return [{ kind: name, names: value }];
    if (name === 'noHeaders') return [{ kind: 'exclude', names: 'summary' }];
    if (name === 'bans') return [{ kind: 'include', names: `bans:${value}` }];
    if (name === 'fences') return [FENCES_SHOWN[value] ?? { kind: 'include', names: 'fencing' }];
    const section = SECTION_OF[name];
    return section === undefined ? [] : [{ kind: 'include', names: section }];
  });
}

const FENCES_SHOWN: Readonly<Record<string, CrmMonSectionChange>> = {
  0: { kind: 'exclude', names: 'fencing' },
  1: { kind: 'include', names: 'fencing-failed,fencing-pending' },
};

const SECTION_OF: Readonly<Partial<Record<keyof typeof OPTIONS, CrmMonSection>>> = {
  failcounts: 'failcounts',
  operations: 'operations',
  timing: 'operations',
  tickets: 'tickets',
  attributes: 'attributes',
};

function* readFacts(call: ToolCall): ToolSteps<CrmMonFacts | ToolResult> {
  const read = yield* readToolCib(call);
  if (!read.ok) return read.fault;
  const { nowMs, version } = call;
  const { cib } = read.value;
  const cluster = readClusterStatus(cib, epochMs(nowMs));
  const now = new Date(nowMs);
  if (cibFileOf(call) !== undefined) return { cluster, now, live: undefined };
  const history = yield* ask('fence.history', {});
  if (!history.ok)
    return toolFailure(call, toolExitCodeOfFault(history.fault), history.fault.message);
  return liveCrmMonFacts(cluster, now, { dc: cib.dc, version, fences: history.value.entries });
}

function written(
  call: ToolCall,
  options: Options,
  facts: CrmMonFacts,
  view: CrmMonView,
): ToolResult {
  if (options.has('simple')) return toolSuccess(`${crmMonSimpleStatus(facts.cluster)}\n`);
  switch (formatOf(options)) {
    case 'xml': {
      const elements = crmMonXmlElements(facts, view);
      return options.last('output', 'asXml') === 'asXml'
        ? toolSuccess(formatXml(newXmlElement('crm_mon', { version: XML_VERSION }, elements)))
        : xmlResult(call, elements);
    }
    case 'html': {
      const refreshSeconds = options.has('daemonize') ? intervalMs(options) / 1000 : undefined;
      const title = options.text('title') ?? 'Cluster Status';
      const page = { title, stylesheet: options.text('stylesheet'), refreshSeconds };
      const header =
        options.has('cgi') || options.has('asCgi') ? 'Content-Type: text/html\n\n' : '';
      return toolSuccess(header + crmMonPage(crmMonTextSections(facts, view), page));
    }
    default:
      return toolSuccess(daemonLine(facts, options) + crmMonText(crmMonTextSections(facts, view)));
  }
}

/** The latest version of the format whose root element is `<crm_mon>`. */
const XML_VERSION = '2.1.5';

function daemonLine({ live, now }: CrmMonFacts, options: Options): string {
  if (live === undefined || options.has('quiet')) return '';
  return `Status of pacemakerd: 'Pacemaker is running' (last updated ${crmMonTimeText(now)})\n`;
}

function intervalMs(options: Options): number {
  return parseDurationLeniently(options.text('interval')) ?? 5000;
}

/**
 * Returns the settings for refreshing the display until it is interrupted, or undefined to show it once. A CIB file
 * represents a single state, so its display is not refreshed.
 */
function repeatOf(call: ToolCall, options: Options, format: string): ToolRepeat | undefined {
  const isDaemon = options.has('daemonize');
  const isOnce =
    options.has('once') ||
    options.has('simple') ||
    format !== 'console' ||
    cibFileOf(call) !== undefined;
  if (isOnce && !isDaemon) return undefined;
  return { everyMs: intervalMs(options), isDaemon, pidFile: options.text('pidFile') };
}
