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
