/** Tests that a daemon that has just started looks for its peers before it acts on their absence. */
import t from 'tap';
import { pass } from './support/cluster.ts';
import { shots } from './support/fencing.ts';
import {
  beginRing,
  owners,
  PAIR,
  powerOn,
  restartDaemon,
  ring,
  scenario,
} from './support/scenario.ts';

const TOKEN_MS = 1000;

void t.test(
  'a node that boots does not fence a peer that appears within the token timeout',
  (t) => {
    const s = scenario('ab', PAIR);
    powerOn(s, 'b');
    beginRing(s, 'b');
    pass(s.c, TOKEN_MS - 100);
    ring(s, 'ab');
    t.same(shots(s.c), []);
    t.equal(owners(s), 'a');
    t.end();
  },
);

void t.test('a node that stays alone fences its peer after the token timeout', (t) => {
  const s = scenario('ab', PAIR);
  powerOn(s, 'b');
  beginRing(s, 'b');
  pass(s.c, TOKEN_MS + 300);
  t.not(shots(s.c).length, 0);
  t.equal(owners(s), 'b');
  t.end();
});

void t.test('a restarted daemon keeps its resources while it looks for a quorum', (t) => {
  const s = scenario('abc');
  restartDaemon(s, 'a');
  beginRing(s, 'a');
  pass(s.c, TOKEN_MS - 100);
  t.equal(owners(s), 'a');
  pass(s.c, 400);
  t.equal(owners(s), '', 'without quorum, it stops them after the wait');
  t.end();
});
