/** Tests rings under random faults. SEED=n replays one seed; SEEDS=n sets the number of seeds. */
import t from 'tap';
import { instant, type NodeId, nodeId } from '@holdfast/base';
import { decodeRingFrame, encodeRingFrame, ringStatus, totemTimeouts } from '@holdfast/totem';
import { prng } from '@holdfast/base';
import { checkRingDatagram, type PeerIncarnation } from '#src/peer-incarnations.js';
import { convergence, violations } from './support/check.ts';
import { boot, crash, heal, run, say, world, type World } from './support/world.ts';
import { disturb } from './support/disturb.js';

const SEEDS =
  process.env['SEED'] === undefined
    ? range(1, Number(process.env['SEEDS'] ?? '200'))
    : [Number(process.env['SEED'])];

function range(first: number, last: number): number[] {
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}

/** Injects random faults for a while, heals the network, and returns the violations found. */
function simulate(seed: number, plant?: World['tamper']): readonly string[] {
  const draw = prng(seed * 7919 + 1);
  const w = world(seed, 2 + draw.below(seed % 7 === 0 ? 6 : 3));
  if (plant !== undefined) w.tamper = plant;
  for (const id of w.ids) if (!draw.chance(1, 5)) boot(w, id);
  let said = 0;
  for (let round = 0; round < 25; round += 1) {
    disturb(w, draw.below(10), draw.below(100));
    for (let count = draw.below(8); count > 0; count -= 1) {
      said += 1;
      const length = draw.chance(1, 12) ? 3000 + draw.below(9000) : draw.below(200);
      say(w, nodeId(1 + draw.below(w.ids.length)), `${said}-${'x'.repeat(length)}`);
    }
    run(w, w.time + 5 + draw.below(250));
  }
  heal(w);
  run(w, w.time + 4000);
  for (const id of w.ids) say(w, id, `last-${id}`);
  run(w, w.time + 500);
  const last = w.ids.flatMap((id) => {
    const heard = w.alive
      .get(id)
      ?.events.filter((event) => event.kind === 'message' && event.text.startsWith('last-')).length;
    return heard === w.ids.length
      ? []
      : [`${id} heard ${heard ?? 0} of ${w.ids.length} after the heal`];
  });
  return [...violations(w), ...convergence(w), ...last];
}

void t.test(
  'under any network fault, members deliver consistently and eventually form one ring',
  (t) => {
    for (const seed of SEEDS) {
      const found = simulate(seed);
      if (found.length > 0) t.fail(`SEED=${seed}: ${found.slice(0, 4).join('; ')}`);
    }
    t.pass(`${SEEDS.length} seeds`);
    t.end();
  },
);

void t.test('injected protocol bugs are detected', (t) => {
  const plants: Record<string, World['tamper']> = {
    'a message is delivered twice': (effects) =>
      effects.flatMap((effect) =>
        effect.kind === 'delivered' && effect.payload.length % 7 === 3
          ? [effect, effect]
          : [effect],
      ),
    'a message is swallowed by one member': (effects, life) =>
      effects.filter(
        (effect) =>
          life.id !== 1 || effect.kind !== 'delivered' || effect.payload.length % 11 !== 4,
      ),
    'the ring sequence is not written': (effects) =>
      effects.filter((effect) => effect.kind !== 'persist-ring-seq'),
    'two messages change places': (effects) => swapDelivered(effects),
  };
  for (const [name, plant] of Object.entries(plants)) {
    const found = range(1, 200).find((seed) => simulate(seed, plant).length > 0);
    t.ok(found !== undefined, `${name}: found by seed ${found ?? 'none'}`);
  }
  t.end();
});

function swapDelivered(effects: Parameters<World['tamper']>[0]): Parameters<World['tamper']>[0] {
  const at = effects.findIndex(
    (effect, index) => effect.kind === 'delivered' && effects[index + 1]?.kind === 'delivered',
  );
  const [a, b] = [effects[at], effects[at + 1]];
  return at < 0 || a === undefined || b === undefined
    ? effects
    : [...effects.slice(0, at), b, a, ...effects.slice(at + 2)];
}

