/** A pair whose PDU is unreachable at the worst moment recovers without an operator. */
import { nodeName } from '@holdfast/base';
import { DEVICE_BEHAVIORS } from '@holdfast/world';
import t from 'tap';
import { type PairOptions, simulatedPair } from './support/pair.ts';

/** Returns a pair in which a delay of 15 s protects hatwo, and whose relays take a second. */
function site({ pdu, properties = {} }: PairOptions = {}) {
  const pair = simulatedPair({
    level: 'memberships',
    pdu: { pcmk_delay_base: 'hatwo:15s', ...pdu },
    properties,
  });
  const { world, haone, hatwo } = pair;
  world.devices.setBehavior('pdu', { ...DEVICE_BEHAVIORS.good, workMs: [900, 1000] });
  const cuts: string[] = [];
  const notes: { event: string; text: string; at: number }[] = [];
  world.on('powered-off', ({ node }) => cuts.push(node));
  world.on('note', ({ note }) => notes.push({ ...note, at: world.now() }));
  const isServing = (): boolean =>
    [haone, hatwo].some(({ services }) => services.running().includes('web'));
  const isHealthy = (): boolean =>
    isServing() && haone.isPowered() && hatwo.isPowered() && world.violation === undefined;
  return { ...pair, cuts, notes, isServing, isHealthy };
}

for (const agent of ['fence-pdu', 'fence_apc_snmp', 'fence_custom'])
  void t.test(
    `${agent}: the delay counts from the return of the PDU, even if the ring stays cut`,
    (t) => {
      for (const outageMs of [10_000, 16_500, 17_500, 40_000, 65_000, 80_000]) {
        const { world, cuts, isHealthy } = site({ pdu: { agent, pcmk_off_timeout: '8s' } });
        world.network.partition([['haone'], ['hatwo']]);
        world.network.partition([['haone', 'hatwo'], ['pdu']], outageMs);
        world.run(outageMs + 40_000);
        t.same([cuts, isHealthy()], [['haone'], true], `${outageMs} ms`);
      }
      t.end();
    },
  );

void t.test(
  'a protected node that is plugged in again at the end of the delay does not fire back',
  (t) => {
    for (let outageMs = 16_000; outageMs <= 21_000; outageMs += 500) {
      const { world, cuts, isHealthy } = site();
      world.network.partition([['hatwo'], ['haone', 'pdu']], outageMs);
      world.run(120_000);
      t.same([cuts.includes('haone'), isHealthy()], [false, true], `${outageMs} ms`);
    }
    t.end();
  },
);

void t.test('a reboot ends with the power on', (t) => {
  type Site = ReturnType<typeof site>;
  const faults: Record<string, (pair: Site) => void> = {
    'the PDU restarts': ({ world }) => {
      world.devices.restart('pdu', 200_000, 0);
    },
    'the PDU ignores commands': ({ world }) => {
      world.devices.setBehavior('pdu', 'lying');
    },
    'the executor loses power': ({ world }) => {
      world.hardware.fail('hatwo');
    },
  };
  for (const [name, fault] of Object.entries(faults))
    for (const afterMs of [0, 1000, 2200]) {
      const pair = site();
      const { world, haone, runUntil } = pair;
      haone.freeze(600_000);
      runUntil('haone is off', () => !haone.isPowered());
      world.run(afterMs);
      fault(pair);
      world.run(100_000);
      world.devices.heal();
      world.hardware.repair('hatwo');
      world.run(300_000);
      t.ok(pair.isHealthy(), `${name} ${afterMs} ms after the "off"`);
    }
  t.end();
});

void t.test('a node that an administrator has switched off since then stays off', (t) => {
  const node = nodeName('haone');
  for (const request of [
    { kind: 'fence', node, action: 'off' },
    { kind: 'confirm-fenced', node, by: 'root' },
  ] as const) {
    const { world, haone, hatwo, runUntil } = site();
    haone.freeze(600_000);
    runUntil('haone is off', () => !haone.isPowered());
    world.devices.setBehavior('pdu', 'lying');
    world.run(20_000);
    hatwo.request('r', request);
    world.run(10_000);
    world.devices.heal();
    world.run(30_000);
    world.hardware.fail('hatwo');
    world.hardware.repair('hatwo');
    world.run(300_000);
    t.notOk(haone.isPowered(), request.kind);
  }
  t.end();
});

