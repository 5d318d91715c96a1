/**
 * Tests the return of a node that was confirmed off, when the ring breaks before all members have received the
 * resulting messages. The partition that continues must not consider the node off while it runs a resource. The
 * returning node is `a`, which `web` prefers.
 *
 * These rings use the protocol of 0.2.0. See `witness.slow.test.ts` for the current protocol.
 */
import { assert } from '@holdfast/base';
import t from 'tap';
import { bootWithArbitrator, connectArbitrator, vote } from './support/arbitrator.ts';
import {
  ask,
  beginView,
  boot,
  cluster,
  type Cluster,
  configure,
  deliverNext,
  form,
  type Host,
  pass,
  settle,
} from './support/cluster.ts';
import { configuration, shots, two } from './support/fencing.ts';
import { formAndBreak } from './support/scenario.ts';

/** Returns the hosts whose single-letter names occur in `names`. */
function hosts(c: Cluster, names: string): readonly Host[] {
  return c.hosts.filter(({ name }) => names.includes(name));
}

function host(c: Cluster, name: string): Host {
  const [found] = hosts(c, name);
  assert(found !== undefined, `${name} is a host`);
  return found;
}

type Options = {
  readonly start?: typeof boot;
  /** Whether `web` is probed on `a` before it starts there. */
  readonly isProbed?: boolean;
  readonly properties?: string;
};

function configured(names: readonly string[], options: Options = {}): Cluster {
  const { start = boot, isProbed = true, properties = '' } = options;
  const c = cluster(names, false);
  c.protocol = 8;
  for (const each of c.hosts) start(c, each);
  form(c, c.hosts);
  const inside = configuration(names, { properties })
    .replace('value="a b c"', `value="${names.join(' ')}"`)
    .replace('score="10"', `score="10" resource-discovery="${isProbed ? 'always' : 'never'}"`);
  configure(c, host(c, 'a'), inside);
  assert(host(c, 'a').runs.has('web'), 'web runs on a');
  return c;
}

/** Forms a partition without quorum from the given hosts. Their services are slow to stop. */
function loseQuorum(c: Cluster, names: string): void {
  c.slow.add('web stop');
  form(c, hosts(c, names));
  c.slow.clear();
}

function owners(c: Cluster): readonly string[] {
  return c.hosts.filter(({ isUp, runs }) => isUp && runs.has('web')).map(({ name }) => name);
}

const FIVE = ['a', 'b', 'c', 'd', 'e'];

void t.test('five nodes: three miss the snapshot and continue', (t) => {
  const c = configured(FIVE);
  form(c, hosts(c, 'bcde'));
  t.same([shots(c), owners(c)], [['b shoots a'], ['b']]);
  boot(c, host(c, 'a'));
  formAndBreak(c, 'abcde', 'snapshot', 'ab');
  loseQuorum(c, 'ab');
  form(c, hosts(c, 'cde'));
  t.same(owners(c), ['c']);
  t.end();
});

void t.test('five nodes: three have the snapshot, miss the rest, and fence the node', (t) => {
  const c = configured(FIVE);
  form(c, hosts(c, 'bcde'));
  boot(c, host(c, 'a'));
  formAndBreak(c, 'abcde', 'begin-term', 'ab');
  loseQuorum(c, 'ab');
  form(c, hosts(c, 'cde'));
  t.notOk(host(c, 'a').isUp);
  t.same(owners(c), ['c']);
  t.end();
});

/**
 * Returns a cluster in which `a` has just booted, `b` is partitioned with a replica in which `a` is down, and `d`
 * considers `b` down.
 */
function withOlderReplica(options: Options = {}): Cluster {
  const c = configured(FIVE, options);
  form(c, hosts(c, 'bcde'));
  form(c, hosts(c, 'cde'));
  ask(c, host(c, 'c'), { kind: 'stop' });
  form(c, hosts(c, 'de'));
  boot(c, host(c, 'b'));
  for (const names of ['d', 'be', 'b']) form(c, hosts(c, names));
  boot(c, host(c, 'a'));
  return c;
}

for (const isProbed of [true, false]) {
  const start = isProbed ? 'after a probe' : 'at once';
  void t.test(
    `five nodes: one misses the term and adopts an older snapshot; start ${start}`,
    (t) => {
      const c = withOlderReplica({ isProbed });
      t.same([shots(c), owners(c)], [['b shoots a', 'c shoots b'], []]);
      formAndBreak(c, 'ade', 'begin-term', 'ad');
      loseQuorum(c, 'ad');
      form(c, hosts(c, 'e'));
      boot(c, host(c, 'c'));
      form(c, hosts(c, 'bce'));
      t.same(owners(c), ['b']);
      t.end();
    },
  );
}