void t.test('a single node immediately forms its own ring', (t) => {
  const w = world(1, 2);
  boot(w, nodeId(1));
  run(w, 5);
  const life = w.alive.get(nodeId(1));
  t.same(
    life?.events.map(({ kind }) => kind),
    ['regular'],
  );
  t.end();
});

void t.test('a lost member is detected within the token and consensus timeouts', (t) => {
  const w = world(1, 2);
  boot(w, nodeId(1));
  boot(w, nodeId(2));
  run(w, 1000);
  const life = w.alive.get(nodeId(1));
  t.equal(life === undefined ? '' : ringStatus(life.state).members.join(), '1,2');
  crash(w, nodeId(2));
  run(w, 1000 + 200 + 240 + 5);
  t.equal(life === undefined ? '' : ringStatus(life.state).members.join(), '1');
  t.end();
});

void t.test('decoding malformed datagrams never throws', (t) => {
  const dice = prng(99);
  const good = encodeRingFrame({
    header: { cluster: 1, sender: nodeId(2), incarnation: 3, count: 1 },
    message: {
      kind: 'join',
      sender: nodeId(2),
      processors: [nodeId(1), nodeId(2)],
      failed: [],
      ringSeq: 9,
      digest: 0,
      isLeaving: false,
    },
  });
  t.ok(decodeRingFrame(good) !== undefined);
  for (let count = 0; count < 20_000; count += 1) {
    const bytes = dice.chance(1, 2) ? Uint8Array.from(good) : new Uint8Array(dice.below(120));
    for (let flips = 1 + dice.below(6); flips > 0 && bytes.length > 0; flips -= 1)
      bytes[dice.below(bytes.length)] = dice.below(256);
    decodeRingFrame(bytes.subarray(0, dice.below(bytes.length + 1)));
  }
  t.pass('20,000 datagrams');
  t.end();
});

void t.test('the highest incarnation of a node is current until it falls silent', (t) => {
  const lives = new Map<NodeId, PeerIncarnation>();
  const at = (incarnation: number, now: number): string =>
    checkRingDatagram(lives, nodeId(1), {
      incarnation,
      count: now,
      now: instant(now),
      silentSince: instant(now - 1000),
    });
  t.equal(at(900, 1), 'new');
  t.equal(at(7, 500), 'stale');
  t.equal(at(900, 600), 'new');
  t.equal(at(7, 1600), 'stale');
  t.equal(at(7, 1601), 'new', 'an incarnation from a wrong clock expires');
  t.equal(at(7, 1601), 'replayed');
  t.equal(at(900, 1700), 'new', 'a higher incarnation is always accepted as newer');
  t.end();
});

void t.test(
  'nodes that start simultaneously form one ring without waiting for a token timeout',
  (t) => {
    const slow: string[] = [];
    for (const seed of range(1, 60)) {
      const w = world(seed, 8);
      const timeouts = totemTimeouts({ tokenMs: 2000, nodeCount: 2 });
      w.config = (self) => ({ ...timeouts, self, nodes: w.ids, clusterName: 'test' });
      w.delayMax = 8;
      for (const id of w.ids) {
        boot(w, id);
        run(w, w.time + w.dice.below(25));
      }
      const started = w.time;
      const areOne = (): boolean =>
        [...w.alive.values()].every(({ state }) => ringStatus(state).members.length === 8);
      while (!areOne() && w.time < started + timeouts.tokenMs) run(w, w.time + 5);
      if (w.time - started >= timeouts.tokenMs / 2)
        slow.push(`seed ${seed}: ${w.time - started} ms`);
    }
    t.same(slow, []);
    t.end();
  },
);

