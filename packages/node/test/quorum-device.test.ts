/** Tests what a node may do while it waits for the arbitrator's vote, and afterward. */
import t from 'tap';
import { milliseconds } from '@holdfast/base';
import { nodePartitionRights, readNodeMachine } from '@holdfast/node';
import { bootWithArbitrator, connectArbitrator, vote } from './support/arbitrator.ts';
import { ask, cluster, type Cluster, feed, form, type Host, settle } from './support/cluster.ts';

/** Two nodes in one ring; the first one is connected to an arbitrator that remembers its votes. */
function pair(): { readonly c: Cluster; readonly left: Host } {
  const c = cluster(['a', 'b'], false);
  for (const host of c.hosts) bootWithArbitrator(c, host);
  form(c, c.hosts);
  const [left] = c.hosts;
  if (left === undefined) throw new Error('a pair has nodes');
  connectArbitrator(c, left);
  vote(c, left, 'ack');
  return { c, left };
}

const CHANGE = {
  kind: 'set-attribute',
  node: 'a',
  name: 'standby',
  value: 'on',
  lifetime: 'forever',
  user: 'root',
} as const;

void t.test('while the vote is pending, running resources continue and nothing new starts', (t) => {
  const { c, left } = pair();
  form(c, [left]);
  t.equal(nodePartitionRights(left.machine), 'allowed', 'its watchdog is fed');
  t.equal(readNodeMachine(left.machine).quorum.quorate, false);
  const answer = ask(c, left, { ...CHANGE, node: left.name });
  t.match(answer(), { kind: 'fault', fault: { code: 'no-quorum' } });
  vote(c, left, 'ack');
  t.equal(readNodeMachine(left.machine).quorum.quorate, true);
  t.end();
});

void t.test('the watchdog is no longer fed after the vote is denied', (t) => {
  const { c, left } = pair();
  form(c, [left]);
  vote(c, left, 'nack');
  t.equal(nodePartitionRights(left.machine), 'lost');
  t.end();
});

void t.test('a node whose arbitrator is silent loses its vote in time', (t) => {
  const { c, left } = pair();
  form(c, [left]);
  vote(c, left, 'ack');
  c.time += 8000;
  // Any input works here, because the vote expires before the input is processed.
  feed(c, left, { kind: 'token-time', tokenMs: milliseconds(1000) });
  settle(c);
  t.equal(readNodeMachine(left.machine).quorum.quorate, false);
  t.end();
});
