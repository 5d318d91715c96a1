/** Runs the demonstration with real processes, in a directory that is removed after the test file. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import t, { type Test } from 'tap';
import type { PromiseRow } from '@holdfast/demo';
import { PROJECT_DIRECTORY } from '#src/paths.js';

export const MAIN = fileURLToPath(new URL('../dist/main.js', import.meta.url));

const parent = mkdtempSync(join(PROJECT_DIRECTORY, '.demo-test-'));
export const directory = join(parent, 'my run');
export const options = {
  cwd: PROJECT_DIRECTORY,
  encoding: 'utf8',
  env: { ...process.env, INIT_CWD: PROJECT_DIRECTORY, TERM: 'xterm' },
} as const;
t.teardown(() => {
  runDemo('--stop');
  rmSync(parent, { recursive: true, force: true });
});

export function runDemo(...args: string[]): SpawnSyncReturns<string> {
  return spawnSync(process.execPath, [MAIN, '--folder', directory, ...args], options);
}

export function checkReport(
  t: Test,
  run: SpawnSyncReturns<string>,
  names: readonly string[],
): void {
  const last = run.stdout.trimEnd().split('\n').at(-1) ?? '';
  const report = JSON.parse(last.startsWith('{') ? last : '{"steps":[],"held":false}') as {
    readonly steps: readonly PromiseRow[];
    readonly held: boolean;
  };
  for (const row of report.steps) t.ok(row.held, `${row.name}: ${row.promise}: ${row.measured}`);
  t.strictSame([...new Set(report.steps.map(({ name }) => name))], [...names, 'all steps']);
  t.equal(run.status, 0, 'the exit code is 0', { stderr: run.stderr.slice(-500) });
  t.notMatch(run.stdout, '\u001b', 'the output in a pipe is plain text');
  if (!report.held) t.comment(run.stdout);
}