/** Forms a view and delivers all messages while the disks of the `stalled` hosts write nothing. */
function formWithStalledDisks(c: Cluster, members: string, stalled: string): void {
  for (const each of hosts(c, stalled)) c.slowDisks.add(each);
  beginView(c, hosts(c, members));
  while (c.stream.length > 0) deliverNext(c);
  c.slowDisks.clear();
}

void t.test('five nodes: one restarts before it has stored the term', (t) => {
  const c = withOlderReplica();
  formWithStalledDisks(c, 'ade', 'e');
  boot(c, host(c, 'e'));
  loseQuorum(c, 'ad');
  boot(c, host(c, 'c'));
  form(c, hosts(c, 'bce'));
  t.same(owners(c), ['b']);
  t.end();
});

void t.test('the wait for the disks ends when the last one has stored the term', (t) => {
  const c = withOlderReplica();
  formWithStalledDisks(c, 'ade', 'e');
  t.same(owners(c), []);
  settle(c);
  t.same(owners(c), ['a']);
  t.end();
});

void t.test('a full disk delays a start after a join, but not a failover', (t) => {
  const c = withOlderReplica();
  host(c, 'e').disk.fails = 'ENOSPC';
  form(c, hosts(c, 'ade'));
  pass(c, 5000);
  form(c, hosts(c, 'ade'));
  pass(c, 4500);
  t.same(owners(c), []);
  pass(c, 500);
  t.same(owners(c), ['a']);
  const warnings = host(c, 'd').said.filter((line) => line.startsWith('term-not-stored: '));
  t.match(warnings, [/not been stored on e after 10s/]);
  t.equal(warnings.length, 1);

  const whole = configured(FIVE);
  host(whole, 'e').disk.fails = 'ENOSPC';
  form(whole, hosts(whole, 'bcde'));
  t.same(owners(whole), ['b']);
  t.end();
});

void t.test(
  'five nodes: if two views have the same term, the replica of the later one wins',
  (t) => {
    const c = configured(FIVE);
    form(c, hosts(c, 'bcde'));
    form(c, hosts(c, 'cde'));
    formAndBreak(c, 'cde', 'begin-term', 'c');
    boot(c, host(c, 'b'));
    for (const names of ['bc', 'b', 'c']) form(c, hosts(c, names));
    boot(c, host(c, 'a'));
    form(c, hosts(c, 'ade'));
    t.same(owners(c), ['a']);
    loseQuorum(c, 'ad');
    form(c, hosts(c, 'e'));
    boot(c, host(c, 'c'));
    form(c, hosts(c, 'bce'));
    t.notOk(host(c, 'a').isUp);
    t.same(owners(c), ['b']);
    t.end();
  },
);

void t.test('six nodes: one misses the snapshot of a half that acts without a term', (t) => {
  const properties = '<nvpair id="q" name="no-quorum-policy" value="ignore"/>';
  const c = configured([...FIVE, 'f'], { properties });
  form(c, hosts(c, 'bcdef'));
  boot(c, host(c, 'a'));
  formAndBreak(c, 'aef', 'snapshot', 'ae');
  form(c, hosts(c, 'f'));
  t.same(owners(c), ['f']);
  t.end();
});

void t.test(
  'three nodes: one misses the snapshot, and the DC dies before it has stored its term',
  (t) => {
    const c = configured(['a', 'b', 'c']);
    form(c, hosts(c, 'bc'));
    boot(c, host(c, 'a'));
    c.slowDisks.add(host(c, 'b'));
    formAndBreak(c, 'abc', 'snapshot', 'ab');
    c.slowDisks.clear();
    boot(c, host(c, 'b'));
    loseQuorum(c, 'a');
    form(c, hosts(c, 'bc'));
    t.equal(owners(c).length, 1, `web runs on ${owners(c).join(', ')}`);
    t.end();
  },
);

void t.test(
  'two nodes with an arbitrator: the survivor misses the snapshot of the returned node',
  (t) => {
    const c = configured(['a', 'b'], { start: bootWithArbitrator });
    const [a, b] = [host(c, 'a'), host(c, 'b')];
    connectArbitrator(c, b);
    form(c, [b]);
    vote(c, b, 'ack');
    t.same([shots(c), owners(c)], [['b shoots a'], ['b']]);
    // Without the vote, b has no quorum and stops web. Only the node ID is then left to decide for or against its
    // replica.
    vote(c, b, 'nack');
    bootWithArbitrator(c, a);
    form(c, [a]);
    formAndBreak(c, 'ab', 'snapshot', 'a');
    loseQuorum(c, 'a');
    form(c, [b]);
    vote(c, b, 'ack');
    t.same(owners(c), ['b']);
    t.end();
  },
);

void t.test('the survivor of a two-node cluster does not wait for safe delivery', (t) => {
  const { c, b } = two();
  beginView(c, [b]);
  const safe = new Set<boolean>();
  do for (const { isSafe } of c.stream) safe.add(isSafe);
  while (deliverNext(c));
  t.same([owners(c), [...safe]], [['b'], [false]]);
  t.end();
});
