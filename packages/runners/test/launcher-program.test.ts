/** Tests the launcher program, `libexec/agent-launcher.py`. */
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseProcessStat } from '@holdfast/base';
import type { Note } from '@holdfast/base';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { AgentLauncher, type LaunchedAgent } from '#src/process/launcher.js';
import type { LaunchedAgentEnd } from '#src/process/launcher-protocol.js';
import { groupOf } from './support.ts';

const MARK = '00000000-0000-0000-0000-000000000000-op-1';
const NOBODY = { uid: 65534, gid: 65534 };

type Launched = { readonly pid: number | undefined; readonly end: LaunchedAgentEnd | undefined };

async function launch(
  launcher: AgentLauncher,
  path: string,
  args: readonly string[],
  more: Partial<LaunchedAgent> = {},
): Promise<Launched> {
  let run = 0;
  const end = new Promise<LaunchedAgentEnd | undefined>((resolve) => {
    const agent = { path, args, env: { word: 'a=b\n\u00e4' }, directory: '/usr', user: undefined };
    run = launcher.start({ ...agent, ...more }, resolve);
  });
  const pid = await launcher.processOf(run);
  return { pid, end: await end };
}

void t.test('the launcher program', { skip: missing({ packages: ['python3'] }) }, async (t) => {
  const notes: Note[] = [];
  const launcher = new AgentLauncher(MARK, (note) => notes.push(note));
  t.teardown(() => {
    launcher.close();
  });
  const shell = (script: string, more?: Partial<LaunchedAgent>): Promise<Launched> =>
    launch(launcher, '/bin/sh', ['-c', script, 'name', 'first', ''], more);

  await t.test(
    'the environment, arguments, directory, stdin and both outputs are set up',
    async (t) => {
      const script =
        'pwd; echo "$word" "$#" "$1" "$(env | grep -c ^HOLDFAST)"; cat; echo bad >&2; exit 7';
      const { end } = await shell(script);
      const how = { kind: 'exited', code: 7 };
      const stdout = '/usr\na=b\n\u00e4 2 first 0\n';
      t.same(end, { how, stdout, stderr: 'bad\n', isTruncated: false });
      const elsewhere = await shell('pwd', { directory: '/not/there' });
      t.equal(elsewhere.end?.stdout, '/\n', 'a missing directory falls back to /');
    },
  );

  await t.test("the common environment is merged with each agent's own", async (t) => {
    const commonEnv = { word: 'common', other: 'also' };
    for (const word of ['one', 'two']) {
      const env = { word, '': 'nameless' };
      const { end } = await shell('echo "$word $other"', { commonEnv, env });
      t.equal(end?.stdout, `${word} also\n`);
    }
    const { end } = await shell('echo "$word $other"', {
      commonEnv: {},
      env: { word: 'three' },
    });
    t.equal(end?.stdout, 'three \n');
  });

  await t.test(
    'the agent leads a process group and has the standard descriptors and signals',
    async (t) => {
      const script = 'cat /proc/$$/stat; ls -m /proc/$$/fd; grep SigIgn /proc/$$/status';
      const { pid, end } = await shell(`sleep 0.1; ${script}`);
      const [stat = '', files, ignored = ''] = (end?.stdout ?? '').split('\n');
      const group = parseProcessStat(stat)?.group;
      t.equal(group, pid);
      // Count the descriptors here, because a pipeline in the script would add its own to the shell's.
      t.same(files?.match(/\b\d\b/g), ['0', '1', '2']);
      // The higher signals are reserved by the C library.
      t.match(ignored, /^SigIgn:\t0{7}[01][08]0{7}$/);
    },
  );

  await t.test('a failure to start is reported with its errno', async (t) => {
    const missing = await launch(launcher, '/not/there', []);
    t.same(missing.end?.how, { kind: 'not-started', errno: 'ENOENT' });
    const forbidden = await launch(launcher, '/etc/passwd', []);
    t.same(forbidden.end?.how, { kind: 'not-started', errno: 'EACCES' });
  });

  await t.test('a script without a "#!" line is run by the shell', async (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'holdfast-launcher-'));
    t.teardown(() => {
      rmSync(directory, { recursive: true });
    });
    const path = join(directory, 'script');
    writeFileSync(path, 'echo "$0 $*"; exit 3\n');
    for (const each of [directory, path]) chmodSync(each, 0o755);
    const users = process.getuid?.() === 0 ? [undefined, NOBODY] : [undefined];
    for (const user of users) {
      const { end } = await launch(launcher, path, ['one', 'two'], { user });
      t.match(end, { how: { kind: 'exited', code: 3 }, stdout: `${path} one two\n` });
    }
  });

  await t.test('termination by a signal is reported', async (t) => {
    const { end } = await shell('kill -TERM $$; sleep 9');
    t.same(end?.how, { kind: 'signalled', signal: 'SIGTERM' });
  });

  await t.test('the launcher does not wait for a process that inherits the outputs', async (t) => {
    const { end } = await shell('sleep 3600 & echo $!');
    t.match(end, { how: { kind: 'exited', code: 0 } });
    const pid = Number(end?.stdout);
    t.type(groupOf(pid), 'number', 'the process keeps running');
    process.kill(pid, 'SIGKILL');
  });

  await t.test('long output is truncated, keeping the beginning', async (t) => {
    const { end } = await shell('head -c 11000000 /dev/zero; echo end >&2');
    t.equal(end?.stdout.length, 10 * 1024 * 1024);
    t.match(end, { isTruncated: true, stderr: 'end\n' });
  });

  await t.test('invalid bytes in the output are replaced', async (t) => {
    const { end } = await shell("printf '<name>\\344'");
    t.equal(end?.stdout, '<name>\ufffd');
  });

  await t.test('an agent can run as another user', { skip: missing({ root: true }) }, async (t) => {
    const { end } = await shell('id -u; id -g; id -G; ps -o ruid=,suid= -p $$', {
      user: NOBODY,
    });
    const text = '65534\n65534\n65534\n65534 65534\n';
    t.equal(end?.stdout.replaceAll(/ +/g, ' '), text);
    const missing = await launch(launcher, '/not/there', [], { user: NOBODY });
    t.same(missing.end?.how, { kind: 'not-started', errno: 'ENOENT' });
  });
  t.same(notes, []);
});

