/** Runs the whole demonstration. */
import { appendFileSync, writeFileSync } from 'node:fs';
import { errorMessage } from '@holdfast/base';
import { labNowMs } from '@holdfast/lab';
import { type DemoCluster, DemoRefusal, startCluster } from './demo-cluster.ts';
import { createContext, type DemoContext } from './demo-context.ts';
import { formatTimelinePage } from './display/page.ts';
import { observeLab, type Snapshot } from './observer.ts';
import { type DemoDirectory, NODE_NAMES } from './paths.ts';
import { endRun, findRun } from './record.ts';
import { type DemoReport, demoReportOf, formatPromiseTable, TABLE_WIDTH } from './report.ts';
import { judgeLeftovers } from './steps/verdict.ts';
import { type DemoStep, FINAL_STEP } from './story.ts';
import { formatEvent, type Timeline } from './timeline.ts';
import { VOLUME_BYTES } from './volume-view.ts';
import { announceWait } from './waits.ts';

type RunOptions = {
  readonly folder: DemoDirectory;
  readonly keep: boolean;
  readonly steps: readonly DemoStep[];
  readonly timeline: Timeline;
  readonly onSnapshot: (snapshot: Snapshot) => void;
};

export type DemoResult = {
  readonly report: DemoReport;
  /** The summary of each completed step, by name. */
  readonly summaries: ReadonlyMap<string, string>;
  /** The cluster, if it was left running. */
  readonly kept: DemoCluster | undefined;
};

export async function runDemo(options: RunOptions): Promise<DemoResult> {
  const { folder, keep, steps, timeline, onSnapshot } = options;
  await clearStaleDemo(folder, timeline);
  timeline.say('demo', 'starting the lab, and installing Holdfast on its nodes');
  const world = await startCluster(folder, { isDetached: keep, volumeBytes: VOLUME_BYTES });
  timeline.subscribe((event) => {
    appendFileSync(folder.log, formatEvent(event));
  });
  const stage = createContext(world, timeline);
  timeline.say(
    'demo',
    `two nodes with a simulated DRBD and simulated PDUs on ${world.net.prefix}.0/24; files are in ${folder.path}`,
  );
  const snapshots: Snapshot[] = [];
  const stopObserving = observeLab(stage, (snapshot) => {
    snapshots.push(snapshot);
    onSnapshot(snapshot);
  });
  const selected = [...steps, FINAL_STEP];
  const summaries = await performSteps(stage, selected);
  await Promise.all([stage.customer.pause(), stopObserving()]);
  const isKept = keep && summaries.size === selected.length;
  announceWait('cleaning up');
  if (isKept) world.leave();
  else judgeLeftovers(stage, await world.close());
  const report = demoReportOf(stage.rows);
  appendFileSync(folder.log, `\n${formatPromiseTable(report.steps, TABLE_WIDTH)}\n`);
  writeFileSync(folder.page, formatTimelinePage(timeline.events, snapshots));
  return { report, summaries, kept: isKept ? world : undefined };
}

/**
 * Stops a cluster that an earlier run left running, either deliberately or because it crashed. Returns true if there
 * was such a cluster.
 */
export async function clearStaleDemo(
  directory: DemoDirectory,
  timeline: Timeline,
): Promise<boolean> {
  const found = findRun(directory.record);
  switch (found.kind) {
    case 'nothing':
      return false;
    case 'busy':
      throw new DemoRefusal(
        `another demonstration is running here (PID ${found.pid}); wait for it to finish or interrupt it`,
      );
    case 'left-over':
      timeline.say('demo', 'stopping the cluster from an earlier run');
      await endRun(directory.record, found.record);
      return true;
  }
}

/** Runs the steps in order, and returns their summaries. A step that throws counts as a failed check and ends the run. */
export async function performSteps(
  stage: DemoContext,
  steps: readonly DemoStep[],
): Promise<ReadonlyMap<string, string>> {
  const summaries = new Map<string, string>();
  for (const { name, description, run } of steps) {
    const from = labNowMs();
    stage.timeline.step(name, description);
    try {
      summaries.set(name, await run(stage));
    } catch (cause) {
      printNodeLogs(stage, from);
      const measured = errorMessage(cause);
      stage.promise({ name, promise: 'the step completes', measured, held: false });
      break;
    }
  }
  return summaries;
}

/** Adds both nodes' logs to the timeline of a failed step. */
function printNodeLogs(stage: DemoContext, sinceMs: number): void {
  for (const name of NODE_NAMES) {
    for (const line of stage.lastWords(name, 10)) if (line !== '') stage.timeline.say(name, line);
    for (const { time, event, msg } of stage.log(name, sinceMs).slice(-40)) {
      stage.timeline.say(name, `${new Date(time).toISOString().slice(11, 23)} ${event}: ${msg}`);
    }
  }
}
