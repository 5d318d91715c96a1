/** Step 3: the service is moved manually, does not move back, and is restarted after its monitor fails. */
import { labNowMs, readLabProcess, signalLabProcess } from '@holdfast/lab';
import { otherDemoNode } from '../paths.ts';
import { formatDemoSeconds } from '../report.ts';
import {
  activeDemoInstance,
  waitForBothNodes,
  outageSince,
  waitForService,
  type DemoContext,
  countDemoServiceStarts,
} from '../demo-context.ts';
import { staysTrue, waitForDemoCondition } from '../until.ts';
import { DEMO_MONITOR_MS } from './configure.ts';

const NAME = '3 graceful';
const LIMIT_MS = 30_000;
const WATCH_MS = 2000;
/** Time limit from the kill to the new process: one monitor interval, plus time for a stop and a start. */
const RESTART_MS_MAX = DEMO_MONITOR_MS + 2000;

export async function demoGracefulStep(stage: DemoContext): Promise<void> {
  stage.timeline.step('3. Graceful: standby, online, a killed service process');
  await standby(stage);
  await killed(stage);
}

async function standby(stage: DemoContext): Promise<void> {
  const { timeline } = stage;
  const from = activeDemoInstance(stage).node;
  const to = otherDemoNode(from);
  const starts = countDemoServiceStarts(stage);
  const begun = labNowMs();
  timeline.say('crm', `node standby ${from}`);
  const away = await stage.crm(from, ['node', 'standby', from]);
  await waitForService(stage, to, starts, LIMIT_MS);
  await waitForBothNodes(stage, LIMIT_MS);
  const outageMs = outageSince(stage, begun);
  stage.promise({
    name: NAME,
    promise: 'standby moves the service away',
    measured: `from ${from} to ${to}; client outage ${formatDemoSeconds(outageMs)}`,
    held:
      away.code === 0 &&
      activeDemoInstance(stage).node === to &&
      countDemoServiceStarts(stage) === starts + 1,
  });

  timeline.say('crm', `node online ${from}`);
  const back = await stage.crm(from, ['node', 'online', from]);
  await waitForBothNodes(stage, LIMIT_MS);
  const stays = await staysTrue(WATCH_MS, () => countDemoServiceStarts(stage) === starts + 1);
  stage.promise({
    name: NAME,
    promise: 'online does not move it back',
    measured: stays
      ? `still on ${to} ${formatDemoSeconds(WATCH_MS)} later`
      : 'the service was started again',
    held: back.code === 0 && stays && activeDemoInstance(stage).node === to,
  });
}

async function killed(stage: DemoContext): Promise<void> {
  const { node, pid } = activeDemoInstance(stage);
  const starts = countDemoServiceStarts(stage);
  const from = labNowMs();
  signalLabProcess(pid, 'SIGKILL');
  await waitForDemoCondition(
    'the killed process is gone',
    LIMIT_MS,
    () => readLabProcess(pid) === undefined,
  );
  stage.kills.push({ kind: 'killed', pid, at: labNowMs() });
  stage.timeline.say('demo', `killed the service process ${pid} on ${node}`);
  const next = await waitForService(stage, node, starts, LIMIT_MS);
  await waitForBothNodes(stage, LIMIT_MS);
  const tookMs = next.at - from;
  stage.promise({
    name: NAME,
    promise: `a killed service process is detected and restarted within ${formatDemoSeconds(RESTART_MS_MAX)}`,
    measured: `restarted on ${node} after ${formatDemoSeconds(tookMs)}; client outage ${formatDemoSeconds(outageSince(stage, from))}`,
    held: tookMs <= RESTART_MS_MAX && countDemoServiceStarts(stage) === starts + 1,
  });
}
