/** Tests that a daemon restart does not hide a running resource that has been deleted. */
import { emptyCib } from '@holdfast/cib';
import t from 'tap';
import { ask } from './support/cluster.ts';
import { shots, words } from './support/fencing.ts';
import {
  MAINTENANCE,
  node,
  owners,
  PAIR,
  reconfigure,
  restartDaemon,
  ring,
  type Scenario,
  scenario,
  stopDaemon,
} from './support/scenario.ts';

const withoutWeb = (xml: string): string => xml.replace(/<primitive id="web".*?<\/primitive>/, '');

/** `web` runs on `a`, whose daemon is restarted in maintenance mode. */
function afterDeletion(moment: 'before the stop' | 'during the stop'): Scenario {
  const s = scenario('ab', PAIR);
  reconfigure(s, 'b', MAINTENANCE, moment === 'before the stop' ? withoutWeb : undefined);
  stopDaemon(s, 'a');
  ring(s, 'b');
  reconfigure(s, 'b', MAINTENANCE, withoutWeb);
  restartDaemon(s, 'a');
  ring(s, 'ab');
  return s;
}

for (const moment of ['before the stop', 'during the stop'] as const) {
  void t.test(`deleted ${moment} of the daemon, it stops when the maintenance ends`, (t) => {
    const s = afterDeletion(moment);
    t.equal(owners(s), 'a');
    reconfigure(s, 'b', {}, withoutWeb);
    t.same([owners(s), shots(s.c), node(s, 'a').disk.active], ['', [], []]);
    t.end();
  });

  void t.test(`deleted ${moment} of the daemon and added again, it has one owner`, (t) => {
    const s = afterDeletion(moment);
    t.match(words(stopDaemon(s, 'a')()), /still active on it: web$/);
    ring(s, 'b');
    reconfigure(s, 'b');
    t.same([owners(s), shots(s.c)], ['b', ['b shoots a']]);
    t.end();
  });
}

void t.test('a refresh leaves it running outside the cluster', (t) => {
  const s = afterDeletion('before the stop');
  ask(s.c, node(s, 'b'), { kind: 'cleanup', resource: undefined, node: undefined });
  reconfigure(s, 'b', {}, withoutWeb);
  t.same([owners(s), node(s, 'a').disk.active], ['a', []]);
  t.end();
});

void t.test('a new configuration does not stop what the former one has left running', (t) => {
  const s = scenario('ab', PAIR);
  reconfigure(s, 'b', MAINTENANCE);
  for (const letter of 'ab') {
    stopDaemon(s, letter);
    ring(s, 'b');
  }
  for (const letter of 'ab') {
    Object.assign(node(s, letter).disk, { root: emptyCib(), stopped: undefined });
    restartDaemon(s, letter);
  }
  ring(s, 'ab');
  reconfigure(s, 'b', {}, withoutWeb);
  t.equal(owners(s), 'a');
  t.end();
});
