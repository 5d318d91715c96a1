/** Tests what the migration says about DRBD's files, and what its rollback does to them. */
import { readFileSync, writeFileSync } from 'node:fs';
import { parseXml } from '@holdfast/cib';
import t from 'tap';
import {
  releaseVolumeHandlers,
  volumeDifferences,
} from '#src/commands/cluster/migration/volumes.js';
import { valueOf } from '../../../support/recipe-facts.js';

const CIB = valueOf(
  parseXml(`<cib><configuration><nodes><node id="1" uname="haone"/><node id="2" uname="hatwo"/></nodes>
  <resources><master id="disks"><primitive id="disk" class="ocf" provider="linbit" type="drbd">
    <instance_attributes id="i"><nvpair id="n" name="drbd_resource" value="r0"/></instance_attributes>
  </primitive></master></resources><constraints/></configuration></cib>`),
);

async function preview(settings: string, node = 'haone') {
  const dump = `# defined at /etc/drbd.d/r0.res:1
resource r0 { ${settings} device /dev/drbd0; disk /dev/vdb; on haone { } on hatwo { } }`;
  const outputs: Record<string, string> = { drbdadm: dump, uname: 'haone', modinfo: '8.4.11' };
  const run = ([program = '', ...words]: readonly string[]) => {
    const stdout = outputs[program] ?? (program === 'sh' ? (words[3] ?? '') : '');
    return Promise.resolve({ code: 0, stdout, stderr: '' });
  };
  const [link, ...messages] = await volumeDifferences({ run }, CIB, node);
  t.match(link, /does not authenticate its peer.* after the migration$/);
  return messages;
}

void t.test('the preview shows the settings that the cluster will add', async (t) => {
  t.matchOnly(await preview(''), [
    /copy of \/etc\/drbd.d\/r0.res, and add "fencing resource-and-stonith", the fence-peer handler, and/,
  ]);
  t.same(await preview('disk { fencing dont-care; }'), []);
  t.matchOnly(await preview('', 'other'), [/set-hostname other.* will not fail over/]);
});

void t.test("after a rollback, the added handlers call Pacemaker's commands", async (t) => {
  const line = 'fence-peer "/usr/lib/holdfast/bin/holdfast-exec /usr/lib/drbd/crm-fence-peer.sh";';
  const root = t.testdir({
    'r0.res': `resource r0 { handlers { ${line} } }`,
    var: { lib: { 'holdfast-volumes': {} } },
  });
  const record = { file: `${root}/r0.res`, lines: [line] };
  writeFileSync(`${root}/var/lib/holdfast-volumes/r0.guard`, JSON.stringify(record));
  t.matchOnly(await releaseVolumeHandlers(root, CIB), [/keeps the fencing settings of r0/]);
  t.equal(
    readFileSync(record.file, 'utf8'),
    'resource r0 { handlers { fence-peer "/usr/lib/drbd/crm-fence-peer.sh"; } }',
  );
});
