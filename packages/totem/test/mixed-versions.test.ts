/** Tests rolling upgrades: the ring uses the newest protocol version that all members support. */
import t, { type Test } from 'tap';
import { nodeId, type NodeId } from '@holdfast/base';
import { type RingProtocolRange, ringStatus } from '@holdfast/totem';
import { decodeProtocolRange, encodeProtocolRange } from '#src/versions.js';
import { convergence, violations } from './support/check.js';
import { boot, crash, run, say, world, type World } from './support/world.js';

const FIRST: RingProtocolRange = { oldest: 2, newest: 2 };
const NEXT: RingProtocolRange = { oldest: 2, newest: 3 };

function ringOf(count: number, ranges: Map<NodeId, RingProtocolRange>): World {
  const w = world(1, count);
  const plain = w.config;
  w.config = (self) => ({ ...plain(self), protocol: ranges.get(self) ?? FIRST });
  for (const id of w.ids) boot(w, id);
  run(w, 1000);
  return w;
}

/**
 * Multicasts a message from every member, waits for delivery, and returns the protocol version that each member
 * reports.
 */
function versions(t: Test, w: World): readonly unknown[] {
  for (const id of w.ids) say(w, id, `${id} at ${w.time}`, true);
  run(w, w.time + 1500);
  t.same(convergence(w), []);
  t.same(violations(w), []);
  return [...w.alive.values()].map(({ state }) => ringStatus(state).protocol.version);
}

function replace(w: World, id: NodeId): void {
  crash(w, id);
  run(w, w.time + 1000);
  boot(w, id);
  run(w, w.time + 1000);
}

void t.test('a ring uses the older version until the last member is upgraded', (t) => {
  const ranges = new Map<NodeId, RingProtocolRange>([[nodeId(1), NEXT]]);
  const w = ringOf(3, ranges);
  t.same(versions(t, w), [2, 2, 2]);
  const one = w.alive.get(nodeId(1));
  if (one === undefined) throw new Error('node 1 is gone');
  t.same(ringStatus(one.state).protocol.older, [2, 3]);
  t.ok(one.told.some((text) => /version 2 instead of 3 until these nodes .*: 2, 3$/.test(text)));
  ranges.set(nodeId(2), NEXT);
  replace(w, nodeId(2));
  t.same(versions(t, w), [2, 2, 2]);
  ranges.set(nodeId(3), NEXT);
  replace(w, nodeId(3));
  t.same(versions(t, w), [3, 3, 3]);
  t.ok(one.told.some((text) => /all members now use protocol version 3/.test(text)));
  ranges.delete(nodeId(1));
  replace(w, nodeId(1));
  t.same(versions(t, w), [2, 2, 2], 'downgrading one member downgrades the ring');
  t.end();
});

void t.test('nodes without a common version report each other and form no ring', (t) => {
  const w = ringOf(2, new Map([[nodeId(2), { oldest: 4, newest: 5 }]]));
  const [one, two] = [...w.alive.values()];
  if (one === undefined || two === undefined) throw new Error('no nodes');
  t.same(ringStatus(one.state).members, [1]);
  t.same(ringStatus(two.state).members, [2]);
  const [ours, theirs] = [one, two].map(({ told }) =>
    told.filter((text) => /cannot form a ring|no ring can be formed/.test(text)),
  );
  t.match(ours, [
    /node 2: it supports protocol versions 4 to 5, but this node supports 2 to 2; .* on this node$/,
  ]);
  t.match(theirs, [
    /node 1: it supports protocol versions 2 to 2, but this node supports 4 to 5; .* on node 1$/,
  ]);
  t.same(ringStatus(one.state).protocol.apart, [{ id: 2, isOursTooOld: true }]);
  t.end();
});

void t.test(
  'a version range is encoded in one byte that the first version reads as "not leaving"',
  (t) => {
    for (let oldest = 2; oldest <= 17; oldest += 1) {
      for (let newest = oldest; newest <= 17; newest += 1) {
        const byte = encodeProtocolRange({ oldest, newest });
        t.ok(byte !== 1 && byte < 256);
        t.same(decodeProtocolRange(byte), { oldest, newest });
      }
    }
    t.equal(encodeProtocolRange({ oldest: 2, newest: 2 }), 0);
    t.end();
  },
);
