/**
 * Runs the full demo, as `npm start -- --json` does, and then its first steps again, with real processes and a real
 * power cut.
 *
 * All safety invariants must hold. The two timing targets are reported but not asserted, because a busy machine
 * misses them. Check them with `npm start` on an idle machine.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import t from 'tap';

const MAIN = fileURLToPath(new URL('../dist/main.js', import.meta.url));
const PROJECT = fileURLToPath(new URL('../../../', import.meta.url));

type Step = {
  readonly name: string;
  readonly promise: string;
  readonly measured: string;
  readonly held: boolean;
};

/** Returns true if the check is a timing target. All other checks are safety invariants. */
function isTimed(promise: string): boolean {
  return /(?:at most|within) [\d.]+ s/.test(promise);
}

void t.test(
  'all safety invariants hold, and an immediate second run also works',
  { timeout: 400_000 },
  (t) => {
    const directory = mkdtempSync(join(PROJECT, '.demo-test-'));
    for (const [round, steps] of Object.entries({ first: 10, second: 4 })) {
      const args = [MAIN, '--json', '--steps', String(steps), '--folder', join(directory, 'run')];
      const done = spawnSync(process.execPath, args, {
        cwd: PROJECT,
        encoding: 'utf8',
      });
      const last = done.stdout.trimEnd().split('\n').at(-1) ?? '';
      const result = JSON.parse(last === '' ? '{"steps":[],"held":false}' : last) as {
        readonly steps: readonly Step[];
        readonly held: boolean;
      };
      const late = result.steps.filter(({ promise, held }) => isTimed(promise) && !held);
      for (const { name, promise, measured, held } of result.steps) {
        const said = `${round}: ${name}: ${promise}: ${measured}`;
        if (isTimed(promise)) t.comment(said);
        else t.ok(held, said);
      }
      t.equal(
        new Set(result.steps.map(({ name }) => name)).size,
        steps + 1,
        `${round}: every step and the overall result are reported`,
      );
      t.equal(done.status, late.length > 0 ? 1 : 0, `${round}: ${done.stderr.slice(-500)}`);
      if (!result.held) t.comment(done.stdout);
    }
    rmSync(directory, { recursive: true, force: true });
    t.end();
  },
);
