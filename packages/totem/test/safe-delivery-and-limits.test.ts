/** Tests the ring's guarantees other than ordering: safe delivery, limits, counters and diagnostic messages. */
import t from 'tap';
import { instant, milliseconds, nodeId } from '@holdfast/base';
import {
  decodeRingFrame,
  ringFrozenMs,
  RING_PAYLOAD_BYTES_MAX,
  ring,
  type RingEffect,
  ringStatus,
  totemTimeouts,
  ringSendCapacity,
  stepRing,
} from '@holdfast/totem';
import {
  boot,
  crash,
  feed,
  heal,
  type Life,
  part,
  run,
  say,
  world,
  type World,
} from './support/world.ts';

const one = nodeId(1);
const two = nodeId(2);
const three = nodeId(3);

function formed(count: number): World {
  const w = world(1, count);
  for (const id of w.ids) boot(w, id);
  run(w, 1000);
  return w;
}

function lifeOf(w: World, id: typeof one): Life {
  const life = w.alive.get(id);
  if (life === undefined) throw new Error(`node ${id} is down`);
  return life;
}

function words(life: Life): readonly string[] {
  return life.events.flatMap((event) => (event.kind === 'message' ? [event.text] : [event.kind]));
}

void t.test(
  'a safe message is delivered only when all members have it, and later messages wait for it',
  (t) => {
    const w = formed(3);
    // Node 3 does not receive the message, so no member may deliver it as safe.
    w.cuts.add('1>3');
    w.cuts.add('2>3');
    say(w, one, 'safe', true);
    say(w, one, 'after');
    run(w, w.time + 30);
    t.notOk(words(lifeOf(w, one)).includes('safe'), 'not delivered on the sender');
    t.notOk(
      words(lifeOf(w, two)).includes('safe'),
      'not delivered on a member that has received it',
    );
    t.notOk(words(lifeOf(w, two)).includes('after'), 'the order is preserved');
    run(w, w.time + 2000);
    for (const id of [one, two]) {
      const all = words(lifeOf(w, id));
      const at = all.indexOf('safe');
      const story = [...all.slice(at - 1, at + 1), all.filter((word) => word === 'after').length];
      t.same(
        story,
        ['transitional', 'safe', 1],
        `delivered as safe in the transitional membership: ${id}`,
      );
      t.ok(all.indexOf('after') > at, 'in order');
    }
    t.end();
  },
);

void t.test('on an idle ring a safe message does not wait for the token hold time', (t) => {
  const w = formed(3);
  run(w, w.time + 500);
  for (const id of [one, two, three]) {
    say(w, id, `safe-${id}`, true);
    run(w, w.time + 25);
    for (const other of w.ids)
      t.ok(words(lifeOf(w, other)).includes(`safe-${id}`), `${id} to ${other}`);
    run(w, w.time + 200);
  }
  t.end();
});

void t.test('a payload that does not fit is rejected whole, with an error message', (t) => {
  const w = formed(2);
  const life = lifeOf(w, one);
  const refused = (bytes: number): RingEffect | undefined =>
    stepRing(life.state, { kind: 'multicast', payload: new Uint8Array(bytes) }, instant(w.time))[0];
  const large = refused(RING_PAYLOAD_BYTES_MAX + 1);
  t.match(large, { kind: 'refused', why: 'too-large' });
  t.match(large, {
    text: /1048577 bytes is too large: the limit is 1048576 bytes; send it in parts/,
  });
  t.not(refused(RING_PAYLOAD_BYTES_MAX)?.kind, 'refused', 'a 1 MiB payload is accepted');
  let taken = 1;
  for (; ringSendCapacity(life.state).bytes >= RING_PAYLOAD_BYTES_MAX; taken += 1)
    t.not(refused(RING_PAYLOAD_BYTES_MAX)?.kind, 'refused', `payload ${taken} is accepted`);
  t.match(refused(RING_PAYLOAD_BYTES_MAX), { kind: 'refused', why: 'queue-full' });
  t.equal(ringStatus(life.state).counters.refused, 2);
  run(w, w.time + 3000);
  const depths = ringStatus(life.state).depths;
  t.same([depths.queuePayloads, depths.queueBytes], [0, 0], 'the queue has drained');
  t.equal(
    ringStatus(lifeOf(w, two).state).counters.payloadsDelivered,
    taken,
    'all payloads were delivered',
  );
  t.end();
});

