/**
 * Tests the return of a node that was confirmed off, when the ring breaks before all members have received the
 * resulting messages. The partition that continues must not consider the node off while it runs a resource. The
 * returning node is `a`, which `web` prefers.
 */
import { assert } from '@holdfast/base';
import t from 'tap';
import { bootWithArbitrator, connectArbitrator, vote } from './support/arbitrator.ts';
import {
  beginView,
  boot,
  cluster,
  type Cluster,
  configure,
  deliverNext,
  form,
  type Host,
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
  readonly properties?: string;
};

function configured(names: readonly string[], options: Options = {}): Cluster {
  const { start = boot, properties = '' } = options;
  const c = cluster(names, false);
  for (const each of c.hosts) start(c, each);
  form(c, c.hosts);
  const inside = configuration(names, { properties }).replace(
    'value="a b c"',
    `value="${names.join(' ')}"`,
  );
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
