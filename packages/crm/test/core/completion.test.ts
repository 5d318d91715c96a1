import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { emptyCib, formatXml } from '@holdfast/cib';
import t from 'tap';
import { completeShellLine } from '#src/core/completion/line.js';
import { crm, shellFor } from '../support/crm.js';
import { fakeDaemon, withNodes } from '../support/fake-daemon.js';

void t.test('completions depend on the position in the line', async (t) => {
  const daemon = await fakeDaemon(t);
  await crm(daemon, ['configure'], 'primitive web Dummy\nprimitive db Dummy\ngroup all web db\n');
  const shell = await shellFor(daemon);
  t.teardown(() => shell.place.shell.client?.close());
  for (const [line, expected] of [
    ['clu', 'cluster'],
    ['resource st', 'start status stop'],
    ['resource stop ', 'all db web'],
    ['resource move web ha', 'haone hatwo'],
    ['resource maintenance web ', 'off on'],
    ['resource param web s', 'set show'],
    ['resource param web set fa', 'fake'],
    ['resource meta web set target', 'target-role'],
    ['node standby haone ', 'forever haone hatwo reboot'],
    ['fence drill hatwo --', '--device --really'],
    ['simulate --format s', 'scores summary'],
    ['help resource unm', 'unmanage'],
    ['cd no', 'node'],
    ['ra info ocf:hea', 'ocf:heartbeat:'],
    ['ra info ocf:linbit:', 'ocf:linbit:drbd'],
    ['configure property no-quorum-policy=f', 'no-quorum-policy=fence no-quorum-policy=freeze'],
    ['configure primitive x Dummy params fa', 'fake='],
    ['configure primitive x Dummy params fake=1 fa', ''],
    ['configure primitive x Dummy op mon', 'monitor'],
    ['configure primitive x Dummy op monitor inter', 'interval-origin= interval='],
    ['configure group g we', 'web'],
    ['configure location l web 100: hat', 'hatwo'],
    ['configure primitive x Dummy params a="half ', ''],
  ] as const) {
    const { candidates } = await completeShellLine(shell.place, line);
    t.equal(candidates.map(({ word }) => word).join(' '), expected, line);
  }
});

void t.test(
  '--complete prints candidates for bash and zsh, and no error without a daemon',
  async (t) => {
    const daemon = await fakeDaemon(t);
    const found = await crm(daemon, ['--complete', '-F -D plain node standby hat']);
    t.same(found, { code: 0, out: 'hatwo\t\n', err: '' });
    const options = await crm(daemon, ['--complete', '--fo']);
    t.equal(options.out, '--force\tdo not ask for confirmation\n');
    const absent = await crm({ ...daemon, path: '/nowhere/there' }, [
      '--complete',
      'node standby ',
    ]);
    t.same({ ...absent, out: '' }, { code: 0, out: '', err: '' });
  },
);

void t.test('completions come from the selected cluster or shadow copy', async (t) => {
  const daemon = await fakeDaemon(t);
  const other = await fakeDaemon(t, withNodes(emptyCib(), 'elsewhere'));
  const directory = t.testdir();
  const copy = (file: string, ...nodes: readonly string[]): void => {
    writeFileSync(join(directory, file), formatXml(withNodes(emptyCib(), ...nodes)));
  };
  copy('shadow.trial', 'tried');
  copy('cib.xml', 'filed');
  for (const [environment, before, out] of [
    [{ CIB_shadow: 'trial' }, '', 'tried'],
    [{ CIB_file: join(directory, 'cib.xml') }, '', 'filed'],
    [{}, '-c trial', 'tried'],
    [{}, '--cib=trial', 'tried'],
    [{}, `--socket ${other.path}`, 'elsewhere'],
    [{}, '-c nothing', ''],
  ] as const) {
    const line = `${before} node ready `;
    const variables = { CIB_shadow_dir: directory, ...environment };
    Object.assign(process.env, variables);
    // On a busy host, a child process would reach the completion timeout and print nothing.
    const found = await crm(daemon, ['--complete', line]);
    for (const name of Object.keys(variables)) Reflect.deleteProperty(process.env, name);
    t.equal(found.out.trim(), out, `${JSON.stringify(environment)} ${before}`);
  }
});
