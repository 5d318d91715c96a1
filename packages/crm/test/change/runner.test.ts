/** Tests the question, the records and the choice of an unfinished setup. Commands are recorded but not run. */
import { ok } from '@holdfast/base';
import { CHANGE_RECORDS_PATH } from '@holdfast/crm-status';
import { planService } from '#src/workloads/service/plan.js';
import { serviceFacts, valueOf } from '../support/recipe-facts.js';
import { fixture } from '../support/recipe-run.js';
import t, { type Test } from 'tap';

const SERVICE = { name: 'service', questions: () => [] };

/** Returns a pair on which the setup of the shop has failed after its resources were added. */
async function withUnfinishedShop(t: Test) {
  const pair = await fixture(t, {}, false, SERVICE);
  const options = {
    name: 'shop',
    service: 'a.service\nb.service',
    disk: 'haone=/dev/sdb,hatwo=/dev/sdc',
  };
  pair.setState({ startCode: 1 });
  t.equal(await pair.run({ options }), 1);
  pair.setState({});
  pair.commands.length = 0;
  return pair;
}

void t.test(
  'the question fits on a screen, below the erased disks and stopped services',
  async (t) => {
    const plan = valueOf(planService(serviceFacts({ program: { isActive: true } }, {})));
    const screens: string[] = [];
    const confirm = (_: string, __?: AbortSignal, showDetails?: () => void): Promise<boolean> => {
      screens.push(shell.said.out);
      showDetails?.();
      return Promise.resolve(false);
    };
    const { shell, run } = await fixture(t, { confirm }, false, {
      plan: () => Promise.resolve(ok(plan)),
    });
    t.equal(await run({ yes: false }), 107);
    const lines = screens.join().trimEnd().split('\n');
    t.ok(lines.length < 12, lines.join('\n'));
    t.match(lines.slice(-3).toSorted(), [
      /ERASE \/dev\/sdb on haone .*blank/,
      /ERASE \/dev\/sdb on hatwo/,
      /STOP shop.service on haone/,
    ]);
    t.match(shell.said.out, /drbdadm create-md[^]*ERASE/, 'the details end with them too');
  },
);

void t.test('--json has the plan and the errors as values', async (t) => {
  const { shell, run } = await fixture(t);
  t.equal(await run({ json: true, overwrite: [] }), 107);
  t.match(JSON.parse(shell.said.out), {
    changed: false,
    steps: [{ title: 'haone: first', details: ['do-first'] }],
    losses: [{ token: 'hatwo:ext4:photos' }],
    errors: [/^nothing was changed/],
  });
});

void t.test('--undo touches only the setup that every option names', async (t) => {
  const { commands, records, run } = await withUnfinishedShop(t);
  for (const options of [
    { name: 'wiki' },
    { service: 'wiki.service' },
    { disk: '/dev/sdd' },
    { mount: '/srv/wiki' },
  ])
    t.equal(await run({ options, undo: true }), 1, JSON.stringify(options));
  t.same([commands, records().length], [[], 1]);
  t.equal(await run({ undo: true }), 0);
  t.same([commands, records()], [['hatwo: undo-second', 'haone: undo-first'], []]);
});

void t.test(
  'an unfinished setup holds up only the setups that share something with it',
  async (t) => {
    const { shell, records, failing, run } = await withUnfinishedShop(t);
    for (const shared of [{ service: 'b.service' }, { disk: '/dev/sdc' }, { with: 'shop-volume' }])
      t.equal(await run({ options: { name: 'wiki', ...shared } }), 64, JSON.stringify(shared));
    t.equal(await run({ options: { name: 'wiki', service: 'c.service' } }), 0, shell.said.err);
    failing.add('do-second');
    await run({ options: { name: 'mail' } });
    t.same(
      records().map(({ subject }) => subject),
      ['shop', 'mail'],
    );
    t.equal(await run({ undo: true }), 64);
    t.match(shell.said.err, 'several setups are unfinished (shop, mail)');
  },
);

void t.test('crm cluster changes lists a record, and discards it', async (t) => {
  const { shell, records } = await withUnfinishedShop(t);
  t.equal(await shell.runCommand('cluster', 'changes'), 0);
  t.match(
    shell.said.out,
    /crm setup service for shop is unfinished\n {2}step 3 of 3: .*\n.*--name shop\n.*--undo/,
  );
  t.equal(await shell.runCommand('cluster', 'changes', '--discard', 'wiki'), 1);
  t.equal(await shell.runCommand('cluster', 'changes', '--discard', 'shop'), 0);
  t.same(records(), []);
});

void t.test('a node with an older or damaged copy gets the newer one', async (t) => {
  const { files, run } = await withUnfinishedShop(t);
  const [one, two] = [`haone:${CHANGE_RECORDS_PATH}`, `hatwo:${CHANGE_RECORDS_PATH}`];
  const older = files.get(two) ?? '';
  t.equal(await run(), 0);
  for (const text of [older, '{"format":1,"ser']) {
    files.set(two, text);
    t.equal(await run({ undo: true }), 1, 'the finished setup is not rolled back');
    t.equal(files.get(two), files.get(one));
  }
  files.set(two, '{"format":2,"serial":99}');
  t.equal(await run({ options: { name: 'wiki' } }), 1, 'a later format is not overwritten');
});

void t.test('a setup that one node has converted loses its old file on the other', async (t) => {
  const { files, commands, run } = await withUnfinishedShop(t);
  const path = `haone:${CHANGE_RECORDS_PATH}`;
  const stored = JSON.parse(files.get(path) ?? '') as object;
  files.set(path, JSON.stringify({ ...stored, serial: 50, converted: ['digest'] }));
  t.equal(await run(), 0);
  t.match(commands.join('\n'), /^hatwo: .* rm -f service\.json/m);
  t.match(files.get(`hatwo:${CHANGE_RECORDS_PATH}`), '"records":[],"converted":["digest"]');
});
