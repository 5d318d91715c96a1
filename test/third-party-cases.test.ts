/** Tests how third-party cases are located, and that nothing else outside the checkout is needed. */
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { missing, ROOT } from '@holdfast/base/test/needs.js';
import { casesPath } from '@holdfast/base/test/third-party.js';
import { readCrmshCases } from '@holdfast/crm-language/test/support/crmsh-cases.js';
import t from 'tap';

void t.test('only .ci/run mentions the directory next to the checkout', (t) => {
  const generated = ['node_modules', 'dist', 'dist-test'];
  const paths = readdirSync(ROOT).filter((name) => !/^(\.(?!ci|github)|build|coverage)/.test(name));
  const args = [
    '-rlIE',
    ...generated.map((name) => `--exclude-dir=${name}`),
    '[.][.]/shared([^.a-z-]|[.] |[.]?$)',
  ];
  t.equal(
    spawnSync('grep', [...args, ...paths], { cwd: ROOT, encoding: 'utf8' }).stdout,
    '.ci/run\n',
  );
  t.end();
});

void t.test('an unset variable skips a test, but a wrong path fails it', (t) => {
  const kinds = ['xml', 'dot', 'scores', 'summary'];
  const scheduler = Object.fromEntries(kinds.map((kind) => [kind, { [`one.${kind}`]: '' }]));
  const root = t.testdir({
    cts: { scheduler },
    empty: {},
    inputs: { xml: { 'one.xml': '' } },
    file: '',
  });
  process.env['INIT_CWD'] = root;
  process.env['HOLDFAST_PACEMAKER_CASES'] = '';
  t.match(
    missing({ cases: ['pacemaker'] }),
    /^needs third-party cases: set HOLDFAST_PACEMAKER_CASES/,
  );
  for (const path of [root, 'cts/scheduler']) {
    process.env['HOLDFAST_PACEMAKER_CASES'] = path;
    t.equal(casesPath('pacemaker'), join(root, 'cts/scheduler'));
  }
  for (const path of ['empty', 'inputs', 'file', 'absent']) {
    process.env['HOLDFAST_PACEMAKER_CASES'] = path;
    t.equal(missing({ cases: ['pacemaker'] }), false);
    t.throws(() => casesPath('pacemaker'), /contains no cases/, path);
  }
  t.end();
});

void t.test('the transcripts of a crmsh checkout are read', (t) => {
  const xml = '<cib>\n<primitive id="web"/>\n</cib>';
  const testcases = {
    'edit.exp':
      '.INP: configure\n.INP: # note\n.INP: node \tone\n.INP: _test\n.INP: show\n.EXT tool\nnode one\n',
    'delete.exp': '.INP: node two\nINFO: 1: added\n.INP: show two\nnode two\n.INP: commit\n',
    'resource.exp': `.TRY status\n.TRY resource stop web\n.INP: show xml web\n${xml}\n\n.SETENV a=b\n`,
  };
  process.env['HOLDFAST_CRMSH_CASES'] = t.testdir({ test: { testcases } });
  t.strictSame(
    [...readCrmshCases('sessions'), ...readCrmshCases('commands')],
    [
      { id: 'session-edit-01', input: ['node one'], query: 'show', expected_show: 'node one' },
      {
        id: 'session-delete-01',
        input: ['node two'],
        query: 'show two',
        expected_show: 'node two',
      },
      {
        id: 'command-resource-02',
        input: ['status', 'resource stop web'],
        query: 'show xml web',
        expected_xml: xml,
      },
    ],
  );
  process.env['HOLDFAST_CRMSH_CASES'] = t.testdir({ ...testcases, 'edit.exp': '' });
  t.throws(() => readCrmshCases('sessions'), /edit.exp contains no cases/);
  t.end();
});
