/** Tests on real daemons that each cause that prevents a failover is named, and that its fix restores readiness. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { md5 } from '@holdfast/base';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import {
  connectDrbdDevice,
  drbdCommandDirectory,
  drbdMachineCommand,
  installDrbdPair,
  setDrbdFencing,
  setDrbdLink,
} from '@holdfast/drbd-lab';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { waitForMembers } from '@holdfast/harness/membership.js';
import type { TestNode } from '@holdfast/harness/node.js';
import t from 'tap';
import { enableWeb } from './web-pair.ts';

const fenceAgent = (broken: string): string => `case $(cat) in
*action=metadata*) echo '<resource-agent name="fence_test"><parameters/><actions/></resource-agent>' ;;
*) [ ! -e ${broken} ] || { echo 'no route to the PDU' >&2; exit 1; } ;;
esac`;

const RESOURCE_AGENT = `#!/bin/sh
state=$HA_RSCTMP/$OCF_RESOURCE_INSTANCE.on
case $1 in
meta-data) echo '<resource-agent name="local"><parameters/><actions/></resource-agent>' ;;
start) touch "$state" ;;
stop) rm -f "$state" ;;
monitor) [ -e "$state" ] || exit 7 ;;
esac`;

function untilVerdict(node: TestNode, pattern: RegExp): Promise<string> {
  const read = async (): Promise<string> => (await node.crm('status')).out;
  const matches = (status: string): boolean =>
    pattern.test(/Failover: (.*)/.exec(status)?.[1] ?? '');
  return eventuallyValue(`the verdict matches ${pattern.source}`, read, matches);
}

void t.test('causes in the configuration, the fence device and the agents', async (t) => {
  const cluster = clusterFor(t);
  const [haone, hatwo] = [cluster.node('haone'), cluster.node('hatwo')];
  const broken = join(cluster.directory, 'broken');
  cluster.install('usr/sbin/fence_test', fenceAgent(broken));
  haone.write('usr/lib/ocf/resource.d/test/local', RESOURCE_AGENT, 0o755);
  await cluster.start({ tokenMs: 3000 });
  const run = async (line: string, input?: string): Promise<void> => {
    t.match(await haone.crm(`--force ${line}`, input), { code: 0 }, line);
  };
  await run(
    'configure',
    `primitive power stonith:fence_test params pcmk_host_list="haone hatwo" pcmk_delay_base=haone:5s op monitor interval=1s
primitive shop ocf:holdfast:dummy op monitor interval=1s meta migration-threshold=1
location prefer-haone shop 100: haone\ncommit\n`,
  );
  const check = async (code: string, pattern: RegExp, fix: string): Promise<void> => {
    await untilVerdict(hatwo, pattern);
    t.match((await haone.crm('status simple')).out, new RegExp(`WARN.*failover \\(.*${code}`));
    t.match(JSON.parse((await haone.crm('status --json')).out), {
      failover: { state: 'not-ready' },
    });
    t.match(await haone.crm('cluster health --local'), { code: 1, out: /not ready for failover/ });
    if (code === 'fencing') rmSync(broken);
    await run(`--wait ${fix}`);
    await untilVerdict(hatwo, /^ready/);
  };
  await untilVerdict(hatwo, /^ready but not proven \(about .* after a hang\)/);

  await run('node standby hatwo');
  t.match(await untilVerdict(haone, /standby/), /node hatwo: standby, set by \w+ just now/);
  await eventually('the change is logged', () => haone.log().includes('failover-not-ready'));
  await check(
    'standby',
    /hatwo is on standby \(set by \w+, for \d+s\); fix: crm node online hatwo/,
    'node online hatwo',
  );
  await run('node standby hatwo reboot');
  t.match(
    await untilVerdict(hatwo, /standby/),
    /node hatwo: standby until reboot, set by \w+ just now/,
  );
  await check('standby', /hatwo is on standby \(set by \w+, for \d+s\)/, 'node online hatwo');
  await run('maintenance on');
  await check('maintenance', /the cluster is in maintenance mode \(set by /, 'maintenance off');
  await run('resource ban shop hatwo');
  await check(
    'constraint',
    /cli-ban-shop-on-hatwo.*set by .*crm resource clear shop/,
    'resource clear shop',
  );
  await run('resource failcount shop set hatwo 1');
  await check(
    'fail-count',
    /shop cannot take over on hatwo.*crm resource cleanup shop/,
    'resource cleanup shop',
  );
  writeFileSync(broken, '');
  await check(
    'fencing',
    /fence device power failed.*no route to the PDU/,
    'resource cleanup power',
  );
  await run('configure primitive tool ocf:test:local');
  await check(
    'agent-missing',
    /tool cannot run on hatwo.*not installed/,
    'resource meta tool set needs-failover false',
  );

  cluster.install('usr/lib/ocf/resource.d/test/removed', RESOURCE_AGENT);
  await run(
    '--wait configure',
    'primitive late ocf:test:removed\nlocation late-home late 100: haone\ncommit\n',
  );
  await untilVerdict(hatwo, /^ready/);
  rmSync(join(hatwo.root, 'usr/lib/ocf/resource.d/test/removed'));
  await untilVerdict(haone, /late cannot run on hatwo: ocf:test:removed is not installed/);
  cluster.install('usr/lib/ocf/resource.d/test/removed', RESOURCE_AGENT);
  await untilVerdict(haone, /^ready/);
  rmSync(join(hatwo.root, 'usr/lib/ocf/resource.d/test/removed'));
  const health = async () => (await haone.crm('cluster health --local')).out;
  t.match(await health(), /late cannot run on hatwo/, 'health does not wait for the next check');
  cluster.install('usr/lib/ocf/resource.d/test/removed', RESOURCE_AGENT);
  t.notMatch(await health(), /late cannot run on hatwo/);

  const secret = 'var/lib/pacemaker/lrm/secrets/late/password';
  const storeSecret = (node: TestNode): void => {
    node.write(secret, 'sesame');
    node.write(`${secret}.sign`, md5('sesame'));
  };
  storeSecret(haone);
  await run('--wait resource param late set password lrm://');
  await untilVerdict(haone, /late cannot run on hatwo: its secret parameter password is missing/);
  storeSecret(hatwo);
  await untilVerdict(haone, /^ready/);
});

void t.test('an outdated disk, and a split brain', async (t) => {
  const cluster = clusterFor(t);
  const haone = cluster.node('haone');
  const roots = cluster.nodes.map(({ root }) => root);
  installDrbdPair({
    nodes: cluster.nodes.map(({ name, root }, index) => ({
      name,
      root,
      address: `${cluster.net}.${index + 1}`,
    })),
  });
  cluster.writeConf();
  for (const node of cluster.nodes) {
    const command = drbdMachineCommand(node.root, [process.execPath, programPath('holdfastd')]);
    node.start({ command, isProcessGroup: true });
  }
  await waitForMembers(haone, cluster.names);
  const configuration = `property stonith-enabled=false
primitive disk ocf:holdfast:volume params drbd_resource=r0 op monitor interval=2s role=Promoted op monitor interval=3s role=Unpromoted
clone disks disk meta promotable=true notify=true\ncommit\n`;
  t.match(await haone.crm('--wait configure', configuration), { code: 0 });
  await untilVerdict(haone, /^ready but not proven \(about/);
  const web = await enableWeb(t, haone);
  const untilSplit = (value: number): Promise<string> =>
    web.until(
      '/metrics',
      new RegExp(`^ha_cluster_drbd_split_brain{resource="r0",volume="0"} ${value}`, 'm'),
    );
  setDrbdLink(roots, 'cut');
  t.match(
    await untilVerdict(haone, /^NOT ready: .*(outdated|not connected)/i),
    /Failover: NOT ready/,
  );
  await untilSplit(0);
  await web.until('/metrics', /^holdfast_drbd_in_sync{resource="r0",volume="0"} 0/m);
  setDrbdLink(roots, 'up');
  await web.until('/metrics', /^holdfast_drbd_in_sync{resource="r0",volume="0"} 1/m);
  await untilVerdict(haone, /^ready/);

  t.match(await haone.crm('--wait maintenance on'), { code: 0 });
  setDrbdFencing(roots, 'dont-care');
  const drbdadm = (root: string, task: string): Promise<unknown> =>
    runProgram([join(drbdCommandDirectory(root), 'drbdadm'), task, 'r0']);
  for (const root of roots) await drbdadm(root, 'adjust');
  setDrbdLink(roots, 'cut');
  for (const root of roots) {
    t.match(await drbdadm(root, 'primary'), { code: 0 });
    const device = connectDrbdDevice(root);
    device.write(0, Buffer.from(root));
    device.disconnect();
  }
  await untilSplit(1);
});