void t.test('with stonith-action=off, only a withdrawn operation restores the power', (t) => {
  for (const isWithdrawn of [false, true]) {
    const { world, haone, cuts, notes, runUntil } = site({
      properties: { 'stonith-action': 'off' },
    });
    world.network.partition([['haone'], ['hatwo']]);
    runUntil('fencing starts', () => notes.some(({ text }) => text.startsWith('hatwo is fencing')));
    world.devices.setBehavior('pdu', { ...DEVICE_BEHAVIORS.good, workMs: [5000, 5000] });
    world.run(100);
    if (isWithdrawn) world.network.heal();
    world.run(200_000);
    t.same([cuts, haone.isPowered()], [['haone'], isWithdrawn]);
  }
  t.end();
});

void t.test('fencing is retried within 15 s of the return of the PDU', (t) => {
  for (const behavior of ['failing', 'silent', 'broken'] as const)
    for (const faultMs of [70_000, 120_000, 400_000]) {
      const { world, isServing } = site();
      world.devices.setBehavior('pdu', behavior);
      world.hardware.fail('haone');
      world.run(faultMs);
      t.notOk(isServing());
      world.devices.heal();
      world.run(15_000 + 2000);
      t.ok(isServing(), `${behavior} for ${faultMs} ms`);
    }
  t.end();
});

void t.test('a retry waits for as long as the log says, even if the scheduler runs sooner', (t) => {
  const { world, hatwo, notes, runUntil } = site();
  world.devices.setBehavior('pdu', 'failing');
  world.hardware.fail('haone');
  runUntil('the pause is 8 s', () => notes.some(({ text }) => text.endsWith('retrying in 8s')));
  const from = world.now();
  hatwo.request('r', {
    kind: 'set-attribute',
    node: hatwo.name,
    name: 'a',
    value: '1',
    lifetime: 'reboot',
    user: 'root',
  });
  world.run(9000);
  const next = notes.find(({ event, at }) => event === 'fence-started' && at > from);
  t.equal(Math.round(((next?.at ?? 0) - from) / 1000), 8);
  t.end();
});

void t.test(
  'the device of a PDU that boots after the nodes is started, and its failures expire',
  (t) => {
    const { world, haone, hatwo } = site();
    const failCounts = (): string[] =>
      [...(haone.daemon?.node.controller.replica.nodes.values() ?? [])]
        .flatMap(({ transientAttributes }) => Object.keys(transientAttributes))
        .filter((name) => name.startsWith('fail-count-fence'));
    const starts: number[] = [];
    world.hardware.fail('pdu');
    world.hardware.repair('pdu');
    world.devices.restart('pdu', 200_000, 0);
    world.run(200_000);
    t.equal(failCounts().length, 2);
    world.on('operation-ended', ({ node, op, rc }) => {
      if (node === hatwo.name && op.resource === 'fence' && op.task === 'start') starts.push(rc);
    });
    world.run(17_000);
    t.same([failCounts(), starts], [[], [0]]);
    t.end();
  },
);

void t.test('no replaced action power-cycles a node repeatedly or prevents recovery', (t) => {
  for (const action of ['off', 'on', 'reboot', 'status', 'monitor', 'list'])
    for (const value of ['reboot', 'off', 'on', 'monitor']) {
      const { world, haone, cuts, isServing } = site({ pdu: { [`pcmk_${action}_action`]: value } });
      world.network.partition([['haone'], ['hatwo']]);
      world.run(40_000);
      const staysOff = ['reboot=off', 'on=monitor'].includes(`${action}=${value}`);
      t.same(
        [cuts, isServing(), haone.isPowered()],
        [['haone'], true, !staysOff],
        `${action}=${value}`,
      );
    }
  t.end();
});

void t.test(
  'the automatic fencing that follows an unconfirmed manual "off" leaves the node off',
  (t) => {
    const { world, haone, hatwo, runUntil, isServing } = site();
    hatwo.request('r', { kind: 'fence', node: haone.name, action: 'off' });
    runUntil('haone is off', () => !haone.isPowered());
    world.devices.restart('pdu', 200_000, 0);
    world.run(300_000);
    t.same([haone.isPowered(), isServing()], [false, true]);
    t.end();
  },
);
