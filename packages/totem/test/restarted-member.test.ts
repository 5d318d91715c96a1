/** Tests a daemon that is killed and restarted before the token timeout of its ring expires. */
import { ringStatus, totemTimeouts } from '@holdfast/totem';
import t from 'tap';
import { boot, crash, run, world } from './support/world.ts';

void t.test('a restarted member rejoins long before the token timeout', (t) => {
  const w = world(1, 2);
  const timeouts = totemTimeouts({ tokenMs: 10_000, nodeCount: 2 });
  w.config = (self) => ({ ...timeouts, self, nodes: w.ids, clusterName: 'test' });
  for (const id of w.ids) boot(w, id);
  run(w, 1000);
  for (const id of w.ids) {
    crash(w, id);
    // The links are not up yet and drop its join messages, so the node starts alone.
    w.cuts = new Set(['1>2', '2>1']);
    boot(w, id);
    run(w, w.time + 50);
    w.cuts = new Set();
    run(w, w.time + timeouts.mergeMs + 50);
    for (const { name, state } of w.alive.values())
      t.equal(ringStatus(state).members.join(), '1,2', `${name} after ${id} has restarted`);
  }
  t.end();
});
