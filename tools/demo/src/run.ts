/** Runs the whole demonstration. */
import { labNowMs } from '@holdfast/lab';
import { DEMO_HOST_NUMBERS } from './corosync-conf.ts';
import type { DemoFolder } from './paths.ts';
import { startDemoServiceProbe } from './probe.ts';
import { endDemoRun, findDemoRun } from './record.ts';
import { type DemoReport, demoReportOf } from './report.ts';
import { createDemoContext, type DemoContext } from './demo-context.ts';
import { demoBrokenFencingStep } from './steps/broken-fencing.ts';
import { demoColdStartStep } from './steps/cold-start.ts';
import { demoConfigureClusterStep } from './steps/configure.ts';
import { demoCutLinkStep } from './steps/cut-link.ts';
import { demoDeadSupplyStep } from './steps/dead-supply.ts';
import { demoFrozenNodeStep } from './steps/frozen-node.ts';
import { demoGracefulStep } from './steps/graceful.ts';
import { demoSingleLoginPduStep } from './steps/one-login.ts';
import { demoPulledPlugStep } from './steps/pulled-plug.ts';
import { demoSecondDeviceStep } from './steps/second-device.ts';
import { judgeDemoLeftovers, judgeWholeDemo } from './steps/verdict.ts';
import type { Timeline } from './timeline.ts';
import { startDemoCluster, DemoRefusal, DEMO_SERVICE_PORT } from './demo-cluster.ts';

export const DEMO_STEPS: readonly [string, (stage: DemoContext) => Promise<void>][] = [
  ['1 cold start', demoColdStartStep],
  ['2 configure', demoConfigureClusterStep],
  ['3 graceful', demoGracefulStep],
  ['4 pulled plug', demoPulledPlugStep],
  ['5 cut link', demoCutLinkStep],
  ['6 frozen node', demoFrozenNodeStep],
  ['7 broken fencing', demoBrokenFencingStep],
  ['8 dead BMC', demoSecondDeviceStep],
  ['9 dead PDU', demoDeadSupplyStep],
  ['10 one login', demoSingleLoginPduStep],
];

type RunOptions = {
  readonly folder: DemoFolder;
  readonly keep: boolean;
  /** The number of steps to run. */
  readonly steps: number;
  readonly timeline: Timeline;
};

export async function runDemo({ folder, keep, steps, timeline }: RunOptions): Promise<DemoReport> {
  await clearStaleDemo(folder, timeline);
  const world = await startDemoCluster(folder, keep);
  const probe = startDemoServiceProbe(
    `${world.net.prefix}.${DEMO_HOST_NUMBERS.service}`,
    DEMO_SERVICE_PORT,
  );
  const stage = createDemoContext(world, timeline, probe);
  timeline.say(
    'demo',
    `two nodes, a PDU and a link on ${world.net.prefix}.0/24; files are in ${folder.path}`,
  );
  const isWhole = await perform(stage, DEMO_STEPS.slice(0, steps));
  if (isWhole) await judgeWholeDemo(stage);
  await probe.stop();
  if (keep && isWhole) world.leave();
  else judgeDemoLeftovers(stage, await world.close());
  return demoReportOf(stage.rows);
}

/** Stops a cluster that an earlier run kept or left behind in a crash. Returns true if there was one. */
export async function clearStaleDemo(folder: DemoFolder, timeline: Timeline): Promise<boolean> {
  const found = findDemoRun(folder.record);
  switch (found.kind) {
    case 'nothing':
      return false;
    case 'busy':
      throw new DemoRefusal(
        `another demonstration is running here (PID ${found.pid}); wait for it, or interrupt it`,
      );
    case 'left-over':
      timeline.say('demo', 'stopping the cluster from an earlier run');
      await endDemoRun(folder.record, found.record);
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
