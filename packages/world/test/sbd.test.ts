/** Tests a two-node cluster that is fenced through one shared disk. */
import type { PowerOffCause } from '@holdfast/world';
import t from 'tap';
import { type Pair, simulatedPair } from './support/pair.js';

function sbdPair(): Pair & { readonly losses: readonly (readonly [string, PowerOffCause])[] } {
  const pair = simulatedPair({ fencing: 'sbd', level: 'memberships' });
  const losses: [string, PowerOffCause][] = [];
  pair.world.on('powered-off', ({ node, cause }) => losses.push([node, cause]));
  return { ...pair, losses };
}

void t.test('a message in its slot resets the node that loses a split', (t) => {
  const { world, losses } = sbdPair();
  world.network.partition([['haone'], ['hatwo']]);
  world.run(30_000);
  t.same(losses, [['hatwo', 'fence']]);
  t.end();
});

void t.test('the service of a lost node is recovered only after msgwait', (t) => {
  const { world, hatwo, runUntil } = sbdPair();
  const times: number[] = [];
  world.on('fence-ordered', () => times.push(world.now()));
  world.on('confirmed-off', () => times.push(world.now()));
  world.hardware.fail('haone');
  runUntil('web runs on hatwo', () => hatwo.services.get('web') !== undefined);
  const [orderedAt = 0, confirmedAt = 0] = times;
  t.ok(confirmedAt - orderedAt >= 10_000);
  t.end();
});

void t.test('losing the disk resets a node only if it also loses its peer', (t) => {
  const { world, hatwo, losses } = sbdPair();
  world.network.cut('haone', 'disk');
  world.run(20_000);
  t.same(losses, []);
  world.network.partition([['haone'], ['hatwo']]);
  world.run(30_000);
  t.same(losses, [['haone', 'watchdog']]);
  t.same(hatwo.services.running(), ['web']);
  t.equal(world.violation, undefined);
  t.end();
});

void t.test('a node without its SBD file does not take over', (t) => {
  const { world, haone, hatwo, losses, runUntil } = sbdPair();
  hatwo.watchdogFile = undefined;
  hatwo.request('stop', { kind: 'stop' });
  runUntil('hatwo has left', () => hatwo.daemon === undefined);
  hatwo.startDaemon();
  world.run(5000);
  world.network.partition([['haone'], ['hatwo']]);
  world.run(30_000);
  t.same(losses, []);
  t.same([haone.services.running(), hatwo.services.running()], [['web'], []]);
  t.end();
});
