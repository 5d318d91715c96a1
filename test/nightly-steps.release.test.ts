/** A step that is in no shard would never run in CI. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import t from 'tap';

const NIGHTLY = join(import.meta.dirname, '../../tools/test-runner/nightly.mjs');

const list = (...args: readonly string[]) =>
  spawnSync(process.execPath, [NIGHTLY, '--list', ...args], { encoding: 'utf8' });
const stepsOf = (...args: readonly string[]) =>
  list(...args)
    .stdout.trimEnd()
    .split('\n');

void t.test('each step is in exactly one shard', (t) => {
  const shards = [1, 2, 3].map((shard) => stepsOf('--shard', `${shard}/3`));
  t.ok(shards.every((steps) => steps.length > 1));
  t.same(shards.flat().sort(), stepsOf().sort());
  t.end();
});

void t.test('an invalid shard is refused', (t) => {
  for (const shard of ['0/3', '4/3', '2', '1/0', 'a/b'])
    t.match(list('--shard', shard), { status: 2, stderr: `found "${shard}"` }, shard);
  t.end();
});
