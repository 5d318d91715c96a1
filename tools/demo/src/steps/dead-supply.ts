/** Step 9: one of two PDUs and the BMC are dead. The service of a node that may still have power is not recovered. */
import { labNowMs } from '@holdfast/lab';
import { bmcOf } from '../devices.ts';
import { formatSeconds } from '../report.ts';
import {
  activeInstance,
  waitForBothNodes,
  waitForService,
  type DemoContext,
  countServiceStarts,
  survivorOf,
} from '../demo-context.ts';
import { staysTrue, waitForValue, waitForCondition } from '../waits.ts';

const NAME = '9 dead PDU';
const WATCH_MS = 1000;

export async function deadSupplyStep(stage: DemoContext): Promise<string> {
  const { timeline, pdu } = stage;
  const active = activeInstance(stage);
  const survivor = survivorOf(active);
  const starts = countServiceStarts(stage);
  const cursor = await pdu.cursor();
  await Promise.all(
    ['second-pdu', bmcOf(active.node)].map((each) => pdu.fault({ silent: true }, each)),
  );
  const { outlets } = await pdu.status();
  const daemon = outlets.find((each) => each.name === active.node)?.pid ?? undefined;
  if (daemon === undefined) throw new Error(`${active.node} has no power`);
  const from = labNowMs();
  process.kill(daemon, 'SIGKILL');
  timeline.say(
    'demo',
    `killed holdfastd on ${active.node}; the service that it started keeps running`,
  );

  const failed = await waitForValue('fencing fails', () =>
    stage.log(survivor, from).find(({ event }) => event === 'fence-failed'),
  );
  timeline.say(survivor, failed.msg);
  const status = await stage.crm(survivor, ['status']);
  const line = status.out.split('\n').find((each) => /FAILED.*second-/.test(each)) ?? '';
  timeline.say('crm', line.trim());
  const isCalm = await staysTrue(
    WATCH_MS,
    () => countServiceStarts(stage) === starts && activeInstance(stage).pid === active.pid,
  );
  stage.promise({
    name: NAME,
    promise:
      'cutting one of two supplies does not confirm the node off: nothing is recovered, and crm status shows why',
    measured: `${countServiceStarts(stage) - starts} starts; the old instance is still serving; ${line === '' ? 'status shows no cause' : 'status names the dead PDU'}`,
    held: isCalm && line !== '',
  });

  await pdu.fault({ silent: false }, bmcOf(active.node));
  const repairedAt = labNowMs();
  timeline.say('demo', `the BMC of ${active.node} is responding again`);
  const start = await waitForService(stage, survivor, starts);
  const off = (await pdu.events(cursor)).find(
    (event) => event.kind === 'machine' && event.power === 'off',
  );
  await waitForBothNodes(stage);
  await waitForCondition('the power supply that was cut has been restored', async () =>
    (await pdu.status()).outlets.every(({ power }) => power === 'on'),
  );
  await pdu.fault({ silent: false }, 'second-pdu');
  timeline.say(active.node, 'has rejoined, with both supplies powered');
  stage.promise({
    name: NAME,
    promise:
      'once the BMC works, the node is powered off, then the service is recovered; the cut supply is restored',
    measured: `service on ${survivor} ${formatSeconds(start.at - repairedAt)} after the repair, ${off === undefined ? 'no power-off' : `${formatSeconds(start.at - off.at)} after power-off`}`,
    held: off !== undefined && off.at < start.at && countServiceStarts(stage) === starts + 1,
  });
  return 'no takeover until the BMC confirmed "off"';
}
