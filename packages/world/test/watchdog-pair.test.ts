/** Tests a two-node cluster with an arbitrator and only watchdog fencing. */
import { assert } from '@holdfast/base';
import { formatCibVersion, setCibClusterProperty } from '@holdfast/cib';
import { readNodeMachine } from '@holdfast/node';
import { ARBITRATOR } from '@holdfast/world';
import t from 'tap';
import { type Pair, simulatedPair } from './support/pair.js';

function setProperty({ world, hatwo }: Pair, name: string, value: string): void {
  assert(hatwo.daemon !== undefined, 'hatwo runs');
  const { cib, root } = readNodeMachine(hatwo.daemon.node);
  const change = {
    base: formatCibVersion(cib.version),
    root: setCibClusterProperty(root, name, value),
  };
  hatwo.request(`${name}=${value}`, { kind: 'replace-configuration', user: 'test', ...change });
  world.run(2000);
}

function ownersLater({ world }: Pair): readonly string[] {
  world.run(30_000);
  return world.hosts
    .filter(({ services }) => services.get('web') !== undefined)
    .map(({ name }) => name);
}

void t.test('a node that left in maintenance mode does not count as reset', (t) => {
  const pair = simulatedPair({ fencing: 'watchdog' });
  setProperty(pair, 'maintenance-mode', 'true');
  pair.haone.request('stop', { kind: 'stop' });
  pair.world.run(10_000);
  t.equal(pair.haone.daemon, undefined);
  setProperty(pair, 'maintenance-mode', 'false');
  t.same(ownersLater(pair), ['haone']);
  t.equal(pair.world.violation, undefined);
  t.end();
});

void t.test(
  'changing no-quorum-policy during a partition does not apply to the other node',
  (t) => {
    const pair = simulatedPair({ fencing: 'watchdog' });
    setProperty(pair, 'no-quorum-policy', 'ignore');
    pair.world.network.partition([['haone'], ['hatwo', ARBITRATOR]]);
    pair.world.run(40_000);
    setProperty(pair, 'no-quorum-policy', 'stop');
    t.same(ownersLater(pair), ['haone']);
    t.equal(pair.world.violation, undefined);
    t.end();
  },
);
