/** Formats the status as text, in the layout that scripts and operators expect. */
import { plural } from '@holdfast/base';
import type { FindingCode } from '@holdfast/findings';
import type {
  ClusterStatus,
  FailoverReadiness,
  FenceRecord,
  FencingStatus,
  Finding,
  ServiceOverview,
} from '@holdfast/ipc';
import {
  type CrmMonFacts,
  crmMonPage,
  crmMonText,
  type CrmMonTextSection,
  crmMonTextSections,
  crmMonXmlDocument,
  liveCrmMonFacts,
} from '@holdfast/pacemaker-tools';
import {
  awaitsRebuild,
  type Cluster,
  countInstances,
  describeResourceStatus,
  isResourceActive,
  statusBulletLine,
  statusTimeText,
} from '@holdfast/status';
import { fenceHistoryLine } from './fence-line.ts';
import { failedFenceLines } from './fence-text.ts';
import { briefWarnings, warningLines } from './findings-text.ts';
import { fitStatusText } from './fit-status.ts';
import { markFailingResources, recentFailureFenceLines } from './resource-notices.ts';
import { missingAgentLines } from './missing-resources.ts';
import { manualMoves } from './manual-moves.ts';
import type { StatusProblem } from './problem-detection.ts';
import { failoverLines, overrideLines, statedOutage } from './readiness-text.ts';
import type { CrmStatusView } from './status-view.ts';
import { describeLastChange, statusForJson } from './status-json.ts';
import { serviceOverview } from './services/overview.ts';
import { serviceStates } from './services/state.ts';
import { servicesTable } from './services/table.ts';
import { servedText } from './services/verdict.ts';

export type CrmStatus = {
  readonly cluster: ClusterStatus;
  readonly found: Cluster;
  readonly fences: readonly FenceRecord[];
  readonly fencing: FencingStatus;
  /** Undefined if the view needs no forecast. */
  readonly failover?: FailoverReadiness | undefined;
  readonly problems: readonly StatusProblem[];
  readonly now: Date;
};

export type StatusWithFindings = CrmStatus & { readonly findings: readonly Finding[] };

/** Returns the complete status in the requested format. `services` is given if the view shows them. */
export function crmStatusText(
  status: StatusWithFindings,
  view: CrmStatusView,
  services?: ServiceOverview,
): string {
  if (services === undefined) return resourcesText(status, view);
  const table = overviewText(services, status.now, view);
  return view.subject === 'services' ? table : `${resourcesText(status, view)}\n${table}`;
}

function overviewText(
  services: ServiceOverview,
  now: Date,
  { format, columns }: CrmStatusView,
): string {
  return format === 'json'
    ? `${JSON.stringify(services, undefined, 2)}\n`
    : servicesTable(services, now.getTime(), columns);
}

function resourcesText(status: StatusWithFindings, view: CrmStatusView): string {
  const { cluster, found, fences, now } = status;
  if (view.isSimple) return simpleStatusLine(found, status.findings);
  const { dc, version } = cluster;
  const facts = liveCrmMonFacts(found, now, { dc, version, fences });
  if (view.format === 'json') return jsonText(status);
  if (view.format !== 'xml') markFailingResources(status);
  return formatStatus(facts, view, () => statusSections(status, facts, view));
}

const FILE_SUMMARY = ['stack', 'dc', 'times', 'counts'] as const;

/** Returns the status recorded in a CIB file, as `crm_mon` shows it, without contacting the daemon. */
export function cibFileStatusText(
  { found, findings, now }: Pick<StatusWithFindings, 'found' | 'findings' | 'now'>,
  view: CrmStatusView,
): string {
  if (view.subject === 'services')
    return overviewText(serviceOverview({ found, findings, now }), now, view);
  if (view.isSimple) return simpleStatusLine(found, findings);
  if (view.format === 'json') return jsonText({ found, now });
  const facts = { cluster: found, now, live: undefined };
  const shown = new Set([...view.monitor.shown, ...(view.hasHeaders ? FILE_SUMMARY : [])]);
  return formatStatus(facts, view, () => crmMonTextSections(facts, { ...view.monitor, shown }));
}

