import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import { findCrmObject } from '@holdfast/crm-language';
import t, { type Test } from 'tap';
import { crm } from '../support/crm.js';
import { fakeDaemon } from '../support/fake-daemon.js';
import { openTerminal } from '../support/terminal.js';

const skip = missing({ packages: ['tmux'] });
const PROMPT = 'crm(live/haone)';

function home(t: Test): string {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-home-'));
  t.teardown(() => {
    rmSync(directory, { recursive: true, force: true });
  });
  return directory;
}

void t.test('Tab completes commands, IDs, agents and parameters', { skip }, async (t) => {
  const daemon = await fakeDaemon(t);
  await crm(daemon, ['configure'], 'primitive web Dummy\nprimitive worker Dummy\n');
  const terminal = openTerminal(t, daemon, { home: home(t), columns: 60 });
  await terminal.waitForText(`${PROMPT}#`);
  // Wait before pressing Tab. Otherwise the input would look like a paste, in which a Tab counts as a space.
  for (const [typed, shown] of [
    ['resou', 'resource'],
    ['sto', 'resource stop'],
    ['we', 'resource stop web'],
  ] as const) {
    terminal.press(typed);
    await terminal.waitForText(typed);
    terminal.press('Tab');
    await terminal.waitForText(`${PROMPT}# ${shown}`);
  }
  terminal.press('C-c');
  await terminal.waitForText('^C');
  t.equal(daemon.epoch, 2, 'Ctrl-C discards the input');
  terminal.press('configure primitive ip ocf:heartbeat:IPa');
  await terminal.waitForText('IPa');
  terminal.press('Tab');
  await terminal.waitForText('IPaddr2');
  terminal.press('params ');
  await terminal.waitForText('params');
  terminal.press('Tab');
  terminal.press('Tab');
  const listed = await terminal.waitForText('ip=');
  t.match(listed, /^ip= +\(required\) about ip$/m, 'parameters are listed with their descriptions');
  t.match(listed, /^nic= +about nic$/m);
  terminal.press('ip=192.0.2.9 meta is-managed=');
  await terminal.waitForText('is-managed=');
  terminal.press('Tab');
  terminal.press('Tab');
  await terminal.waitForText(/is-managed=false +is-managed=true/);
});

void t.test('continued lines in a pasted block form one command', { skip }, async (t) => {
  const daemon = await fakeDaemon(t);
  const terminal = openTerminal(t, daemon, { home: home(t), words: ['configure'] });
  await terminal.waitForText(`${PROMPT}configure#`);
  terminal.paste(
    'primitive ip IPaddr2 \\\n\tparams ip=192.0.2.9 \\\n\tmeta is-managed=false\nprimitive d Dummy\ncommit\n',
  );
  terminal.press('quit', 'Enter');
  await terminal.waitForText('ended with');
  t.match(JSON.stringify(findCrmObject(daemon.cib, 'ip')), /192\.0\.2\.9.*is-managed/);
  t.ok(findCrmObject(daemon.cib, 'd'));
});

void t.test('changes are committed only on explicit request', { skip }, async (t) => {
  const daemon = await fakeDaemon(t);
  const terminal = openTerminal(t, daemon, { home: home(t), words: ['configure'] });
  await terminal.waitForText(`${PROMPT}configure#`);
  terminal.press('primitive a Dummy', 'Enter');
  await terminal.waitForText(/Dummy\s+\S+configure#/);
  terminal.press('half a line', 'C-c');
  await terminal.waitForText('half a line^C');
  terminal.press('C-d');
  await terminal.waitForText('Commit the changes?');
  terminal.press('c', 'Enter');
  await terminal.waitForText(/ancel: c\s+\S+configure#/);
  t.notOk(findCrmObject(daemon.cib, 'a'), 'neither Ctrl-C nor Ctrl-D commits');
  terminal.press('show a', 'Enter');
  await terminal.waitForText('primitive a ');
  terminal.press('quit', 'Enter');
  await terminal.waitForText(/(Commit the changes[^]*){2}/);
  terminal.press('no', 'Enter');
  await terminal.waitForText('ended with');
  t.notOk(findCrmObject(daemon.cib, 'a'));
});

void t.test('the history persists between sessions, without secrets', { skip }, async (t) => {
  const daemon = await fakeDaemon(t);
  const directory = home(t);
  const first = openTerminal(t, daemon, { home: directory });
  await first.waitForText(`${PROMPT}#`);
  first.press('help \\', 'Enter', 'quorum', 'Enter');
  await first.waitForText('Commands:');
  first.press('resource param f set passwd hidden', 'Enter', 'quit', 'Enter');
  await first.waitForText('ended with');
  const path = join(directory, 'crm/history');
  t.equal(readFileSync(path, 'utf8'), 'help  quorum\nquit\n');
  t.equal(statSync(path).mode & 0o777, 0o600);
  const second = openTerminal(t, daemon, { home: directory });
  await second.waitForText(`${PROMPT}#`);
  second.press('Up', 'Up');
  await second.waitForText(`${PROMPT}# help  quorum`);
});

void t.test('colors are used only on terminals', { skip }, async (t) => {
  const daemon = await fakeDaemon(t);
  for (const [words, environment, isColored] of [
    [['-D', 'color'], {}, true],
    [['-D', 'plain'], {}, false],
    [[], { NO_COLOR: '1' }, false],
  ] as const) {
    const terminal = openTerminal(t, daemon, { home: home(t), words, environment });
    await terminal.waitForText(`${PROMPT}#`);
    terminal.press('nothing', 'Enter');
    await terminal.waitForText('no command');
    const what = JSON.stringify([words, environment]);
    t.equal(terminal.screen(true).includes('\x1b[31mERROR:'), isColored, what);
  }
  const piped = await crm(daemon, ['-D', 'color', 'nothing']);
  t.match(piped.err, /^ERROR: no command/);
});

void t.test('status is wrapped on a 60-column terminal, but not in a pipe', { skip }, async (t) => {
  const daemon = await fakeDaemon(t);
  const warning = 'no fence device is in use: both nodes may start the same resources at once';
  daemon.status = { ...daemon.status, warnings: [warning] };
  const terminal = openTerminal(t, daemon, { home: home(t), words: ['status'], columns: 60 });
  const shown = await terminal.waitForText('ended with 0');
  t.match(shown, '\n  * no fence device is in use: both nodes may start the same\n    resources');
  t.equal(
    shown.split('\n').find((line) => line.length > 60),
    undefined,
  );
  t.match((await crm(daemon, ['status'])).out, `  * ${warning}\n`);
});

void t.test('live status responds to cluster changes, keys and resizing', { skip }, async (t) => {
  const daemon = await fakeDaemon(t);
  await crm(daemon, ['configure'], 'primitive old Dummy meta target-role=Stopped\n');
  const terminal = openTerminal(t, daemon, { home: home(t), columns: 60 });
  await terminal.waitForText(`${PROMPT}#`);
  terminal.press('status live -i 1', 'Enter');
  await terminal.waitForText('No active resources');
  terminal.press('r');
  await terminal.waitForText('Stopped (disabled)');
  daemon.status = { ...daemon.status, warnings: [`somebody ${'really '.repeat(7)}has to look`] };
  await terminal.waitForText(/\n +really has to look/);
  terminal.resize(100);
  await terminal.waitForText(/somebody (really ){7}has to look/);
  terminal.press('q');
  const after = await terminal.waitForText(/live -i 1 *\n\S+#\s*$/);
  t.notMatch(after, 'Node List', 'the previous screen is restored');
  terminal.press('quit', 'Enter');
  await terminal.waitForText('ended with 0');
});
