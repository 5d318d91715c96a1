/**
 * Step 12: a drill verifies the PDUs of a node, and then that node loses power. Unlike in step 4, the survivor relies
 * on the PDUs' reports and does not wait for the membership timeouts.
 */
import { labNowMs } from '@holdfast/lab';
import {
  activeInstance,
  countServiceStarts,
  type DemoContext,
  outageSince,
  showLogEntry,
  survivorOf,
  waitForBothNodes,
  waitForReceipts,
  waitForService,
} from '../demo-context.ts';
import type { DemoNodeName } from '../paths.ts';
import { formatSeconds } from '../report.ts';
import { describeAudit } from '../shop/receipts.ts';
import { auditDisk } from '../volume-view.ts';
import { switchSupplies } from './second-device.ts';

const NAME = '12 power evidence';

export async function powerEvidenceStep(stage: DemoContext): Promise<string> {
  const { timeline } = stage;
  const survivor = activeInstance(stage).node;
  const victim = survivorOf(activeInstance(stage));
  const drilledAt = labNowMs();
  await runCommand(
    stage,
    survivor,
    `--force fence drill ${victim} --device second-${victim} --really`,
  );
  await showLogEntry(stage, survivor, 'power-path-verified', drilledAt);
  await waitForBothNodes(stage);

  const starts = countServiceStarts(stage);
  await runCommand(stage, survivor, `resource move shop ${victim}`);
  await waitForService(stage, victim, starts);
  await runCommand(stage, survivor, 'resource clear shop');
  await waitForBothNodes(stage);

  const cutAt = labNowMs();
  timeline.say('PDU', `pulled both plugs of ${victim}`);
  await switchSupplies(stage, victim, 'off');
  const start = await waitForService(stage, survivor, starts + 1);
  await waitForReceipts(stage, 1);
  const outage = formatSeconds(outageSince(stage, cutAt));
  // On a busy machine, the timeouts can expire before the PDUs respond.
  const evidence = stage.log(survivor, cutAt).find(({ event }) => event === 'power-lost');
  if (evidence !== undefined) timeline.say(survivor, evidence.msg);
  const membershipAt = await showLogEntry(stage, survivor, 'membership', cutAt);
  const confirmedAt = await showLogEntry(stage, survivor, 'fence-confirmed', cutAt);
  const cause =
    evidence === undefined
      ? 'the PDUs gave no evidence in time'
      : 'the PDUs reported the power loss';
  stage.promise({
    name: NAME,
    promise:
      'evidence does not replace fencing: the node is confirmed off before the service starts',
    measured: `${cause}; new membership after ${formatSeconds(membershipAt - cutAt)}; outage ${outage}`,
    held: confirmedAt <= start.at,
  });
  const audit = auditDisk(stage, survivor);
  stage.promise({
    name: NAME,
    promise: "every receipt is on the survivor's disk, once",
    measured: describeAudit(audit),
    held: audit.isCorrect,
  });
  await switchSupplies(stage, victim, 'on');
  await waitForBothNodes(stage);
  return `outage ${outage}; ${cause}`;
}

async function runCommand(stage: DemoContext, node: DemoNodeName, command: string): Promise<void> {
  stage.timeline.say('crm', command);
  const { code, out } = await stage.crm(node, command.split(' '));
  if (code !== 0) throw new Error(`crm ${command}: ${out}`);
}
