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
import {
  applyCheckBans,
  findCheckBans,
  harmfulCheckBan,
  stopUnrecoveredPrograms,
} from './constraints/check-failures.ts';
import { applyLinkBans, findLinkBans, futileLinkBans } from './constraints/client-links.ts';
import {
  applyFastCheckBans,
  findFastCheckBans,
  futileFastCheckBans,
} from './constraints/fast-checks.ts';
import { applyHolds } from './constraints/holds.ts';
import {
  applyMigrationPins,
  type MigrationPins,
  revisedMigrationPins,
} from './constraints/migration-pins.ts';
import { scheduleFencingAndShutdown } from './ordering/fencing.ts';
import { findHandovers, isHandoverFeasible } from './ordering/handover.ts';
import { orderInternally } from './ordering/internal.ts';
import { orderRemote } from './ordering/remote.ts';
import { resolveOrderings } from './ordering/resolve.ts';
import { findRunningTimers, planTimerStops } from './ordering/timers.ts';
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
  const work = scheduleActions(input, []);
  const summary = summarizeSchedule(work);
  const graph = buildGraph(work);
  return { cluster: work.cluster, work, graph, summary };
}

/** Only the resolved orderings show whether a handover is possible, so they are calculated again without it if not. */
function scheduleActions(
  input: ScheduleCalculationInput,
  refused: readonly string[],
): SchedulerWork {
  const work = assignResources(input, [], new Map());
  const { cluster } = work;
  for (const check of work.checkLater) check();
  createProbes(work);
  scheduleRemovedCountClearing(work);
  for (const resource of cluster.resources) createResourceActions(work, resource);
  orderRemote(work);
  scheduleFencingAndShutdown(work);
  const handovers = findHandovers(work, refused);
  const timers = findRunningTimers(work);
  resolveOrderings(work, handovers);
  planTimerStops(work, timers);
  const infeasible = handovers
    .filter((each) => !isHandoverFeasible(each))
    .map(({ clone }) => clone.id);
  return infeasible.length === 0 ? work : scheduleActions(input, [...refused, ...infeasible]);
}

function assignResources(
  input: ScheduleCalculationInput,
  waivedBans: readonly string[],
  pins: MigrationPins,
): SchedulerWork {
  const { cib, now, wantsScores = false, isExplained = false } = input;
  const cluster = readClusterStatus(cib, now, isExplained);
  for (const part of everyResourcePart(cluster.resources)) decideNextRole(part, 'status-read');
  const work = newSchedulerWork(cluster, wantsScores);
  stopUnrecoveredPrograms(work);
  scheduleForStatus(work);
  const checkBans = findCheckBans(cluster, waivedBans);
  const linkBans = findLinkBans(cluster, waivedBans);
  const fastBans = findFastCheckBans(cluster, waivedBans);
  unpackConstraints(work, applyMigrationPins(cluster, pins));
  applyNodeCriteria(work);
  applyCheckBans(checkBans);
  applyLinkBans(linkBans);
  applyFastCheckBans(fastBans);
  applyHolds(work);
  for (const resource of cluster.resources) orderInternally(work, resource);
  scheduleForConfigChanges(work);
  assignAll(work);
  const revised = revisedMigrationPins(cluster, pins);
  if (revised !== undefined) return assignResources(input, waivedBans, revised);
  const harmful = harmfulCheckBan(cluster, checkBans);
  const futile = [
    harmful === undefined ? [] : [harmful],
    futileLinkBans(cluster, linkBans),
    futileFastCheckBans(fastBans),
  ].find((keys) => keys.length > 0);
  return futile === undefined
    ? work
    : assignResources(input, [...waivedBans, ...futile], new Map());
}
