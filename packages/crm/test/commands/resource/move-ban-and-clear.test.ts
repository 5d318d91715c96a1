/** Tests the configuration changes made by `move`, `ban`, `clear`, `manage` and similar commands. */
import { cibSectionElements } from '@holdfast/crm-language';
import t from 'tap';
import { type InProcess, shellFor } from '../../support/crm.js';
import { type FakeDaemon, fakeDaemon } from '../../support/fake-daemon.js';

async function given(t: Parameters<typeof fakeDaemon>[0], ...lines: readonly string[]) {
  const daemon = await fakeDaemon(t);
  const shell = await shellFor(daemon, true);
  t.teardown(() => shell.place.shell.client?.close());
  for (const line of lines) await run(shell, `configure ${line}`);
  return { daemon, shell };
}

async function run(shell: InProcess, line: string): Promise<void> {
  shell.said.err = '';
  if ((await shell.run(line)) !== 0) throw new Error(`${line}: ${shell.said.err}`);
}

function constraints({ cib }: FakeDaemon): readonly string[] {
  return cibSectionElements(cib, 'constraints').map(({ attributes }) => attributes['id'] ?? '');
}

void t.test(
  'the latest move or ban for a resource and node replaces the earlier one',
  async (t) => {
    const { daemon, shell } = await given(t, 'primitive a Dummy', 'primitive a-on-b Dummy');
    await run(shell, 'resource ban a hatwo');
    await run(shell, 'resource move a hatwo');
    t.same(constraints(daemon), ['cli-prefer-a'], 'moving to a banned node removes the ban');
    await run(shell, 'resource ban a hatwo');
    t.same(
      constraints(daemon),
      ['cli-ban-a-on-hatwo'],
      'banning the preferred node removes the preference',
    );
    await run(shell, 'resource ban a-on-b haone');
    await run(shell, 'resource clear a');
    t.same(constraints(daemon), ['cli-ban-a-on-b-on-haone'], 'clear leaves other resources alone');
  },
);

void t.test('node names are case-insensitive', async (t) => {
  const { daemon, shell } = await given(t, 'primitive a Dummy');
  await run(shell, 'resource move a HATWO');
  t.match(cibSectionElements(daemon.cib, 'constraints')[0]?.attributes, { node: 'hatwo' });
  await run(shell, 'resource clear a HaTwo');
  t.same(constraints(daemon), []);
  await run(shell, 'resource operations a HAONE');
  t.equal(await shell.run('resource operations a HAFOUR'), 105);
  await run(shell, 'resource failcount a delete HAONE');
  const asked = daemon.asked.find(({ method }) => method === 'resource.cleanup');
  t.match(asked?.params, { node: 'haone' });
});

void t.test('managing a group removes conflicting settings from its members', async (t) => {
  const { daemon, shell } = await given(
    t,
    'primitive a Dummy meta is-managed=false priority=5',
    'primitive b Dummy meta maintenance=true',
    'group g a b',
  );
  await run(shell, 'resource manage g');
  const written = JSON.stringify(cibSectionElements(daemon.cib, 'resources'));
  t.notMatch(written, /"name":"maintenance"/);
  t.equal(written.match(/"name":"is-managed"/g)?.length, 1, 'only the group has is-managed');
  t.match(written, /"name":"priority"/, 'other attributes are kept');
});

void t.test('intervals and booleans are recognized in any spelling', async (t) => {
  const op = (interval: string): string => `op monitor interval=${interval}`;
  const { daemon, shell } = await given(t, `primitive a Dummy ${op('1min')} ${op('1s')}`);
  await run(shell, 'resource trace a monitor 60s');
  const [a] = cibSectionElements(daemon.cib, 'resources');
  const written = JSON.stringify(a);
  t.ok(written.indexOf('trace_ra') < written.indexOf('"1s"'), 'the 1min monitor is traced');
  t.equal(await shell.run('resource trace a monitor 10parsecs'), 1);
  t.match(shell.said.err, /expected an interval such as 10s, found "10parsecs"/);
  await run(shell, 'resource maintenance a yes');
  t.match(
    JSON.stringify(cibSectionElements(daemon.cib, 'resources')),
    /"maintenance","value":"true"/,
  );
});

void t.test('sequential="No" is shown like sequential="false"', async (t) => {
  const { shell } = await given(t, 'primitive a Dummy', 'primitive b Dummy', 'primitive c Dummy');
  await run(
    shell,
    `configure xml '<rsc_order id="o"><resource_set id="s" sequential="No"><resource_ref id="a"/><resource_ref id="b"/></resource_set><resource_set id="r"><resource_ref id="c"/></resource_set></rsc_order>'`,
  );
  await run(shell, 'configure show o');
  t.match(shell.said.out, /order o \( a b \) c/);
});

void t.test(
  'trace applies to all operations unless one is named, and prints the trace directory',
  async (t) => {
    const { daemon, shell } = await given(
      t,
      'primitive a Dummy op monitor interval=10s OCF_CHECK_LEVEL=10',
    );
    const written = (): string => JSON.stringify(cibSectionElements(daemon.cib, 'resources'));
    const before = written();
    await run(shell, 'resource trace a monitor /tmp/traces');
    t.match(shell.said.err, /INFO: Trace for a:monitor is written to \/tmp\/traces\/Dummy\n$/);
    await run(shell, 'resource trace a');
    await run(shell, 'resource trace a');
    t.match(shell.said.err, /a:stop is written to \/var\/lib\/heartbeat\/trace_ra\/Dummy/);
    t.match(shell.said.err, /INFO: Trace set, restart a to trace non-monitor operations\n$/);
    t.equal(written().match(/"trace_ra"/g)?.length, 3, 'monitor, start and stop, each once');
    await run(shell, 'resource untrace a start');
    t.match(shell.said.err, /INFO: Stop tracing a for operation start\n$/);
    await run(shell, 'resource untrace a');
    t.equal(written(), before, 'untrace restores the original configuration');
  },
);
