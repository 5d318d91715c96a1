/** Step 5: the link is cut while both nodes are running. Exactly one node is fenced, and there is no fence loop. */
import { labNowMs } from '@holdfast/lab';
import { formatSeconds } from '../report.ts';
import {
  activeInstance,
  waitForBothNodes,
  waitForReceipts,
  outageSince,
  type DemoContext,
  countServiceStarts,
  survivorOf,
} from '../demo-context.ts';
import { type DemoNodeName, outletOf } from '../paths.ts';
import { PROTECTING_DELAY_MS } from './configure.ts';
import { staysTrue, waitForValue, waitForCondition } from '../waits.ts';

const NAME = '5 cut link';
/** Longer than the fencing delay, so that any attempt by the other node to fence in return would be detected. */
const WATCH_MS = PROTECTING_DELAY_MS + 1000;
const CALM_MS = 1000;

export async function cutLinkStep(stage: DemoContext): Promise<string> {
  const { timeline, pdu } = stage;
  const active = activeInstance(stage);
  if (active.node !== 'haone') throw new Error('the delay protects haone, which is not active');
  const loser = survivorOf(active);
  const starts = countServiceStarts(stage);
  const cursor = await pdu.cursor();
  const from = labNowMs();
  await stage.link('ring', 'cut');
  timeline.say('link', 'cut: every datagram between the nodes is dropped');
  const [shot] = await waitForValue('a node is fenced', async () => {
    const shots = await pdu.shots(cursor);
    return shots.length > 0 ? shots : undefined;
  });
  timeline.say(
    'PDU',
    `the first fencing command arrived ${formatSeconds((shot?.at ?? from) - from)} after the cut`,
  );
  const waitingFor = await waitUntilBlocked(stage, cursor, loser);
  timeline.say(loser, `is up again and waiting for ${waitingFor.join(', ')}`);
  // An agent repeats its command if the PDU responds late, so only commands after the reboot are new operations.
  const rebooted = await pdu.cursor();
  const isCalm = await staysTrue(WATCH_MS, async () => {
    const [shots, status] = await Promise.all([pdu.shots(rebooted), stage.status(loser)]);
    return (
      shots.length === 0 && status?.quorum.quorate !== true && countServiceStarts(stage) === starts
    );
  });
  await waitForReceipts(stage, 1);
  const fenced = await pdu.poweredOff(cursor);
  const outageMs = outageSince(stage, from);
  stage.promise({
    name: NAME,
    promise: 'exactly one node is fenced',
    measured: `${fenced.join(' and ')} lost power`,
    held: fenced.length === 1,
  });
  stage.promise({
    name: NAME,
    promise: 'the node that the delay protects survives, and its till is not restarted',
    measured: `${active.node} never lost power; its volume held writes for ${formatSeconds(outageMs)} when the peer went off`,
    held: (await pdu.shots(cursor, active.node)).length === 0 && isSame(stage, active.pid),
  });
  stage.promise({
    name: NAME,
    promise: 'the fenced node reboots, waits (wait_for_all), fences no node and starts nothing',
    measured: `${loser} is waiting for ${waitingFor.join(', ')}; ${isCalm ? 'still waiting' : 'no longer waiting'} ${formatSeconds(WATCH_MS)} later`,
    held: isCalm && waitingFor.join() === active.node,
  });
  await heal(stage, { cursor: rebooted, starts, pid: active.pid });
  return `only ${loser} was fenced; sales paused for ${formatSeconds(outageMs)}`;
}

/** Returns the nodes that the fenced node is waiting for after its reboot. */
function waitUntilBlocked(
  stage: DemoContext,
  cursor: number,
  node: DemoNodeName,
): Promise<readonly string[]> {
  return waitForValue(`${node} has rebooted and is waiting for its peer`, async () => {
    if (!(await hasBooted(stage, cursor, node))) return undefined;
    const waitingFor = (await stage.status(node))?.quorum.waitingFor ?? [];
    return waitingFor.length > 0 ? waitingFor : undefined;
  });
}

async function heal(
  stage: DemoContext,
  before: { readonly cursor: number; readonly starts: number; readonly pid: number },
): Promise<void> {
  const healedAt = labNowMs();
  await stage.link('ring', 'heal');
  stage.timeline.say('link', 'healed');
  await waitForCondition('the fenced node has rejoined', async () => {
    const status = await stage.status('haone');
    return status?.ring.members.length === 2;
  });
  await waitForBothNodes(stage);
  const tookMs = labNowMs() - healedAt;
  const isCalm = await staysTrue(CALM_MS, () => countServiceStarts(stage) === before.starts);
  const shots = await stage.pdu.shots(before.cursor);
  stage.promise({
    name: NAME,
    promise:
      'when the link is restored, the fenced node rejoins, nothing moves and no node is fenced',
    measured: `rejoined after ${formatSeconds(tookMs)}, ${shots.length} more fencing operations`,
    held: isCalm && shots.length === 0 && isSame(stage, before.pid),
  });
}

function isSame(stage: DemoContext, pid: number): boolean {
  return activeInstance(stage).pid === pid;
}

async function hasBooted(stage: DemoContext, cursor: number, node: DemoNodeName): Promise<boolean> {
  const events = await stage.pdu.events(cursor);
  return events.some((event) => event.kind === 'on' && event.outlet === outletOf(node));
}
