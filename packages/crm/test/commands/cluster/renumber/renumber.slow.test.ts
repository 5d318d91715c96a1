/** Renumbers two stopped nodes whose files are in temporary directories. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { RENUMBER_MARKER_PATH } from '@holdfast/base';
import { CHANGE_RECORDS_PATH, recipeChange } from '@holdfast/crm-status';
import { renumberCluster } from '#src/commands/cluster/renumber/renumber.js';
import { connectorOf } from '../../../support/change-records.js';
import {
  type Files,
  SUBNET,
  CIB,
  RESUME,
  CONF,
  CONF_TEXT,
  cibText,
  nodeRoot,
  shellAt,
  nodeAt,
} from '../../../support/renumber-nodes.js';
import t from 'tap';

type Roots = readonly [string, string];

const UNFINISHED_SETUP = JSON.stringify({
  format: 1,
  serial: 1,
  records: [
    { ...recipeChange('service', 'shop'), owner: null, step: null, data: { plan: { steps: [] } } },
  ],
});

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
