/** Renders the status as text sections, each with a title and a list. The HTML format uses the same sections. */
import { plural } from '@holdfast/base';
import { lastCibChange } from '@holdfast/cib';
import {
  statusBulletLine,
  type Cluster,
  type ClusterNode,
  countInstances,
  statusTimeText,
  describeFailCountStatus,
  describeFailedOperationStatus,
  isSeenActive,
  describeStatusByNode,
  describeNodeStatus,
  nodeStatusName,
  type StatusDescriptionOptions,
  describeOperationHistory,
  primitivesOf,
  describeResourceStatus,
  describeTicketStatus,
} from '@holdfast/status';
import { crmMonShownAttributes } from './attributes.ts';
import {
  crmMonBans,
  crmMonDcVersion,
  crmMonFeatureSet,
  crmMonHasMixedVersions,
  type CrmMonFacts,
  type CrmMonView,
  crmMonStackName,
} from './facts.ts';
import { crmMonFenceEvents, crmMonFenceLine } from './fences.ts';
import type { CrmMonSection } from './sections.ts';

export type CrmMonTextSection = {
  /** The section title, or an empty string for standalone lines. */
  readonly title: string;
  /** The list items, each starting with an asterisk and indented by two spaces per nesting level. */
  readonly lines: readonly string[];
};

export function crmMonText(sections: readonly CrmMonTextSection[]): string {
  return sections
    .map(({ title, lines }) =>
      title === '' ? lines : [`${title}:`, ...lines.map((line) => `  ${line}`)],
    )
    .map((lines) => `${lines.join('\n')}\n`)
    .join('\n');
}

/** Sections that are shown even if they are empty. */
const ALWAYS = ['Operations', 'Migration Summary'];

/** Returns the status sections. Empty sections are omitted unless they are listed in `ALWAYS`. */
export function crmMonTextSections(
  facts: CrmMonFacts,
  view: CrmMonView,
): readonly CrmMonTextSection[] {
  const { cluster } = facts;
  const { shown, banPrefix } = view;
  const section = (name: CrmMonSection, title: string, make: () => readonly string[]) =>
    shown.has(name) ? [{ title, lines: make() }] : [];
  return [
    {
      title: 'Cluster Summary',
      lines: summaryLines({ ...facts, cluster: facts.whole ?? cluster }, view),
    },
    ...section('maint-mode', '', () => carelessLines(cluster)),
    ...placeSections(facts, view),
    ...section('attributes', 'Node Attributes', () => attributeLines(cluster, view)),
    ...historySection(cluster, view),
    ...section('failures', 'Failed Resource Actions', () =>
      describeFailedOperationStatus(cluster, view.isDetailed).map(statusBulletLine),
    ),
    ...fenceSections(facts, shown),
    ...section('tickets', 'Tickets', () => describeTicketStatus(cluster)),
    ...section('bans', 'Negative Location Constraints', () => banLines(facts, banPrefix)),
  ].filter(({ title, lines }) => lines.length > 0 || ALWAYS.includes(title));
}

function summaryLines(facts: CrmMonFacts, { shown, isDetailed }: CrmMonView): readonly string[] {
  const { cluster, now } = facts;
  const only = (name: CrmMonSection, ...lines: readonly string[]) =>
    shown.has(name) ? lines.map(statusBulletLine) : [];
  return [
    ...only('stack', `Stack: ${crmMonStackName(facts)}`),
    ...only('dc', `Current DC: ${dcText(facts, isDetailed)}`),
    ...only(
      'times',
      `Last updated: ${statusTimeText(now)}`,
      `Last change:  ${changeText(cluster)}`,
    ),
    ...only('counts', `${plural(cluster.nodes.length, 'node')} configured`, countText(cluster)),
    ...only('options', ...optionLines(cluster)),
  ];
}

function dcText(facts: CrmMonFacts, isDetailed: boolean): string {
  const { cluster } = facts;
  const { dc, options } = cluster;
  if (dc === undefined) return 'NONE';
  const mixed = crmMonHasMixedVersions(cluster) ? 'MIXED-VERSION ' : '';
  const quorum = options.isQuorate ? 'with quorum' : 'WITHOUT quorum';
  const name = isDetailed ? nodeStatusName(dc) : dc.name;
  return `${name} (version ${crmMonDcVersion(facts) ?? 'unknown'}) - ${mixed}partition ${quorum}`;
}

function changeText({ cib }: Cluster): string {
  const { time, user, client, origin } = lastCibChange(cib);
  const part = (word: string, text: string): string => (text === '' ? '' : ` ${word} ${text}`);
  return `${time}${part('by', user)}${part('via', client)}${part('on', origin)}`;
}

function countText(cluster: Cluster): string {
  const { all, disabled, blocked } = countInstances(cluster);
  const flags = [
    ...(disabled > 0 ? [`${disabled} DISABLED`] : []),
    ...(blocked > 0 ? [`${blocked} BLOCKED from further action due to failure`] : []),
  ];
  const said = flags.length === 0 ? '' : ` (${flags.join(', ')})`;
  return `${plural(all, 'resource instance')} configured${said}`;
}