function formatStatus(
  facts: CrmMonFacts,
  view: CrmStatusView,
  sections: () => readonly CrmMonTextSection[],
): string {
  if (view.format === 'xml') return crmMonXmlDocument(facts, view.monitor, 'crm status');
  if (view.format === 'html') return crmMonPage(sections(), HTML_PAGE);
  const text = crmMonText(sections());
  return view.columns === undefined ? text : fitStatusText(text, view.columns);
}

const HTML_PAGE = { title: 'Cluster Status', stylesheet: undefined, refreshSeconds: undefined };

function jsonText({ found, now, ...rest }: Pick<CrmStatus, 'found' | 'now'>): string {
  const shown = { now: now.toISOString(), ...rest, view: statusForJson(found) };
  return `${JSON.stringify(shown, undefined, 2)}\n`;
}

/** Returns the `crm_mon` sections plus the sections that Holdfast adds. */
function statusSections(
  status: StatusWithFindings,
  facts: CrmMonFacts,
  view: CrmStatusView,
): readonly CrmMonTextSection[] {
  const { found, failover, now } = status;
  const { monitor } = view;
  const sections = crmMonTextSections(facts, monitor);
  const stated = view.hasHeaders ? statedOutage(status) : undefined;
  const unstated = status.findings.filter((each) => each !== stated);
  const places = sections.filter(({ title }) => PLACES.has(title));
  const others = sections.filter(({ title }) => !PLACES.has(title));
  return [
    ...(view.hasHeaders ? section('Cluster Summary', summaryLines(status)) : []),
    ...others.filter(({ title }) => title === ''),
    ...places,
    ...(monitor.isInactiveShown
      ? []
      : section('Inactive Resources', inactiveLines(found).map(statusBulletLine))),
    ...section(
      'Standby and Maintenance',
      [...overrideLines(failover, now.getTime()), ...restoreLines(found)].map(statusBulletLine),
    ),
    ...section(
      'Moves and Bans (remove with "crm resource clear RESOURCE")',
      manualMoves(found, now).map(({ resource, text }) => statusBulletLine(`${resource}: ${text}`)),
    ),
    ...others.filter(({ title, lines }) => title !== '' && lines.length > 0),
    ...(monitor.shown.has('fencing-succeeded') ? [] : fencingSections(status)),
    ...section('Fenced After a Failure', recentFailureFenceLines(status).map(statusBulletLine)),
    ...section(
      'Warnings',
      [...warningLines(unstated), ...missingAgentLines(found)].map(statusBulletLine),
    ),
    ...section('What Is Wrong', status.problems.flatMap(problemLines)),
  ];
}

const PLACES: ReadonlySet<string> = new Set([
  'Node List',
  'Active Resources',
  'Full List of Resources',
  'Inactive Resources',
]);

function restoreLines(found: Cluster): readonly string[] {
  return awaitsRebuild(found)
    ? ['the cluster was restored from a backup; to prepare its services, run crm setup rebuild']
    : [];
}

/** Returns the section, or an empty list if it has no lines. */
function section(title: string, lines: readonly string[]): readonly CrmMonTextSection[] {
  return lines.length === 0 ? [] : [{ title, lines }];
}

/**
 * Lists the resources that `crm_mon` omits by default: those that are not running anywhere, and the stopped members of
 * groups.
 */
function inactiveLines(found: Cluster): readonly string[] {
  const resources = found.resources
    .flatMap((top) => (top.variant === 'group' && isResourceActive(top) ? top.children : [top]))
    .filter((resource) => !isResourceActive(resource));
  return describeResourceStatus({ ...found, resources }, { showsPending: true });
}

function problemLines(problem: StatusProblem): readonly string[] {
  const { text, sinceMs, remedy, advice, notes = [], alternatives = [] } = problem;
  const since = sinceMs === null ? '' : ` (since ${statusTimeText(new Date(sinceMs))})`;
  const ways =
    remedy === null ? [] : [`Fix: ${advice ?? remedy}`, ...alternatives.map((way) => `Or: ${way}`)];
  const below = [...notes, ...ways].map((line) => `  ${statusBulletLine(line)}`);
  return [statusBulletLine(`${text}${since}`), ...below];
}

