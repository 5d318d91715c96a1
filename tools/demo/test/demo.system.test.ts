/** Runs the short story with `--keep`, and on a terminal until it is interrupted. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellLine } from '@holdfast/base';
import t from 'tap';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { findLabProcesses } from '@holdfast/lab';
import { demoDirectoryAt } from '#src/paths.js';
import { isVolumeRedundant, readLedger } from '#src/volume-view.js';
import { checkReport, directory, MAIN, options, runDemo } from './run-demo.js';

void t.test('the story passes, and the --keep commands work', { timeout: 600_000 }, async (t) => {
  const run = runDemo('--json', '--keep');
  checkReport(t, run, ['1 cold start', '2 configure', '4 pulled plug', '5 cut link']);
  const instructions = run.stdout.slice(run.stdout.indexOf('The cluster is still running'));
  const commands = instructions.match(/^ {2}.*/gm) ?? [];
  const paste = (text: string, suffix = ''): string => {
    const command = commands.find((each) => each.includes(text)) ?? 'false';
    const result = spawnSync('sh', ['-c', `${command}${suffix}`], options);
    return `${result.stdout}${result.stderr}exit ${result.status ?? ''}`;
  };
  const folder = demoDirectoryAt(directory);
  t.match(paste('crm status'), /till.*Started haone[^]*exit 0$/);
  t.match(paste('/buy'), /^(\d+ \S+\n){3}exit 0$/);
  t.match(paste('/split-brain'), /exit 0$/);
  t.match(paste('volume status'), 'SPLIT BRAIN');
  t.match(readLedger(folder, 'hatwo'), 'only-on-hatwo');
  t.match(paste('volume resolve', ' --yes'), /exit 0$/);
  await eventually('the disks are in sync', () => isVolumeRedundant(folder));
  t.equal(readLedger(folder, 'hatwo'), readLedger(folder, 'haone'));
  t.notMatch(readLedger(folder, 'hatwo'), 'only-on-hatwo');
  t.equal(runDemo('--stop').stdout, 'The cluster has been stopped.\n');
});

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
