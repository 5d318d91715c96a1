/** Step 2: one piped script configures fencing, the service and its preferred location. */
import { join } from 'node:path';
import { HOST_NUMBERS } from '../corosync-conf.ts';
import { DEVICE_LOGINS, deviceAddressOptions } from '../devices.ts';
import { readDemoCib } from '../node-view.ts';
import { NODE_NAMES, PROJECT_DIRECTORY, SERVICE_MAIN } from '../paths.ts';
import { formatSeconds } from '../report.ts';
import { waitForBothNodes, waitForService, type DemoContext } from '../demo-context.ts';
import { waitForValue } from '../until.ts';
import { SERVICE_PORT, type DemoCluster } from '../demo-cluster.ts';

const NAME = '2 configure';
const LIMIT_MS = 30_000;

/** Delay before the passive node fences the node that should survive a split. See `crm fence race`. */
export const PROTECTING_DELAY_MS = 4000;
export const MONITOR_MS = 1000;

const OBJECTS = ['fence-haone', 'fence-hatwo', 'web', 'badge', 'site', 'site-prefers-haone'];

export async function configureClusterStep(stage: DemoContext): Promise<void> {
  const { timeline } = stage;
  timeline.step('2. Configure: crm configure <<EOF');
  const block = configurationFor(stage.world);
  for (const line of block.split('\n')) if (line !== '') timeline.say('crm', line);
  const from = performance.now();
  const ran = await stage.crm('haone', ['configure'], block);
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

  const stored = await waitForValue('both nodes have the configuration on disk', LIMIT_MS, () => {
    const holders = NODE_NAMES.filter((name) => {
      const cib = readDemoCib(stage.world.folder.root(name));
      return OBJECTS.every((id) => cib.includes(`id="${id}"`));
    });
    return holders.length === NODE_NAMES.length ? holders : undefined;
  });
  const start = await waitForService(stage, 'haone', 0, LIMIT_MS);
  await waitForBothNodes(stage, LIMIT_MS);
  const line = await waitForValue('crm status shows the service running', LIMIT_MS, async () => {
    const status = await stage.crm('hatwo', ['status']);
    return status.out.split('\n').find((each) => /\bweb\b.*Started haone/.test(each));
  });
  timeline.say('crm', line.trim());
  stage.promise({
    name: NAME,
    promise: 'both nodes have the configuration on disk, and crm status shows the service running',
    measured: `stored on ${stored.join(' and ')}; ${line.trim()} (PID ${start.pid})`,
    held: true,
  });
}

function configurationFor({ net, folder }: DemoCluster): string {
  const pdu = `${deviceAddressOptions(net, 'rack-pdu')} community=${DEVICE_LOGINS.writeCommunity} power_timeout=1s`;
  const service = [
    process.execPath,
    SERVICE_MAIN,
    '--journal',
    join(PROJECT_DIRECTORY, folder.journal),
    '--listen',
    `${net.prefix}.${HOST_NUMBERS.service}:${SERVICE_PORT}`,
  ];
  const command = service.map((word) => (/\s/.test(word) ? `'${word}'` : word)).join(' ');
  return [
    'property stonith-enabled=true stonith-action=reboot stonith-timeout=20s',
    'rsc_defaults resource-stickiness=100',
    `primitive fence-haone stonith:fence-pdu params pcmk_host_map="haone:1" pcmk_delay_base=${PROTECTING_DELAY_MS / 1000}s ${pdu}`,
    `primitive fence-hatwo stonith:fence-pdu params pcmk_host_map="hatwo:2" ${pdu}`,
    `primitive web ocf:holdfast:service params command="${command}" op start timeout=20s interval=0 op stop timeout=20s interval=0 op monitor interval=${MONITOR_MS / 1000}s timeout=10s`,
    'primitive badge ocf:holdfast:dummy op monitor interval=10s timeout=10s',
    'group site web badge',
    'location site-prefers-haone site 50: haone',
    'commit',
    'show',
    'quit',
    '',
  ].join('\n');
}
