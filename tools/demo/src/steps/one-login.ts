/** Step 10: without a delay, both nodes fence at the same time, but the PDU allows only one login at a time. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { labNowMs } from '@holdfast/lab';
import { DEVICE_LOGINS, deviceAddressOptions, type PduName } from '../devices.ts';
import { type DemoNodeName, NODE_NAMES, otherNode, outletOf } from '../paths.ts';
import { formatSeconds } from '../report.ts';
import {
  activeInstance,
  applyConfiguration,
  waitForBothNodes,
  type DemoContext,
} from '../demo-context.ts';
import type { DemoCluster } from '../demo-cluster.ts';
import { rackPduDevices } from '../shop/configuration.ts';
import { FENCING_TOPOLOGY, secondPduDevices, SUPPLIES } from './second-device.ts';
import { staysTrue, waitForValue, waitForCondition } from '../waits.ts';

const NAME = '10 one login';
const WATCH_MS = 2000;

export async function singleLoginPduStep(stage: DemoContext): Promise<string> {
  const { timeline, pdu } = stage;
  await waitForPowerRestored(stage);
  await switchOutlets(stage, 'on', ['old-pdu']);
  // The devices change first, because the cluster distrusts a device that reports a running node as off.
  await configure(stage, configurationFor(stage.world));
  await switchOutlets(stage, 'off', SUPPLIES);
  timeline.say('PDU', 'both nodes are now powered by the old PDU');
  const cursor = await pdu.cursor();
  const from = labNowMs();
  await stage.link('ring', 'cut');
  timeline.say('link', 'cut');
  const loser = await waitForValue('one node is powered off', async () => {
    const names = await pdu.poweredOff(cursor);
    return NODE_NAMES.find((name) => names.includes(name));
  });
  const survivor = otherNode(loser);
  timeline.say(
    'PDU',
    `${survivor} logged in first: ${loser} was powered off ${formatSeconds(labNowMs() - from)} after the cut`,
  );
  await waitForCondition(`the service is running on ${survivor}`, () =>
    isServedOn(stage, survivor),
  );
  await waitForCondition(`${loser} is up again and waiting for its peer`, async () => {
    const status = await stage.status(loser);
    return status !== undefined && status.quorum.waitingFor.length > 0;
  });
  const isCalm = await staysTrue(WATCH_MS, async () => (await pdu.poweredOff(cursor)).length === 1);
  const turnedAway = (await pdu.events(cursor)).filter(
    (event) => event.kind === 'session' && event.what === 'busy',
  );
  stage.promise({
    name: NAME,
    promise:
      'when two nodes fence each other at the same time, exactly one survives and runs the service',
    measured: `${survivor}; ${(await pdu.poweredOff(cursor)).length} node was powered off, ${turnedAway.length} logins were refused`,
    held: isCalm && activeInstance(stage).node === survivor,
  });
  await stage.link('ring', 'heal');
  timeline.say('link', 'healed');
  await waitForBothNodes(stage);
  await switchOutlets(stage, 'on', SUPPLIES);
  // The loser's interrupted reboot would switch the old outlet back on for as long as its device is configured.
  await configure(stage, [
    ...rackPduDevices(stage.world.net),
    ...secondPduDevices(stage.world.net),
    FENCING_TOPOLOGY,
    `delete ${NODE_NAMES.map(consoleOf).join(' ')}`,
  ]);
  await waitForPowerRestored(stage);
  await switchOutlets(stage, 'off', ['old-pdu']);
  timeline.say('PDU', 'both nodes are back on the two newer PDUs');
  return `${survivor} won the race; only ${loser} lost power`;
}

/** Waits until no daemon has a pending "on", which would undo switching an outlet off by hand. */
async function waitForPowerRestored({ world }: DemoContext): Promise<void> {
  const isPending = async (name: DemoNodeName): Promise<boolean> => {
    const path = join(world.folder.root(name), 'var/lib/holdfast/power-on.json');
    return (await readFile(path, 'utf8').catch(() => '')).includes('"target"');
  };
  await waitForCondition('all reboots have restored the power', async () => {
    const pending = await Promise.all(NODE_NAMES.map(isPending));
    return !pending.includes(true);
  });
}

function isServedOn(stage: DemoContext, name: DemoNodeName): boolean {
  const last = stage.journal().at(-1);
  return last?.node === name && last.kind !== 'stop';
}

async function switchOutlets(
  { pdu }: DemoContext,
  command: 'on' | 'off',
  pdus: readonly PduName[],
): Promise<void> {
  await Promise.all(
    pdus.flatMap((each) => NODE_NAMES.map((name) => pdu.switch(name, command, each))),
  );
}

async function configure(stage: DemoContext, lines: readonly string[]): Promise<void> {
  await applyConfiguration(stage, 'haone', lines);
  await waitForBothNodes(stage);
}

function consoleOf(name: DemoNodeName): string {
  return `console-${name}`;
}

function configurationFor({ net }: DemoCluster): string[] {
  const { name: username, password } = DEVICE_LOGINS.console;
  return [
    ...NODE_NAMES.map(
      (name) =>
        `primitive ${consoleOf(name)} stonith:fence-console params pcmk_host_map="${name}:${outletOf(name)}" ${deviceAddressOptions(net, 'old-pdu')} username=${username} password=${password}`,
    ),
    `fencing_topology ${NODE_NAMES.map((name) => `${name}: ${consoleOf(name)}`).join(' ')}`,
    // Every configured outlet counts as a supply that the level must switch off.
    `delete ${NODE_NAMES.map((name) => `fence-${name} second-${name}`).join(' ')}`,
  ];
}
