/** Starts the current daemons on the state directories of a 0.1.0 cluster. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import t from 'tap';
import {
  ask,
  fenceSecond,
  NODES,
  preparePair,
  RELEASED,
  startNode,
  stateOf,
  readPersistentState,
  waitForPair,
} from './pair.ts';
import { recorded } from './recordings.ts';

function numberIn(folder: string, name: string): number {
  return Number(readFileSync(join(folder, name), 'utf8'));
}

void t.test('a cluster continues from the state written by 0.1.0', async (t) => {
  const pair = preparePair(CHECKOUT, true);
  t.teardown(() => pair.cluster.close());
  for (const name of NODES) startNode(pair, name);
  await waitForPair(pair);

  await t.test('the state directories are loaded completely', async (t) => {
    t.same(await readPersistentState(pair), recorded('state.json'));
    const { result } = await ask(pair, 'haone', 'cluster.status');
    const { ring } = result as { readonly ring: { readonly id: string } };
    for (const name of NODES) {
      const released = join(RELEASED, 'state', name);
      const seq = Number.parseInt(ring.id.split('.')[1] ?? '', 16);
      t.ok(seq > numberIn(released, 'ring-seq'), `ring ${ring.id} is newer than all earlier rings`);
      t.ok(
        numberIn(stateOf(pair.folder, name), 'life') > numberIn(released, 'life'),
        `${name} has a higher incarnation`,
      );
    }
  });

  await t.test('every installed agent is loaded', (t) => {
    const log = readFileSync(join(pair.folder, 'haone/var/log/holdfast/holdfast.log'), 'utf8');
    t.notMatch(log, /plugin-broken/);
    t.end();
  });

  await t.test('the daemons exit with the documented codes', async (t) => {
    t.equal(await fenceSecond(pair), 100, 'the daemon of a fenced node exits with 100');
    t.equal(
      await pair.cluster.node('haone').stop('SIGTERM'),
      0,
      'the daemon of a stopped node exits with 0',
    );
  });
});
