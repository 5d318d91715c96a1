/** Tests that the invariant checks detect a corrupted state. */
import { assert, nodeId } from '@holdfast/base';
import { expectViolations } from '@holdfast/base/test/violations.js';
import { checkRingInvariants, type RingState } from '@holdfast/totem';
import t from 'tap';
import { boot, run, say, world } from './support/world.ts';

/** Returns the second member of a ring that has delivered a safe message. */
function operational(): RingState {
  const w = world(1, 2);
  for (const id of w.ids) boot(w, id);
  run(w, 500);
  say(w, nodeId(1), 'message', true);
  run(w, 600);
  const life = w.alive.get(nodeId(2));
  assert(life !== undefined, 'node 2 is running');
  return life.state;
}

void t.test('a corrupted ring is detected', (t) => {
  expectViolations(t, operational, checkRingInvariants, [
    ['received, delivered and freed in that order', (s) => (s.store.delivered += 1)],
    ['a safe message is delivered only after', (s) => (s.store.stable = 0)],
    ['only if this node has it', (s) => (s.store.stable += 1)],
    ['kept for retransmission', (s) => (s.store.freed = 0)],
    ['stored before it is used', (s) => (s.ringSeq -= 1)],
    ['never counts itself as failed', (s) => s.failed.add(nodeId(2))],
    ['contains this node', (s) => (s.members = [nodeId(1)])],
    ['after a freeze', (s) => (s.isVoid = true)],
    ['the token timeout runs', (s) => (s.timers.token = undefined)],
    ['only the representative holds the token', (s) => Object.assign(s.phase, { isHolding: true })],
  ]);
});