/** Runs the launcher as on an overloaded host: it collects exits late, and a second passes at each look at the clock. */
const DELAYED_PYTHON = `#!/usr/bin/python3 -IS
import itertools, os, runpy, sys, time
time.monotonic = itertools.count().__next__
waitpid = os.waitpid
os.waitpid = lambda *args: time.sleep(0.15) or waitpid(*args)
runpy.run_path(next(arg for arg in sys.argv if arg.endswith('agent-launcher.py')))
`;

void t.test(
  'a delayed launcher reads the output of an agent whose exit it sees first',
  { skip: missing({ packages: ['python3'] }) },
  async (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'holdfast-launcher-'));
    const python = join(directory, 'python');
    writeFileSync(python, DELAYED_PYTHON, { mode: 0o755 });
    const launcher = new AgentLauncher(MARK, () => t.fail('nothing is logged'), python);
    t.teardown(() => {
      launcher.close();
      rmSync(directory, { recursive: true });
    });
    // The second agent writes and exits while the launcher collects the first.
    const [, second] = await Promise.all([
      launch(launcher, '/bin/true', []),
      launch(launcher, '/bin/sh', ['-c', 'sleep 0.1; echo reason >&2']),
    ]);
    t.equal(second.end?.stderr, 'reason\n');
  },
);

void t.test('a launcher that does not work is disabled with a warning', async (t) => {
  const notes: Note[] = [];
  const launcher = new AgentLauncher(MARK, (note) => notes.push(note), '/bin/false');
  t.ok(launcher.isUsable);
  const { end } = await launch(launcher, '/bin/true', []);
  t.equal(end, undefined, 'the caller has to retry the run');
  t.notOk(launcher.isUsable);
  t.match(notes, [{ event: 'agent-launcher' }]);
  launcher.close();
});

void t.test('without Python, the launcher is not used', (t) => {
  const launcher = new AgentLauncher(MARK, () => t.fail('nothing is logged'), '/not/there');
  t.notOk(launcher.isUsable);
  t.end();
});
