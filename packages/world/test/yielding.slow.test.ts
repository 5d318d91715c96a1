/** Tests that a node of a pair that cannot serve lets its peer win a split, and still fences a peer that hangs. */
import { assert } from '@holdfast/base';
import { readNodeFenceRace } from '@holdfast/node';
import type { Host } from '@holdfast/world';
import t from 'tap';
import { type Pair, type PairOptions, simulatedPair } from './support/pair.js';

/** haone wins every split in these designs, unless it yields. */
const DESIGNS = {
  pdu: { pdu: { pcmk_delay_base: 'haone:10s' } },
  sbd: { fencing: 'sbd' },
  arbitrator: { pdu: { pcmk_delay_base: 'haone:10s' }, hasArbitrator: true, waitsForAll: true },
  watchdog: { fencing: 'watchdog' },
} as const satisfies Record<string, PairOptions>;

function set({ world }: Pair, host: Host, name: string, value: string): void {
  const request = { node: host.name, name, value, lifetime: 'reboot', user: 'root' } as const;
  host.request(`${name}-${world.now()}`, { kind: 'set-attribute', ...request });
}

function pairWith(options: PairOptions, ...standbys: readonly ('haone' | 'hatwo')[]): Pair {
  const properties = { 'resume-policy': 'safe', ...options.properties };
  const pair = simulatedPair({ level: 'memberships', ...options, properties });
  for (const name of standbys) set(pair, pair[name], 'standby', 'on');
  pair.world.run(10_000);
  return pair;
}

function forecast({ hatwo: { daemon } }: Pair) {
  assert(daemon !== undefined, 'the daemon is running');
  const { cuts, notes } = readNodeFenceRace(daemon.node, 2200, 0);
  return { survivors: cuts[0]?.survivors.join(), shots: cuts[0]?.shots, notes: notes.join('\n') };
}

/** Cuts the ring, and returns the predicted survivor, the nodes that went down, and the seconds without `web`. */
function split(pair: Pair, lengthMs = 600_000): readonly unknown[] {
  const { world } = pair;
  const { survivors } = forecast(pair);
  const victims = new Set<string>();
  world.on('powered-off', ({ node }) => victims.add(node));
  world.network.partition([['haone'], ['hatwo']], lengthMs);
  let downS = 0;
  for (let second = 0; second < 80; second += 1) {
    world.run(1000);
    if (world.hosts.every(({ services }) => !services.running().includes('web'))) downS += 1;
  }
  return [survivors, world.violation?.text ?? [...victims].join(), downS];
}

void t.test('a node in standby does not switch off the serving node', (t) => {
  for (const [name, design] of Object.entries(DESIGNS))
    for (const lengthMs of [15_000, 600_000])
      t.same(split(pairWith(design, 'haone'), lengthMs), ['hatwo', 'haone', 0], name);
  t.end();
});

void t.test('the usual winner stays if its peer is in standby, or both are', (t) => {
  for (const [name, design] of Object.entries(DESIGNS)) {
    t.same(split(pairWith(design, 'hatwo')), ['haone', 'hatwo', 0], name);
    t.same(split(pairWith(design, 'haone', 'hatwo')), ['haone', 'hatwo', 80], name);
  }
  t.end();
});

void t.test('a node in standby fences a peer that hangs, and logs why it has waited', (t) => {
  for (const [name, design] of Object.entries(DESIGNS)) {
    const pair = pairWith(design, 'haone');
    const { world, haone, hatwo, runUntil } = pair;
    hatwo.freeze(600_000);
    world.run(12_000);
    set(pair, haone, 'standby', 'off');
    runUntil('haone takes over', () => haone.services.running().includes('web'));
    t.equal(world.violation, undefined, name);
    t.match(world.history.lines().join('\n'), /is in standby, so it (waits \d+ ms|reports failed)/);
  }
  t.end();
});

void t.test(
  'the forecast has the time of the "off", which leaving standby does not change',
  (t) => {
    const pair = pairWith(DESIGNS.pdu, 'haone');
    const { world, haone, hatwo } = pair;
    const { shots, notes } = forecast(pair);
    t.same(
      shots?.map(({ mostMs }) => mostMs),
      [32_200, 12_200],
    );
    t.match(notes, /haone is in standby, so it waits 30s longer/);
    const frozenAt = world.now();
    let tookMs = NaN;
    world.on('fence-ordered', () => (tookMs ||= world.now() - frozenAt));
    hatwo.freeze(600_000);
    world.run(12_000);
    set(pair, haone, 'standby', 'off');
    world.run(30_000);
    t.ok(Math.abs(tookMs - 32_200) < 1000, `"off" is sent after ${tookMs} ms`);
    t.end();
  },
);

