/** Upgrades a pair node by node, and fences in a pair that is half upgraded. */
import { randomBytes } from 'node:crypto';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import type { Test } from 'tap';
import { fenceSecond, NODES, readPersistentState } from '../pair.ts';
import {
  crm,
  exerciseShell,
  replaceDaemon,
  startMixedPair,
  startRelease,
} from '../release-pair.ts';

export async function testRollingUpgrade(t: Test, old: string): Promise<void> {
  const pair = await startRelease(t, old, randomBytes(256));
  t.comment('the current shell with the released daemon');
  await exerciseShell(t, pair, CHECKOUT);

  t.comment('upgrade, downgrade, and upgrade of both nodes');
  await replaceDaemon(t, pair, 'hatwo', CHECKOUT);
  await replaceDaemon(t, pair, 'hatwo', old);
  for (const name of NODES) await replaceDaemon(t, pair, name, CHECKOUT);

  t.comment('the released shell with the current daemon, before and after fencing');
  await exerciseShell(t, pair, old);
  await fenceSecond(pair);
  await crm(t, pair, old, '\nstatus\nquorum status\nfence status\n');
  t.match(await crm(t, pair, old, 'fence history'), /hatwo/);
  const status: unknown = JSON.parse(await crm(t, pair, CHECKOUT, 'cluster status --json'));
  t.match(status, { lost: [{ node: 'hatwo' }], quorumSinceMs: Number, disks: Array });
}

export async function testMixedFencing(t: Test, old: string): Promise<void> {
  const pair = await startMixedPair(t, old);
  await fenceSecond(pair);
  t.match(await readPersistentState(pair), { fences: [{ target: 'hatwo', state: 'done' }] });
  t.match(await crm(t, pair, CHECKOUT, 'status'), /db\s.*Started haone/);
}
