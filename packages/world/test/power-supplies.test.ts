/** Fencing with power supplies that bridge an interruption, and with meters that miss a small load. */
import { assert, nodeName } from '@holdfast/base';
import { distrustedPaths, drilledPaths } from '@holdfast/node';
import { powerMonitorStatus } from '@holdfast/power-monitor';
import t from 'tap';
import { type PairOptions, simulatedPair } from './support/pair.ts';

const node = nodeName('haone');

function site(options: PairOptions) {
  const pair = simulatedPair({ level: 'memberships', ...options });
  const { world, haone, hatwo } = pair;
  const machineOf = (name = 'hatwo') => {
    const machine = world.host(name).daemon?.node;
    assert(machine !== undefined, `${name} has a daemon`);
    return machine;
  };
  const offs: string[] = [];
  world.on('fence-ordered', ({ run }) => offs.push(run.target));
  return {
    ...pair,
    machineOf,
    offs,
    finding: (name?: string) =>
      powerMonitorStatus(machineOf(name).power).find(({ target }) => target === node),
    drill: () => {
      hatwo.request('drill', { kind: 'fence', node, action: 'reboot', device: 'fence' });
      world.run(90_000);
    },
    idle: (isIdle: boolean) => {
      world.devices.idleNodes[isIdle ? 'add' : 'delete'](node);
      world.run(20_000);
    },
    takesOver: () => {
      haone.freeze(20_000);
      world.run(25_000);
      return hatwo.services.running().includes('web') && world.violation === undefined;
    },
  };
}

void t.test('a hung node does not outlast its fencing', (t) => {
  for (const agent of ['fence-pdu', 'fence_apc_snmp'])
    t.ok(site({ holdUpMs: 2900, pdu: { agent } }).takesOver(), agent);
  t.end();
});

void t.test(
  'a drill measures how long the node keeps running, and fails if that is too long',
  (t) => {
    const { drill, machineOf, finding, offs } = site({ holdUpMs: 1500 });
    drill();
    const drilledMs = drilledPaths(machineOf())[0]?.drilledMs ?? 0;
    t.ok(drilledMs > 1200 && drilledMs < 2300, `${drilledMs} ms`);
    t.same([finding()?.evidence, offs], ['verified', [node]]);
    const large = site({ holdUpMs: 6000 });
    large.drill();
    t.match(distrustedPaths(large.machineOf()), [{ words: /kept responding.*discharge_time/ }]);
    t.end();
  },
);

void t.test('a node that leaves the ring during the wait is not switched off twice', (t) => {
  const { drill, offs } = site({});
  drill();
  t.same(offs, [node]);
  t.end();
});

void t.test('an outlet that is off while the supply drains is not distrusted', (t) => {
  const { world, hatwo, runUntil, machineOf } = site({ holdUpMs: 2900 });
  runUntil(
    'a query is sent',
    () => machineOf().power.peers.get(node)?.paths[0]?.query !== undefined,
  );
  world.hardware.switch('outlet-1', false);
  world.run(20_000);
  t.ok(hatwo.services.running().includes('web'));
  t.end();
});

void t.test('an empty outlet confirms nothing, even after a query and a restart', (t) => {
  const { world, haone, hatwo, finding, machineOf, offs } = site({ meterLagMs: 2000 });
  world.hardware.rewire(['outlet-1'], 'disk');
  world.run(20_000);
  t.match(finding()?.errors, [/fence measures 0 W for haone.*crm fence drill haone --really$/]);
  t.equal(distrustedPaths(machineOf(node)).length, 1, 'all members know');
  hatwo.request('query', { kind: 'drill', node, device: undefined });
  world.run(2000);
  t.match(distrustedPaths(machineOf()), [{ isGood: false, unloadedPath: String }]);
  world.network.cut('hatwo', 'pdu', 15_000);
  hatwo.crashDaemon();
  hatwo.startDaemon();
  world.run(14_000);
  haone.freeze(40_000);
  world.run(35_000);
  t.same([offs.includes(node), hatwo.services.running().includes('web')], [false, false]);
  t.equal(world.violation, undefined);
  t.end();
});

void t.test('a small server is fenced while its meter shows a load', (t) => {
  const { world, hatwo, idle, finding, machineOf, takesOver } = site({ meterLagMs: 500 });
  const counts = [true, false, true].map((isIdle) => {
    idle(isIdle);
    return distrustedPaths(machineOf()).length;
  });
  t.same(counts, [1, 0, 1], 'an earlier load does not excuse the next 0 W');
  hatwo.request('query', { kind: 'drill', node, device: undefined });
  world.run(2000);
  idle(false);
  t.match(finding(), { evidence: 'unverified', errors: [] });
  t.ok(takesOver());
  t.end();
});

void t.test('a drill at 0 W ends the distrust for good', (t) => {
  const { world, hatwo, idle, drill, finding, takesOver, offs } = site({ meterLagMs: 500 });
  idle(true);
  drill();
  hatwo.crashDaemon();
  hatwo.startDaemon();
  world.run(30_000);
  t.match(finding(), { errors: [] });
  t.ok(takesOver());
  t.same(offs, [node, node]);
  t.end();
});

void t.test('a drill ends the finding on every member', (t) => {
  const larger = { names: ['hathree'], quorum: 'wait_for_all: 1' };
  const { idle, drill, finding } = site({ meterLagMs: 500, larger });
  const counts = () => ['hatwo', 'hathree'].map((name) => finding(name)?.errors.length);
  idle(true);
  t.same(counts(), [1, 1]);
  drill();
  t.same(counts(), [0, 0]);
  t.end();
});

void t.test('a load does not restore the trust in an outlet that was off under its node', (t) => {
  const { world, idle, machineOf } = site({ meterLagMs: 500 });
  world.hardware.rewire(['outlet-1'], 'disk');
  world.run(20_000);
  world.hardware.switch('outlet-1', false);
  world.run(20_000);
  world.hardware.switch('outlet-1', true);
  world.hardware.rewire(['disk'], 'outlet-1');
  idle(false);
  t.match(distrustedPaths(machineOf()), [{ wrongPath: String }]);
  t.end();
});

void t.test('another discharge time needs a new drill, and does not end the distrust', (t) => {
  const { world, drill, idle, machineOf } = site({ meterLagMs: 500 });
  const { fencer } = site({ pdu: { discharge_time: '9s' } }).machineOf();
  drill();
  t.equal(drilledPaths(machineOf()).length, 1);
  t.same(drilledPaths({ ...machineOf(), fencer }), []);
  world.hardware.rewire(['outlet-1'], 'disk');
  idle(true);
  t.same(drilledPaths(machineOf()), [], 'a path at 0 W is not proven');
  drill();
  t.equal(distrustedPaths({ ...machineOf(), fencer }).length, 1);
  t.end();
});
