/** Starts the current daemon on state directories that a released daemon has just written. */
import { cpSync, existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import type { Test } from 'tap';
import { fenceSecond, NODES, readPersistentState, startNode } from '../pair.ts';
import { clearVolatileFiles, crm, startRelease, untilIdle } from '../release-pair.ts';
import { temporaryRoot } from '../setups/host-files.ts';
import { callerOf } from '../setups/internals.ts';
import { recordedStateOf } from '../stored-state.ts';

export async function testStateDirectories(t: Test, old: string): Promise<void> {
  const pair = await startRelease(t, old);
  await crm(t, pair, old, 'fence drill hatwo');
  await fenceSecond(pair);
  const before = await readPersistentState(pair);
  t.match(before, { configuration: /id="web"/, fences: [{ target: 'hatwo', state: 'done' }] });
  t.equal(await pair.cluster.node('haone').stop('SIGTERM'), 0);
  rmSync(join(pair.folder, 'plug-2.off'));
  for (const name of NODES) clearVolatileFiles(pair, name);
  for (const name of NODES) startNode({ ...pair, checkout: CHECKOUT }, name);
  await untilIdle(pair);
  t.match(await readPersistentState(pair), before);
}

/** A copy of `resume.json` is void, so a recording cannot show that the file survives an upgrade. */
export async function testResumeRecord(t: Test, old: string): Promise<void> {
  const pair = await startRelease(t, old);
  const node = pair.cluster.node('haone');
  await crm(t, pair, old, 'configure property resume-policy=safe');
  await untilIdle(pair);
  await fenceSecond(pair);
  await eventually('haone records that it ran last', () =>
    node.read('var/lib/holdfast/resume.json').includes('"isLast":true'),
  );
  await node.stop('SIGKILL');
  clearVolatileFiles(pair, 'haone');
  startNode({ ...pair, checkout: CHECKOUT }, 'haone');
  await eventually(
    'haone resumes alone',
    () => existsSync(join(node.root, 'db.running')) || node.log(),
  );
}

/** Only larger clusters write `stopped-nodes.json`, and a copy of it is void too. */
export async function testStoppedNodes(t: Test, old: string, version: string): Promise<void> {
  const directory = temporaryRoot(t);
  cpSync(join(recordedStateOf(version), 'haone'), directory, { recursive: true });
  const module = 'daemon/dist/storage/remembered-nodes';
  const stopped = { down: ['hatwo'], left: { hathree: 'incarnation' } };
  await callerOf(old)(`${module}#storeRememberedNodes`, directory, stopped);
  t.strictSame(await callerOf(CHECKOUT)(`${module}#takeRememberedNodes`, directory), stopped);
}