void t.test('foreign, stale and replayed datagrams are dropped and counted', (t) => {
  const w = formed(2);
  const life = lifeOf(w, one);
  const { state } = life;
  const sent = ring({ ...w.config(two), clusterName: 'another' }, 0, 9, instant(w.time));
  const [foreign] = stepRing(sent, { kind: 'start' }, instant(w.time)).filter(
    (effect) => effect.kind === 'send',
  );
  const before = JSON.stringify([state.phase.kind, state.members]);
  if (foreign !== undefined) feed(w, life, { kind: 'datagram', bytes: foreign.bytes });
  t.equal(state.counters.foreign, 1);
  const [own] = stepRing(lifeOf(w, two).state, { kind: 'leave' }, instant(w.time)).filter(
    (effect) => effect.kind === 'send',
  );
  if (own === undefined) throw new Error('a leave is said');
  feed(w, life, { kind: 'datagram', bytes: own.bytes });
  t.not(
    JSON.stringify([state.phase.kind, state.members]),
    before,
    'the leave message takes effect',
  );
  run(w, w.time + 1000);
  const after = JSON.stringify([state.phase.kind, state.members]);
  const { replayed } = state.counters;
  feed(w, life, { kind: 'datagram', bytes: own.bytes });
  t.equal(state.counters.replayed, replayed + 1);
  t.equal(
    JSON.stringify([state.phase.kind, state.members]),
    after,
    'the replayed leave message is ignored',
  );
  crash(w, two);
  boot(w, two);
  run(w, w.time + 1000);
  feed(w, life, { kind: 'datagram', bytes: own.bytes });
  t.equal(state.counters.stale, 1, 'it is also ignored after its sender has restarted');
  t.same(state.members, [one, two]);
  t.end();
});

void t.test(
  'a leaving node is removed immediately, a crashed one after the token and consensus timeouts',
  (t) => {
    const w = formed(3);
    feed(w, lifeOf(w, three), { kind: 'leave' });
    crash(w, three);
    run(w, w.time + 60);
    t.same(ringStatus(lifeOf(w, one).state).members, [one, two]);
    crash(w, two);
    run(w, w.time + 200 + 240 + 20);
    t.same(ringStatus(lifeOf(w, one).state).members, [one]);
    t.end();
  },
);

void t.test(
  'a frozen node reports the duration of the freeze and sends nothing in its old view',
  (t) => {
    const w = formed(2);
    const life = lifeOf(w, two);
    const wanted = life.state.wantedAt ?? 0;
    const thawed = instant(wanted + 14_700);
    t.equal(
      ringFrozenMs(life.state, thawed),
      milliseconds(14_700),
      'the driver can check for a freeze before acting',
    );
    t.equal(ringFrozenMs(life.state, instant(wanted + 100)), undefined);
    const payload = new Uint8Array(5);
    const effects = stepRing(life.state, { kind: 'multicast', payload }, thawed);
    t.match(effects[0], {
      kind: 'note',
      event: 'frozen',
      text: /^this node was frozen for 14\.7\s?s and/,
    });
    const frames = effects.flatMap((effect) =>
      effect.kind === 'send' ? [decodeRingFrame(effect.bytes)?.message.kind] : [],
    );
    t.same(frames, ['join'], 'the node sends only a join message');
    t.notOk(effects.some(({ kind }) => kind === 'delivered'));
    t.equal(life.state.counters.frozenMsMax, 14_700);
    t.end();
  },
);

void t.test('nodes with different configurations report each other once', (t) => {
  const w = world(1, 2);
  const { config } = w;
  w.config = (id) => ({ ...config(id), digest: id === one ? 11 : 12 });
  boot(w, one);
  boot(w, two);
  run(w, 1000);
  const life = lifeOf(w, one);
  const told = life.told.filter((text) => text.includes('a different configuration'));
  t.same(told.length, 1);
  t.match(told[0], /node 2 has a different configuration/);
  t.same(ringStatus(life.state).differing, [two]);
  feed(w, lifeOf(w, two), { kind: 'configure', config: { ...w.config(two), digest: 11 } });
  part(w, new Set([one]), false);
  run(w, w.time + 1500);
  heal(w);
  run(w, w.time + 1500);
  t.same(ringStatus(life.state).differing, [], 'the configurations match again');
  t.end();
});

void t.test('the token timeout grows with the number of nodes', (t) => {
  const rows = [
    { nodeCount: 2, tokenMs: 3000, retransmit: 714, hold: 561, consensus: 3600 },
    { nodeCount: 3, tokenMs: 3650, retransmit: 869, hold: 685, consensus: 4380 },
    { nodeCount: 16, tokenMs: 12_100, retransmit: 2880, hold: 2294, consensus: 14_520 },
  ];
  for (const { nodeCount, tokenMs, retransmit, hold, consensus } of rows) {
    const times = totemTimeouts({ nodeCount });
    t.same(
      [times.tokenMs, times.tokenRetransmitMs, times.holdMs, times.consensusMs],
      [tokenMs, retransmit, hold, consensus],
      `${nodeCount} nodes`,
    );
  }
  t.end();
});

void t.test('the ring reports rotation counts, rotation times and queue depths', (t) => {
  const w = formed(3);
  for (let n = 0; n < 500; n += 1) say(w, one, `${n}-${'x'.repeat(900)}`);
  t.ok(ringStatus(lifeOf(w, one).state).depths.queuePayloads > 300);
  run(w, w.time + 500);
  const { counters, depths } = ringStatus(lifeOf(w, one).state);
  t.ok(counters.rotations > 50 && counters.rotationMsMean > 0 && counters.rotationMsMax >= 20);
  t.ok(counters.throttled > 0, `${counters.throttled} token visits were throttled`);
  t.equal(depths.queuePayloads, 0);
  t.ok(counters.queuePayloadsMax > 300 && counters.queueBytesMax > 300_000);
  t.ok(counters.framesSent > 300 && counters.bytesSent > 300_000);
  t.end();
});
