/** Runs the whole demonstration. */
import { labNowMs } from '@holdfast/lab';
import { HOST_NUMBERS } from './corosync-conf.ts';
import type { DemoDirectory } from './paths.ts';
import { startServiceProbe } from './probe.ts';
import { endRun, findRun } from './record.ts';
import { type DemoReport, demoReportOf } from './report.ts';
import { createContext, type DemoContext } from './demo-context.ts';
import { brokenFencingStep } from './steps/broken-fencing.ts';
import { coldStartStep } from './steps/cold-start.ts';
import { configureClusterStep } from './steps/configure.ts';
import { cutLinkStep } from './steps/cut-link.ts';
import { deadSupplyStep } from './steps/dead-supply.ts';
import { frozenNodeStep } from './steps/frozen-node.ts';
import { gracefulStep } from './steps/graceful.ts';
import { singleLoginPduStep } from './steps/one-login.ts';
import { pulledPlugStep } from './steps/pulled-plug.ts';
import { secondDeviceStep } from './steps/second-device.ts';
import { judgeLeftovers, judgeWholeDemo } from './steps/verdict.ts';
import type { Timeline } from './timeline.ts';
import { startCluster, DemoRefusal, SERVICE_PORT } from './demo-cluster.ts';

export const DEMO_STEPS: readonly [string, (stage: DemoContext) => Promise<void>][] = [
  ['1 cold start', coldStartStep],
  ['2 configure', configureClusterStep],
  ['3 graceful', gracefulStep],
  ['4 pulled plug', pulledPlugStep],
  ['5 cut link', cutLinkStep],
  ['6 frozen node', frozenNodeStep],
  ['7 broken fencing', brokenFencingStep],
  ['8 dead BMC', secondDeviceStep],
  ['9 dead PDU', deadSupplyStep],
  ['10 one login', singleLoginPduStep],
];

type RunOptions = {
  readonly folder: DemoDirectory;
  readonly keep: boolean;
  /** The number of steps to run. */
  readonly steps: number;
  readonly timeline: Timeline;
};

export async function runDemo({ folder, keep, steps, timeline }: RunOptions): Promise<DemoReport> {
  await clearStaleDemo(folder, timeline);
  const world = await startCluster(folder, keep);
  const probe = startServiceProbe(`${world.net.prefix}.${HOST_NUMBERS.service}`, SERVICE_PORT);
  const stage = createContext(world, timeline, probe);
  timeline.say(
    'demo',
    `two nodes, a PDU and a link on ${world.net.prefix}.0/24; files are in ${folder.path}`,
  );
  const isWhole = await perform(stage, DEMO_STEPS.slice(0, steps));
  if (isWhole) await judgeWholeDemo(stage);
  await probe.stop();
  if (keep && isWhole) world.leave();
  else judgeLeftovers(stage, await world.close());
  return demoReportOf(stage.rows);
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

/** Runs the steps in order. A step that throws counts as a failed check and ends the run. */
async function perform(stage: DemoContext, steps: typeof DEMO_STEPS): Promise<boolean> {
  for (const [name, act] of steps) {
    const from = labNowMs();
    try {
      await act(stage);
    } catch (cause) {
      const measured = cause instanceof Error ? cause.message : String(cause);
      stage.promise({ name, promise: 'the step completes', measured, held: false });
      tellLogs(stage, from);
      return false;
    }
  }
  return true;
}

/** Prints both nodes' logs for a failed step, because the user has no other way to see them. */
function tellLogs(stage: DemoContext, sinceMs: number): void {
  for (const name of ['haone', 'hatwo'] as const) {
    for (const line of stage.lastWords(name, 10)) if (line !== '') stage.timeline.say(name, line);
    for (const { time, event, msg } of stage.log(name, sinceMs).slice(-40)) {
      stage.timeline.say(name, `${new Date(time).toISOString().slice(11, 23)} ${event}: ${msg}`);
    }
  }
}
