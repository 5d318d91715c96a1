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
const LIMIT_MS = 45_000;
/** Without evidence, the new membership forms after the token timeout (1 s) and the consensus timeout (1.2 s). */
const MEMBERSHIP_MS_MAX = 1200;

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
  await waitForBothNodes(stage, LIMIT_MS);

  const starts = countServiceStarts(stage);
  await runCommand(stage, survivor, `resource move shop ${victim}`);
  await waitForService(stage, victim, starts, LIMIT_MS);
  await runCommand(stage, survivor, 'resource clear shop');
  await waitForBothNodes(stage, LIMIT_MS);

  const cutAt = labNowMs();
  timeline.say('PDU', `pulled both plugs of ${victim}`);
  await switchSupplies(stage, victim, 'off');
  await waitForService(stage, survivor, starts + 1, LIMIT_MS);
  await waitForReceipts(stage, 1, LIMIT_MS);
  const outage = formatSeconds(outageSince(stage, cutAt));
  await showLogEntry(stage, survivor, 'power-lost', cutAt);
  const membershipMs = (await showLogEntry(stage, survivor, 'membership', cutAt)) - cutAt;
  await showLogEntry(stage, survivor, 'fence-confirmed', cutAt);
  stage.promise({
    name: NAME,
    promise: `with evidence from the PDUs, the new membership forms within ${formatSeconds(MEMBERSHIP_MS_MAX)} of the power cut`,
    measured: `${formatSeconds(membershipMs)}; outage ${outage}`,
    held: membershipMs <= MEMBERSHIP_MS_MAX,
  });
  const audit = auditDisk(stage, survivor);
  stage.promise({
    name: NAME,
    promise: "every receipt is on the survivor's disk, once",
    measured: describeAudit(audit),
    held: audit.isCorrect,
  });
  await switchSupplies(stage, victim, 'on');
  await waitForBothNodes(stage, LIMIT_MS);
  return `outage ${outage}, without waiting for the timeouts`;
}

async function runCommand(stage: DemoContext, node: DemoNodeName, command: string): Promise<void> {
  stage.timeline.say('crm', command);
  const { code, out } = await stage.crm(node, command.split(' '));
  if (code !== 0) throw new Error(`crm ${command}: ${out}`);
}
