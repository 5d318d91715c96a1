/** Tests `crm_shadow`, from creating a shadow copy to committing it to the cluster. */
import { formatXml } from '@holdfast/cib';
import t from 'tap';
import { callTool, type Ended } from './call.js';
import { oneCluster, xmlOf } from './one-cluster.js';

const CIB = `<cib admin_epoch="0" epoch="7" num_updates="2"><configuration><crm_config/><nodes/>
  <resources><primitive id="r1" class="ocf" provider="pacemaker" type="Dummy"/></resources><constraints/></configuration><status/></cib>`;
const LOCATION = '<rsc_location id="l1" rsc="r1" node="node1" score="5"/>';
const PATH = '/copies/shadow.trial';

void t.test('a commit applies only the changes made in the shadow copy', (t) => {
  const cluster = oneCluster(xmlOf(CIB));
  const run = (line: string | readonly string[], copy?: string): Ended =>
    callTool(line, cluster.answers, { CIB_shadow_dir: '/copies', CIB_shadow: copy });
  const made = run('crm_shadow --create trial --batch');
  t.equal(made.code, 0, made.stderr);
  t.match(made.stdout, /^ {2}CIB_shadow=trial ; export CIB_shadow$/m);
  t.match(made.asked.at(-1), { params: { isSecret: true } }, 'the copy may contain passwords');
  t.equal(run('crm_shadow -c trial').code, 108, 'the copy already exists');
  t.equal(run('crm_shadow -w', 'trial').stdout, 'trial\n');
  t.equal(run('crm_shadow -F', 'trial').stdout, `${PATH}\n`);
  t.equal(run('crm_shadow -d', 'trial').code, 0);

  t.equal(run(['cibadmin', '-C', '-o', 'constraints', '-X', LOCATION], 'trial').code, 0);
  t.match(run('crm_shadow -p', 'trial').stdout, LOCATION);
  t.match(run('crm_shadow -d', 'trial'), { code: 1, stdout: /operation="create"[^]*l1/ });
  t.notMatch(formatXml(cluster.cib), LOCATION);
  t.equal(
    run('crm_attribute -n maintenance-mode -v true').code,
    0,
    'another user changes the live CIB',
  );

  t.equal(run('crm_shadow --commit trial').code, 64, 'a commit requires --force');
  const committed = run('crm_shadow --commit trial --force');
  t.equal(committed.code, 0, committed.stderr);
  t.match(formatXml(cluster.cib), LOCATION);
  t.match(formatXml(cluster.cib), 'maintenance-mode');
  t.equal(run('crm_shadow -d', 'trial').code, 0, 'the copy matches the cluster again');

  t.match(run('crm_shadow --delete trial --force', 'trial').stdout, 'unset CIB_shadow');
  t.same([...cluster.files.keys()], []);
  t.equal(run('crm_shadow -p', 'trial').code, 105);
  t.end();
});

void t.test('usage errors explain the correct usage', (t) => {
  const { answers } = oneCluster(xmlOf(CIB));
  for (const [line, code, said] of [
    ['crm_shadow', 64, 'specify a command'],
    ['crm_shadow --which', 105, 'no active shadow copy: CIB_shadow is not set'],
    ['crm_shadow --create ../x', 64, '"../x" is not a valid shadow copy name'],
    ['crm_shadow --commit nothing -f', 105, 'could not read'],
  ] as const)
    t.match(callTool(line, answers), { code, stderr: said }, line);
  t.match(callTool('crm_shadow --edit', answers, { CIB_shadow: 'a' }).stderr, 'crm -c a configure');
  t.end();
});
