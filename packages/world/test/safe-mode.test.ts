import { milliseconds } from '@holdfast/base';
import type { Host } from '@holdfast/world';
import t from 'tap';
import { type Pair, simulatedPair } from './support/pair.ts';

const SAFE_MODE = { reason: 'it crashed', retryAfterMs: milliseconds(600_000) };

/** Restarts the daemons in safe mode, and returns the list to which all later operations are added. */
function restartSafely({ world }: Pair, ...hosts: Host[]): readonly string[] {
  const operations: string[] = [];
  world.on('operation-started', ({ node, op }) => {
    if (op.intervalMs === 0) operations.push(`${op.resource} ${op.task} ${node}`);
  });
  for (const host of hosts) {
    host.crashDaemon();
    host.disk.safeMode = SAFE_MODE;
    host.startDaemon();
  }
  world.run(60_000);
  return operations;
}

function owners({ world }: Pair): readonly string[] {
  return world.hosts
    .filter(({ services }) => services.running().includes('web'))
    .map(({ name }) => name);
}

for (const count of [1, 2])
  void t.test(
    `with ${count} in safe mode, a service stays until the configuration changes`,
    (t) => {
      const pair = simulatedPair({ level: 'memberships' });
      const { world, haone } = pair;
      t.same(restartSafely(pair, ...world.hosts.slice(0, count)), []);
      t.same(owners(pair), ['haone']);
      const standby = { node: haone.name, name: 'standby', value: 'on', user: 'root' };
      haone.request('fix', { kind: 'set-attribute', lifetime: 'forever', ...standby });
      t.ok(world.run(10_000));
      t.same(owners(pair), ['hatwo']);
      t.end();
    },
  );

void t.test('the configuration is tried again without an operator', (t) => {
  const pair = simulatedPair({ level: 'memberships' });
  const operations = restartSafely(pair, pair.haone, pair.hatwo);
  t.ok(pair.world.run(600_000));
  t.ok(operations.includes('web monitor haone'));
  t.same(owners(pair), ['haone']);
  t.end();
});

void t.test('a node that leaves in safe mode is fenced, and then does not block its peer', (t) => {
  const pair = simulatedPair({ level: 'memberships' });
  const { world, haone, hatwo } = pair;
  const operations = restartSafely(pair, haone);
  haone.request('stop', { kind: 'stop' });
  t.ok(world.run(120_000));
  t.same(owners(pair), ['hatwo']);
  t.ok(hatwo.daemon?.node.controller.safeMode.members.has(haone.name), 'haone has returned');
  hatwo.request('fail', { kind: 'fail-resource', resource: 'web', node: hatwo.name });
  t.ok(world.run(30_000));
  t.equal(operations.filter((each) => each === 'web start hatwo').length, 2);
  t.notMatch(operations.join(), /haone/);
  t.end();
});

function primitive(id: string, inside = ''): string {
  return `<primitive id="${id}" class="ocf" provider="holdfast" type="service">${inside}<operations>
    <op id="${id}-m" name="monitor" interval="10s"/></operations></primitive>`;
}

function meta(values: Readonly<Record<string, string>>): string {
  const pairs = Object.entries(values).map(
    ([name, value]) => `<nvpair id="${name}" name="${name}" value="${value}"/>`,
  );
  return `<meta_attributes id="meta">${pairs.join('')}</meta_attributes>`;
}

for (const [kind, web] of Object.entries({
  primitive: primitive('web'),
  'group with a stopped member': `<group id="g">${primitive('web')}${primitive('idle', meta({ 'target-role': 'Stopped' }))}</group>`,
}))
  void t.test(`the peer keeps recovering its ${kind}, and has no reason to fence`, (t) => {
    const pair = simulatedPair({ web, level: 'memberships' });
    const { world, haone, hatwo } = pair;
    const operations = restartSafely(pair, hatwo);
    const { daemon } = hatwo;
    for (const count of [1, 2]) {
      haone.services.crash('web');
      world.run(200_000);
      t.equal(operations.filter((each) => each === 'web start haone').length, count);
    }
    t.ok(hatwo.daemon === daemon);
    t.notMatch(operations.join(), /hatwo/);
    t.end();
  });

void t.test('the peer recovers its instance, but is promoted only after fencing', (t) => {
  const clone = `<clone id="c">${meta({ promotable: 'true', notify: 'true' })}${primitive('db')}</clone>`;
  const pair = simulatedPair({
    web: primitive('web') + clone,
    level: 'memberships',
    isOwnershipChecked: false,
  });
  const { world, haone, hatwo } = pair;
  const [primary, standby] = haone.services.promoted().includes('db')
    ? [haone, hatwo]
    : [hatwo, haone];
  restartSafely(pair, primary);
  standby.services.crash('db');
  world.run(20_000);
  t.same(standby.services.get('db'), { isHealthy: true, isPromoted: false });
  world.run(300_000);
  t.same([primary.services.active(), standby.services.promoted()], [[], ['db']]);
  t.end();
});

for (const [properties, owner] of [
  [{}, 'hatwo'],
  [{ 'stonith-enabled': 'false' }, 'haone'],
] as const)
  void t.test(
    `with ${JSON.stringify(properties)}, an unmonitored service ends up on ${owner}`,
    (t) => {
      const pair = simulatedPair({ properties, level: 'memberships' });
      restartSafely(pair, pair.haone);
      pair.world.run(230_000);
      t.same(owners(pair), ['haone']);
      pair.world.run(200_000);
      t.same(owners(pair), [owner]);
      t.end();
    },
  );

void t.test('a node in safe mode takes over when its working peer is lost', (t) => {
  const pair = simulatedPair({ level: 'memberships' });
  restartSafely(pair, pair.hatwo);
  pair.world.hardware.fail('haone');
  pair.world.run(60_000);
  t.same(owners(pair), ['hatwo']);
  t.end();
});

void t.test('a DC in safe mode schedules for its peer', (t) => {
  const pair = simulatedPair({ level: 'memberships' });
  const { world, haone, hatwo } = pair;
  restartSafely(pair, hatwo);
  haone.crashDaemon();
  haone.startDaemon();
  world.run(10_000);
  t.equal(haone.daemon?.node.controller.replica.seniority[0], hatwo.id);
  haone.services.crash('web');
  world.run(20_000);
  t.same(owners(pair), ['haone']);
  t.end();
});

void t.test('a start that the crash has interrupted is not repeated on the peer', (t) => {
  const pair = simulatedPair({ level: 'memberships' });
  const { haone, runUntil } = pair;
  haone.services.crash('web');
  runUntil('web is starting', () => haone.services.active().includes('web'));
  t.same(restartSafely(pair, haone), []);
  t.end();
});
