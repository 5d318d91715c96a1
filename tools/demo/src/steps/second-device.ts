/**
 * Step 8: each node gets a BMC and a second power supply. A BMC that dies with its host cannot confirm that the host
 * is off.
 */
import { labNowMs } from '@holdfast/lab';
import {
  demoBmcOf,
  DEMO_DEVICE_LOGINS,
  type DemoPduName,
  demoDeviceAddressOptions,
} from '../devices.ts';
import { type DemoNodeName, DEMO_NODE_NAMES, demoOutletOf } from '../paths.ts';
import { nodeOfPowerEvent } from '../power-client.ts';
import { formatDemoSeconds } from '../report.ts';
import {
  activeDemoInstance,
  waitForBothNodes,
  waitForService,
  type DemoContext,
  countDemoServiceStarts,
  demoSurvivorOf,
} from '../demo-context.ts';
import type { DemoCluster } from '../demo-cluster.ts';
import { DEMO_PROTECTING_DELAY_MS } from './configure.ts';

const NAME = '8 dead BMC';
const LIMIT_MS = 45_000;
const SUPPLIES: readonly DemoPduName[] = ['rack-pdu', 'second-pdu'];

export const DEMO_FENCING_TOPOLOGY = `fencing_topology ${DEMO_NODE_NAMES.map(
  (name) => `${name}: ${demoBmcOf(name)} fence-${name},second-${name}`,
).join(' ')}`;

export async function demoSecondDeviceStep(stage: DemoContext): Promise<void> {
  const { timeline, pdu } = stage;
  timeline.step('8. BMC first, then two PDUs: the node loses power, and so does its BMC');
  await configure(stage);
  const active = activeDemoInstance(stage);
  const survivor = demoSurvivorOf(active);
  const starts = countDemoServiceStarts(stage);
  const cursor = await pdu.cursor();
  const from = labNowMs();
  await Promise.all(SUPPLIES.map((supply) => pdu.switch(active.node, 'off', supply)));
  timeline.say('PDU', `pulled both plugs of ${active.node}; its BMC is dead too`);
  const start = await waitForService(stage, survivor, starts, LIMIT_MS);
  const said = (await pdu.events(cursor)).filter(
    (event) =>
      event.kind === 'get' &&
      event.value === 'off' &&
      event.at < start.at &&
      nodeOfPowerEvent(event) === active.node,
  );
  const provenBy = SUPPLIES.filter((supply) => said.some(({ device }) => device === supply));
  const next = stage
    .log(survivor, from)
    .find(({ event, msg }) => event === 'fence-level' && msg.includes(demoBmcOf(active.node)));
  timeline.say(survivor, next?.msg ?? 'logged nothing about the BMC');
  stage.promise({
    name: NAME,
    promise:
      'an unresponsive BMC confirms nothing: both PDUs must report "off" before the service starts',
    measured: `"off" reported by ${provenBy.join(' and ')}; service on ${survivor} ${formatDemoSeconds(start.at - from)} after the cut, including a fencing delay of ${formatDemoSeconds(DEMO_PROTECTING_DELAY_MS)}`,
    held: provenBy.length === SUPPLIES.length && next !== undefined,
  });
  await waitForBothNodes(stage, LIMIT_MS);
  timeline.say(active.node, 'has power again and has rejoined');
}

async function configure(stage: DemoContext): Promise<void> {
  const { timeline, pdu } = stage;
  await Promise.all(DEMO_NODE_NAMES.map((name) => pdu.switch(name, 'on', 'second-pdu')));
  timeline.say('PDU', 'a second PDU now feeds the second supply of both nodes');
  const block = configurationFor(stage.world);
  for (const line of block.split('\n')) if (line !== '') timeline.say('crm', line);
  const ran = [
    await stage.crm('haone', ['configure'], block),
    await stage.crm('haone', ['resource', 'param', 'fence-haone', 'delete', 'pcmk_delay_base']),
    await stage.crm('haone', ['verify']),
    await stage.crm('haone', ['fence', 'race']),
  ];
  const verify = ran[2]?.out.trim() ?? '';
  const verdict = ran[3]?.out.split('\n').find((line) => line.includes('=>')) ?? 'no survivor';
  stage.promise({
    name: NAME,
    promise: 'crm verify finds no problems, and crm fence race names the survivor of a split',
    measured: `${verify === '' ? 'no problems' : verify}; ${verdict.trim()}`,
    held: ran.every(({ code }) => code === 0) && verify === '',
  });
  await waitForBothNodes(stage, LIMIT_MS);
}

/** Returns the configuration. The fencing delay moves to the device that is tried first. */
function configurationFor({ net }: DemoCluster): string {
  const { bmc, writeCommunity } = DEMO_DEVICE_LOGINS;
  const login = `username=${bmc.name} password=${bmc.password} login_timeout=1s`;
  const delay = (name: DemoNodeName): string =>
    name === 'haone' ? ` pcmk_delay_base=${DEMO_PROTECTING_DELAY_MS / 1000}s` : '';
  return [
    ...DEMO_NODE_NAMES.map(
      (name) =>
        `primitive ${demoBmcOf(name)} stonith:fence-ipmi params pcmk_host_list=${name}${delay(name)} pcmk_off_retries=1 ${demoDeviceAddressOptions(net, name)} ${login}`,
    ),
    ...DEMO_NODE_NAMES.map(
      (name) =>
        `primitive second-${name} stonith:fence-pdu params pcmk_host_map="${name}:${demoOutletOf(name)}" pcmk_off_retries=1 ${demoDeviceAddressOptions(net, 'second-pdu')} community=${writeCommunity} snmp_timeout=500ms`,
    ),
    DEMO_FENCING_TOPOLOGY,
    'commit',
    'quit',
    '',
  ].join('\n');
}
