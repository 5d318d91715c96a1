/**
 * Tests the building blocks of the comparison with the installed `crm_simulate`. The comparison itself is a separate
 * program.
 */
import t from 'tap';
import { formatXml } from '@holdfast/cib';
import type { Base } from './compare/bases.ts';
import { changed, draw } from './compare/change.ts';
import { judge } from './compare/judge.ts';
import { known, knownInput } from './compare/known.ts';
import { fewerElements } from './compare/minimise.ts';
import { element } from './compare/scene.ts';
import { below, tighten, type Tree } from './tree.ts';

function tree(name: string, ...children: readonly Tree[]): Tree {
  return { ...element(name, { id: name }), children: [...children] };
}

function cluster(): Base {
  const nodes = tree('nodes', element('node', { id: '1', uname: 'haone' }));
  const web = element('primitive', {
    id: 'web',
    class: 'ocf',
    provider: 'holdfast',
    type: 'dummy',
  });
  const root = tree('cib', tree('configuration', nodes, tree('resources', web)), tree('status'));
  root.attributes.set('execution-date', '1700000000');
  return { name: 'small', root, examplesOf: undefined };
}

void t.test('the same seed generates the same input, and different seeds different inputs', (t) => {
  const text = (seed: number): string => formatXml(tighten(changed(cluster(), draw(seed, 6))));
  t.equal(text(7), text(7));
  t.ok(new Set([1, 2, 3, 4, 5, 6, 7, 8].map(text)).size > 4, 'most seeds give different inputs');
  t.end();
});

void t.test(
  'a difference names the scheduler that has it, and newer wording is not a difference',
  (t) => {
    const outcome = (action: string, summary: string) => ({
      dot: `digraph "g" {\n"${action}" [ style=bold color="green" fontcolor="black"]\n}`,
      scores: 'pcmk__clone_assign: web allocation score on haone: 0',
      summary: `Current cluster status:\n  * web: ${summary}\nTransition Summary:\n`,
    });
    const older = outcome('web_start_0 haone', 'Started haone (unmanaged)');
    t.same(judge(outcome('web_start_0 haone', 'Started haone (maintenance)'), older), []);
    t.same(judge(outcome('web_stop_0 haone', 'Started haone (unmanaged)'), older), [
      { level: 'action', by: 'ours', line: 'web_stop_0 haone' },
      { level: 'action', by: 'reference', line: 'web_start_0 haone' },
    ]);
    t.end();
  },
);

void t.test(
  'a minimized input contains only what is needed to reproduce the difference',
  async (t) => {
    const root = tree('a', tree('b', tree('c'), tree('d')), tree('e', tree('f')), tree('g'));
    const smallest = await fewerElements(root, (each) =>
      Promise.resolve(below(each).some((found) => found.tree.name === 'd')),
    );
    t.same(
      below(smallest).map((found) => found.tree.name),
      ['b', 'd'],
    );
  },
);

void t.test('a known difference does not hide another one', (t) => {
  const { root } = cluster();
  const status = (ours: string, reference: string) =>
    knownInput(root, [
      { level: 'status', by: 'ours', line: `* web:1 (ocf:holdfast:dummy): ${ours}` },
      { level: 'status', by: 'reference', line: `* web:1 (ocf:holdfast:dummy): ${reference}` },
    ]);
  t.equal(status('Stopped (not installed)', 'Stopped'), 'masked probes of unique instances');
  t.equal(status('Stopped', 'Stopped (not installed)'), undefined);
  t.equal(status('FAILED haone', 'FAILED haone (Monitoring)'), 'pending monitors that have failed');
  t.equal(status('FAILED hatwo', 'FAILED haone (Monitoring)'), undefined);

  const migratable = tree('cib', element('nvpair', { name: 'allow-migrate' }));
  const edge = (by: 'ours' | 'reference', suffix: string) =>
    known({ level: 'edge', by, line: `vm_stop_0 haone -> db_stop_0 haone${suffix}` }, migratable);
  t.equal(edge('ours', ''), 'waits for migrations');
  t.equal(edge('reference', ' (not waited for)'), 'waits for migrations');
  t.equal(edge('reference', ''), undefined, 'a wait that only the reference has');
  t.equal(edge('ours', ' (not waited for)'), undefined);
  t.end();
});
