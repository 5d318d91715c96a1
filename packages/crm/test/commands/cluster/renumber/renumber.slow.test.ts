/** Renumbers two stopped nodes whose files are in temporary directories. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fail, ok, RENUMBER_MARKER_PATH } from '@holdfast/base';
import { CHANGE_RECORDS_PATH, recipeChange } from '@holdfast/crm-status';
import { decodeCibFile, encodeCibFile } from '@holdfast/cib';
import { runNodeStep, type StepRequest } from '#src/commands/cluster/renumber/node-steps.js';
import { renumberCluster } from '#src/commands/cluster/renumber/renumber.js';
import type { RecipeNode } from '#src/change/nodes.js';
import { THIS_HOST } from '#src/host/cluster-hosts.js';
import t, { type Test } from 'tap';
import { connectorOf } from '../../../support/change-records.js';
import { type InProcess, shellFor } from '../../../support/crm.js';
import { temporaryRoot } from '../../../support/joining.js';

type Files = Readonly<Record<string, string>>;
type Roots = readonly [string, string];

const SUBNET = '192.0.2.0/24=198.51.100.0/24';
const CIB = 'var/lib/holdfast/cib.xml';
const RESUME = 'var/lib/holdfast/resume.json';
const CONF = 'etc/holdfast/corosync.conf';
const NODES = [1, 2].map((n) => `node {\nname: n${n}\nnodeid: ${n}\nring0_addr: 192.0.2.${n}\n}\n`);
const CONF_TEXT = `totem {\nversion: 2\ncluster_name: shop\n}\nnodelist {\n${NODES.join('')}}
quorum {\nprovider: corosync_votequorum\ntwo_node: 1\n}\n`;

const UNFINISHED_SETUP = JSON.stringify({
  format: 1,
  serial: 1,
  records: [
    { ...recipeChange('service', 'shop'), owner: null, step: null, data: { plan: { steps: [] } } },
  ],
});

function cibText(epoch: number, type = 'postgres'): string {
  const file = decodeCibFile(`<cib epoch="${epoch}"><configuration><resources>
    <primitive id="db" class="ocf" provider="holdfast" type="${type}"><instance_attributes id="a">
      <nvpair id="b" name="pgdata" value="/data"/>
      <nvpair id="c" name="addresses" value="n1:192.0.2.1"/>
      <nvpair id="d" name="password" value="192.0.2.9"/>
    </instance_attributes></primitive></resources></configuration></cib>`);
  assert(file.ok);
  return encodeCibFile({ ...file.value, term: 7 });
}

function nodeRoot(t: Test, others: Files = {}): string {
  const root = temporaryRoot(t);
  const files: Files = {
    [CONF]: CONF_TEXT,
    [CIB]: cibText(4),
    [RESUME]: '{}',
    'data/postgresql.conf': "hba_file = '/rules'",
    rules: '# é\nhost all all 192.0.2.1/32 md5',
    ...others,
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o640, encoding: 'latin1' });
  }
  return root;
}

function shellAt(root: string): Promise<InProcess> {
  return shellFor({ path: join(root, 'absent.sock') }, false, root, {
    readFile: (path) => readFile(path, 'utf8'),
  });
}

function nodeAt(name: string, root: string, lostStep = ''): RecipeNode {
  const run: RecipeNode['access']['run'] = async (_command, options) => {
    assert(typeof options?.input === 'string');
    const request = JSON.parse(options.input) as StepRequest;
    if (request.step === lostStep) return fail('the connection was lost');
    const answer = await runNodeStep((await shellAt(root)).place.shell, request);
    return ok({ code: 0, stdout: Buffer.from(JSON.stringify(answer)), stderr: '' });
  };
  return { name, address: '', isLocal: false, access: { ...THIS_HOST, run } };
}

async function renumber([one, two]: Roots, rule = SUBNET, lostStep = ''): Promise<unknown> {
  const { place, said } = await shellAt(one);
  const nodes = [nodeAt('n1', one), nodeAt('n2', two, lostStep)] as const;
  const options = { json: true, dryRun: false, yes: true, noStart: true };
  const code = await renumberCluster(place.shell, [rule], options, () => connectorOf(nodes));
  return { code, ...(JSON.parse(said.out) as object) };
}

for (const step of ['block', 'rewrite', 'release'])
  void t.test(`a renumbering resumes after the peer has missed the step ${step}`, async (t) => {
    const roots = [
      nodeRoot(t),
      nodeRoot(t, { 'var/lib/holdfast/cib.prepared-1.xml': cibText(5) }),
    ] as const;
    const exists = (path: string): boolean => roots.some((root) => existsSync(join(root, path)));
    t.match(await renumber(roots, SUBNET, step), { code: 1, changed: true });
    t.notOk(exists(RESUME), 'neither node would fence the one that cannot start');
    t.match(await renumber(roots, '192.0.2.1=192.0.2.7'), { code: 3, errors: [/unfinished/] });
    t.match(await renumber(roots), { code: 0, changed: true });
    t.notOk(exists(RENUMBER_MARKER_PATH));
    for (const [index, root] of roots.entries()) {
      const read = (path: string): string => readFileSync(join(root, path), 'latin1');
      t.match(
        read(CIB),
        new RegExp(`term="7".* epoch="${5 + index}".*n1:198.51.100.1.*"192.0.2.9"`, 's'),
      );
      t.equal(read('rules'), '# é\nhost all all 198.51.100.1/32 md5');
      t.equal(statSync(join(root, 'rules')).mode & 0o777, 0o640);
      t.equal(read(`var/lib/holdfast/before-renumber/${CONF}`), CONF_TEXT);
    }
    t.match(await renumber(roots), { code: 0, changed: false });
  });

void t.test('a refusal changes nothing', async (t) => {
  const cases: readonly (readonly [RegExp, Files, string?])[] = [
    [/Kubernetes cannot/, { [CIB]: cibText(4, 'kubernetes') }],
    [/unfinished crm setup/, { 'var/lib/holdfast-setup/postgres.json': '{}' }],
    [/crm setup service for shop is unfinished/, { [CHANGE_RECORDS_PATH]: UNFINISHED_SETUP }],
    [/wait_for_all/, { [CONF]: CONF_TEXT.replace('two_node: 1', '') }],
    [/another cluster/, { [CONF]: CONF_TEXT.replace('shop', 'other') }],
    [
      /would both be/,
      {
        [CIB]: cibText(4, 'volume'),
        'etc/drbd.d/a.res': 'address 10.0.0.1:1; address 10.0.0.2:1;',
      },
      '10.0.0.1=10.0.0.2',
    ],
    [/would both be/, {}, '192.0.2.1=192.0.2.2'],
  ];
  for (const [error, files, rule] of cases) {
    const roots = [nodeRoot(t), nodeRoot(t, files)] as const;
    t.match(await renumber(roots, rule), { code: 3, changed: false, errors: [error] });
    t.ok(existsSync(join(roots[0], RESUME)));
  }
});

void t.test('an updated /etc/hosts does not hide a mistyped old subnet', async (t) => {
  const roots = [nodeRoot(t), nodeRoot(t, { 'etc/hosts': '198.51.100.1 n1' })] as const;
  t.match(await renumber(roots, '192.2.0.0/24=198.51.100.0/24'), { code: 64 });
});
