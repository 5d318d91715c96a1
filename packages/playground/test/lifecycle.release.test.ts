/** Starts and ends the playground in every supported way. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellLine } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { findLabProcesses } from '@holdfast/lab';
import t, { type Test } from 'tap';
import { PLAYGROUND, Session } from './session.js';

const timeout = 300_000;
const SHOW_MARK = 'printenv HOLDFAST_LAB_OUTLET';

async function expectCleanup(t: Test, session: Session, end: () => unknown): Promise<void> {
  const mark = await session.see(/([0-9a-f]{16})\/@shell/);
  const directory = await session.see(/ in (\S+), with/);
  t.ok(findLabProcesses(mark).length >= 5);
  end();
  await eventually('the directory is removed', () => !existsSync(directory));
  t.strictSame(findLabProcesses(mark), []);
}

void t.test('a command sees a ready cluster and sets the exit code', { timeout }, async (t) => {
  const TMPDIR = join(t.testdir(), 'long '.repeat(25));
  mkdirSync(TMPDIR);
  const command = [...PLAYGROUND, '--', 'sh', '-c', 'crm status; exit 7'];
  const session = new Session(t, command, { TMPDIR, HOLDFAST_SOCKET: join(TMPDIR, 'other.sock') });
  t.equal(await session.exitCode, 7);
  t.match(session.output, 'Failover: ready');
});

void t.test('two playgrounds run at once, and a signal leaves nothing', { timeout }, async (t) => {
  const first = new Session(t, PLAYGROUND);
  await first.see(/Dashboards/);
  for (const [signal, code] of [
    ['SIGINT', 130],
    ['SIGKILL', null],
  ] as const) {
    const session = new Session(t, PLAYGROUND);
    session.child.stdin.write(`freeze hatwo; ${SHOW_MARK}; sleep 600\n`);
    await expectCleanup(t, session, () => session.child.kill(signal));
    t.equal(await session.exitCode, code);
  }
  t.equal(await first.finish('expect "Online: . haone hatwo" crm status'), '');
});

for (const shell of ['bash', 'zsh', 'fish', 'dash'])
  void t.test(
    `${shell} keeps the playground's PATH`,
    { timeout, skip: missing({ packages: ['bsdutils', 'zsh', 'fish'] }) },
    async (t) => {
      const reset = 'export PATH=/nowhere\n';
      const HOME = t.testdir({
        '.bashrc': reset,
        '.zshenv': reset,
        '.zshrc': reset,
        '.config': { fish: { 'config.fish': reset } },
      });
      const command = `exec ${shellLine('env', `SHELL=/usr/bin/${shell}`, ...PLAYGROUND)}`;
      const env = { HOME, ENV: join(HOME, '.bashrc'), SHELL: '/bin/sh', TERM: 'dumb' };
      const session = new Session(t, ['script', '-qec', command, '/dev/null'], env);
      const { child } = session;
      await session.see(/playground> /);
      child.stdin.write("sh -c 'echo $((6 * 7)) waits; exec sleep 600'\n");
      await session.see(/42 waits/);
      child.stdin.write('\u0003');
      await session.see(/42 waits[^]*playground> /);
      child.stdin.write(`help; crm status; ${SHOW_MARK}\n`);
      await session.see(/unplug NODE[^]*stand-in[^]*@shell[^]*playground> /);
      // Killing `script` closes the terminal.
      await expectCleanup(t, session, () =>
        shell === 'bash' ? child.kill('SIGKILL') : child.stdin.write('exit\n'),
      );
    },
  );

void t.test('a real resource is stopped on exit', { timeout }, async (t) => {
  const directory = t.testdir({ 'design.crm': 'primitive web ocf:local:marker\n' });
  const [agent, marker] = [join(directory, 'marker'), join(directory, 'started')];
  const script = `#!/bin/sh
state=$HA_RSCTMP/marker
case $1 in
  start) touch "$state" '${marker}' ;;
  stop) rm -f "$state" '${marker}' ;;
  monitor) [ -e "$state" ] || exit 7 ;;
  meta-data) echo '<resource-agent name="marker"><parameters/><actions/></resource-agent>' ;;
esac
`;
  writeFileSync(agent, script, { mode: 0o755 });
  const options = ['--agent', agent, '--cib', join(directory, 'design.crm')];
  const session = new Session(t, [...PLAYGROUND, ...options]);
  t.equal(await session.finish(`expect started ls '${directory}'`), '');
  t.notOk(existsSync(marker));
});
