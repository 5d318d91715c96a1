/** Tests that a command that removes a data record states the loss first, and asks on a terminal. */
import t, { type Test } from 'tap';
import { runScript } from '#src/core/run.js';
import { crm, shellFor } from '../../support/crm.js';
import { fakeDaemon } from '../../support/fake-daemon.js';

const FENCE = 'drbd-fence-by-handler-r0-disks';
const LOSS = /^WARNING: .*the writes that it lacks are lost$/m;
const CONFIGURATION = `primitive disk Dummy
clone disks disk meta promotable=true
location ${FENCE} disks rule $role=Promoted -inf: #uname ne haone
location other disks 5: haone
node 2: hatwo attributes postgres-db-data=outdated
commit force
`;

/** `questions` has the warnings that had been printed at the time of each question. */
async function terminal(test: Test, answer: boolean, isForced = false) {
  const daemon = await fakeDaemon(test);
  await crm(daemon, ['configure'], CONFIGURATION);
  const questions: string[] = [];
  const shell = await shellFor(daemon, isForced, '/', {
    confirm: () => {
      questions.push(shell.said.err);
      return Promise.resolve(answer);
    },
    filter: (_, text) =>
      Promise.resolve({ ok: true, value: text.replace('ne haone', 'ne hatwo') } as const),
  });
  test.teardown(() => shell.place.shell.client?.close());
  daemon.asked.length = 0;
  const isSent = () =>
    daemon.asked.some(({ method }) => /^(cib.change|node.attribute)$/.test(method));
  return { daemon, shell, questions, isSent };
}

for (const line of [
  `configure delete ${FENCE}`,
  `configure filter sed ${FENCE}`,
  'node attribute hatwo delete postgres-db-data',
  'node attribute hatwo set postgres-db-data complete',
])
  void t.test(line, async (t) => {
    for (const answer of [false, true]) {
      const { shell, questions, isSent } = await terminal(t, answer);
      t.equal(await shell.runCommand(...line.split(' ')), answer ? 0 : 107);
      t.matchOnly(questions, [LOSS]);
      t.equal(isSent(), answer);
    }
  });

void t.test('a question that is not answered cancels the command', async (t) => {
  const { shell, isSent } = await terminal(t, true);
  const ask = (_: string, { signal }: { readonly signal?: AbortSignal }) => {
    setImmediate(() => signal?.dispatchEvent(new Event('abort')));
    return Promise.resolve(undefined);
  };
  Object.assign(shell.place.shell.io, { ask });
  t.equal(await shell.runCommand('configure', 'delete', FENCE), 107);
  t.match(shell.said.err, /canceling in 30s unless/);
  t.notOk(isSent());
});

void t.test('the interactive shell asks once, at the commit', async (t) => {
  const { shell, questions, isSent } = await terminal(t, false);
  shell.place.shell.isDialogue = true;
  for (const line of ['configure', `delete ${FENCE}`]) await shell.run(line);
  t.equal(await shell.run('commit'), 107);
  t.matchOnly(questions, [LOSS]);
  t.notOk(isSent());
});

void t.test('a script needs --force while a copy is outdated', async (t) => {
  for (const line of [`configure delete ${FENCE}`, 'node attribute hatwo delete postgres-db-data'])
    for (const isForced of [false, true]) {
      const { shell, questions, isSent } = await terminal(t, true, isForced);
      const code = await runScript(shell.place, `${line}\n`, shell.place.root);
      t.same([code === 0, isSent(), questions], [isForced, isForced, []], line);
      t.match(shell.said.err, isForced ? LOSS : /outdated copy from being promoted; .* --force/);
    }
});

void t.test('other changes neither warn nor ask', async (t) => {
  const { shell, questions } = await terminal(t, false);
  t.equal(await shell.runCommand('configure', 'delete', 'other'), 0);
  t.equal(await shell.runCommand('node', 'attribute', 'hatwo', 'set', 'rack', '2'), 0);
  t.notMatch(shell.said.err, LOSS);
  t.same(questions, []);
});
