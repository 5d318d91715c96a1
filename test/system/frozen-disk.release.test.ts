/** Real daemons whose `/var` stops accepting writes. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { TestCluster } from '@holdfast/harness/cluster.js';
import type { TestNode } from '@holdfast/harness/node.js';
import t from 'tap';

const skip = missing({ root: true, loopDevices: true, packages: ['resource-agents'] });

/** Records the target, and reports that it stays on. */
const fenceAgent = (journal: string) => `
while IFS='=' read -r name value; do
  case "$name" in action) action=$value ;; nodename) target=$value ;; esac
done
case "$action" in
  metadata) echo '<resource-agent name="fence_record"><parameters/><actions><action name="on"/><action name="off"/>
    <action name="reboot"/><action name="status"/><action name="monitor"/></actions></resource-agent>' ;;
  off) echo "$target" >>"${journal}" ;;
esac`;

const configuration = (till: string) => `
primitive power stonith:fence_record params pcmk_host_list="haone hatwo" pcmk_delay_base=haone:5s
primitive script ocf:heartbeat:Dummy op monitor interval=1s
primitive till ocf:holdfast:service params command="${till}" op monitor interval=1s
group shop till script
location prefer-hatwo shop 100: hatwo
commit
`;

const varOf = ({ root }: TestNode) => join(root, 'var');

void t.test('a frozen disk', { skip, timeout: 900_000 }, async (t) => {
  const cluster = new TestCluster();
  const [haone, hatwo] = [cluster.node('haone'), cluster.node('hatwo')];
  const journal = join(cluster.directory, 'fenced');
  const fenced = () => readFileSync(journal, 'utf8');
  const statusShows = (accept: (text: string) => boolean) =>
    eventuallyValue('the status is right', async () => (await hatwo.crm('status')).out, accept, {
      timeoutMs: 120_000,
      intervalMs: 3000,
    });
  const tillPid = () => hatwo.read('run/till').trim();
  t.teardown(async () => {
    for (const node of cluster.nodes) spawnSync('fsfreeze', ['-u', varOf(node)]);
    for (const node of cluster.nodes) await node.close();
    for (const node of cluster.nodes) spawnSync('umount', ['-l', varOf(node)]);
    await cluster.close();
  });
  for (const node of cluster.nodes) {
    mkdirSync(varOf(node), { recursive: true });
    execFileSync('mkfs.ext4', ['-q', `${varOf(node)}.img`, '64M']);
    execFileSync('mount', ['-o', 'loop', `${varOf(node)}.img`, varOf(node)]);
  }
  writeFileSync(journal, '');
  cluster.install('usr/sbin/fence_record', fenceAgent(journal));
  // With a syslog facility, shell agents write to a log file.
  process.env['HA_LOGFACILITY'] = 'daemon';
  await cluster.start({ tokenMs: 10_000 });
  const till = hatwo.write(
    'till',
    `#!/bin/sh\nseq 300000\necho $$ >${hatwo.root}/run/till\nexec sleep 700\n`,
    0o755,
  );
  t.equal((await haone.crm('configure', configuration(till))).code, 0);
  await statusShows((text) => tillPid() !== '' && /script.*Started/.test(text));
  const first = tillPid();

  for (const node of cluster.nodes) execFileSync('fsfreeze', ['-f', varOf(node)]);
  t.match(
    (await haone.crm('node attribute haone set site a')).err,
    'a write is hanging',
    'a change is refused',
  );
  process.kill(Number(first), 'SIGKILL');
  await statusShows((text) => tillPid() !== first && /script.*Started/.test(text));
  await sleep(150_000);
  t.equal(fenced(), '', 'no node is fenced while both disks hang');

  execFileSync('fsfreeze', ['-u', varOf(haone)]);
  const targets = await eventuallyValue('a node is fenced', fenced, (text) => text !== '', {
    timeoutMs: 240_000,
    describe: () => haone.log().slice(-3000),
  });
  t.match(targets, /^(hatwo\n)+$/, 'the node whose disk still hangs is fenced');
  t.notMatch(haone.storedCib(), '"site"', 'the refused change is not on the disk');
});
