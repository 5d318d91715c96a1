/**
 * Runs the demonstration with real processes: in full as `npm start -- --json` does, again with `--keep`, and on a
 * terminal until it is interrupted.
 *
 * All safety invariants must hold. The timing targets are reported but not asserted, because a busy machine misses
 * them. Check them with `npm start` on an idle machine.
 */
import { spawn, spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import t, { type Test } from 'tap';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import type { PromiseRow } from '@holdfast/demo';
import { findLabProcesses } from '@holdfast/lab';
import { quoteForShell } from '@holdfast/remote';
import { demoDirectoryAt, PROJECT_DIRECTORY } from '#src/paths.js';
import { isTimeLimit } from '#src/report.js';
import { isVolumeRedundant, readLedger } from '#src/volume-view.js';

const MAIN = fileURLToPath(new URL('../dist/main.js', import.meta.url));

/** The names that release 0.2.0 reports. */
const RELEASED_STEPS = [
  ...['1 cold start', '2 configure', '3 graceful', '4 pulled plug', '5 cut link', '6 frozen node'],
  ...['7 broken fencing', '8 dead BMC', '9 dead PDU', '10 one login'],
];

const parent = mkdtempSync(join(PROJECT_DIRECTORY, '.demo-test-'));
const directory = join(parent, 'my run');
const options = {
  cwd: PROJECT_DIRECTORY,
  encoding: 'utf8',
  env: { ...process.env, INIT_CWD: PROJECT_DIRECTORY, TERM: 'xterm' },
} as const;
t.teardown(() => {
  runDemo('--stop');
  rmSync(parent, { recursive: true, force: true });
});

function runDemo(...args: string[]): SpawnSyncReturns<string> {
  return spawnSync(process.execPath, [MAIN, '--folder', directory, ...args], options);
}

function checkReport(t: Test, run: SpawnSyncReturns<string>, names: readonly string[]): void {
  const last = run.stdout.trimEnd().split('\n').at(-1) ?? '';
  const report = JSON.parse(last.startsWith('{') ? last : '{"steps":[],"held":false}') as {
    readonly steps: readonly PromiseRow[];
    readonly held: boolean;
  };
  for (const row of report.steps) {
    const description = `${row.name}: ${row.promise}: ${row.measured}`;
    if (isTimeLimit(row)) t.comment(description);
    else t.ok(row.held, description);
  }
  t.strictSame([...new Set(report.steps.map(({ name }) => name))], [...names, 'all steps']);
  t.equal(run.status, report.held ? 0 : 1, run.stderr.slice(-500));
  t.notMatch(run.stdout, '\u001b', 'the output in a pipe is plain text');
  if (!report.held) t.comment(run.stdout);
}

void t.test('all safety invariants hold', { timeout: 600_000 }, (t) => {
  checkReport(t, runDemo('--json'), [...RELEASED_STEPS, '11 outdated copy', '12 power evidence']);
  for (const file of ['demo.log', 'timeline.html'])
    t.match(readFileSync(join(directory, file), 'utf8'), 'every receipt is on both disks, once');
  t.end();
});

void t.test('the commands that --keep prints work when pasted', { timeout: 300_000 }, async (t) => {
  const run = runDemo('--json', '--keep', '--steps', '2');
  checkReport(t, run, RELEASED_STEPS.slice(0, 2));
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
  { skip: missing({ packages: ['bsdutils'] }), timeout: 120_000 },
  async (t) => {
    const command = `stty cols 80 rows 24; exec ${quoteForShell([process.execPath, MAIN, '--folder', directory])}`;
    const terminal = spawn('script', ['-qec', command, '/dev/null'], options);
    let screen = '';
    terminal.stdout.setEncoding('utf8').on('data', (text: string) => (screen += text));
    await eventually('haone has booted', () => screen.includes('is waiting for hatwo'));
    const { mark } = JSON.parse(readFileSync(join(directory, 'processes.json'), 'utf8')) as {
      readonly mark: string;
    };
    t.not(findLabProcesses(mark).length, 0);
    terminal.stdin.write('\u0003');
    t.strictSame(await once(terminal, 'close'), [130, null]);
    t.match(screen, '┌─ ');
    t.ok(screen.endsWith('\u001b[?25h\u001b[?1049l\r\ninterrupted; shutting everything down\r\n'));
    t.strictSame(findLabProcesses(mark), []);
  },
);
