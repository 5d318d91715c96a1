/** Checks the recorded names, state directories, metrics and health checks of a release. Needs no build of it. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import type { Test } from 'tap';
import { lostNames, type Names, publicNames } from '../interfaces.ts';
import { readMonitoring } from '../monitoring.ts';
import type { Pair } from '../pair.ts';
import { recorded } from '../recordings.ts';
import { blockFailover } from '../release-pair.ts';
import { openRecordedState, readRestoredState, recordedStateOf } from '../stored-state.ts';

/** Members exchange some of the values only after they have joined. */
async function expectRecorded(t: Test, file: string, read: () => Promise<Names>): Promise<void> {
  const what = `the daemons report all of ${file}`;
  const check = async (): Promise<unknown> => {
    const missing = lostNames(recorded(file) as Names, await read());
    return missing.length === 0 || missing;
  };
  await t.resolves(eventually(what, check, { intervalMs: 1000 }), what);
}

/** Returns the current daemons, which have opened the state directories. */
export async function testRecordedState(t: Test, version: string): Promise<Pair> {
  const pair = await openRecordedState(t, CHECKOUT, version);
  await expectRecorded(t, `state-${version}.json`, () => readRestoredState(pair, version));
  for (const node of pair.cluster.nodes)
    t.notMatch(node.log(), /"event":"disk"/, `${node.name} finds no damaged file`);

  const directory = join(recordedStateOf(version), 'hatwo');
  if (!existsSync(join(directory, 'crashes.json'))) return pair;
  const record = JSON.parse(
    pair.cluster.node('hatwo').read('var/lib/holdfast/crashes.json'),
  ) as Readonly<Record<string, unknown>>;
  t.strictSame(
    [record['crashes'], record['reports']],
    [0, readdirSync(directory).filter((name) => name.startsWith('broken-'))],
    'the crash of the release is known, and does not count against this version',
  );
  return pair;
}

export async function testRecordings(t: Test, version: string): Promise<void> {
  const names = recorded(`names-${version}.json`) as Names;
  t.strictSame(lostNames(names, await publicNames(CHECKOUT)), [], 'every public name still exists');
  const pair = await testRecordedState(t, version);
  await blockFailover(t, pair);
  await expectRecorded(t, `monitoring-${version}.json`, () => readMonitoring(pair));
}
