/** Tests Tab completion in bash and zsh, using the packaged completion scripts. */
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { crmCompletionScripts } from '#src/reference/completion-scripts.js';
import { CRM_MAIN } from '../support/crm.js';
import { fakeDaemon } from '../support/fake-daemon.js';
import { openTerminal } from '../support/terminal.js';

const skip = missing({ packages: ['tmux', 'zsh'] });

/** Each row has the input, and the line expected after pressing Tab and then `x`. */
const ROWS = [
  ['crm resource unman', 'crm resource unmanage x'],
  ['crm node standby hat', 'crm node standby hatwo x'],
  ['crm ra info ocf:lin', 'crm ra info ocf:linbit:x'],
  ['crm configure property no-quorum-policy=fr', 'property no-quorum-policy=freeze x'],
] as const;

void t.test('a space is appended to a complete word, but not to a prefix', { skip }, async (t) => {
  const daemon = await fakeDaemon(t);
  const home = t.testdir();
  for (const { path, text } of crmCompletionScripts()) {
    mkdirSync(join(home, dirname(path)), { recursive: true });
    writeFileSync(join(home, path), text);
  }
  const crm = join(home, 'crm');
  writeFileSync(crm, `#!/bin/sh\nexec '${process.execPath}' '${CRM_MAIN}' "$@"\n`);
  chmodSync(crm, 0o755);
  const bashrc = join(home, 'bashrc');
  // tmux sets its own PATH.
  const path = `PATH='${home}':$PATH`;
  writeFileSync(bashrc, `${path}; PS1='% '; . '${home}/bash-completion/completions/crm'\n`);
  const zshrc = `${path}; PS1='%% '; fpath=('${home}/zsh/vendor-completions' $fpath); autoload -U compinit; compinit -u -D\n`;
  writeFileSync(join(home, '.zshrc'), zshrc);
  const environment = { ZDOTDIR: home };
  for (const program of [['bash', '--rcfile', bashrc], ['zsh']] as const) {
    const terminal = openTerminal(t, daemon, { home, program, environment });
    await terminal.waitForText(/^%/m);
    for (const [typed, shown] of ROWS) {
      terminal.press(typed, 'Tab', 'x');
      // Trailing spaces are invisible, so the x marks where the next word begins.
      t.match(await terminal.waitForText(/x *$/m), shown, program[0]);
      terminal.press('C-u');
      await terminal.waitForText(/^% *$/m);
    }
  }
});
