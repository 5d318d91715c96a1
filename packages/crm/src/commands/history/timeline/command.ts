/** Implements `crm history timeline`, which draws on the terminal or writes an HTML page. */
import { errorMessage, ok, type Result } from '@holdfast/base';
import { readClusterFromXml } from '@holdfast/crm-status';
import type { ClusterStatus, RpcFault } from '@holdfast/ipc';
import { type Cluster, everyResourcePart, topAncestorOf } from '@holdfast/status';
import type { ReportWindow } from '../../report/time-window.ts';
import { fetchCib } from '../../../core/cib/change.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../../core/shell.ts';
import { readClusterHistory } from '../fetch.ts';
import { makeTimeline } from './lanes.ts';
import { timelineLinkName } from './links.ts';
import { timelinePage } from './page.ts';
import type { Timeline, TimelineSubjects } from './states.ts';
import { timelineText } from './text.ts';

type TimelineRequest = {
  readonly window: ReportWindow;
  /** True if no start time was given. The time before the first event is then omitted. */
  readonly isStartOpen: boolean;
  readonly isLocal: boolean;
  /** Path of the HTML file to write, or undefined to draw on the terminal. */
  readonly html: string | undefined;
};

const START_MARGIN_MS = 1000;

/** Returns the timeline, and the name of its cluster. */
export async function readTimeline(
  shell: CrmShell,
  { window, isStartOpen, isLocal }: Omit<TimelineRequest, 'html'>,
): Promise<Result<{ readonly timeline: Timeline; readonly cluster: string }, RpcFault>> {
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!status.ok) return status;
  const subjects = await readTimelineSubjects(shell, status.value);
  if (!subjects.ok) return subjects;
  const history = await readClusterHistory(shell, window, isLocal);
  const firstMs = isStartOpen ? (history.events[0]?.atMs ?? 0) - START_MARGIN_MS : 0;
  const fromMs = Math.max(window.fromMs, firstMs);
  const timeline = makeTimeline(history, subjects.value, { ...window, fromMs });
  return ok({ timeline, cluster: status.value.cluster || 'this cluster' });
}

export async function showTimeline(
  shell: CrmShell,
  { html, ...request }: TimelineRequest,
): Promise<ShellExitCode> {
  const read = await readTimeline(shell, request);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const { timeline, cluster } = read.value;
  if (html === undefined) {
    shell.io.out(timelineText(timeline, shell.io.size?.().columns));
    return SHELL_EXIT_OK;
  }
  try {
    await shell.io.writeFile(html, timelinePage(timeline, cluster));
  } catch (cause) {
    return reportShellError(shell, `cannot write ${html}: ${errorMessage(cause)}`);
  }
  shell.io.out(`${html}\n`);
  return SHELL_EXIT_OK;
}

async function readTimelineSubjects(
  shell: CrmShell,
  { node, ring }: ClusterStatus,
): Promise<Result<TimelineSubjects, RpcFault>> {
  const read = await fetchCib(shell);
  if (!read.ok) return read;
  const fences = await callDaemonFromShell(shell, 'fence.history', {});
  const fencing = await callDaemonFromShell(shell, 'fence.status', {});
  const found = readClusterFromXml(read.value.cib, shell.io.now());
  const levels = fencing.ok ? fencing.value.targets.flatMap((target) => target.levels) : [];
  return ok({
    nodes: found.nodes.map(({ id, name, isOnline, isStandby }) => ({
      id,
      name,
      isOnline,
      isStandby,
    })),
    resources: activePlaces(found),
    fences: fences.ok ? fences.value.entries : [],
    devices: [...new Set(levels.flat())],
    links: ring.links.map((each) => ({
      name: timelineLinkName(each.link, [node, each.node]),
      isUp: each.state === 'up',
    })),
  });
}

/** Returns the nodes on which each resource is active. Clone instances are combined under one name. */
function activePlaces({ resources }: Cluster): TimelineSubjects['resources'] {
  const places = new Map<string, TimelineSubjects['resources'][number]>();
  for (const part of everyResourcePart(resources)) {
    const { variant, xmlId: id, agent, role } = part;
    if (variant !== 'primitive' || agent?.class === 'stonith') continue;
    const { active = [], promoted = [] } = places.get(id) ?? {};
    const nodes = part.active.map(({ name }) => name);
    const roles = { promoted: role === 'Promoted' ? [...promoted, ...nodes] : promoted };
    places.set(id, {
      id,
      active: [...active, ...nodes],
      ...(topAncestorOf(part).isPromotable && roles),
    });
  }
  return [...places.values()];
}
