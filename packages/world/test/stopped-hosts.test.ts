/** Tests which fencing the daemon reports as having stopped a host. */
import { readNodeFencing } from '@holdfast/node';
import t from 'tap';
import { type Pair, type PairOptions, simulatedPair } from './support/pair.js';

/** `method` returns what hatwo reports about haone once the cluster has settled. */
function watchedPair(
  options: PairOptions = {},
): Pair & { readonly method: () => string | undefined } {
  const pair = simulatedPair({ level: 'memberships', ...options });
  let read = (): string | undefined => 'no step';
  pair.world.on('stepped', ({ node, machine }) => {
    if (node === 'hatwo') read = () => readNodeFencing(machine).targets[0]?.stoppedBy?.method;
  });
  const method = (): string | undefined => {
    pair.world.run(40_000);
    return read();
  };
  return { ...pair, method };
}

function stopDaemon({ haone, runUntil, world }: Pair): void {
  haone.request('stop', { kind: 'stop' });
  runUntil('haone has left', () => haone.daemon === undefined);
  world.run(5000);
}

const LOSSES: readonly (readonly [PairOptions, string | undefined])[] = [
  [{}, 'power'],
  [{ pdu: { agent: 'fence_ipmilan' } }, 'power'],
  [{ pdu: { agent: 'fence_custom' } }, 'power'],
  [{ pdu: { agent: 'fence_custom', pcmk_switches_power: 'false' } }, undefined],
  [{ pdu: { agent: 'fence_ifmib' } }, undefined],
  [{ fencing: 'sbd' }, 'watchdog'],
  [{ fencing: 'watchdog' }, 'watchdog'],
];

for (const [options, expected] of LOSSES)
  void t.test(`a lost node with ${JSON.stringify(options)}`, (t) => {
    const { world, hatwo, method } = watchedPair(options);
    world.hardware.fail('haone');
    t.equal(method(), expected);
    t.ok(hatwo.services.running().includes('web'), 'the node was fenced');
    t.end();
  });

void t.test('the wait for a watchdog proves no reset of a node without resources', (t) => {
  const { world, haone, method } = watchedPair({ fencing: 'watchdog' });
  haone.request('stop', { kind: 'stop' });
  method();
  haone.startDaemon();
  method();
  t.same(haone.services.running(), []);
  world.hardware.fail('haone');
  t.equal(method(), undefined);
  t.end();
});

for (const fencing of ['pdu', 'sbd', 'watchdog'] as const)
  void t.test(`fencing by ${fencing} after a clean stop`, (t) => {
    const pair = watchedPair({ fencing });
    stopDaemon(pair);
    t.equal(pair.method(), undefined);
    pair.hatwo.request('fence', { kind: 'fence', node: pair.haone.name, action: 'off' });
    t.equal(pair.method(), fencing === 'pdu' ? 'power' : undefined);
    t.end();
  });

void t.test('the report ends when the node rejoins, and a clean stop does not revive it', (t) => {
  const pair = watchedPair();
  pair.hatwo.request('fence', { kind: 'fence', node: pair.haone.name, action: 'reboot' });
  t.equal(pair.method(), 'power');
  pair.runUntil('haone has booted', () => pair.haone.daemon !== undefined);
  t.equal(pair.method(), undefined);
  stopDaemon(pair);
  t.equal(pair.method(), undefined);
  t.end();
});
