import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { HistorySearch } from '#src/core/terminal/history-search.js';
import { fakeDaemon } from '../support/fake-daemon.js';
import { openTerminal } from '../support/terminal.js';

const COMMANDS = ['resource stop web', 'status', 'resource start web', 'node standby haone'];
const R = { ctrl: true, name: 'r' };
const key = (sequence: string): { readonly name: string; readonly sequence: string } => ({
  name: sequence,
  sequence,
});

void t.test('Ctrl-R finds the newest matching command, then older ones', (t) => {
  const search = new HistorySearch(COMMANDS);
  t.equal(search.press(key('x'), ''), undefined, 'no search is active yet');
  t.same(search.press(R, 'half a line'), {
    prompt: '(not found: half a line) ',
    text: 'half a line',
  });
  t.same(search.press({ ctrl: true, name: 'g' }, ''), { prompt: undefined, text: 'half a line' });
  t.same(search.press(R, ''), { prompt: '(search: ) ', text: '' });
  t.equal(search.press(key('s'), '')?.text, 'resource stop web');
  t.equal(search.press(key('t'), '')?.text, 'resource stop web');
  t.equal(search.press(key('a'), '')?.text, 'status');
  t.equal(search.press(R, '')?.text, 'resource start web');
  t.same(search.press(R, ''), { prompt: '(search: sta) ', text: 'node standby haone' });
  t.match(search.press(R, ''), { text: 'node standby haone', prompt: '(not found: sta) ' });
  t.equal(search.press({ name: 'backspace' }, '')?.text, 'resource stop web');
  t.same(search.press({ name: 'return', sequence: '\r' }, ''), {
    prompt: undefined,
    text: undefined,
  });
  t.equal(search.press(key('s'), ''), undefined, 'the search has ended');
  t.end();
});

const skip = missing({ packages: ['tmux'] });
void t.test('Enter runs the command that was found', { skip }, async (t) => {
  const home = t.testdir();
  mkdirSync(join(home, 'crm'));
  writeFileSync(join(home, 'crm/history'), 'help quorum\nls\nhelp node\n');
  const terminal = openTerminal(t, await fakeDaemon(t), { home });
  await terminal.waitForText('crm(live/haone)#');
  terminal.press('half', 'C-r');
  await terminal.waitForText('(not found: half) half');
  terminal.press('C-g');
  await terminal.waitForText('crm(live/haone)# half');
  terminal.press('C-u', 'C-r', 'elp');
  await terminal.waitForText('(search: elp) help node');
  terminal.press('C-r');
  await terminal.waitForText('(search: elp) help quorum');
  terminal.press('Enter');
  await terminal.waitForText(/quorum: Manages votes[^]*crm\(live\/haone\)# $/m);
});
