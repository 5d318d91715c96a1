/** Step 3: the service is moved manually, does not move back, and is restarted after its monitor fails. */
import { labNowMs, readLabProcess, signalLabProcess } from '@holdfast/lab';
import { otherNode } from '../paths.ts';
import { formatSeconds } from '../report.ts';
import {
  activeInstance,
  waitForBothNodes,
  outageSince,
  waitForService,
  type DemoContext,
  countServiceStarts,
} from '../demo-context.ts';
import { staysTrue, waitForCondition } from '../until.ts';
import { MONITOR_MS } from './configure.ts';

const NAME = '3 graceful';
const LIMIT_MS = 30_000;
const WATCH_MS = 2000;
/**
 * Time limit from killing the service until its new process starts: one monitor interval, plus time for a stop and a
 * start.
 */
const RESTART_MS_MAX = MONITOR_MS + 2000;

export async function gracefulStep(stage: DemoContext): Promise<void> {
  stage.timeline.step('3. Graceful: standby, online, a killed service process');
  await standby(stage);
  await killed(stage);
}

async function standby(stage: DemoContext): Promise<void> {
  const { timeline } = stage;
  const from = activeInstance(stage).node;
  const to = otherNode(from);
  const starts = countServiceStarts(stage);
  const begun = labNowMs();
  timeline.say('crm', `node standby ${from}`);
  const away = await stage.crm(from, ['node', 'standby', from]);
  await waitForService(stage, to, starts, LIMIT_MS);
  await waitForBothNodes(stage, LIMIT_MS);
  const outageMs = outageSince(stage, begun);
  stage.promise({
    name: NAME,
    promise: 'standby moves the service away',
    measured: `from ${from} to ${to}; client outage ${formatSeconds(outageMs)}`,
    held:
      away.code === 0 &&
      activeInstance(stage).node === to &&
      countServiceStarts(stage) === starts + 1,
  });

  timeline.say('crm', `node online ${from}`);
  const back = await stage.crm(from, ['node', 'online', from]);
  await waitForBothNodes(stage, LIMIT_MS);
  const stays = await staysTrue(WATCH_MS, () => countServiceStarts(stage) === starts + 1);
  stage.promise({
    name: NAME,
    promise: 'bringing the node back online does not move the service back',
    measured: stays
      ? `still on ${to} ${formatSeconds(WATCH_MS)} later`
      : 'the service was started again',
    held: back.code === 0 && stays && activeInstance(stage).node === to,
  });
}

async function killed(stage: DemoContext): Promise<void> {
  const { node, pid } = activeInstance(stage);
  const starts = countServiceStarts(stage);
  const from = labNowMs();
  signalLabProcess(pid, 'SIGKILL');
  await waitForCondition(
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
    promise: `a killed service process is detected and restarted within ${formatSeconds(RESTART_MS_MAX)}`,
    measured: `restarted on ${node} after ${formatSeconds(tookMs)}; client outage ${formatSeconds(outageSince(stage, from))}`,
    held: tookMs <= RESTART_MS_MAX && countServiceStarts(stage) === starts + 1,
  });
}
