/** Runs the short story with `--keep`, and then the commands that it prints. */
import { spawnSync } from 'node:child_process';
import t from 'tap';
import { eventually } from '@holdfast/base/test/eventually.js';
import { demoDirectoryAt } from '#src/paths.js';
import { isVolumeRedundant, readLedger } from '#src/volume-view.js';
import { checkReport, directory, options, runDemo } from './run-demo.js';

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
