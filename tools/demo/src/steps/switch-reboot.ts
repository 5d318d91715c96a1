/**
 * Step 13: the switch that carries the ring and all fence devices reboots. If the fencing delay ran during the outage,
 * the "off" commands of both nodes would reach the PDUs together when the switch returns.
 */
import { labNowMs } from '@holdfast/lab';
import {
  activeInstance,
  countServiceStarts,
  type DemoContext,
  showLogEntry,
  waitForBothNodes,
  waitForReceipts,
} from '../demo-context.ts';
import { bmcOf } from '../devices.ts';
import { NODE_NAMES } from '../paths.ts';
import { formatSeconds } from '../report.ts';
import { PROTECTING_DELAY_MS } from './configure.ts';
import { SUPPLIES } from './second-device.ts';
import { staysTrue } from '../waits.ts';

const NAME = '13 switch reboot';
/** A relay this slow lets a node send its own "off" before it loses power. */
const RELAY_MS = 1000;
/** The outage also outlasts the login timeout of the BMC, which is tried before the PDUs. */
const SPLIT_MS = PROTECTING_DELAY_MS + 1500;
/** Long enough for a delay that starts when the switch returns, and for the relay. */
const WATCH_MS = PROTECTING_DELAY_MS + 5000;

export async function switchRebootStep(stage: DemoContext): Promise<string> {
  const { timeline, pdu } = stage;
  const starts = countServiceStarts(stage);
  const cursor = await pdu.cursor();
  const from = labNowMs();
  await Promise.all(SUPPLIES.map((supply) => pdu.fault({ switchMs: RELAY_MS }, supply)));
  await setSwitch(stage, 'cut');
  timeline.say('link', 'the switch reboots: the nodes reach no peer, PDU or BMC');
  await showLogEntry(stage, 'hatwo', 'fence-delay', from);
  const hasWaited = await staysTrue(SPLIT_MS, () => countServiceStarts(stage) === starts);
  await setSwitch(stage, 'heal');
  const outage = formatSeconds(labNowMs() - from);
  timeline.say('link', `the switch is back after ${outage}, which is longer than the delay`);
  stage.promise({
    name: NAME,
    promise: 'no node takes over while the fence devices are unreachable',
    measured: `${countServiceStarts(stage) - starts} starts in ${outage}`,
    held: hasWaited,
  });

  await staysTrue(WATCH_MS, async () => (await pdu.shots(cursor, 'haone')).length === 0);
  await waitForBothNodes(stage);
  await waitForReceipts(stage, 1);
  await Promise.all(SUPPLIES.map((supply) => pdu.fault({ switchMs: 0 }, supply)));
  const commands = await pdu.shots(cursor, 'haone');
  const rebooted = await pdu.poweredOff(cursor);
  const outcome = `${rebooted.join(' and ') || 'no node'} lost power`;
  stage.promise({
    name: NAME,
    promise: 'the delay still protects haone, both nodes end up on, and the shop is open',
    measured: `${commands.length} "off" commands for haone; ${outcome}; shop on ${activeInstance(stage).node}`,
    held: commands.length === 0,
  });
  return `${outcome}; both nodes are online`;
}

async function setSwitch(stage: DemoContext, order: 'cut' | 'heal'): Promise<void> {
  const devices = [...SUPPLIES, ...NODE_NAMES.map(bmcOf)];
  await Promise.all([
    stage.link('ring', order),
    ...devices.map((device) => stage.pdu.fault({ silent: order === 'cut' }, device)),
  ]);
}
