/** Tests what a user can do after a setup has failed at its last step. */
import { ok } from '@holdfast/base';
import t, { type Test } from 'tap';
import type { RecipeStep } from '#src/workloads/common/plan.js';
import { serviceCheckQuestions } from '#src/workloads/common/checks.js';
import { fixture, PLAN } from '../../support/recipe-run.js';

const COPY: RecipeStep = {
  kind: 'commands',
  ...{ node: 'haone', title: 'move the data', commands: ['do-move'], undo: ['undo-move'] },
  keptNote: 'the data stays on the volume',
};

async function failedSetup(t: Test, option: string, word: string) {
  const steps: RecipeStep[] = [COPY, { kind: 'configure', objects: [['primitive', 'db', word]] }];
  const setup = await fixture(t, {}, false, {
    questions: (_nodes, answers) => serviceCheckQuestions(answers, false),
    plan: () => Promise.resolve(ok({ ...PLAN, steps })),
  });
  setup.setState({ startCode: 1 });
  t.equal(await setup.run({ options: { [option]: '80' } }), 1);
  const changes: string[] = [];
  setup.shell.place.shell.runCommandIn = (_shell, words) => {
    if (words.length > 3) changes.push(words.slice(1).join(' '));
    return Promise.resolve(0);
  };
  return { ...setup, changes };
}

void t.test('a check can be corrected or removed', async (t) => {
  for (const [option, word, check, ...expected] of [
    ['check', 'service-check=80', 'http://a/?b=c', 'meta db set service-check http://a/?b=c'],
    ['check', 'service-check=80', 'none', 'meta db delete service-check'],
    ['ready', 'ready_tcp=80', '81', 'param db set ready_tcp 81'],
    [
      'check',
      'monitor_tcp=80',
      'http://a/',
      'param db delete monitor_tcp',
      'param db set monitor_url http://a/',
    ],
  ] as const) {
    const { run, setState, changes, shell } = await failedSetup(t, option, word);
    setState({});
    t.equal(await run({ options: { [option]: check } }), 0, shell.said.err);
    t.same(changes, expected);
  }
});

void t.test('only a valid and confirmed correction is applied and recorded', async (t) => {
  const { run, changes } = await failedSetup(t, 'check', 'service-check=80');
  t.equal(await run({ options: { check: '192.0.2.1' } }), 64);
  t.equal(await run({ options: { check: '81', mount: '/srv/b' } }), 64);
  t.equal(await run({ options: { check: '81' }, dryRun: true }), 0);
  t.equal(await run({ options: { check: '81' }, yes: false }), 107);
  t.same(changes, []);
  for (const check of ['81', '81', '80']) await run({ options: { check } });
  t.same(changes, ['meta db set service-check 81', 'meta db set service-check 80']);
});

void t.test('the preview of a rollback says which data is kept', async (t) => {
  const { run, shell } = await failedSetup(t, 'check', 'service-check=80');
  t.equal(await run({ undo: true, dryRun: true }), 0);
  t.match(shell.said.out, 'would keep: the data stays on the volume');
  t.notMatch(shell.said.out, 'would roll back: haone: move the data');
});
