/** Runs the demonstration on a terminal until it is interrupted. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellLine } from '@holdfast/base';
import t from 'tap';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { findLabProcesses } from '@holdfast/lab';
import { directory, MAIN, options } from './run-demo.js';

void t.test(
  'Ctrl-C restores the terminal and leaves no process',
  { skip: missing({ packages: ['bsdutils'] }), timeout: 300_000 },
  async (t) => {
    const command = `stty cols 80 rows 24; exec ${shellLine(process.execPath, MAIN, '--steps', '3', '--folder', directory)}`;
    const terminal = spawn('script', ['-qec', command, '/dev/null'], options);
    let screen = '';
    terminal.stdout.setEncoding('utf8').on('data', (text: string) => (screen += text));
    await eventually('haone has booted', () => screen.includes('is waiting for hatwo'), {
      timeoutMs: 240_000,
    });
    const { mark } = JSON.parse(readFileSync(join(directory, 'processes.json'), 'utf8')) as {
      readonly mark: string;
    };
    t.not(findLabProcesses(mark).length, 0);
    terminal.stdin.write('\u0003');
    t.strictSame(await once(terminal, 'close'), [130, null]);
    t.match(screen, '┌─ ');
    t.match(screen, /Step 1 of 3: cold start/);
    t.ok(screen.endsWith('\u001b[?25h\u001b[?1049l\r\ninterrupted; shutting everything down\r\n'));
    t.strictSame(findLabProcesses(mark), []);
  },
);
