/** Tests when the arbitrator's vote replaces the fencing delay, and what becomes of a delay that a drill has set. */
import { assert } from '@holdfast/base';
import { formatCibVersion, readCibVersion } from '@holdfast/cib';
import { raceDelaysAgainst } from '@holdfast/controller';
import { type SafeFenceDelay, withSafeFenceDelay } from '@holdfast/fencing';
import { readNodeFenceRace, readNodeLossFacts } from '@holdfast/node';
import { DEVICE_BEHAVIORS, type Host } from '@holdfast/world';
import t from 'tap';
import { type Pair, type PairOptions, simulatedPair } from './support/pair.js';

function nodeOf({ daemon }: Host) {
  assert(daemon !== undefined, 'the daemon is running');
  return daemon.node;
}

function pairWith(options: PairOptions) {
  const pair = simulatedPair({
    level: 'memberships',
    hasArbitrator: true,
    pdu: { pcmk_delay_base: 'hatwo:20s' },
    ...options,
  });
  pair.world.run(10_000);
  return pair;
}

/** Returns the nodes that send "off", and whether they have waited for the delay. */
function orders(fault: (pair: Pair) => void, options: PairOptions = {}): string {
  const pair = pairWith(options);
  const { world } = pair;
  const found = new Map<string, string>();
  const lateAt = world.now() + 20_000;
  world.on('fence-ordered', ({ node }) => {
    if (!found.has(node)) found.set(node, `${node} ${world.now() < lateAt ? 'early' : 'late'}`);
  });
  fault(pair);
  world.run(45_000);
  return world.violation?.text ?? [...found.values()].join();
}

function hang({ hatwo }: Pair) {
  hatwo.freeze(60_000);
}

function cut({ world }: Pair) {
  world.network.partition([['haone'], ['hatwo']]);
}

function outage(forMs: number) {
  return (pair: Pair) => {
    hang(pair);
    pair.world.arbitrator?.crash();
    pair.world.queue.after(forMs, () => pair.world.arbitrator?.start());
  };
}

function changeOfSides(pair: Pair, relayMs = 8000) {
  const { world } = pair;
  world.devices.setBehavior('pdu', { ...DEVICE_BEHAVIORS.good, relayMs });
  world.on('fence-ordered', ({ node }) => world.arbitrator?.heuristics.set(node, 'fail'));
  cut(pair);
}

function byHand({ haone, hatwo }: Pair) {
  haone.request('fence', { kind: 'fence', node: hatwo.name, action: 'reboot' });
}

const BY_PRIORITY = {
  pdu: { pcmk_delay_base: '0' },
  properties: { 'priority-fencing-delay': '20s' },
};
const IGNORED = { properties: { 'no-quorum-policy': 'ignore' } };

void t.test('only the first holder of a vote that excludes the peer skips the delay', (t) => {
  t.equal(orders(hang), 'haone early');
  t.equal(orders(cut), 'haone early');
  t.equal(orders(outage(500)), 'haone early');
  t.equal(orders(outage(6000)), 'haone late');
  t.equal(orders(changeOfSides, { heuristics: 'on' }), 'haone early');
  t.equal(orders(changeOfSides, { heuristics: 'on', ...BY_PRIORITY }), 'haone early');
  t.equal(orders(byHand), 'haone late');
  t.equal(orders(hang, { hasArbitrator: false }), 'haone late');
  t.equal(orders(cut, IGNORED), 'hatwo early');
  t.end();
});

void t.test('the second holder waits for a fast device even if no delay is configured', (t) => {
  const options = { heuristics: 'on', pdu: { pcmk_delay_base: '0' }, holdUpMs: 2900 } as const;
  const fault = (pair: Pair) => {
    changeOfSides(pair, 3900);
  };
  t.equal(orders(fault, options), 'haone early');
  t.end();
});

void t.test('the forecasts agree', (t) => {
  for (const [options, expected] of [
    [{}, [2200, 'haone', true]],
    [IGNORED, [22_200, 'hatwo', false]],
  ] as const) {
    const node = nodeOf(pairWith(options).hatwo);
    const [split] = readNodeFenceRace(node, 2200, 0).cuts;
    t.same(
      [
        split?.shots[0]?.mostMs,
        split?.survivors.join(),
        readNodeLossFacts(node)?.arbitrator?.skipsDelays,
      ],
      expected,
    );
  }
  t.end();
});

void t.test('setting the delay keeps the drill, and a slower or other device is noticed', (t) => {
  const { world, haone, hatwo } = pairWith({ hasArbitrator: false });
  const read = () => readNodeFenceRace(nodeOf(hatwo), 2200, 0).delay as SafeFenceDelay;
  const commit = (delay: SafeFenceDelay) => {
    const { root } = nodeOf(hatwo).controller.store;
    const changed = withSafeFenceDelay(root, delay);
    assert(changed.ok, 'the change is effective');
    const base = formatCibVersion(readCibVersion(root));
    hatwo.request(base, { kind: 'replace-configuration', base, root: changed.value, user: 'root' });
    world.run(20_000);
  };
  const drill = { node: haone.name, device: 'fence' };
  t.hasStrict(read(), { shortestMs: null, risk: null });
  hatwo.request('drill', { kind: 'fence', action: 'reboot', ...drill });
  world.run(100_000);
  const { shortestMs } = read();
  commit(read());
  t.hasStrict(read(), { configuredMs: shortestMs, shortestMs, risk: null });
  const slow = [{ target: 'haone', device: 'fence', tookMs: 4000 }];
  t.hasStrict(readNodeFenceRace(nodeOf(hatwo), 2200, 0, slow).delay, {
    shortestMs: 13_000,
    risk: 'too-short',
  });
  world.devices.setBehavior('pdu', { ...DEVICE_BEHAVIORS.good, workMs: [4000, 4000] });
  hatwo.request('slower', { kind: 'fence', action: 'reboot', ...drill });
  world.run(120_000);
  t.equal(read().risk, null, 'the cluster has lengthened the delay');
  t.ok(raceDelaysAgainst(nodeOf(haone).controller, hatwo.name).addedMs > 0);
  commit(read());
  t.equal(raceDelaysAgainst(nodeOf(haone).controller, hatwo.name).addedMs, 0);
  t.equal(read().risk, null);
  commit({ ...read(), changes: [{ device: 'fence', name: 'ip', value: '192.0.2.9' }] });
  t.equal(read().risk, 'unmeasured');
  commit({
    ...read(),
    shortestMs: 10_000,
    changes: [{ device: 'fence', name: 'pcmk_delay_base', value: 'hatwo:10s' }],
  });
  t.equal(
    raceDelaysAgainst(nodeOf(haone).controller, hatwo.name).addedMs,
    0,
    'its drills are void',
  );
  t.end();
});
