/**
 * Tests a two-node cluster with an arbitrator and only watchdog fencing. The simulator's invariant checker detects a
 * resource that is active on both nodes.
 */
import { assert } from '@holdfast/base';
import { formatCibVersion, setCibClusterProperty } from '@holdfast/cib';
import { readNodeMachine } from '@holdfast/node';
import t from 'tap';
import { ARBITRATOR_ID } from '#src/arbitrator.js';
import { type LaidOutPair, layOutPair } from './support/layout.js';

function watchdogPair(): LaidOutPair {
  return layOutPair({ pdus: 0, links: 1, hasArbitrator: true, hasWatchdogs: true });
}

function setProperty({ run, hatwo }: LaidOutPair, name: string, value: string): void {
  assert(hatwo.daemon !== undefined, 'hatwo runs');
  const { cib, root } = readNodeMachine(hatwo.daemon.node);
  const change = {
    base: formatCibVersion(cib.version),
    root: setCibClusterProperty(root, name, value),
  };
  hatwo.request(`${name}=${value}`, { kind: 'replace-configuration', user: 'test', ...change });
  run(2000);
}

function startsOfWeb({ cluster, run }: LaidOutPair): readonly string[] {
  run(30_000);
  return cluster.stage.history.lines().filter((line) => line.includes('web starts running'));
}

void t.test('a node that left in maintenance mode does not count as reset', (t) => {
  const pair = watchdogPair();
  setProperty(pair, 'maintenance-mode', 'true');
  pair.haone.request('stop', { kind: 'stop' });
  pair.run(10_000);
  t.equal(pair.haone.daemon, undefined);
  setProperty(pair, 'maintenance-mode', 'false');
  t.match(startsOfWeb(pair).join('\n'), /^.*haone.*$/);
  t.notMatch(pair.cluster.stage.history.lines().join('\n'), 'two-owners');
  t.end();
});

void t.test(
  'changing no-quorum-policy during a partition does not apply to the other node',
  (t) => {
    const pair = watchdogPair();
    setProperty(pair, 'no-quorum-policy', 'ignore');
    pair.cables.cut.add(0);
    pair.cluster.network.cut(pair.haone.id, ARBITRATOR_ID, 3_600_000);
    pair.run(40_000);
    setProperty(pair, 'no-quorum-policy', 'stop');
    t.match(startsOfWeb(pair).join('\n'), /^.*haone.*$/);
    t.notMatch(pair.cluster.stage.history.lines().join('\n'), 'two-owners');
    t.end();
  },
);