void t.test('a node yields while it is still stopping the service', (t) => {
  const pair = pairWith(DESIGNS.pdu);
  const { world, haone, hatwo } = pair;
  world.on('effect', ({ effect }) => {
    if (effect.kind === 'run' && effect.op.task === 'stop')
      world.network.partition([['haone'], ['hatwo']]);
  });
  set(pair, haone, 'standby', 'on');
  world.run(40_000);
  t.same([hatwo.services.running(), haone.services.running()], [['web'], []]);
  t.end();
});

void t.test('a node does not yield if a restarted peer could resume meanwhile', (t) => {
  const pair = pairWith({ ...DESIGNS.pdu, properties: { 'stonith-timeout': '20s' } }, 'haone');
  t.match(forecast(pair).notes, /haone is in standby, but .* increase stonith-timeout by 7 s/);
  t.has(split(pair), ['haone', 'hatwo']);
  t.end();
});

const BY_PRIORITY = {
  pdu: { pcmk_delay_base: '0' },
  properties: { 'priority-fencing-delay': '10s' },
  web: `<primitive id="web" class="ocf" provider="holdfast" type="service">
    <meta_attributes id="w-m"><nvpair id="w-p" name="priority" value="10"/></meta_attributes></primitive>`,
};

void t.test('priority-fencing-delay leaves one node while no service runs', (t) => {
  t.same(split(pairWith(BY_PRIORITY, 'haone', 'hatwo')), ['haone', 'hatwo', 80]);
  t.same(split(pairWith(BY_PRIORITY)), ['haone', 'hatwo', 0], 'the priority still decides');
  t.equal(forecast(pairWith(BY_PRIORITY)).shots?.[0]?.mostMs, 2200, 'and its holder does not wait');
  t.end();
});

/** Returns the nodes that go down if the ring is cut `afterMs` after `task` of a move has begun. */
function splitDuringMove(from: 'haone' | 'hatwo', task: string, afterMs: number): unknown {
  const pair = pairWith(BY_PRIORITY, from === 'haone' ? 'hatwo' : 'haone');
  const { world, haone, hatwo } = pair;
  for (const host of [haone, hatwo]) set(pair, host, 'standby', 'off');
  world.run(10_000);
  const begun = new Set<string>();
  world.on('effect', ({ effect }) => {
    if (effect.kind === 'run') begun.add(effect.op.task);
  });
  set(pair, pair[from], 'standby', 'on');
  for (let ms = 0; ms < 10_000 && !begun.has(task); ms += 1) world.run(1);
  assert(begun.has(task), 'the service moves');
  world.run(afterMs);
  return split(pair)[1];
}

void t.test('a tie does not keep a node in standby from yielding', (t) => {
  const { pdu, properties } = BY_PRIORITY;
  t.same(split(pairWith({ pdu, properties }, 'haone')), ['hatwo', 'haone', 0]);
  const slight = { ...BY_PRIORITY, pdu: { pcmk_delay_base: 'hatwo:1s', discharge_time: '2' } };
  t.has(
    split(pairWith(slight, 'haone', 'hatwo')),
    ['haone', 'hatwo'],
    'a delay of 1 s decides nothing',
  );
  t.end();
});

void t.test('the wait for a tie is a multiple of priority-fencing-delay', (t) => {
  const pair = pairWith({ pdu: BY_PRIORITY.pdu, properties: { 'priority-fencing-delay': '20s' } });
  t.same(
    forecast(pair).shots?.map(({ mostMs }) => mostMs - 2200),
    [40_000, 60_000],
  );
  t.end();
});

void t.test('priority-fencing-delay leaves one node if the ring is cut during a move', (t) => {
  for (const from of ['haone', 'hatwo'] as const)
    for (const task of ['stop', 'start'])
      for (const afterMs of [0, 2, 500])
        t.match(
          splitDuringMove(from, task, afterMs),
          /^ha(one|two)$/,
          `${from}, ${task}, ${afterMs} ms`,
        );
  t.end();
});

void t.test('fencing by hand does not wait', (t) => {
  const { world, haone, hatwo } = pairWith(DESIGNS.pdu, 'haone');
  world.network.partition([['haone'], ['hatwo']], 4000);
  world.run(10_000);
  t.equal(haone.daemon?.node.yieldReason, 'is in standby');
  haone.request('fence', { kind: 'fence', node: hatwo.name, action: 'off' });
  world.run(10_000);
  t.equal(hatwo.isPowered(), false);
  t.end();
});
