/** Step 6: the active node freezes, and must not run the service when it resumes. */
import { labNowMs, type LabProcess, readLabProcess, signalLabProcess } from '@holdfast/lab';
import { formatSeconds } from '../report.ts';
import {
  activeInstance,
  waitForBothNodes,
  outageSince,
  waitForService,
  type DemoContext,
  countServiceStarts,
  survivorOf,
} from '../demo-context.ts';
import { type DemoNodeName, outletOf } from '../paths.ts';
import { BEAT_MS } from '../journal.ts';
import { staysTrue } from '../waits.ts';

const NAME = '6 frozen node';
const WATCH_MS = 2000;

export async function frozenNodeStep(stage: DemoContext): Promise<string> {
  const { timeline, pdu } = stage;
  const active = activeInstance(stage);
  const survivor = survivorOf(active);
  const starts = countServiceStarts(stage);
  const cursor = await pdu.cursor();
  const frozen = await freeze(stage, active.node);
  const frozenAt = labNowMs();
  timeline.say('demo', `all ${frozen.length} processes of ${active.node} are stopped`);
  const start = await waitForService(stage, survivor, starts);
  const off = (await pdu.events(cursor)).find(
    (event) => event.kind === 'off' && event.outlet === outletOf(active.node),
  );
  const offAt = off?.at ?? Infinity;
  timeline.say(
    survivor,
    `started the service ${formatSeconds(start.at - frozenAt)} after the freeze`,
  );
  stage.promise({
    name: NAME,
    promise: 'the peer fences the frozen node before it starts the service',
    measured:
      off === undefined
        ? 'the frozen node was never powered off'
        : `powered off ${formatSeconds(offAt - frozenAt)} after the freeze, service started after ${formatSeconds(start.at - frozenAt)}; outage ${formatSeconds(outageSince(stage, frozenAt))}`,
    held: offAt < start.at && off?.by.kind === 'snmp',
  });

  const awake = frozen.filter((each) => thaw(each));
  timeline.say(
    'demo',
    `sent SIGCONT to the ${frozen.length} frozen processes; ${awake.length} still exist`,
  );
  await waitForBothNodes(stage);
  timeline.say(active.node, 'has rejoined');
  const stays = await staysTrue(WATCH_MS, () => countServiceStarts(stage) === starts + 1);
  const words = stage
    .journal()
    .filter((entry) => entry.pid === active.pid && entry.at > frozenAt + BEAT_MS);
  stage.promise({
    name: NAME,
    promise: 'the frozen processes never resume; the node rejoins, and nothing moves back',
    measured: `${awake.length} of ${frozen.length} processes resumed, ${words.length} journal entries from the frozen service; the service is on ${activeInstance(stage).node}`,
    held: awake.length === 0 && words.length === 0 && stays,
  });
  return `${active.node} was fenced, and then ${survivor} took over`;
}

/** Stops the node's process group atomically, then any of its processes outside that group. */
async function freeze(stage: DemoContext, node: DemoNodeName): Promise<readonly LabProcess[]> {
  const outlet = await outletView(stage, node);
  if (outlet?.pid === undefined || outlet.pid === null) throw new Error(`${node} has no power`);
  process.kill(-outlet.pid, 'SIGSTOP');
  const frozen = (await outletView(stage, node))?.processes ?? [];
  for (const { pid } of frozen) signalLabProcess(pid, 'SIGSTOP');
  return frozen;
}

async function outletView(stage: DemoContext, node: DemoNodeName) {
  const { outlets } = await stage.pdu.status();
  return outlets.find((each) => each.name === node);
}

/** Resumes the process. Returns true if this exact process still exists. */
function thaw({ pid, startedAtTicks }: LabProcess): boolean {
  return readLabProcess(pid)?.startedAtTicks === startedAtTicks && signalLabProcess(pid, 'SIGCONT');
}