const WITHOUT_QUORUM = {
  stop: 'Stop ALL resources',
  freeze: 'Freeze resources',
  ignore: 'Ignore',
  demote: 'Demote promotable resources and stop all other resources',
  fence: 'Suicide',
} as const;

function optionLines({ options }: Cluster): readonly string[] {
  return [
    `STONITH of failed nodes ${options.isFencing ? 'enabled' : 'disabled'}`,
    `Cluster is ${options.isSymmetric ? 'symmetric' : 'asymmetric'}`,
    `No quorum policy: ${WITHOUT_QUORUM[options.quorumPolicy]}`,
  ];
}

function carelessLines({ options }: Cluster): readonly string[] {
  if (options.isMaintenance)
    return [DISABLED, '  The cluster will not attempt to start, stop or recover services'];
  return options.stopsAll ? [DISABLED, '  The cluster will keep all resources stopped'] : [];
}

const DISABLED = '    *** Resource management is DISABLED ***';

function placeSections(
  facts: CrmMonFacts,
  { shown, isByNode, isInactiveShown, isBrief, isDetailed }: CrmMonView,
): readonly CrmMonTextSection[] {
  const { cluster } = facts;
  const options = { showsPending: true, isBrief, isDetailed };
  const details = isDetailed
    ? { featureSetOf: (node: ClusterNode) => crmMonFeatureSet(facts, node) }
    : undefined;
  const nodes = isByNode
    ? describeStatusByNode(cluster, options, details)
    : describeNodeStatus(cluster, details);
  const list = shown.has('nodes')
    ? [{ title: 'Node List', lines: nodes.map(statusBulletLine) }]
    : [];
  if (!shown.has('resources')) return list;
  if (isByNode) return isInactiveShown ? [...list, inactiveSection(cluster, options)] : list;
  const lines = describeResourceStatus(cluster, {
    ...options,
    isActiveOnly: !isInactiveShown,
  });
  const none = [isInactiveShown ? 'No resources' : 'No active resources'];
  const title = isInactiveShown ? 'Full List of Resources' : 'Active Resources';
  return [...list, { title, lines: (lines.length === 0 ? none : lines).map(statusBulletLine) }];
}

/** Returns the section for resources that are not fully active. */
function inactiveSection(cluster: Cluster, options: StatusDescriptionOptions): CrmMonTextSection {
  const resources = cluster.resources.filter(
    (resource) => !resource.isRemoved && !primitivesOf(resource).every(isSeenActive),
  );
  const lines = describeResourceStatus({ ...cluster, resources }, options);
  const none = ['No inactive resources'];
  return {
    title: 'Inactive Resources',
    lines: (lines.length === 0 ? none : lines).map(statusBulletLine),
  };
}

function attributeLines(cluster: Cluster, { isDetailed }: CrmMonView): readonly string[] {
  return crmMonShownAttributes(cluster).flatMap(({ node, attributes }) => [
    `* Node: ${isDetailed ? nodeStatusName(node) : node.name}:`,
    ...attributes.map(({ name, value, expected }) => {
      const line = `  * ${name.padEnd(32)}\t: ${value.padEnd(10)}`;
      return expected === undefined ? line : `${line}${reachText(Number(value), expected)}`;
    }),
  ]);
}

function reachText(value: number, expected: number): string {
  if (value <= 0) return '\t: Connectivity is lost';
  return value < expected ? `\t: Connectivity is degraded (Expected=${expected})` : '';
}

function historySection(
  cluster: Cluster,
  { shown, hasTimes }: CrmMonView,
): readonly CrmMonTextSection[] {
  if (shown.has('operations')) {
    return [{ title: 'Operations', lines: describeOperationHistory(cluster, !hasTimes) }];
  }
  if (!shown.has('failcounts')) return [];
  return [{ title: 'Migration Summary', lines: describeFailCountStatus(cluster) }];
}

function fenceSections(
  { live }: CrmMonFacts,
  shown: ReadonlySet<CrmMonSection>,
): readonly CrmMonTextSection[] {
  const events = crmMonFenceEvents(live?.fences ?? [], shown);
  const lines = (...states: readonly string[]): readonly string[] =>
    events
      .filter(({ state }) => states.includes(state))
      .map((event) => `* ${crmMonFenceLine(event)}`);
  if (shown.has('fencing-succeeded'))
    return [{ title: 'Fencing History', lines: lines('failed', 'pending', 'success') }];
  return [
    { title: 'Failed Fencing Actions', lines: lines('failed') },
    { title: 'Pending Fencing Actions', lines: lines('pending') },
  ];
}

function banLines(facts: CrmMonFacts, banPrefix: string): readonly string[] {
  return crmMonBans(facts, banPrefix).map(({ id, resource, node, isPromotedOnly }) => {
    const what = isPromotedOnly ? 'being promoted' : 'running';
    return `* ${id}\tprevents ${resource.id} from ${what} on ${node.name}`;
  });
}
