/** Tests migrating a Debian Pacemaker host to Holdfast and back. */
import {
  existsSync,
  lstatSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  writeFileSync,
  renameSync,
  symlinkSync,
} from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import {
  cibFileDigest,
  decodeCibFile,
  encodeCibFile,
  firstChild,
  PREPARED_CIB_FILES,
  readCibVersion,
  sameXml,
  setCibClusterProperty,
  withAttributes,
  type XmlElement,
} from '@holdfast/cib';
import t from 'tap';
import { localTimeZone } from '#src/host/time-zone.js';
import {
  PACEMAKER_CIB,
  pacemakerHost,
  put,
  RECORDED,
  WANTS,
} from '../../../support/pacemaker-host.js';

const SWITCHED = ['etc/holdfast/corosync.conf', 'etc/holdfast/authkey', 'var/lib/holdfast/cib.xml'];

/** Returns the mode and content of every file that belongs to the administrator or to Pacemaker. */
function filesOf(root: string): Readonly<Record<string, string>> {
  const names = readdirSync(root, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map((entry) => join(entry.parentPath, entry.name))
    .filter((path) => !/\/(run|var\/lib\/holdfast)\//.test(path));
  return Object.fromEntries(
    names.map((path) => {
      const status = lstatSync(path);
      const content = status.isSymbolicLink() ? readlinkSync(path) : readFileSync(path, 'utf8');
      return [path.slice(root.length), `${status.mode.toString(8)} ${content}`];
    }),
  );
}

function cibAt(root: string, path: string): XmlElement {
  const read = decodeCibFile(readFileSync(join(root, path), 'utf8'));
  if (!read.ok) throw new Error(`${path} is no CIB`);
  return read.value.root;
}

void t.test('a dry run reports the differences and changes nothing', async (t) => {
  const { root, crm } = await pacemakerHost(t);
  const cib = readFileSync(join(RECORDED, 'cib.xml'), 'utf8').replace('fence_sim', 'fence_none');
  put(root, PACEMAKER_CIB, cib);
  put(root, `${PACEMAKER_CIB}.sig`, cibFileDigest(cibAt(root, PACEMAKER_CIB)));
  const before = filesOf(root);
  const { code, out } = await crm('cluster', 'init', '--from-pacemaker', '--dry-run');
  t.equal(code, 0);
  t.match(out, "the device's reboot action is not used");
  t.match(out, 'pow: agent stonith:fence_none was not found on this host');
  t.match(out, /Holdfast would:\n {2}\* Start pow \( node1 \)\n/);
  t.strictSame(filesOf(root), before);
});

void t.test(
  'both schedulers agree on what to start',
  { skip: missing({ packages: ['pacemaker-cli-utils'] }) },
  async (t) => {
    const { crm } = await pacemakerHost(t);
    const { out } = await crm('cluster', 'init', '--from-pacemaker', '--dry-run');
    t.match(out, 'Pacemaker would do the same.');
  },
);

void t.test('a host with a running resource is not migrated', async (t) => {
  const { root, crm } = await pacemakerHost(t);
  put(root, 'b.runs', '');
  const { code, err } = await crm('--force', 'cluster', 'init', '--from-pacemaker');
  t.equal(code, 107);
  t.match(err, 'b) although Pacemaker is stopped');
  t.notOk(existsSync(join(root, 'etc/holdfast')));
});

void t.test('a secret that is missing on this host is reported', async (t) => {
  const { root, crm } = await pacemakerHost(t);
  const secret =
    '<instance_attributes id="s"><nvpair id="s-1" name="passwd" value="lrm://"/></instance_attributes>';
  const cib = readFileSync(join(RECORDED, 'cib.xml'), 'utf8');
  put(
    root,
    PACEMAKER_CIB,
    cib.replace(/<primitive id="a"[^>]*>/, (tag) => `${tag}${secret}`),
  );
  put(root, `${PACEMAKER_CIB}.sig`, cibFileDigest(cibAt(root, PACEMAKER_CIB)));
  const { out } = await crm('cluster', 'init', '--from-pacemaker', '--dry-run');
  t.match(out, /\* a: Unable to load CIB secrets: .*lrm\/secrets\/a\/passwd/);
});

void t.test('migration requires confirmation', async (t) => {
  const { root, crm } = await pacemakerHost(t);
  const { code, err } = await crm('cluster', 'init', '--from-pacemaker');
  t.equal(code, 107);
  t.match(err, 'use --force');
  t.notOk(existsSync(join(root, 'etc/holdfast')));
});

void t.test('a manually edited CIB is rejected, as in Pacemaker', async (t) => {
  const { root, crm } = await pacemakerHost(t);
  const path = join(root, PACEMAKER_CIB);
  writeFileSync(path, readFileSync(path, 'utf8').replace('value="100"', 'value="200"'));
  const { code, err } = await crm('--force', 'cluster', 'init', '--from-pacemaker');
  t.equal(code, 1);
  t.match(err, 'cib.xml was edited manually');
});

void t.test(
  'migrating and reverting restores the original state',
  { skip: missing({ packages: ['systemd'] }) },
  async (t) => {
    const { root, crm } = await pacemakerHost(t);
    const before = filesOf(root);
    const there = await crm('--force', 'cluster', 'init', '--from-pacemaker');
    t.equal(there.code, 0, there.err);
    for (const path of SWITCHED) t.ok(existsSync(join(root, path)), path);
    const conf = readFileSync(join(root, 'etc/holdfast/corosync.conf'), 'utf8');
    t.match(conf, 'name: node2', 'the node name is taken from the CIB');
    const wanted = readdirSync(join(root, WANTS));
    t.strictSame(wanted, ['holdfast.service']);
    const zoned = setCibClusterProperty(
      cibAt(root, PACEMAKER_CIB),
      'cluster-time-zone',
      localTimeZone(),
    );
    t.ok(sameXml(cibAt(root, 'var/lib/holdfast/cib.xml'), zoned));

    const again = await crm('--force', 'cluster', 'init', '--from-pacemaker');
    t.match(again.err, 'already switched over');
    // The daemon does this when it starts.
    const inherited = join(root, 'etc/corosync/corosync.conf');
    renameSync(inherited, `${inherited}.before-holdfast`);
    symlinkSync('../holdfast/corosync.conf', inherited);
    const back = await crm('cluster', 'init', '--back-to-pacemaker');
    t.equal(back.code, 0, back.err);
    const units = readdirSync(join(root, WANTS));
    t.strictSame(units, ['corosync.service', 'pacemaker.service']);
    t.strictSame(filesOf(root), before);
    const anew = await crm('--force', 'cluster', 'init', '--from-pacemaker');
    t.equal(anew.code, 0, 'the host can be migrated again');
  },
);

void t.test(
  'a change that a killed daemon left in a side file is also returned to Pacemaker',
  async (t) => {
    const { root, crm } = await pacemakerHost(t);
    await crm('--force', 'cluster', 'init', '--from-pacemaker');
    const old = cibAt(root, 'var/lib/holdfast/cib.xml');
    put(root, 'var/lib/holdfast/cib.xml', encodeCibFile({ root: old, term: 3 }));
    for (const [index, name] of PREPARED_CIB_FILES.entries()) {
      const changed = setCibClusterProperty(old, 'cluster-delay', `${77 - index}s`);
      const epoch = String(readCibVersion(old).epoch + 2 - index);
      const text = encodeCibFile({ root: withAttributes(changed, { epoch }), term: 3 });
      put(root, `var/lib/holdfast/${name}`, text);
    }
    const said = await crm('cluster', 'init', '--back-to-pacemaker', '--changes', 'keep');
    t.equal(said.code, 0, said.err);
    t.match(readFileSync(join(root, PACEMAKER_CIB), 'utf8'), 'value="77s"');
  },
);

void t.test(
  'changes made under Holdfast are kept or dropped when reverting to Pacemaker',
  async (t) => {
    for (const changes of ['keep', 'drop']) {
      const { root, crm } = await pacemakerHost(t);
      const original = cibAt(root, PACEMAKER_CIB);
      const own = 'var/lib/holdfast/cib.xml';
      await crm('--force', 'cluster', 'init', '--from-pacemaker');
      const old = cibAt(root, own);
      const changed = setCibClusterProperty(old, 'cluster-delay', '77s');
      put(root, own, encodeCibFile({ root: changed, term: 3 }));
      const unsaid = await crm('cluster', 'init', '--back-to-pacemaker');
      t.equal(unsaid.code, 64);
      t.match(unsaid.out, 'cib-bootstrap-options-cluster-delay');
      const said = await crm('cluster', 'init', '--back-to-pacemaker', '--changes', changes);
      t.equal(said.code, 0, said.err);
      const now = cibAt(root, PACEMAKER_CIB);
      t.equal(readFileSync(join(root, `${PACEMAKER_CIB}.sig`), 'utf8'), cibFileDigest(now));
      if (changes === 'drop') t.ok(sameXml(now, original));
      else {
        t.strictSame(firstChild(now, 'configuration'), firstChild(changed, 'configuration'));
        t.ok(readCibVersion(now).epoch > readCibVersion(old).epoch, 'the epoch is increased');
      }
    }
  },
);
