/** Tests the results and exit codes of a recipe that is repeated or interrupted. */
import { CHANGE_RECORDS_PATH, recipeChange } from '@holdfast/crm-status';
import { planService } from '#src/workloads/service/plan.js';
import t, { type Test } from 'tap';
import { configuredBy } from '../../support/finished-setup.js';
import { serviceFacts, valueOf } from '../../support/recipe-facts.js';
import { fixture, PLAN } from '../../support/recipe-run.js';

const SHOP = valueOf(planService(serviceFacts()));
const SETUP = ['setup', 'service', '--json', '--service', 'shop.service', '--address'];

function takeResult(said: { out: string }): unknown {
  const { out } = said;
  said.out = '';
  return JSON.parse(out);
}

/** Returns a pair that is prepared for the shop. */
async function shopFixture(t: Test): ReturnType<typeof fixture> {
  const pair = await fixture(t);
  pair.daemon.cib = configuredBy(SHOP, pair.daemon.cib);
  for (const step of SHOP.steps)
    if (step.kind === 'file') pair.files.set(`${step.node}:${step.path}`, step.content);
  pair.outputs.set('echo metadata=yes', 'metadata=yes');
  pair.outputs.set('echo exists=yes', 'exists=yes');
  pair.outputs.set('TriggeredBy', 'LoadState=loaded');
  return pair;
}

void t.test('a repeated recipe restores a missing file, and keeps an edited one', async (t) => {
  const { shell, files } = await shopFixture(t);
  const path = '/etc/drbd.d/shop.res';
  const edited = `# edited\n${files.get(`haone:${path}`) ?? ''}`;
  files.set(`haone:${path}`, edited);
  t.equal(await shell.runCommand(...SETUP, '192.0.2.9'), 0, shell.said.err);
  t.match(takeResult(shell.said), { changed: false });
  files.delete(`hatwo:${path}`);
  t.equal(await shell.runCommand(...SETUP, '192.0.2.9', '--dry-run'), 0, shell.said.err);
  t.match(takeResult(shell.said), { changed: true, steps: [{ title: `hatwo: create ${path}` }] });
});

void t.test('a repeated recipe never creates a volume again', async (t) => {
  const { shell, outputs } = await shopFixture(t);
  outputs.delete('echo metadata=yes');
  t.equal(await shell.runCommand(...SETUP, '192.0.2.9', '--data', 'new', '--yes'), 1);
  t.match(takeResult(shell.said), { changed: false, errors: [/neither node has the data/] });
});

void t.test('a repeated recipe only reads, and needs no confirmation', async (t) => {
  const { shell, daemon, files } = await shopFixture(t);
  t.equal(await shell.runCommand(...SETUP, '192.0.2.9'), 0, shell.said.err);
  t.same(takeResult(shell.said), { changed: false, dryRun: false, differences: [], errors: [] });
  t.equal(await shell.runCommand(...SETUP, '192.0.2.8', '--yes'), 1);
  t.match(takeResult(shell.said), {
    changed: false,
    differences: [{ setting: 'address', current: '192.0.2.9', requested: '192.0.2.8' }],
    errors: [/other settings/, /run crm resource param shop-address set ip 192.0.2.8$/],
  });
  for (const words of [['nonsense'], ['192.0.2.9', '--local', 'a\nb']]) {
    t.equal(await shell.runCommand(...SETUP, ...words), 64);
    t.match(takeResult(shell.said), { changed: false, differences: [], errors: [/--/] });
  }
  t.same([files.size, daemon.asked.filter(({ method }) => !/query|status/.test(method))], [2, []]);
});

void t.test('an address that a check uses is changed by renumbering', async (t) => {
  for (const [host, advice] of [
    ['192.0.2.9', /run crm cluster renumber '?192.0.2.9=192.0.2.8/],
    ['192.0.2.90', /set ip 192.0.2.8$/],
  ] as const) {
    const { shell, daemon } = await fixture(t);
    daemon.cib = configuredBy(SHOP, daemon.cib);
    t.equal(
      await shell.run(`resource meta shop-service set service-check http://${host}:80/`),
      0,
      shell.said.err,
    );
    shell.said.out = '';
    t.equal(await shell.runCommand(...SETUP, '192.0.2.8'), 1);
    t.match(takeResult(shell.said), { errors: [/other settings/, advice] });
  }
});

void t.test('only the unfinished one of two setups is resumed', async (t) => {
  const { shell, files } = await shopFixture(t);
  for (const name of ['web', 'shop']) {
    const plan = {
      ...PLAN,
      answers: {
        name,
        service: `${name}.service`,
        address: name === 'web' ? '192.0.2.8' : '192.0.2.9',
      },
    };
    const record = { ...recipeChange('service', name), owner: null, startedAtMs: 0, step: null };
    const records = [{ ...record, data: { started: 3, plan } }];
    files.set(`haone:${CHANGE_RECORDS_PATH}`, JSON.stringify({ format: 1, serial: 9, records }));
    t.equal(await shell.runCommand(...SETUP, '192.0.2.9', '--dry-run'), 0, shell.said.err);
    t.match(takeResult(shell.said), { changed: name === 'shop' });
  }
});

void t.test('planned, partial and undone work counts as a change', async (t) => {
  const { shell, failing, run } = await fixture(t);
  failing.add('do-second');
  for (const [input, code, changed] of [
    [{ dryRun: true }, 0, true],
    [{ yes: false }, 107, false],
    [{}, 1, true],
    [{ undo: true }, 0, true],
  ] as const) {
    t.equal(await run({ ...input, json: true }), code);
    t.match(takeResult(shell.said), { changed });
  }
});

void t.test('Ctrl-C reports how to continue, and ends the process', async (t) => {
  const kills = t.capture(process, 'kill');
  const { shell, failing, run } = await fixture(t, {
    onInterrupt: (handler) => {
      queueMicrotask(handler);
      return () => undefined;
    },
  });
  failing.add('do-first');
  t.equal(await run({ json: true }), 130);
  t.match(takeResult(shell.said), {
    changed: true,
    errors: [/^interrupted; to continue, .* crm setup test --name test --undo$/],
  });
  t.same(kills.args(), [[process.pid, 'SIGINT']]);
});
