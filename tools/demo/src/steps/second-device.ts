/**
 * Step 8: each node gets a BMC and a second power supply. A BMC that dies with its host cannot confirm that the host
 * is off.
 */
import { labNowMs } from '@holdfast/lab';
import type { DemoNetwork } from '../corosync-conf.ts';
import { bmcOf, DEVICE_LOGINS, type PduName, deviceAddressOptions } from '../devices.ts';
import { type DemoNodeName, NODE_NAMES, outletOf } from '../paths.ts';
import { nodeOfPowerEvent } from '../power-client.ts';
import { formatSeconds } from '../report.ts';
import {
  activeInstance,
  waitForBothNodes,
  waitForService,
  type DemoContext,
  countServiceStarts,
  survivorOf,
} from '../demo-context.ts';
import type { DemoCluster } from '../demo-cluster.ts';
import { PROTECTING_DELAY_MS } from './configure.ts';

const NAME = '8 dead BMC';
export const SUPPLIES: readonly PduName[] = ['rack-pdu', 'second-pdu'];

export const FENCING_TOPOLOGY = `fencing_topology ${NODE_NAMES.map(
  (name) => `${name}: ${bmcOf(name)} fence-${name},second-${name}`,
).join(' ')}`;

export async function secondDeviceStep(stage: DemoContext): Promise<string> {
  const { timeline, pdu } = stage;
  await configure(stage);
  const active = activeInstance(stage);
  const survivor = survivorOf(active);
  const starts = countServiceStarts(stage);
  const cursor = await pdu.cursor();
  const from = labNowMs();
  await Promise.all(SUPPLIES.map((supply) => pdu.switch(active.node, 'off', supply)));
  timeline.say('PDU', `pulled both plugs of ${active.node}; its BMC is dead too`);
  const start = await waitForService(stage, survivor, starts);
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
    .find(({ event, msg }) => event === 'fence-level' && msg.includes(bmcOf(active.node)));
  timeline.say(survivor, next?.msg ?? 'did not log anything about the BMC');
  stage.promise({
    name: NAME,
    promise:
      'an unresponsive BMC confirms nothing: both PDUs must report "off" before the service starts',
    measured: `"off" reported by ${provenBy.join(' and ')}; service on ${survivor} ${formatSeconds(start.at - from)} after the cut, including a fencing delay of ${formatSeconds(PROTECTING_DELAY_MS)}`,
    held: provenBy.length === SUPPLIES.length && next !== undefined,
  });
  await waitForBothNodes(stage);
  timeline.say(active.node, 'has power again and has rejoined');
  return `both PDUs confirmed "off", and then ${survivor} took over`;
}

async function configure(stage: DemoContext): Promise<void> {
  const { timeline, pdu } = stage;
  await Promise.all(NODE_NAMES.map((name) => pdu.switch(name, 'on', 'second-pdu')));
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
  await waitForBothNodes(stage);
}

/** Returns the configuration. The fencing delay moves to the device that is tried first. */
function configurationFor({ net }: DemoCluster): string {
  const { bmc } = DEVICE_LOGINS;
  const login = `username=${bmc.name} password=${bmc.password} login_timeout=1s`;
  const delay = (name: DemoNodeName): string =>
    name === 'haone' ? ` pcmk_delay_base=${PROTECTING_DELAY_MS / 1000}s` : '';
  return [
    ...NODE_NAMES.map(
      (name) =>
        `primitive ${bmcOf(name)} stonith:fence-ipmi params pcmk_host_list=${name}${delay(name)} pcmk_off_retries=1 ${deviceAddressOptions(net, name)} ${login}`,
    ),
    ...secondPduDevices(net),
    FENCING_TOPOLOGY,
    'commit',
    'quit',
    '',
  ].join('\n');
}

export function secondPduDevices(net: DemoNetwork): string[] {
  return NODE_NAMES.map(
    (name) =>
      `primitive second-${name} stonith:fence-pdu params pcmk_host_map="${name}:${outletOf(name)}" pcmk_off_retries=1 discharge_time=1s ${deviceAddressOptions(net, 'second-pdu')} community=${DEVICE_LOGINS.writeCommunity} snmp_timeout=500ms`,
  );
}

export async function switchSupplies(
  { pdu }: DemoContext,
  node: DemoNodeName,
  power: 'on' | 'off',
): Promise<void> {
  await Promise.all(SUPPLIES.map((supply) => pdu.switch(node, power, supply)));
}
