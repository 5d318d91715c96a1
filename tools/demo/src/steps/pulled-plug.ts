/** Step 4: the active node loses power. The survivor confirms that it is off and takes over with all the data. */
import { formatSeconds } from '../report.ts';
import {
  activeInstance,
  waitForBothNodes,
  outageSince,
  waitForReceipts,
  waitForService,
  type DemoContext,
  countServiceStarts,
  survivorOf,
} from '../demo-context.ts';
import { describeAudit } from '../shop/receipts.ts';
import type { LogEntry } from '../node-view.ts';
import { type DemoNodeName, outletOf } from '../paths.ts';
import {
  auditDisk,
  compareDisksDuringPause,
  readVolumeStatus,
  VOLUME_BYTES,
} from '../volume-view.ts';
import { staysTrue, waitForCondition } from '../waits.ts';

const NAME = '4 pulled plug';
const WATCH_MS = 1000;

export async function pulledPlugStep(stage: DemoContext): Promise<string> {
  const { timeline, pdu } = stage;
  const active = activeInstance(stage);
  const survivor = survivorOf(active);
  const starts = countServiceStarts(stage);
  const cursor = await pdu.cursor();
  await pdu.switch(active.node, 'off');
  const cut = (await pdu.events(cursor)).find((event) => event.kind === 'cutting');
  if (cut === undefined) throw new Error('the PDU has no record of the cut');
  timeline.say('PDU', `manually cut the power of ${active.node}`);
  const start = await waitForService(stage, survivor, starts);
  await waitForReceipts(stage, 1);
  const outageMs = outageSince(stage, cut.at);
  const news = readNews(stage.log(survivor, cut.at));
  timeline.say(
    survivor,
    `formed a new membership after ${formatSeconds(news.membershipAt - cut.at)}`,
  );
  timeline.say(survivor, news.confirmed.msg);
  timeline.say('customer', `is served again ${formatSeconds(outageMs)} after the power cut`);
  const asked = await offConfirmedAt(stage, cursor, active.node);
  stage.promise({
    name: NAME,
    promise:
      'the survivor fences the node, and starts the service only after the PDU confirms "off"',
    measured: `off confirmed ${formatSeconds(start.at - asked)} before the start; outage ${formatSeconds(outageMs)}`,
    held: asked < start.at && news.confirmed.time <= start.at,
  });
  const audit = auditDisk(stage, survivor);
  stage.promise({
    name: NAME,
    promise: "every receipt is on the survivor's disk, once",
    measured: describeAudit(audit),
    held: audit.isCorrect,
  });
  await powerReturns(stage, active.node, starts);
  const copied = await checkResynchronization(stage, active.node);
  return `outage ${formatSeconds(outageMs)}; ${audit.lost.length} receipts lost; ${copied} resynchronized`;
}

/** Returns the amount of data that the returned node has copied, as text. */
async function checkResynchronization(stage: DemoContext, node: DemoNodeName): Promise<string> {
  const bytes = readVolumeStatus(stage.world.folder, node)?.resyncedBytes ?? VOLUME_BYTES;
  const disks = await compareDisksDuringPause(stage);
  const copied = `${bytes / 1024} KiB`;
  stage.promise({
    name: NAME,
    promise: 'the returned node copies only what it missed, and both disks are equal',
    measured: `${node} copied ${copied} of ${VOLUME_BYTES / 1024} KiB; ${disks.description}`,
    held: bytes < VOLUME_BYTES && disks.areEqual,
  });
  return copied;
}

async function powerReturns(
  stage: DemoContext,
  victim: DemoNodeName,
  starts: number,
): Promise<void> {
  // A fencing operation with the reboot action restores power by itself.
  await waitForCondition('fencing restores the power', async () => {
    const { outlets } = await stage.pdu.status();
    return outlets.some((each) => each.name === victim && each.power === 'on');
  });
  stage.timeline.say('PDU', `power to ${victim} is restored`);
  await waitForBothNodes(stage);
  stage.timeline.say(victim, 'has rejoined');
  const stays = await staysTrue(WATCH_MS, () => countServiceStarts(stage) === starts + 1);
  stage.promise({
    name: NAME,
    promise: 'when power returns, the node rejoins and nothing moves back',
    measured: stays
      ? `rejoined; the service is still on ${activeInstance(stage).node} ${formatSeconds(WATCH_MS)} later`
      : 'the service was started again',
    held: stays,
  });
}

type News = {
  readonly membershipAt: number;
  readonly confirmed: LogEntry;
};

function readNews(log: readonly LogEntry[]): News {
  const find = (event: string): LogEntry => {
    const entry = log.find((each) => each.event === event);
    if (entry === undefined) throw new Error(`the survivor's log has no ${event} entry`);
    return entry;
  };
  return { membershipAt: find('membership').time, confirmed: find('fence-confirmed') };
}

/** Returns the time at which a node first read "off" from the outlet after sending the power-off command. */
async function offConfirmedAt(
  stage: DemoContext,
  cursor: number,
  node: DemoNodeName,
): Promise<number> {
  const events = (await stage.pdu.events(cursor)).filter(
    (event) => 'outlet' in event && event.outlet === outletOf(node) && event.by.kind === 'snmp',
  );
  const shot = events.find((event) => event.kind === 'set' && event.command !== 'on');
  const confirmed = events.find(
    (event) =>
      event.kind === 'get' && event.value === 'off' && shot !== undefined && event.seq > shot.seq,
  );
  return confirmed?.at ?? Infinity;
}
