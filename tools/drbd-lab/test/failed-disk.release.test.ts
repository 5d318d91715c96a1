/** Tests a failed disk with two real daemons, on a simulated DRBD that refuses what DRBD 9 refuses. */
import { readFileSync } from 'node:fs';
import { eventually } from '@holdfast/base/test/eventually.js';
import { drbdLogPath, readDrbdImage, readDrbdNodeStatus, setDrbdDisk } from '@holdfast/drbd-lab';
import { clusterFor } from '@holdfast/harness/cluster.js';
import t from 'tap';
import { run, startVolumePair, waitForState, write } from './volume-pair.js';

const FIX = /crm volume replace-disk r0 --node haone/;

void t.test('a failed disk moves the primary, is reported, and fails no operation', async (t) => {
  const cluster = clusterFor(t);
  const [haone, hatwo] = [cluster.node('haone'), cluster.node('hatwo')];
  await startVolumePair(cluster, 'property stonith-enabled=false', 9);
  setDrbdDisk(haone.root, 'failing');
  write(haone, 0, 'without a disk');
  await waitForState(hatwo, 'Connected Primary');
  t.ok(readDrbdImage(hatwo.root).includes('without a disk'));
  t.match(await run(hatwo, 'crm volume status'), { code: 1, out: FIX });
  t.match(await run(haone, 'drbdsetup down r0'), { code: 11, err: /refused by peer/ });

  t.match(await hatwo.crm('--wait node standby haone'), { code: 0 });
  t.equal(readDrbdNodeStatus(haone.root), undefined, 'the stop has overcome the refusal');
  t.match(await hatwo.crm('--wait node online haone'), { code: 0 });
  write(hatwo, 4096, 'after the restart');
  let status = '';
  await eventually('crm status names the replacement', async () => {
    status = (await hatwo.crm('status')).out;
    return FIX.test(status.replaceAll(/\s+/g, ' ')) || status;
  });
  t.notMatch(status, /Failed Resource Actions|FAILED/);
  t.match(await run(hatwo, 'crm volume status'), { code: 1, out: FIX });
  t.notMatch(
    readFileSync(drbdLogPath(haone.root), 'utf8'),
    /cannot attach/,
    'the disk is left alone',
  );
});
