/** Failover with evidence of a power loss, from the first silence to the recovered service. */
import t from 'tap';
import { assert, nodeName } from '@holdfast/base';
import { drilledPaths } from '@holdfast/node';
import { type Pair, simulatedPair } from './support/pair.ts';

/** The pair's membership timeouts, and the delay that protects hatwo. */
const TIMEOUTS_MS = 2200;
const DELAY_MS = 5000;

function drill({ world, haone, hatwo, runUntil }: Pair): void {
  haone.request(`drill-${world.now()}`, {
    kind: 'fence',
    node: nodeName('hatwo'),
    action: 'reboot',
    device: 'fence',
  });
  runUntil('hatwo is off', () => !hatwo.isPowered());
  world.run(80_000);
}

/** Returns the time from the failure until haone reports that the outlet of hatwo is off. */
function timeToFence({ world, runUntil }: Pair, failure: () => void): number {
  const startedAt = world.now();
  let isFenced = false;
  let offAt = Infinity;
  world.on('confirmed-off', ({ at }) => (offAt = Math.min(offAt, at)));
  world.on('note', ({ note }) => (isFenced ||= note.event === 'fence-confirmed'));
  failure();
  runUntil('hatwo is fenced', () => isFenced);
  return offAt - startedAt;
}

for (const level of ['packets', 'memberships'] as const) {
  void t.test(
    `a power loss skips the delay, and after a drill also the timeouts (${level})`,
    (t) => {
      const [undrilled, drilled] = [simulatedPair({ level }), simulatedPair({ level })];
      drill(drilled);
      const [slowMs = 0, fastMs = 0] = [undrilled, drilled].map((pair) =>
        timeToFence(pair, () => {
          pair.world.hardware.switch('outlet-2', false);
        }),
      );
      t.ok(slowMs > TIMEOUTS_MS - 200 && slowMs < DELAY_MS, `${slowMs} ms without a drill`);
      t.ok(fastMs < TIMEOUTS_MS, `${fastMs} ms after a drill`);
      t.equal(drilled.world.violation, undefined);
      t.end();
    },
  );
}

void t.test('a node that hangs gets the full timeouts and the full delay', (t) => {
  const pair = simulatedPair();
  drill(pair);
  const tookMs = timeToFence(pair, () => {
    pair.hatwo.freeze(60_000);
  });
  t.ok(tookMs > TIMEOUTS_MS + DELAY_MS - 200, `${tookMs} ms`);
  t.end();
});

void t.test(
  'a verified PDU that reports every outlet as off does not turn a short cut into fencing',
  (t) => {
    const pair = simulatedPair();
    const { world } = pair;
    drill(pair);
    const events: string[] = [];
    world.on('note', ({ note }) => events.push(note.event));
    world.devices.misreport('pdu', 60_000);
    world.network.partition([['haone'], ['hatwo']], 1200);
    world.run(20_000);
    t.notOk(events.includes('node-lost'));
    t.ok(events.includes('power-misreported'));
    t.end();
  },
);

void t.test('a drill does not count for another outlet', (t) => {
  const pair = simulatedPair();
  const rewired = simulatedPair({ pdu: { pcmk_host_map: 'haone:1;hatwo:3' } });
  drill(pair);
  const [node, other] = [pair.haone.daemon?.node, rewired.haone.daemon?.node];
  assert(node !== undefined && other !== undefined, 'the daemons are running');
  t.match(drilledPaths(node), [{ target: 'hatwo', executor: 'haone' }]);
  t.same(drilledPaths({ ...node, fencer: other.fencer }), []);
  t.end();
});

void t.test('a replaced machine needs its own drill', (t) => {
  for (const isRepeated of [false, true]) {
    const pair = simulatedPair({ level: 'memberships' });
    drill(pair);
    pair.haone.request('replace', {
      kind: 'set-attribute',
      node: nodeName('hatwo'),
      name: 'holdfast-replaced',
      value: 'today',
      lifetime: 'forever',
      user: 'root',
    });
    pair.world.run(1000);
    if (isRepeated) drill(pair);
    assert(pair.haone.daemon !== undefined, 'the daemon is running');
    t.equal(drilledPaths(pair.haone.daemon.node).length, Number(isRepeated));
    const tookMs = timeToFence(pair, () => {
      pair.world.hardware.switch('outlet-2', false);
    });
    t.equal(tookMs < TIMEOUTS_MS - 200, isRepeated, `${tookMs} ms`);
  }
  t.end();
});
