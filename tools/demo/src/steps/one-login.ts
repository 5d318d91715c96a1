/** Step 10: without a delay, both nodes fence at the same time, but the PDU allows only one login at a time. */
import { labNowMs } from '@holdfast/lab';
import { DEVICE_LOGINS, deviceAddressOptions } from '../devices.ts';
import { type DemoNodeName, NODE_NAMES, otherNode, outletOf } from '../paths.ts';
import { formatSeconds } from '../report.ts';
import {
  activeInstance,
  applyConfiguration,
  waitForBothNodes,
  type DemoContext,
} from '../demo-context.ts';
import { staysTrue, waitForValue, waitForCondition } from '../until.ts';
import type { DemoCluster } from '../demo-cluster.ts';
import { FENCING_TOPOLOGY } from './second-device.ts';

const NAME = '10 one login';
const LIMIT_MS = 45_000;
const WATCH_MS = 2000;

export async function singleLoginPduStep(stage: DemoContext): Promise<string> {
  const { timeline, pdu } = stage;
  await plugInto(stage, 'old');
  await configure(stage, configurationFor(stage.world));
  const cursor = await pdu.cursor();
  const from = labNowMs();
  await stage.link('ring', 'cut');
  timeline.say('link', 'cut');
  const killed = async (): Promise<readonly string[]> =>
    (await pdu.events(cursor)).flatMap((event) =>
      event.kind === 'machine' && event.power === 'off' ? [event.machine] : [],
    );
  const loser = await waitForValue('one node is powered off', LIMIT_MS, async () => {
    const names = await killed();
    return NODE_NAMES.find((name) => names.includes(name));
  });
  const survivor = otherNode(loser);
  timeline.say(
    'PDU',
    `${survivor} logged in first: ${loser} was powered off ${formatSeconds(labNowMs() - from)} after the cut`,
  );
  await waitForCondition(`the service is running on ${survivor}`, LIMIT_MS, () =>
    isServedOn(stage, survivor),
  );
  await waitForCondition(`${loser} is up again and waiting for its peer`, LIMIT_MS, async () => {
    const status = await stage.status(loser);
    return status !== undefined && status.quorum.waitingFor.length > 0;
  });
  const isCalm = await staysTrue(WATCH_MS, async () => (await killed()).length === 1);
  const turnedAway = (await pdu.events(cursor)).filter(
    (event) => event.kind === 'session' && event.what === 'busy',
  );
  stage.promise({
    name: NAME,
    promise:
      'when two nodes fence each other at the same time, exactly one survives and runs the service',
    measured: `${survivor}; ${(await killed()).length} node was powered off, ${turnedAway.length} logins were refused`,
    held: isCalm && activeInstance(stage).node === survivor,
  });
  await stage.link('ring', 'heal');
  timeline.say('link', 'healed');
  await waitForBothNodes(stage, LIMIT_MS);
  await plugInto(stage, 'new');
  await configure(stage, [FENCING_TOPOLOGY, `delete ${NODE_NAMES.map(consoleOf).join(' ')}`]);
  return `${survivor} won the race; only ${loser} lost power`;
}

function isServedOn(stage: DemoContext, name: DemoNodeName): boolean {
  const last = stage.journal().at(-1);
  return last?.node === name && last.kind !== 'stop';
}

/**
 * Moves the nodes to other PDUs without a power loss by switching on the new outlets before switching off the old
 * ones.
 */
async function plugInto(stage: DemoContext, which: 'old' | 'new'): Promise<void> {
  const all = (command: 'on' | 'off', pdus: readonly ('old-pdu' | 'rack-pdu' | 'second-pdu')[]) =>
    Promise.all(
      pdus.flatMap((each) => NODE_NAMES.map((name) => stage.pdu.switch(name, command, each))),
    );
  const modern = ['rack-pdu', 'second-pdu'] as const;
  await all('on', which === 'old' ? ['old-pdu'] : modern);
  await all('off', which === 'old' ? modern : ['old-pdu']);
  const text =
    which === 'old'
      ? 'both nodes are now powered by the old PDU'
      : 'both nodes are back on the two newer PDUs';
  stage.timeline.say('PDU', text);
}

async function configure(stage: DemoContext, lines: readonly string[]): Promise<void> {
  await applyConfiguration(stage, 'haone', lines);
  await waitForBothNodes(stage, LIMIT_MS);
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
  ];
}
