/** Every command that replaces the configuration leaves the data records as they are. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { eventually } from '@holdfast/base/test/eventually.js';
import { valueOf } from '@holdfast/base/test/value-of.js';
import { findCibDataRecords, parseXml } from '@holdfast/cib';
import { clusterFor } from '@holdfast/harness/cluster.js';
import t from 'tap';

const FENCE = 'drbd-fence-by-handler-r0-disks';
const CONSTRAINT = `<rsc_location id="${FENCE}" rsc="disks"><rule id="fence-rule" role="Promoted" score="-INFINITY">
<expression id="fence-expr" attribute="#uname" operation="ne" value="haone"/></rule></rsc_location>`;
const CONFIGURATION = `property stonith-enabled=false maintenance-mode=true
primitive disk ocf:holdfast:dummy
clone disks disk meta promotable=true
commit force
`;

const cluster = clusterFor(t);
const node = cluster.node('haone');
let client: Awaited<ReturnType<typeof node.client>>;
let old = { xml: '', version: '' };
const [xml, text] = [`${node.root}/old.xml`, `${node.root}/old.crm`];

function tool(name: string, ...args: string[]) {
  const program = fileURLToPath(new URL(`../../../libexec/${name}`, import.meta.url));
  const env = { ...process.env, HOLDFAST_ROOT: node.root, CIB_shadow_dir: node.root };
  const { status, stdout, stderr } = spawnSync(program, args, { env, encoding: 'utf8' });
  if (status !== 0) throw new Error(`${name} failed: ${stderr}`);
  return stdout + stderr;
}

async function crm(line: string, input = '') {
  const ended = await node.crm(line, input);
  if (ended.code !== 0) throw new Error(`crm ${line} failed: ${JSON.stringify(ended)}`);
  return JSON.stringify(ended);
}

const query = async () => valueOf(await client.call('cib.query', { withoutStatus: true }));
const record = (value: string) =>
  tool(
    'crm_attribute',
    '-N',
    'hatwo',
    '-n',
    'postgres-db-data',
    '-l',
    'forever',
    '-v',
    value,
    '--force',
  );

async function records() {
  return findCibDataRecords(valueOf(parseXml((await query()).xml))).map((each) =>
    each.kind === 'attribute' ? `${each.label}=${each.value}` : each.label,
  );
}

async function setUp() {
  await cluster.start();
  client = await node.client();
  await eventually('both nodes are configured', async () => (await query()).xml.includes('hatwo'));
  await crm('configure', CONFIGURATION);
  record('complete');
  old = await query();
  node.write('old.xml', old.xml);
  await crm(`configure save ${text}`);
  node.write('shadow.old', old.xml);
  record('outdated');
  tool('cibadmin', '--create', '--scope', 'constraints', '--xml-text', CONSTRAINT);
}

const oldConfiguration = () => /<configuration>.*<\/configuration>/s.exec(old.xml)?.[0] ?? '';
const CURRENT = ['postgres-db-data of hatwo=outdated', FENCE];

const REPLACEMENTS = {
  revert: () => crm(`--force configure revert ${old.version.split('.')[1] ?? ''}`),
  'load update': () => crm(`--force configure load update ${text}`),
  'load xml replace': () => crm(`--force configure load xml replace ${xml}`),
  'cib commit': () => crm('-f -', `cib import ${xml} copy\ncib commit copy force\n`),
  'crm_shadow --commit': () => tool('crm_shadow', '--commit', 'old', '--force'),
  'cibadmin --replace': () =>
    tool('cibadmin', '-R', '-o', 'configuration', '-X', oldConfiguration()),
  'cibadmin --replace of a section': () =>
    tool('cibadmin', '-R', '-o', 'constraints', '-X', '<constraints/>'),
  'a client that sends a whole document': async () => {
    const changed = old.xml.replace('id="disk"', 'id="disk" description="changed"');
    const { version: base } = await query();
    valueOf(await client.call('cib.replace', { base, xml: changed, user: 'root' }));
  },
  erase: () => crm('--force configure erase nodes'),
  'cibadmin --erase': () => tool('cibadmin', '--erase', '--force'),
  'load replace': () => crm(`--force configure load replace ${text}`),
};

void t.test('replacements keep the records', async (t) => {
  await setUp();
  for (const [name, replace] of Object.entries(REPLACEMENTS)) {
    await replace();
    t.same(await records(), CURRENT, name);
  }
  t.match((await query()).xml, /<rsc_location [^>]*rsc="disks"/, 'the constraint applies again');
});

void t.test('an expired commit restores no record', async (t) => {
  record('complete');
  const { version: base, xml: current } = await query();
  const changed = current
    .replace('value="complete"', 'value="outdated"')
    .replace('id="disk"', 'id="disk" description="temporary"');
  const params = { base, xml: changed, user: 'root', confirmWithinMs: 1000 };
  t.match(valueOf(await client.call('cib.replace', params)).warnings, [/left as they are/]);
  record('outdated');
  await eventually('the rollback', async () => !(await query()).xml.includes('temporary'));
  t.same(await records(), CURRENT);
});

void t.test('a command that names a record changes it, and names the loss', async (t) => {
  const loss = /the writes that it lacks are lost/;
  t.match(record('complete'), loss);
  t.match(await crm('node attribute hatwo delete postgres-db-data'), loss);
  t.equal(
    (await crm(`--force configure delete ${FENCE}`)).split(loss).length,
    2,
    'it is stated once',
  );
  t.same(await records(), []);
  await crm(`--force configure load xml replace ${xml}`);
  t.same(await records(), [], 'a deleted record does not return');
});

void t.test("a script needs --force, unlike DRBD's handler", async (t) => {
  const fence = () =>
    tool('cibadmin', '--create', '--scope', 'constraints', '--xml-text', CONSTRAINT);
  const unfence = (...words: string[]) =>
    tool('cibadmin', '-D', '-X', `<rsc_location id="${FENCE}"/>`, ...words);
  const refusal = /may keep an outdated copy from being promoted/;
  fence();
  record('outdated');
  t.throws(() => unfence(), refusal);
  t.throws(() => tool('crm_attribute', '-N', 'hatwo', '-n', 'postgres-db-data', '-D'), refusal);
  await t.rejects(crm(`configure delete ${FENCE}`), refusal);
  tool('cibadmin', '--delete-all', '--force', '--xpath', '//rsc_location');
  tool('crm_resource', '--clear', '--resource', 'disks');
  await crm('resource clear disks');
  t.same(await records(), CURRENT);
  t.match(unfence('--force'), /the writes that it lacks are lost/);
  fence();
  process.env['DRBD_RESOURCE'] = 'r0';
  t.teardown(() => delete process.env['DRBD_RESOURCE']);
  t.equal(unfence(), '');
});
