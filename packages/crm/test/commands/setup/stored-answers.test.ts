/** Tests that a record holds the answers of a recipe as 0.6.0 wrote them, and reads them. */
import { answersOf, textsOf, withAnyAnswers } from '#src/recipes/option-texts.js';
import { KUBERNETES } from '#src/workloads/kubernetes/workload.js';
import { SERVICE } from '#src/workloads/service/workload.js';
import t from 'tap';
import { fixture } from '../../support/recipe-run.js';

const ROWS = [
  [
    withAnyAnswers(SERVICE),
    { disk: ['a=/dev/x', 'b=/dev/y'], service: ['a.service', 'b --tags x,y'], copyFrom: 'a' },
    { disk: 'a=/dev/x,b=/dev/y', service: 'a.service\nb --tags x,y', 'copy-from': 'a' },
  ],
  [
    withAnyAnswers(KUBERNETES),
    { runKubeadm: true, ignorePreflightErrors: ['Mem', 'NumCPU'], nodeMap: ['a:x;b:y'] },
    { 'run-kubeadm': 'yes', 'ignore-preflight-errors': 'Mem,NumCPU', 'node-map': 'a:x;b:y' },
  ],
] as const;

void t.test('lists, flags and the names of options keep their stored form', (t) => {
  for (const [workload, answers, texts] of ROWS) {
    t.strictSame(textsOf(workload, answers), texts);
    t.strictSame(answersOf(workload, texts), answers);
  }
  t.end();
});

void t.test('the plan in a record has the answers, but not the password', async (t) => {
  const options = { ...SERVICE.options, password: 'text' } as const;
  const { shell, failing, records, run } = await fixture(t, {}, false, { options });
  shell.files.set('/password', 'tiger\n');
  failing.add('do-second');
  t.equal(await run({ options: { local: 'a\nb' }, passwordFile: '/password' }), 1);
  const { plan, ...progress } = records()[0]?.data as { plan: { answers: unknown } };
  t.strictSame(plan.answers, { local: 'a\nb', mount: '/srv/a' });
  t.strictSame(progress, { started: 2, wasManaged: false });
});
