/** Implements `crm history timeline`, which draws on the terminal or writes an HTML page. */
import { errorMessage, ok, type Result } from '@holdfast/base';
import { readClusterFromXml } from '@holdfast/crm-status';
import type { ClusterStatus, RpcFault } from '@holdfast/ipc';
import { type Cluster, everyResourcePart } from '@holdfast/status';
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
import type { TimelineSubjects } from './states.ts';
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

export async function showTimeline(
  shell: CrmShell,
  { window, isStartOpen, isLocal, html }: TimelineRequest,
): Promise<ShellExitCode> {
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!status.ok) return reportShellDaemonFault(shell, status.fault);
  const subjects = await readTimelineSubjects(shell, status.value);
  if (!subjects.ok) return reportShellDaemonFault(shell, subjects.fault);
  const history = await readClusterHistory(shell, window, isLocal);
  const firstMs = isStartOpen ? (history.events[0]?.atMs ?? 0) - START_MARGIN_MS : 0;
  const fromMs = Math.max(window.fromMs, firstMs);
  const timeline = makeTimeline(history, subjects.value, { ...window, fromMs });
  if (html === undefined) {
    shell.io.out(timelineText(timeline, shell.io.size?.().columns));
    return SHELL_EXIT_OK;
  }
  try {
    await shell.io.writeFile(html, timelinePage(timeline, status.value.cluster || 'this cluster'));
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
    nodes: found.nodes.map(({ id, name, isOnline }) => ({ id, name, isOnline })),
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
  const places = new Map<string, readonly string[]>();
  for (const { variant, xmlId, active, agent } of everyResourcePart(resources)) {
    if (variant !== 'primitive' || agent?.class === 'stonith') continue;
    places.set(xmlId, [...(places.get(xmlId) ?? []), ...active.map(({ name }) => name)]);
  }
  return [...places].map(([id, active]) => ({ id, active }));
}