void t.test('sixteen nodes form one ring quickly even if a token is lost', (t) => {
  const slow: string[] = [];
  for (const seed of range(1, 6)) {
    const w = world(seed, 16);
    const timeouts = totemTimeouts({ tokenMs: 1000, nodeCount: 16 });
    w.config = (self) => ({ ...timeouts, self, nodes: w.ids, clusterName: 'test' });
    w.delayMax = 8;
    w.lossPercent = 2;
    for (const id of w.ids) boot(w, id);
    const areOne = (): boolean =>
      [...w.alive.values()].every(({ state }) => ringStatus(state).members.length === 16);
    while (!areOne() && w.time < 10_000) run(w, w.time + 20);
    if (w.time >= timeouts.tokenRetransmitMs) slow.push(`seed ${seed}: ${w.time} ms`);
  }
  t.same(slow, []);
  t.end();
});

void t.test('an idle token is held until a member with a message requests it', (t) => {
  const w = world(1, 3);
  w.delayMax = 1;
  for (const id of w.ids) boot(w, id);
  run(w, 1000);
  const members = [...w.alive.values()];
  const rotations = (): number =>
    Math.max(...members.map(({ state }) => ringStatus(state).counters.rotations));
  for (const id of w.ids) {
    const before = rotations();
    say(w, id, `from ${id}`);
    run(w, w.time + 20);
    t.ok(rotations() - before <= 3, `${rotations() - before} rotations for one message from ${id}`);
    for (const { events } of members) {
      const [last] = events.slice(-1);
      t.match(last, { kind: 'message', text: `from ${id}` });
    }
  }
  t.end();
});

void t.test('the holder of an idle token can send without passing it on, but only briefly', (t) => {
  const w = world(1, 2);
  w.delayMax = 1;
  for (const id of w.ids) boot(w, id);
  run(w, 1000);
  const [one, two] = [...w.alive.values()];
  const rotations = (): number => ringStatus(two?.state ?? never()).counters.rotations;
  const heard = (): readonly string[] =>
    (two?.events ?? []).flatMap((event) => (event.kind === 'message' ? [event.text] : []));
  const before = rotations();
  say(w, nodeId(1), 'alone');
  run(w, w.time + 2);
  t.same(
    [heard(), rotations() - before],
    [['alone'], 0],
    'one datagram is sent and the token is not passed',
  );
  run(w, w.time + 8);
  t.equal(rotations() - before, 1, 'the token then rotates to confirm receipt');

  w.cuts.add('1>2');
  say(w, nodeId(1), 'lost');
  w.cuts.delete('1>2');
  run(w, w.time + 15);
  t.same(heard(), ['alone', 'lost'], 'a lost message is retransmitted promptly');

  const quiet = rotations();
  for (let count = 1; count <= 4; count += 1) say(w, nodeId(1), `row ${count}`);
  run(w, w.time + 2);
  t.ok(rotations() > quiet, 'after a few messages the token is passed on immediately');
  const flow = one?.state.phase.kind === 'operational' ? one.state.phase.rotation.sent?.flow : -1;
  t.equal(
    flow,
    0,
    'messages sent while holding the token count toward flow control for one rotation only',
  );
  t.end();
});

void t.test(
  'the token is forwarded halfway through a full burst so that the next member need not wait',
  (t) => {
    const w = world(1, 2);
    const steps: string[] = [];
    w.tamper = (effects) => {
      const sent = effects.flatMap((each) =>
        each.kind === 'send' ? [decodeRingFrame(each.bytes)?.message.kind ?? 'garbage'] : [],
      );
      if (sent.length > 0) steps.push(sent.join(' '));
      return effects;
    };
    for (const id of w.ids) boot(w, id);
    run(w, 1000);
    steps.length = 0;
    for (let count = 0; count < 60; count += 1) say(w, nodeId(1), 'x'.repeat(1300));
    run(w, w.time + 50);
    const full = [...Array<string>(24).fill('mcast'), 'token', ...Array<string>(24).fill('mcast')];
    t.ok(
      steps.includes(full.join(' ')),
      'equally many messages are sent before and after the token',
    );
    t.ok(
      steps.every((step) => !step.endsWith('token mcast')),
      'a short burst is sent entirely before the token',
    );
    t.end();
  },
);

function never(): never {
  throw new Error('the node is up');
}
