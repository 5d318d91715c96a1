/** Tests that a daemon that has just started looks for its peers before it acts on their absence. */
import t from 'tap';
import { readNodeMachine } from '@holdfast/node';
import { pass, settle } from './support/cluster.ts';
import { shots } from './support/fencing.ts';
import {
  beginRing,
  node,
  owners,
  powerOn,
  restartDaemon,
  ring,
  scenario,
} from './support/scenario.ts';

const TOKEN_MS = 1000;
const EAGER_PAIR = { quorum: { twoNode: true, waitForAll: false } };

void t.test(
  'a node that boots does not fence a peer that appears within the token timeout',
  (t) => {
    const s = scenario('ab', EAGER_PAIR);
    powerOn(s, 'b');
    beginRing(s, 'b');
    pass(s.c, TOKEN_MS - 100);
    t.equal(readNodeMachine(node(s, 'b').machine).activity, 'scheduling');
    ring(s, 'ab');
    t.same(shots(s.c), []);
    t.equal(owners(s), 'a');
    t.end();
  },
);

void t.test('a node that stays alone fences its peer after the token timeout', (t) => {
  const s = scenario('ab', EAGER_PAIR);
  powerOn(s, 'b');
  beginRing(s, 'b');
  settle(s.c);
  pass(s.c, TOKEN_MS + 300);
  t.not(shots(s.c).length, 0);
  t.equal(owners(s), 'b');
  t.end();
});

void t.test('a restarted daemon keeps its resources while it looks for a quorum', (t) => {
  const s = scenario('abc');
  restartDaemon(s, 'a');
  beginRing(s, 'a');
  settle(s.c);
  pass(s.c, TOKEN_MS - 100);
  t.equal(owners(s), 'a');
  pass(s.c, 400);
  t.equal(owners(s), '', 'without quorum, it stops them after the wait');
  t.end();
});
