/**
 * Step 11: the replication cable is cut, and then the active node loses power. The surviving copy lacks sales, so the
 * shop stays closed until the current copy returns.
 */
import { labNowMs } from '@holdfast/lab';
import {
  activeInstance,
  applyConfiguration,
  countServiceStarts,
  type DemoContext,
  explain,
  survivorOf,
  waitForBothNodes,
  waitForReceipts,
} from '../demo-context.ts';
import type { DemoNodeName } from '../paths.ts';
import { describeAudit } from '../shop/receipts.ts';
import { auditDisk, FENCE_CONSTRAINT, findPrimary } from '../volume-view.ts';
import { switchSupplies } from './second-device.ts';
import { staysTrue, waitForCondition } from '../waits.ts';

const NAME = '11 outdated copy';
const WATCH_MS = 2000;
const UNREPLICATED_RECEIPTS = 50;

export async function outdatedCopyStep(stage: DemoContext): Promise<string> {
  const { timeline } = stage;
  const active = activeInstance(stage);
  const survivor = survivorOf(active);
  const starts = countServiceStarts(stage);
  // The default action, reboot, would restore the power at once.
  await applyConfiguration(stage, survivor, ['property stonith-action=off']);
  await stage.link('replication', 'cut');
  timeline.say('link', `the replication cable is cut; ${active.node} continues alone`);
  await waitForReceipts(stage, UNREPLICATED_RECEIPTS);
  const from = labNowMs();
  await switchSupplies(stage, active.node, 'off');
  timeline.say('PDU', `pulled both plugs of ${active.node}`);
  await waitForCondition(`${survivor} has fenced ${active.node}`, () =>
    stage.log(survivor, from).some(({ event }) => event === 'fence-confirmed'),
  );
  const missing = await checkRefusal(stage, survivor, starts);

  await stage.link('replication', 'heal');
  await switchSupplies(stage, active.node, 'on');
  timeline.say('demo', `the cable is repaired, and ${active.node} has power again`);
  // After the resynchronization, the cluster may promote either copy.
  await waitForReceipts(stage, 1);
  await applyConfiguration(stage, survivor, ['property stonith-action=reboot']);
  await waitForBothNodes(stage);
  const audit = auditDisk(stage, survivor);
  stage.promise({
    name: NAME,
    promise: 'when the current copy returns, the shop opens and the outdated copy catches up',
    measured: `the till is on ${activeInstance(stage).node}; the disk of ${survivor} has ${describeAudit(audit)}`,
    held: audit.isCorrect,
  });
  return `${survivor} lacked ${missing} sales and was not promoted`;
}

/** Returns the number of receipts that are missing from the survivor's disk. */
async function checkRefusal(
  stage: DemoContext,
  survivor: DemoNodeName,
  starts: number,
): Promise<number> {
  const missing = auditDisk(stage, survivor).lost.length;
  const explanation = await explain(stage, survivor, 'till');
  const isClosed = await staysTrue(
    WATCH_MS,
    () => countServiceStarts(stage) === starts && findPrimary(stage.world.folder) === undefined,
  );
  stage.promise({
    name: NAME,
    promise: 'a copy that lacks sales is not promoted',
    measured: `${survivor} lacks ${missing} sales; the shop ${isClosed ? 'stays closed' : 'has opened'}`,
    held: isClosed && missing > 0,
  });
  const reason = explanation.find((line) => line.includes(FENCE_CONSTRAINT));
  stage.promise({
    name: NAME,
    promise: 'crm explain shows why the till is stopped',
    measured: reason ?? explanation.join(' '),
    held: reason !== undefined,
  });
  return missing;
}
