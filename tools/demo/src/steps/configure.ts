/** Step 2: one piped script configures fencing, the volume, the filesystem, the address and the till. */
import { readDemoCib } from '../node-view.ts';
import { type DemoNodeName, NODE_NAMES, otherNode } from '../paths.ts';
import { formatSeconds } from '../report.ts';
import {
  explain,
  waitForBothNodes,
  waitForReceipts,
  waitForService,
  type DemoContext,
} from '../demo-context.ts';
import { shopConfiguration } from '../shop/configuration.ts';
import { compareDisksDuringPause } from '../volume-view.ts';
import { waitForValue } from '../waits.ts';

const NAME = '2 configure';
const FIRST_RECEIPTS = 50;

/** Delay before the passive node fences the node that should survive a split. See `crm fence race`. */
export const PROTECTING_DELAY_MS = 5000;

const OBJECTS = ['fence-haone', 'fence-hatwo', 'disks', 'files', 'address', 'till', 'shop'];

/** Starts the shop on `node`. */
export async function configureClusterStep(
  stage: DemoContext,
  node: DemoNodeName,
): Promise<string> {
  const { timeline } = stage;
  await runScript(stage, node);
  const stored = await waitForValue('both nodes have the configuration on disk', () => {
    const holders = NODE_NAMES.filter((name) => {
      const cib = readDemoCib(stage.world.folder.root(name));
      return OBJECTS.every((id) => cib.includes(`id="${id}"`));
    });
    return holders.length === NODE_NAMES.length ? holders : undefined;
  });
  const start = await waitForService(stage, node, 0);
  await waitForBothNodes(stage);
  const line = await waitForValue('crm status shows the till running', async () => {
    const status = await stage.crm(otherNode(node), ['status']);
    return status.out
      .split('\n')
      .find((each) => /\btill\b/.test(each) && each.includes(`Started ${node}`));
  });
  stage.promise({
    name: NAME,
    promise: 'both nodes have the configuration on disk, and crm status shows the service running',
    measured: `stored on ${stored.join(' and ')}; ${line.trim().replaceAll(/\s+/g, ' ')} (PID ${start.pid})`,
    held: true,
  });
  await explainPlacement(stage);

  await waitForReceipts(stage, FIRST_RECEIPTS);
  timeline.say('customer', 'buys 50 times a second and keeps every receipt');
  const disks = await compareDisksDuringPause(stage);
  stage.promise({
    name: NAME,
    promise: 'every sale is written to both disks',
    measured: disks.description,
    held: disks.areEqual,
  });
  return `volume, filesystem, address and till started on ${node}`;
}

async function runScript(stage: DemoContext, preferredNode: DemoNodeName): Promise<void> {
  const options = { fenceDelayMs: PROTECTING_DELAY_MS, usesFsync: true, preferredNode };
  const lines = [...shopConfiguration(stage.world.net, options), 'commit', 'show', 'quit'];
  for (const line of lines) stage.timeline.say('crm', line);
  const from = performance.now();
  const ran = await stage.crm('haone', ['configure'], `${lines.join('\n')}\n`);
  const shown = OBJECTS.filter((id) => ran.out.includes(id));
  stage.promise({
    name: NAME,
    promise: 'a piped script is applied completely, and show lists its objects',
    measured:
      ran.code === 0
        ? `exit code 0 after ${formatSeconds(performance.now() - from)}, ${shown.length} of ${OBJECTS.length} objects shown`
        : `exit code ${ran.code ?? 'none'}: ${ran.out.trim().split('\n').at(-1) ?? ''}`,
    held: ran.code === 0 && shown.length === OBJECTS.length,
  });
}

async function explainPlacement(stage: DemoContext): Promise<void> {
  const explanation = await explain(stage, 'haone', 'till');
  const reason = explanation.find((line) => /shop-with-disk|disk-prefers-/.test(line));
  stage.promise({
    name: NAME,
    promise: 'crm explain names the constraint that places the till',
    measured: reason ?? explanation.join(' '),
    held: reason !== undefined,
  });
}
