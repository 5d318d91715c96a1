/**
 * Step 7: the PDU acknowledges commands but ignores them. The service of a node that is not confirmed off is not
 * recovered.
 */
import { labNowMs } from '@holdfast/lab';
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
import { staysTrue, waitForValue } from '../waits.ts';

const NAME = '7 broken fencing';
const TRIES_MIN = 2;
const WATCH_MS = 1000;

export async function brokenFencingStep(stage: DemoContext): Promise<string> {
  const { timeline, pdu } = stage;
  const active = activeInstance(stage);
  const survivor = survivorOf(active);
  const starts = countServiceStarts(stage);
  const cursor = await pdu.cursor();
  await pdu.fault({ lie: true });
  const from = labNowMs();
  const { outlets } = await pdu.status();
  const daemon = outlets.find((each) => each.name === active.node)?.pid;
  if (daemon === undefined || daemon === null) throw new Error(`${active.node} has no power`);
  process.kill(daemon, 'SIGKILL');
  timeline.say(
    'demo',
    `killed holdfastd on ${active.node}; the service that it started keeps running`,
  );

  const said = await waitForValue(
    'the survivor retries fencing and logs the failures',
    async () => {
      const shots = await pdu.shots(cursor, active.node);
      const failed = stage.log(survivor, from).filter((entry) => entry.event === 'fence-failed');
      return shots.length >= TRIES_MIN && failed.length >= TRIES_MIN ? failed : undefined;
    },
  );
  const started = await staysTrue(WATCH_MS, () => countServiceStarts(stage) === starts);
  const shots = await pdu.shots(cursor, active.node);
  const last = said.at(-1)?.msg ?? '';
  timeline.say(survivor, last);
  stage.promise({
    name: NAME,
    promise: 'the survivor retries fencing and logs the failures',
    measured: `${shots.length} commands to the PDU in ${formatSeconds(labNowMs() - from)}; log: ${last}`,
    held: shots.length >= TRIES_MIN && last.includes(active.node),
  });
  stage.promise({
    name: NAME,
    promise: 'the survivor does not start the service',
    measured: `${countServiceStarts(stage) - starts} starts; the old instance is still serving; outage ${formatSeconds(outageSince(stage, from))}`,
    held: started && activeInstance(stage).pid === active.pid,
  });

  await pdu.fault({ lie: false });
  const repairedAt = labNowMs();
  timeline.say('PDU', 'is working again');
  const start = await waitForService(stage, survivor, starts);
  const off = (await pdu.events(cursor)).find((event) => event.kind === 'off');
  timeline.say(
    survivor,
    `started the service ${formatSeconds(start.at - repairedAt)} after the repair`,
  );
  await waitForBothNodes(stage);
  timeline.say(active.node, 'has rejoined');
  stage.promise({
    name: NAME,
    promise: 'once the PDU works again, the node is powered off and then the service is recovered',
    measured: `service on ${survivor} ${formatSeconds(start.at - repairedAt)} after the repair, ${off === undefined ? 'no power-off' : `${formatSeconds(start.at - off.at)} after power-off`}`,
    held: off !== undefined && off.at < start.at && countServiceStarts(stage) === starts + 1,
  });
  return 'no takeover until the PDU really cut the power';
}
