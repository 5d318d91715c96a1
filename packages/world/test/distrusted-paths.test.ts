/** A path that is known not to control its node confirms nothing. */
import { nodeName } from '@holdfast/base';
import type { OperatorRequest } from '@holdfast/controller';
import { readNodeLossFacts, distrustedPaths } from '@holdfast/node';
import t from 'tap';
import { type PairOptions, simulatedPair } from './support/pair.ts';

const node = nodeName('haone');
const REAL_DRILL = { kind: 'fence', node, action: 'reboot', device: 'fence' } as const;
const DRILL = { kind: 'drill', node, device: undefined } as const;

/** The element `disk` needs no power, so it serves as a wall socket. */
function site(options: PairOptions = {}) {
  const pair = simulatedPair({ level: 'memberships', ...options });
  const { world, haone, hatwo } = pair;
  const answers: string[] = [];
  world.on('answered', ({ answer }) => answers.push(JSON.stringify(answer)));
  return {
    ...pair,
    moveCord: () => {
      world.hardware.rewire(['outlet-1'], 'disk');
    },
    isDistrusted: () => hatwo.daemon !== undefined && distrustedPaths(hatwo.daemon.node).length > 0,
    ask: (request: OperatorRequest) => {
      hatwo.request(`r${answers.length}`, request);
      world.run(10_000);
      return answers.at(-1);
    },
    /** Freezes haone, and returns true if hatwo takes over. */
    takesOver: () => {
      haone.freeze(30_000);
      world.run(25_000);
      return hatwo.services.running().includes('web') || world.violation !== undefined;
    },
  };
}

void t.test('an outlet that was off under its node stays distrusted when it is on again', (t) => {
  for (const options of [
    {},
    { pdu: { agent: 'fence_apc_snmp' } },
    { properties: { 'fence-evidence': 'false' } },
  ]) {
    const { world, hatwo, moveCord, ask, takesOver } = site(options);
    moveCord();
    world.hardware.switch('outlet-1', false);
    world.run(70_000);
    hatwo.crashDaemon();
    hatwo.startDaemon();
    world.run(20_000);
    world.hardware.switch('outlet-1', true);
    world.run(70_000);
    t.match(ask(DRILL), 'FAILED, fence reports that haone is off, but haone is running');
    t.notOk(takesOver(), JSON.stringify(options));
  }
  t.end();
});

void t.test('a PDU that misreports briefly after its restart can fence again', (t) => {
  const { world, isDistrusted, takesOver } = site();
  world.devices.restart('pdu', 2000, 30_000);
  world.run(25_000);
  t.ok(isDistrusted());
  world.run(25_000);
  t.same([isDistrusted(), takesOver(), world.violation], [false, true, undefined]);
  t.end();
});

void t.test('a drill that the node survives fails, and one that reboots it restores trust', (t) => {
  const { world, haone, moveCord, ask, isDistrusted } = site();
  moveCord();
  t.match(ask(REAL_DRILL), 'haone kept responding');
  world.run(30_000);
  t.same([isDistrusted(), haone.services.running(), world.violation], [true, ['web'], undefined]);
  world.hardware.rewire(['disk'], 'outlet-1');
  t.match(ask(REAL_DRILL), 'haone confirmed off');
  t.notOk(isDistrusted());
  t.end();
});

void t.test('a drill fails if a device that is not queried reports a member as off', (t) => {
  const { world, moveCord, ask, isDistrusted } = site({ pdu: { agent: 'fence_custom' } });
  moveCord();
  world.hardware.switch('outlet-1', false);
  t.match([ask(DRILL), isDistrusted()], ['FAILED', true]);
  world.hardware.switch('outlet-1', true);
  t.match([ask(DRILL), isDistrusted()], ['good', false]);
  t.end();
});

void t.test(
  'a device that is not queried is checked, and "off" for a member is distrusted',
  (t) => {
    for (const agent of ['fence_ifmib', 'fence_virsh', 'fence_apc', 'fence_custom']) {
      const { world, moveCord, isDistrusted, takesOver } = site({ pdu: { agent } });
      moveCord();
      world.hardware.switch('outlet-1', false);
      world.run(25_000);
      t.same([isDistrusted(), takesOver()], [true, false], agent);
      world.run(150_000);
      world.hardware.switch('outlet-1', true);
      world.run(700_000);
      t.equal(isDistrusted(), agent === 'fence_apc', 'only an outlet needs a drill afterward');
    }
    t.end();
  },
);

void t.test('a check that coincides with a real power loss does not prevent fencing', (t) => {
  const { world, hatwo, runUntil, isDistrusted } = site({ pdu: { agent: 'fence_custom' } });
  runUntil('a check starts', () => hatwo.daemon?.node.fencer.drills.length === 1);
  world.hardware.switch('outlet-1', false);
  world.run(30_000);
  t.same([isDistrusted(), hatwo.services.running().includes('web')], [false, true]);
  t.end();
});

void t.test('a failing check is recorded until the device works again', (t) => {
  const failures = (pdu: Record<string, string>) => {
    const { world, hatwo } = site({ pdu: { agent: 'fence-console', ...pdu } });
    return (['good', 'broken', 'good'] as const).map((behavior) => {
      world.devices.setBehavior('pdu', behavior);
      world.run(630_000);
      return hatwo.daemon?.node.controller.replica.proofs.map(({ isGood }) => isGood).join();
    });
  };
  t.same(failures({}), ['', 'false,false', 'true,true']);
  t.same(failures({ pcmk_query_power: 'false' }), ['', '', '']);
  t.end();
});

void t.test('a switch that the settings assign to two nodes confirms nothing', (t) => {
  for (const pdu of [
    { plug: '2' },
    { pcmk_host_map: 'haone:2;hatwo:2' },
    { pcmk_host_map: 'haone:1;hatwo:2;haone:2' },
  ]) {
    const { world, hatwo, takesOver } = site({ pdu });
    t.same([takesOver(), hatwo.isPowered()], [false, true], JSON.stringify(pdu));
    t.equal(world.hardware.switchedOff().size, 0);
  }
  t.end();
});

void t.test('a real drill shows for which node such a switch works', (t) => {
  const { world, ask, takesOver } = site({ pdu: { agent: 'fence_apc', plug: '1' } });
  t.match(ask(REAL_DRILL), 'haone confirmed off');
  world.run(80_000);
  const offs: string[] = [];
  world.on('fence-ordered', ({ run }) => offs.push(run.target));
  t.same([takesOver(), offs], [true, [node]]);
  t.end();
});

void t.test('a failed real drill voids an earlier one, even if the device responds again', (t) => {
  const { world, hatwo, ask } = site();
  const drilled = () => hatwo.daemon && readNodeLossFacts(hatwo.daemon.node)?.drilled?.length;
  const drill = () => {
    ask(REAL_DRILL);
    world.run(80_000);
  };
  drill();
  t.equal(drilled(), 1);
  world.network.cut('hatwo', 'pdu', 80_000);
  drill();
  t.match(ask(DRILL), 'good');
  t.equal(drilled(), 0);
  drill();
  t.equal(drilled(), 1);
  t.end();
});
