/** Runs all stages of one scheduler calculation (B0.4). */
import type { EpochMs } from '@holdfast/base';
import type { Cib } from '@holdfast/cib';
import {
  type Cluster,
  decideNextRole,
  everyResourcePart,
  readClusterStatus,
} from '@holdfast/status';
import { createResourceActions } from './actions/collectives.ts';
import { scheduleForConfigChanges } from './actions/config-changes.ts';
import { scheduleForStatus } from './actions/findings.ts';
import { scheduleRemovedCountClearing, createProbes } from './actions/probes.ts';
import { assignAll } from './assign/assign.ts';
import { applyNodeCriteria, unpackConstraints } from './constraints/all-constraints.ts';
import { applyLinkBans, findLinkBans, futileLinkBans } from './constraints/client-links.ts';
import { scheduleFencingAndShutdown } from './ordering/fencing.ts';
import { orderInternally } from './ordering/internal.ts';
import { orderRemote } from './ordering/remote.ts';
import { resolveOrderings } from './ordering/resolve.ts';
import { buildGraph, type GraphBuild } from './output/graph.ts';
import { summarizeSchedule, type SummaryLine } from './output/summary.ts';
import { newSchedulerWork, type SchedulerWork } from './work/work.ts';

export type ScheduleCalculationInput = {
  readonly cib: Cib;
  readonly now: EpochMs;
  readonly wantsScores?: boolean;
  /** Whether to record the causes of each score. */
  readonly isExplained?: boolean;
};

export type ScheduleCalculation = {
  readonly cluster: Cluster;
  readonly work: SchedulerWork;
  readonly graph: GraphBuild;
  readonly summary: readonly SummaryLine[];
};

export function calculateSchedule(input: ScheduleCalculationInput): ScheduleCalculation {
  const work = assignResources(input, []);
  const { cluster } = work;
  for (const check of work.checkLater) check();
  createProbes(work);
  scheduleRemovedCountClearing(work);
  for (const resource of cluster.resources) createResourceActions(work, resource);
  orderRemote(work);
  scheduleFencingAndShutdown(work);
  resolveOrderings(work);
  const summary = summarizeSchedule(work);
  const graph = buildGraph(work);
  return { cluster, work, graph, summary };
}

function assignResources(
  input: ScheduleCalculationInput,
  waivedLinkBans: readonly string[],
): SchedulerWork {
  const { cib, now, wantsScores = false, isExplained = false } = input;
  const cluster = readClusterStatus(cib, now, isExplained);
  for (const part of everyResourcePart(cluster.resources)) decideNextRole(part, 'status-read');
  const work = newSchedulerWork(cluster, wantsScores);
  scheduleForStatus(work);
  const linkBans = findLinkBans(cluster, waivedLinkBans);
  unpackConstraints(work);
  applyNodeCriteria(work);
  applyLinkBans(linkBans);
  for (const resource of cluster.resources) orderInternally(work, resource);
  scheduleForConfigChanges(work);
  assignAll(work);
  const futile = futileLinkBans(cluster, linkBans);
  return futile.length === 0 ? work : assignResources(input, [...waivedLinkBans, ...futile]);
}