function fencingSections({ fences, fencing, now }: CrmStatus): readonly CrmMonTextSection[] {
  const failed = fences.filter(isUnmended).map(fenceHistoryLine);
  const attempts = fencing.targets.flatMap((target) =>
    failedFenceLines(target, now.getTime()).map((line) => `${target.node}: ${line.trim()}`),
  );
  const pending = fences.filter(({ state }) => state === 'pending').map(fenceHistoryLine);
  return [
    ...section('Failed Fencing Actions', [...failed, ...attempts].map(statusBulletLine)),
    ...section('Pending Fencing Actions', pending.map(statusBulletLine)),
  ];
}

/**
 * Returns true if the operation failed and no later operation against the same target has completed. Only the last
 * failure for each node is shown.
 */
function isUnmended(fence: FenceRecord, index: number, fences: readonly FenceRecord[]): boolean {
  const isNewer = ({ target, state }: FenceRecord, at: number): boolean =>
    at > index && target === fence.target && (state === 'done' || state === 'failed');
  return fence.state === 'failed' && !fences.some(isNewer);
}

function summaryLines({
  cluster,
  found,
  failover,
  findings,
  now,
}: StatusWithFindings): readonly string[] {
  const { quorum, ring, dc, version, node } = cluster;
  const waiting =
    quorum.waitingFor.length === 0 ? '' : ` (waiting for ${quorum.waitingFor.join(', ')})`;
  const partition = quorum.quorate ? 'partition with quorum' : `partition WITHOUT quorum${waiting}`;
  const changed = describeLastChange(found.cib);
  const services = serviceStates(found, findings).map(({ service: { name }, state }) => ({
    name,
    state,
  }));
  return [
    `* Services: ${servedText(services, findings)}`,
    `* Stack: holdfast (ring ${ring.state})`,
    `* Current DC: ${dc ?? 'NONE'} (version ${version}) - ${partition}`,
    `* Last updated: ${statusTimeText(now)} on ${node}`,
    ...(changed === '' ? [] : [`* Last change:  ${changed}`]),
    `* ${plural(found.nodes.length, 'node')} configured`,
    `* ${instancesText(found)}`,
    ...failoverLines(failover, now.getTime()).map(statusBulletLine),
    // The user does not see the end of a rehearsal that has power-cycled both nodes.
    ...(failover?.rehearsal?.isGood === true
      ? offerLines(findings, 'fence-delay-long', 'Faster failover')
      : []),
    ...offerLines(findings, 'recipe-outdated', 'Shorter outages'),
  ];
}

function offerLines(
  findings: StatusWithFindings['findings'],
  offered: FindingCode,
  title: string,
): readonly string[] {
  return findings
    .filter(({ code, isAccepted }) => code === offered && !isAccepted)
    .map(({ text, fix }) => statusBulletLine(`${title}: ${text} (${fix ?? ''})`));
}

function instancesText(found: Cluster): string {
  const { all, disabled, blocked } = countInstances(found);
  const flags = [
    ...(disabled > 0 ? [`${disabled} DISABLED`] : []),
    ...(blocked > 0 ? [`${blocked} BLOCKED from further action due to failure`] : []),
  ];
  const said = flags.length === 0 ? '' : ` (${flags.join(', ')})`;
  return `${plural(all, 'resource instance')} configured${said}`;
}

/** Returns one line for monitoring: the problems if there are any, otherwise node and resource counts. */
function simpleStatusLine(found: Cluster, findings: readonly Finding[]): string {
  const { nodes } = found;
  const wrong = briefWarnings(findings);
  if (wrong.length > 0) return `CLUSTER WARN: ${wrong.join(', ')}\n`;
  const { all } = countInstances(found);
  return `CLUSTER OK: ${plural(nodes.length, 'node')} online, ${plural(all, 'resource instance')} configured\n`;
}
