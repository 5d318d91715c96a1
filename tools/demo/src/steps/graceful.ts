/** Step 3: the till is moved manually, does not move back, and is restarted after its monitor fails. */
import { labNowMs, readLabProcess, signalLabProcess } from '@holdfast/lab';
import { otherNode } from '../paths.ts';
import { formatSeconds } from '../report.ts';
import {
  activeInstance,
  waitForBothNodes,
  outageSince,
  waitForReceipts,
  waitForService,
  type DemoContext,
  countServiceStarts,
} from '../demo-context.ts';
import { staysTrue, waitForCondition } from '../waits.ts';

const NAME = '3 graceful';
const WATCH_MS = 2000;

export async function gracefulStep(stage: DemoContext): Promise<string> {
  const outageMs = await move(stage);
  await killed(stage);
  return `moved to ${activeInstance(stage).node} in ${formatSeconds(outageMs)}; a killed till was restarted`;
}

/** Returns the customer's outage in milliseconds. */
async function move(stage: DemoContext): Promise<number> {
  const { timeline, customer } = stage;
  const from = activeInstance(stage).node;
  const to = otherNode(from);
  const starts = countServiceStarts(stage);
  const begun = labNowMs();
  timeline.say('crm', `resource move shop ${to}`);
  const away = await stage.crm(from, ['resource', 'move', 'shop', to]);
  await waitForService(stage, to, starts);
  await waitForReceipts(stage, 1);
  await waitForBothNodes(stage);
  const outageMs = outageSince(stage, begun);
  const isConsecutive = customer.receipts.every(({ number }, index) => number === index + 1);
  stage.promise({
    name: NAME,
    promise: 'the whole stack moves, and the receipt numbers continue',
    measured: `from ${from} to ${to}; the ${customer.receipts.length} receipt numbers ${isConsecutive ? 'are' : 'are not'} consecutive; outage ${formatSeconds(outageMs)}`,
    held: away.code === 0 && isConsecutive && countServiceStarts(stage) === starts + 1,
  });

  timeline.say('crm', 'resource clear shop');
  const back = await stage.crm(from, ['resource', 'clear', 'shop']);
  await waitForBothNodes(stage);
  const stays = await staysTrue(WATCH_MS, () => countServiceStarts(stage) === starts + 1);
  stage.promise({
    name: NAME,
    promise: 'clearing the move does not move the service back',
    measured: stays
      ? `still on ${to} ${formatSeconds(WATCH_MS)} later`
      : 'the service was started again',
    held: back.code === 0 && stays && activeInstance(stage).node === to,
  });
  return outageMs;
}

async function killed(stage: DemoContext): Promise<void> {
  const { node, pid } = activeInstance(stage);
  const starts = countServiceStarts(stage);
  const from = labNowMs();
  signalLabProcess(pid, 'SIGKILL');
  await waitForCondition('the killed process is gone', () => readLabProcess(pid) === undefined);
  stage.kills.push({ kind: 'killed', pid, at: labNowMs() });
  stage.timeline.say('demo', `killed the service process ${pid} on ${node}`);
  const next = await waitForService(stage, node, starts);
  await waitForBothNodes(stage);
  const tookMs = next.at - from;
  stage.promise({
    name: NAME,
    promise: 'a killed service process is restarted once, on the same node',
    measured: `restarted on ${node} after ${formatSeconds(tookMs)}; outage ${formatSeconds(outageSince(stage, from))}`,
    held: countServiceStarts(stage) === starts + 1,
  });
}
