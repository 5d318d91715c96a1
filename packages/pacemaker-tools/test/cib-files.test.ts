/** Tests `cibadmin`, `crm_diff` and `crm_verify` together, as DRBD's handlers use them (C5.8.7). */
import t from 'tap';
import { fail, ok } from '@holdfast/base';
import { firstChild, formatXml, withAttributes } from '@holdfast/cib';
import { callTool } from './call.js';
import { oneCluster, saveCib, xmlOf } from './one-cluster.js';

const CIB = `<cib crm_feature_set="3.19.0" admin_epoch="0" epoch="7" num_updates="2"><configuration><crm_config/><nodes/>
  <resources><primitive id="r1" class="ocf" provider="pacemaker" type="Dummy"/></resources><constraints/></configuration><status/></cib>`;

const LOCATION = '<rsc_location id="l1" rsc="r1" node="node1" score="5"/>';

void t.test('a change made in a copy applies to the cluster unless the CIB changed first', (t) => {
  const cluster = oneCluster(xmlOf(CIB));
  const { answers, files } = cluster;
  saveCib(cluster, 'old.xml');
  saveCib(cluster, 'new.xml');
  const create = ['cibadmin', '-C', '-o', 'constraints', '-X', LOCATION];
  t.equal(callTool(create, answers, { CIB_file: 'new.xml' }).code, 0);
  t.match(files.get('new.xml'), /epoch="8" num_updates="0"/);
  const diff = callTool('crm_diff -o old.xml -n new.xml', answers);
  t.equal(diff.code, 1, 'there is a difference');
  const patch = ['cibadmin', '--patch', '-X', diff.stdout];
  t.equal(callTool(patch, answers).code, 0);
  t.match(formatXml(cluster.cib), LOCATION);
  t.equal(callTool(patch, answers).code, 103, 'the CIB version has changed');
  t.end();
});

void t.test('a conflicting change is retried, but a patch is not', (t) => {
  const cluster = oneCluster(xmlOf(CIB));
  const change = cluster.answers['cib.change'];
  let refusals = 1;
  const answers: typeof cluster.answers = {
    ...cluster.answers,
    'cib.change': (params) => {
      if (refusals > 0) {
        refusals -= 1;
        cluster.cib = withAttributes(cluster.cib, { epoch: '20' });
        return fail({ code: 'stale', message: 'somebody else changed l1, too' });
      }
      if (change === undefined) throw new Error('it answers');
      return change(params);
    },
  };
  t.equal(callTool(['cibadmin', '-C', '-o', 'constraints', '-X', LOCATION], answers).code, 0);
  t.equal(cluster.cib.attributes['epoch'], '21');
  refusals = 1;
  const diff = `<diff format="2"><change operation="delete" path="/cib/configuration/constraints/rsc_location[@id='l1']"/></diff>`;
  t.equal(callTool(['cibadmin', '--patch', '-X', diff], answers).code, 103);
  t.equal(firstChild(firstChild(cluster.cib, 'configuration'), 'constraints')?.children.length, 1);
  t.end();
});

void t.test('concurrent changes by others are kept', (t) => {
  const cluster = oneCluster(xmlOf(CIB));
  const change = cluster.answers['cib.change'];
  let others = ['p1', 'p2', 'p3'];
  const answers: typeof cluster.answers = {
    ...cluster.answers,
    'cib.change': (params) => {
      const [name, ...rest] = others;
      others = rest;
      // Make another change between the tool's read and its write.
      if (name !== undefined)
        callTool(['crm_attribute', '-n', name, '-v', '1'], { ...cluster.answers });
      if (change === undefined) throw new Error('it answers');
      return change(params);
    },
  };
  const lines = [
    ['cibadmin', '-C', '-o', 'constraints', '-X', LOCATION],
    ['crm_attribute', '-n', 'maintenance-mode', '-v', 'true'],
    ['crm_resource', '-r', 'r1', '-m', '-p', 'target-role', '-v', 'Stopped'],
  ];
  for (const line of lines) {
    const { code, stderr, asked } = callTool(line, answers);
    t.equal(code, 0, stderr);
    t.equal(asked.filter(({ name }) => name === 'cib.change').length, 1, 'sent once');
    t.ok(JSON.stringify(asked.at(-1)).length < 600, 'the whole document is not sent');
  }
  const text = formatXml(cluster.cib);
  for (const kept of ['p1', 'p2', 'p3', 'l1', 'maintenance-mode', 'target-role'])
    t.match(text, `"${kept}"`);
  t.end();
});

