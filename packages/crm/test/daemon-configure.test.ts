/**
 * Tests that the daemon either runs a `crm configure` command with the same result as the standalone shell, or leaves
 * it to the shell.
 */
import { ok } from '@holdfast/base';
import { formatXml } from '@holdfast/cib';
import { newCibFaults } from '@holdfast/fencing';
import { connect } from '@holdfast/ipc';
import { type CrmConfigureResult, runCrmConfigure } from '@holdfast/crm';
import t, { type Test } from 'tap';
import { shellFor } from './support/crm.js';
import { type FakeDaemon, fakeDaemon } from './support/fake-daemon.js';

const FILES: Readonly<Record<string, string>> = {
  'good.crm':
    'primitive f1 ocf:heartbeat:Dummy\nprimitive f2 Dummy \\\n  op monitor interval=10s\n',
  'bad.crm': 'primitive f3 ocf:heartbeat:Dummy\n\nprimitive f4 ocf:heartbeat:Dummi\n',
};

type InDaemon = {
  readonly run: (...words: readonly string[]) => Promise<CrmConfigureResult | undefined>;
  readonly environment: Record<string, string>;
  readonly files: Map<string, string>;
  /** Makes the client disconnect when the daemon next requests a file. */
  readonly leave: () => void;
};

async function inDaemon(t: Test, daemon: FakeDaemon): Promise<InDaemon> {
  const client = await connect(daemon.path, 5000);
  t.teardown(() => {
    client.close();
  });
  const environment: Record<string, string> = { HOME: '/home/one' };
  const files = new Map(Object.entries(FILES));
  let isLeaving = false;
  let isGone = false;
  const run: InDaemon['run'] = (...words) =>
    runCrmConfigure(words, {
      user: 'root',
      root: '/',
      environment,
      client,
      store: {
        read: () => ({ cib: daemon.cib, version: `0.${daemon.epoch}.0` }),
        verify: ({ before, after }) => Promise.resolve(ok(newCibFaults(before, after))),
        change: ({ after }) => {
          daemon.cib = after;
          return Promise.resolve(
            ok({ version: '0.2.0', storedOn: ['haone'], durable: true, warnings: [] }),
          );
        },
      },
      readBytes: (path) => {
        isGone = isLeaving;
        const text = files.get(path);
        return Promise.resolve(
          text === undefined
            ? { ok: false, fault: 'No such file' }
            : ok(Buffer.from(text, 'latin1')),
        );
      },
      letOthersWork: () => Promise.resolve(),
      isGone: () => isGone,
      now: () => Date.UTC(2026, 10, 25),
    });
  const leave = (): void => {
    isLeaving = true;
  };
  return { run, environment, files, leave };
}

const LINES = [
  'primitive a ocf:heartbeat:Dummy op monitor interval=10s',
  'primitive a ocf:heartbeat:Dummy',
  'primitive b Dummy params fake=x meta target-role=Stoped',
  'primitive b Dummy params fake=x',
  'primitive ip ocf:heartbeat:IPaddr2',
  'group g a',
  'modgroup g add b',
  'location here g 100: nowhere',
  'colocation with inf: a ghost',
  'property stonith-enabled=false no-quorum-policy=ignor',
  'property no-quorum-policy=stop',
  'set a.monitor.interval 20s',
  'set a.monitor.color red',
  'rename a first',
  'rename ghost first',
  'load update good.crm',
  'load update bad.crm',
  'load upward good.crm',
  'get_property no-quorum-policy',
  'get_property',
  'show',
  'show ghost',
  'show xml g',
];

void t.test('the daemon and the shell produce the same output and configuration', async (t) => {
  const [one, other] = [await fakeDaemon(t), await fakeDaemon(t)];
  const daemon = await inDaemon(t, other);
  for (const line of LINES) {
    const words = ['configure', ...line.split(' ')];
    // Use a new shell for each command.
    const shell = await shellFor(one);
    for (const [path, text] of Object.entries(FILES)) shell.files.set(path, text);
    const code = await shell.runCommand(...words);
    const { out: stdout, err: stderr } = shell.said;
    t.same(await daemon.run(...words), { code, stdout, stderr }, line);
    t.equal(formatXml(other.cib), formatXml(one.cib), `${line}: the configuration`);
  }
  t.match(formatXml(one.cib), /"first"[^]*"f2"/, 'the commands changed the configuration');
});

void t.test('a command that the daemon leaves to the shell has no effect', async (t) => {
  const fake = await fakeDaemon(t);
  const { run, environment, files } = await inDaemon(t, fake);
  const before = fake.cib;
  const left = [
    'status',
    'configure',
    'configure erase --force',
    'configure edit',
    'configure delete a',
    'configure prop no-quorum-policy=stop',
    'configure property --help',
    'configure property no-quorum-policy=“stop',
    'configure load update missing.crm',
    '-w configure property no-quorum-policy=stop',
  ];
  for (const line of left) t.equal(await run(...line.split(' ')), undefined, line);
  files.set('/home/one/.config/crm/crm.conf', '[core]\nwait = yes\n');
  t.equal(
    await run('configure', 'property', 'no-quorum-policy=stop'),
    undefined,
    'wait = yes in crm.conf requires the shell',
  );
  environment['XDG_CONFIG_HOME'] = '/elsewhere';
  t.equal(fake.cib, before);
  t.match(await run('configure', 'property', 'no-quorum-policy=stop'), { code: 0 });
  t.not(fake.cib, before);
});

void t.test('nothing changes if the client disconnects before its input is read', async (t) => {
  const fake = await fakeDaemon(t);
  const { run, files, leave } = await inDaemon(t, fake);
  await run('configure', 'primitive', 'a', 'ocf:heartbeat:Dummy');
  const before = fake.cib;
  // The standard input of a disconnected client appears empty.
  files.set('-', '');
  leave();
  await run('configure', 'load', 'replace', '-');
  t.equal(fake.cib, before);
  t.match(formatXml(before), /<primitive id="a"/);
});

void t.test('a command that has consumed standard input is not passed to the shell', async (t) => {
  const fake = await fakeDaemon(t);
  const { run, files } = await inDaemon(t, fake);
  const before = fake.cib;
  files.set('-', '\u001f\u008b');
  const refused = { code: 1, stderr: /cannot read -: / };
  t.match(await run('configure', 'load', 'replace', '-'), refused);
  t.equal(fake.cib, before);
  files.set('-', `primitive long Dummy\n#${'x'.repeat(2 ** 22)}\n`);
  t.match(await run('configure', 'load', 'update', '-'), { code: 0 });
  files.set('long.crm', files.get('-') ?? '');
  t.equal(await run('configure', 'load', 'update', 'long.crm'), undefined);
});

void t.test('-F forces the change, and output to a terminal is colored', async (t) => {
  const fake = await fakeDaemon(t);
  const { run, environment } = await inDaemon(t, fake);
  const words = ['configure', 'property', 'no-quorum-policy=ignor'];
  t.match(await run(...words), { code: 1, stderr: /^ERROR:/ });
  environment['TERM'] = 'xterm';
  t.match(await run(...words), { code: 1, stderr: /^.\[31mERROR:/ });
  t.match(await run('-F', ...words), { code: 0, stderr: /WARNING:/ });
  t.match(formatXml(fake.cib), /ignor"/);
});
