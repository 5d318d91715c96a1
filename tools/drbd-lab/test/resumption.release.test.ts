/** Tests blackouts of two real daemons with ocf:holdfast:volume on the simulated DRBD. */
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { readDrbdImage, readDrbdNodeStatus, setDrbdLink } from '@holdfast/drbd-lab';
import { clusterFor } from '@holdfast/harness/cluster.js';
import type { TestNode } from '@holdfast/harness/node.js';
import { startPowerLab } from '@holdfast/harness/power-lab.js';
import t, { type Test } from 'tap';
import { boot, startVolumePair, waitForState, write } from './volume-pair.js';

const PDU_PORT = 1161;

/** The PDU only confirms the fencing. The test itself boots the nodes and cuts their power. */
async function fencedPair(t: Test, policy: string): Promise<readonly [TestNode, TestNode]> {
  const cluster = clusterFor(t);
  const nodes = [cluster.node('haone'), cluster.node('hatwo')] as const;
  const address = `${cluster.net}.9`;
  cluster.writeConf();
  const lab = startPowerLab(nodes[0].root, [], {
    name: 'volume',
    machines: cluster.names.map((name) => ({ name, command: ['sleep', 'infinity'] })),
    devices: [{ name: 'pdu', kind: 'snmp', address, port: PDU_PORT, feeds: cluster.names }],
  });
  t.teardown(lab.stop);
  await startVolumePair(
    cluster,
    `primitive pdu stonith:fence-pdu params ip=${address} ipport=${PDU_PORT} community=private pcmk_host_map="haone:1;hatwo:2"
property resume-policy=${policy} resume-delay=2s`,
  );
  return nodes;
}

async function cutPower(...nodes: readonly TestNode[]): Promise<void> {
  for (const { daemon } of nodes) process.kill(-(daemon.pid ?? Number.NaN), 'SIGKILL');
  await Promise.all(nodes.map((node) => node.stop('SIGKILL')));
  for (const { root } of nodes) rmSync(join(root, 'run'), { recursive: true, force: true });
}

void t.test('a current node promotes a disk that is merely consistent', async (t) => {
  const [haone, hatwo] = await fencedPair(t, 'safe');
  write(haone, 0, 'replicated');
  // The survivor fences its peer, but loses power before it is promoted.
  await hatwo.crm('--wait configure location hold disks role=Promoted -inf: hatwo');
  await cutPower(haone);
  await eventually('haone is fenced', async () =>
    /OFFLINE: \[ haone/.test((await hatwo.crm('status')).out),
  );
  await hatwo.crm('--wait configure rsc_defaults priority=1');
  await cutPower(hatwo);
  boot(hatwo);
  await waitForState(hatwo, 'WFConnection Secondary');
  t.equal(readDrbdNodeStatus(hatwo.root)?.disk, 'Consistent');
  await hatwo.crm('configure delete hold');
  await waitForState(hatwo, 'WFConnection Primary');
  t.match(hatwo.storedCib(), 'drbd-fence-by-handler-r0-disks');
  write(hatwo, 4096, 'alone');
  boot(haone);
  await eventually('haone has caught up', () => readDrbdImage(haone.root).includes('alone'));
  t.ok(readDrbdImage(haone.root).includes('replicated'));
});

void t.test('with resume-policy=always, a split brain ends without a command', async (t) => {
  const [haone, hatwo] = await fencedPair(t, 'always');
  const roots = [haone.root, hatwo.root];
  setDrbdLink(roots, 'cut');
  write(haone, 0, 'only on haone');
  await cutPower(haone, hatwo);
  setDrbdLink(roots, 'up');
  boot(hatwo);
  await waitForState(hatwo, 'WFConnection Primary');
  write(hatwo, 4096, 'only on hatwo');
  boot(haone);
  await waitForState(haone, 'Connected Primary');
  t.ok(readDrbdImage(haone.root).equals(readDrbdImage(hatwo.root)));
  t.ok(readDrbdImage(haone.root).includes('only on hatwo'), 'the serving copy is kept');
  const saved = join(haone.root, 'var/lib/holdfast-volumes/r0.saved');
  const images = readdirSync(saved).filter((name) => name.endsWith('.img'));
  t.same(
    images.map((name) => readFileSync(join(saved, name)).includes('only on haone')),
    [true],
  );
  await eventually('the status shows the loss', async () => {
    const { out } = await hatwo.crm('status');
    return /r0.saved\s+contains\s+writes/.test(out) || out;
  });
});