void t.test(
  'replacing the CIB with a saved copy changes nothing, even if the status has changed',
  (t) => {
    const cluster = oneCluster(xmlOf(CIB));
    saveCib(cluster, 'whole.xml');
    cluster.cib = xmlOf(
      CIB.replace('<status/>', '<status><node_state id="1" uname="node1"/></status>'),
    );
    const ended = callTool('cibadmin --replace --xml-file whole.xml', cluster.answers);
    t.same([ended.code, ended.stderr], [0, '']);
    t.notOk(ended.asked.some(({ name }) => /^cib\.(replace|change)$/.test(name)));
    t.end();
  },
);

void t.test('an invalid change is rejected with one message per error', (t) => {
  const { answers } = oneCluster(xmlOf(CIB));
  const wrong = LOCATION.replace('r1', 'r2');
  const ended = callTool(['cibadmin', '-C', '-o', 'constraints', '-X', wrong], answers);
  t.equal(ended.code, 78);
  t.match(
    ended.stderr,
    /^Call cib_create failed: .*\nl1: rsc="r2": there is no resource with this id/,
  );
  t.notOk(ended.asked.some(({ name }) => /^cib\.(replace|change)$/.test(name)));
  t.end();
});

void t.test('crm_verify', (t) => {
  const { answers, files } = oneCluster(xmlOf(CIB));
  const off =
    '<crm_config><cluster_property_set id="c"><nvpair id="c1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>';
  const good = CIB.replace('<crm_config/>', off);
  files.set('good.xml', good);
  files.set(
    'bad.xml',
    good.replace('<constraints/>', `<constraints>${LOCATION.replace('r1', 'r2')}</constraints>`),
  );
  t.same(callTool('crm_verify -x good.xml', answers).code, 0);
  t.match(callTool('crm_verify -V -x good.xml', answers).stderr, /^warning: /);
  const bad = callTool('crm_verify --xml-file bad.xml', answers);
  t.equal(bad.code, 78);
  t.match(
    bad.stderr,
    /^error: l1: rsc="r2": .*\ncrm_verify: Errors found during check: config not valid\n$/,
  );
  t.equal(callTool('crm_verify -x nosuch.xml', answers).code, 1);
  const live = { ...answers, 'cluster.status': () => ok({ quorum: { device: null } } as never) };
  t.equal(callTool('crm_verify -L', live).code, 78, 'fencing is enabled, but there is no device');
  t.equal(callTool(['crm_verify', '-X', '<a/>'], answers).code, 76);
  t.end();
});

void t.test('CIB_shadow selects a shadow copy and leaves the cluster unchanged', (t) => {
  const cluster = oneCluster(xmlOf(CIB));
  const create = ['cibadmin', '-C', '-o', 'constraints', '-X', LOCATION];
  for (const [environment, path] of [
    [{ CIB_shadow: 'trial' }, '/var/lib/pacemaker/cib/shadow.trial'],
    [{ CIB_shadow: 'trial', CIB_shadow_dir: '/tmp', CIB_file: 'other.xml' }, '/tmp/shadow.trial'],
  ] as const) {
    t.equal(
      callTool(create, cluster.answers, environment).code,
      105,
      'the shadow file does not exist yet',
    );
    saveCib(cluster, path);
    t.equal(callTool(create, cluster.answers, environment).code, 0);
    t.match(cluster.files.get(path), LOCATION);
  }
  t.notMatch(formatXml(cluster.cib), LOCATION);
  t.end();
});

void t.test(
  'a file saved by a Windows editor is read, or the invalid character is reported',
  (t) => {
    const text = CIB.replace('type="Dummy"', 'type="Dummy" description="für später"');
    const query = (bytes: Buffer): ReturnType<typeof callTool> =>
      callTool('cibadmin -Q', { 'file.read': () => ok(bytes) }, { CIB_file: 'cib.xml' });
    t.match(query(Buffer.from(`\ufeff${text}`, 'utf16le')).stdout, 'für später');
    const refused = query(Buffer.from(text, 'latin1'));
    t.not(refused.code, 0);
    t.match(refused.stderr, /cib\.xml: line 2 contains bytes that are not valid UTF-8/);
    t.end();
  },
);
