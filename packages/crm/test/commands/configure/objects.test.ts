/** Tests which objects the arguments of `configure` commands select. */
import { emptyCib } from '@holdfast/cib';
import { cibSectionElements, findCrmObject } from '@holdfast/crm-language';
import t from 'tap';
import { shellFor } from '../../support/crm.js';
import { fakeDaemon, withNodes } from '../../support/fake-daemon.js';

void t.test('selectors are evaluated from left to right', async (t) => {
  const shell = await shellFor(await fakeDaemon(t));
  for (const line of [
    'configure',
    'primitive a Dummy',
    'primitive b Dummy',
    'group g b',
    'rsc_defaults r: resource-stickiness=1',
    'op_defaults o: timeout=30',
  ])
    await shell.run(line);
  const rows = [
    ['type:primitive and a', ['a']],
    ['type:primitive or g', ['a', 'b', 'g']],
    ['a b', ['a', 'b']],
    ['type:group and related:b', ['g']],
    ['type:group and a', []],
    ['type:rsc_defaults', ['r']],
    ['type:op_defaults', ['o']],
    ['type:constructor', []],
  ] as const;
  for (const [words, ids] of rows) {
    shell.said.out = '';
    await shell.run(`show ${words}`);
    const shown = [...shell.said.out.matchAll(/^\w+ (\w+)/gm)].map(([, id]) => id);
    t.same(shown, ids, words);
  }
  shell.place.shell.client?.close();
});

void t.test('a resource may have the same name as its remote node', async (t) => {
  const daemon = await fakeDaemon(t, withNodes(emptyCib(), 'haone'));
  const shell = await shellFor(daemon, true);
  for (const line of [
    'configure',
    'node far:remote attributes zone=b',
    'primitive far ocf:pacemaker:remote params server=192.0.2.50',
    'commit',
    'set far.server 192.0.2.51',
    'commit',
  ])
    t.equal(await shell.run(line), 0, `${line}: ${shell.said.err}`);
  t.match(JSON.stringify(findCrmObject(daemon.cib, 'far')), '192.0.2.51');
  await shell.run('show far');
  t.match(shell.said.out, /^node far:remote[^]*^primitive far /m, 'both are shown');
  t.equal(await shell.run('delete far'), 0);
  await shell.run('up');
  t.equal(
    findCrmObject(daemon.cib, 'far')?.name,
    'node',
    'delete removes the resource and keeps the node',
  );
  shell.place.shell.client?.close();
});

void t.test('the fencing topology can be deleted by name', async (t) => {
  const daemon = await fakeDaemon(t);
  const shell = await shellFor(daemon, true);
  for (const line of [
    'configure',
    'primitive f stonith:fence_ipmilan params ip=192.0.2.1 pcmk_host_list=haone',
    'fencing_topology haone: f',
    'commit',
    'delete fencing_topology',
    'commit',
  ])
    t.equal(await shell.run(line), 0, `${line}: ${shell.said.err}`);
  t.same(cibSectionElements(daemon.cib, 'fencing-topology'), []);
  t.equal(await shell.run('delete fencing_topology'), 1, 'a second delete fails');
  shell.place.shell.client?.close();
});

void t.test('a move with a lifetime is cleared by naming its node', async (t) => {
  const daemon = await fakeDaemon(t);
  const shell = await shellFor(daemon, true);
  await shell.run('configure primitive a Dummy');
  t.equal(await shell.run('resource move a haone PT1H'), 0, shell.said.err);
  t.equal(await shell.run('resource clear a hatwo'), 0);
  t.equal(
    cibSectionElements(daemon.cib, 'constraints').length,
    1,
    'clearing another node keeps the constraint',
  );
  t.equal(await shell.run('resource clear a haone'), 0);
  t.equal(cibSectionElements(daemon.cib, 'constraints').length, 0);
  shell.place.shell.client?.close();
});

void t.test('operations that have no effect are accepted with a warning', async (t) => {
  const shell = await shellFor(await fakeDaemon(t));
  await shell.run('configure');
  for (const [index, [op, warning]] of (
    [
      ['monitor interval=10s timeout=20s depth=0', /^$/],
      ['monitor interval=10s OCF_CHECK_LEVEL=10', /^$/],
      ['monitor interval=10s depth=10', /agents ignore depth; use OCF_CHECK_LEVEL/],
      ['monitor interval=10s color=red', /color is neither an operation attribute nor a parameter/],
      ['defaults timeout=60s', /has no action "defaults".* Use op_defaults/],
      ['moniter interval=10s', /has no action "moniter".* Did you mean monitor/],
    ] as const
  ).entries()) {
    shell.said.err = '';
    t.equal(await shell.run(`primitive p${index} Dummy op ${op}`), 0, op);
    t.match(shell.said.err, warning, op);
  }
  shell.place.shell.client?.close();
});

void t.test("crmsh's forms of delete, get-property and graph", async (t) => {
  const shell = await shellFor(await fakeDaemon(t));
  for (const line of [
    ...['configure', 'rsc_template base Dummy', 'primitive a @base', 'delete base'],
    ...['property maintenance-mode=on stonith-max-attempts=INFINITY', 'graph dot -'],
    ...['show type:primitive', 'get-property -t maintenance-mode', 'get-property'],
  ])
    t.equal(await shell.run(line), 0, `${line}: ${shell.said.err}`);
  t.match(shell.said.err, /a was deleted along with its template/);
  t.match(shell.said.out, /^digraph[^]*^true\n[^]*^stonith-enabled$/m);
  shell.place.shell.client?.close();
});
