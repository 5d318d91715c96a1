/** Tests ocf:holdfast:volume and `crm volume` with two real daemons on the simulated DRBD. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { readDrbdImage, setDrbdFencing, setDrbdLink } from '@holdfast/drbd-lab';
import { clusterFor } from '@holdfast/harness/cluster.js';
import t from 'tap';
import { run, startVolumePair, waitForState, write } from './volume-pair.js';

const CONSTRAINT = 'drbd-fence-by-handler-r0-disks';

void t.test('the volume agent and crm volume manage a simulated DRBD', async (t) => {
  const cluster = clusterFor(t);
  const [haone, hatwo] = [cluster.node('haone'), cluster.node('hatwo')];
  const roots = [haone.root, hatwo.root];
  await startVolumePair(cluster, 'property stonith-enabled=false');
  write(haone, 0, 'replicated');
  t.ok(readDrbdImage(hatwo.root).includes('replicated'), 'an acknowledged write is on the peer');

  setDrbdLink(roots, 'cut');
  write(haone, 4096, 'after the cut');
  t.match(hatwo.storedCib(), CONSTRAINT, 'the write waited until the peer had the constraint');
  t.match(await run(hatwo, 'drbdadm primary r0'), { code: 11, err: /peer is not outdated/ });
  t.match(await run(hatwo, 'crm volume status'), { code: 1, out: /haone.*4 KiB/ });
  setDrbdLink(roots, 'up');
  await eventually('the constraint is removed', () => !hatwo.storedCib().includes(CONSTRAINT));
  t.ok(readDrbdImage(hatwo.root).equals(readDrbdImage(haone.root)), 'the peer has caught up');

  t.match(await haone.crm('--wait configure property maintenance-mode=true'), { code: 0 });
  setDrbdFencing(roots, 'dont-care');
  for (const node of cluster.nodes) await run(node, 'drbdadm adjust r0');
  setDrbdLink(roots, 'cut');
  t.match(await run(hatwo, 'drbdadm primary r0'), { code: 0 });
  write(haone, 8192, 'kept');
  write(hatwo, 12_288, 'discarded');
  await run(hatwo, 'drbdadm secondary r0');
  setDrbdLink(roots, 'up');
  await waitForState(hatwo, 'StandAlone Secondary');
  t.match(await run(haone, 'crm volume status'), { code: 1, out: /SPLIT BRAIN/ });
  t.match(await run(haone, 'crm volume resolve r0 --keep haone --yes'), {
    code: 0,
    out: /hatwo: back up/,
  });
  await waitForState(hatwo, 'Connected Secondary');
  t.ok(readDrbdImage(hatwo.root).equals(readDrbdImage(haone.root)), 'the copies are identical');
  t.ok(readDrbdImage(hatwo.root).includes('kept'));
  const records = join(hatwo.root, 'var/lib/holdfast-volumes');
  const backups = readdirSync(records).filter((name) => name.endsWith('.img'));
  t.same(
    backups.map((name) => readFileSync(join(records, name)).includes('discarded')),
    [true],
    "the discarded data is saved below the node's root directory",
  );
});
