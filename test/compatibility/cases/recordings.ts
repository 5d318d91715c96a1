/** Checks the recorded names, state directories, metrics and health checks of a release. Needs no build of it. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import type { Test } from 'tap';
import { lostNames, type Names, publicNames } from '../interfaces.ts';
import { readMonitoring } from '../monitoring.ts';
import { recorded } from '../recordings.ts';
import { blockFailover } from '../release-pair.ts';
import { openRecordedState, readRestoredState, recordedStateOf } from '../stored-state.ts';

export async function testRecordings(t: Test, version: string): Promise<void> {
  const lost = (kind: string, today: Names): readonly string[] =>
    lostNames(recorded(`${kind}-${version}.json`) as Names, today);
  t.strictSame(lost('names', await publicNames(CHECKOUT)), [], 'every public name still exists');

  const pair = await openRecordedState(t, CHECKOUT, version);
  // Members exchange some of these values only after they have joined.
  for (const [kind, read] of [
    ['state', () => readRestoredState(pair, version)],
    ['monitoring', readMonitoring],
  ] as const) {
    if (kind === 'monitoring') await blockFailover(t, pair);
    const what = `the daemons report all of ${kind}-${version}.json`;
    const check = async (): Promise<unknown> => {
      const missing = lost(kind, await read(pair));
      return missing.length === 0 || missing;
    };
    await t.resolves(eventually(what, check, { intervalMs: 1000 }), what);
  }
  for (const node of pair.cluster.nodes)
    t.notMatch(node.log(), /"event":"disk"/, `${node.name} finds no damaged file`);

  const reports = readdirSync(join(recordedStateOf(version), 'hatwo')).filter((name) =>
    name.startsWith('broken-'),
  );
  const record = JSON.parse(
    pair.cluster.node('hatwo').read('var/lib/holdfast/crashes.json'),
  ) as Readonly<Record<string, unknown>>;
  t.strictSame(
    [record['crashes'], record['reports']],
    [0, reports],
    'the crash of the release is known, and does not count against this version',
  );
}
