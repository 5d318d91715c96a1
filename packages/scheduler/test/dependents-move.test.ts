/** Tests that a replica's primary follows a dependent that cannot stay, with the built-in agents' promotion scores. */
import t from 'tap';
import { decide, group, meta, primitive, RUNS, type Shape, STOPPED } from './support/cluster.ts';

type Attributes = Readonly<Record<string, string>>;

const SCORES = { postgres: ['101000', '100100'], volume: ['10000', '10000'] } as const;

const withPrimary = (id: string): string =>
  `<rsc_colocation id="${id}-c" rsc="${id}" with-rsc="db-clone" with-rsc-role="Promoted" score="INFINITY"/>`;

/** The primary, its address and the groups run on a. */
function stack(
  type: keyof typeof SCORES,
  groups: Readonly<Record<string, number>>,
  [a, b]: readonly Attributes[],
): Shape {
  const members = Object.entries(groups).map(
    ([id, length]) => [id, Array.from({ length }, (_, index) => `${id}${index + 1}`)] as const,
  );
  const has = (db: readonly string[], others: readonly string[]) => ({
    [`db ${type} holdfast`]: db,
    'db-address address holdfast': others,
    ...Object.fromEntries(members.flatMap(([, ids]) => ids.map((id) => [id, others]))),
  });
  return {
    resources: `<clone id="db-clone">${meta('c', { promotable: 'true' })}<primitive id="db" class="ocf" provider="holdfast" type="${type}"/></clone>
      <primitive id="db-address" class="ocf" provider="holdfast" type="address"/>${members.map(([id, ids]) => group(id, ids)).join('')}`,
    constraints: ['db-address', ...Object.keys(groups)].map(withPrimary).join(''),
    defaults: { 'resource-stickiness': '100', 'migration-threshold': '3', 'follow-link': 'true' },
    nodes: {
      a: {
        is: 'online',
        transient: { 'master-db': SCORES[type][0], ...a },
        has: has(['promote 0'], RUNS),
      },
      b: {
        is: 'online',
        transient: { 'master-db': SCORES[type][1], ...b },
        has: has(RUNS, STOPPED),
      },
    },
  };
}

const tasksOnB = (shape: Shape): readonly string[] =>
  decide(shape).graph.actions.flatMap((each) =>
    each.kind === 'resource' && each.node === 'b' ? each.task : [],
  );

const [DOWN, UP] = [{ '#link-db-address': 'down' }, { '#link-db-address': 'up' }];
const failed = (id: string): Attributes => ({ [`fail-count-${id}#monitor_10000`]: '3' });

for (const type of ['postgres', 'volume'] as const)
  void t.test(`${type} moves whatever the names and sizes of its dependents`, (t) => {
    for (const name of ['app', 'shop'])
      for (const size of [1, 3, 12]) {
        const groups = { [name]: size, mail: size };
        const all = ['promote', ...Array<string>(2 * size + 1).fill('start')];
        t.same(tasksOnB(stack(type, groups, [])), []);
        for (const fault of [failed(`${name}1`), failed(`${name}${size}`), DOWN])
          t.same(tasksOnB(stack(type, groups, [fault, UP])).toSorted(), all);
      }
    t.end();
  });

void t.test(
  'a standby score that is no higher than the stickiness leaves the application down',
  (t) => {
    const scores = [{ 'master-db': '1000', ...failed('app1') }, { 'master-db': '100' }];
    t.same(tasksOnB(stack('postgres', { app: 1 }, scores)), []);
    t.end();
  },
);

void t.test('a dead link stops nothing if the standby cannot be promoted', (t) => {
  t.same(
    decide(stack('postgres', { app: 1 }, [DOWN, { ...UP, 'master-db': '-INFINITY' }])).summary,
    [],
  );
  t.end();
});

const prefers = (shape: Shape, id: string, role = ''): Shape => ({
  ...shape,
  constraints: `${shape.constraints ?? ''}<rsc_location id="move" rsc="${id}" ${role} node="b" score="INFINITY"/>`,
});

for (const type of ['postgres', 'volume'] as const)
  for (const hold of [
    { '#hold-db': 'replication-down' },
    { '#hold-db-address': 'address-conflict' },
  ])
    void t.test(`${type} stops nothing during ${Object.values(hold).join()}`, (t) => {
      const held = (a: Attributes = {}): Shape => stack(type, { app: 2 }, [{ ...hold, ...a }, UP]);
      t.same(decide(held(DOWN)).summary, [], 'for a dead link');
      t.same(decide(prefers(held(), 'app')).summary, [], 'for the move of a dependent');
      const primaryMoves = (shape: Shape): Shape => prefers(shape, 'db-clone', 'role="Promoted"');
      t.same(decide(primaryMoves(held())).summary, [], 'for the move of the primary');
      t.match(tasksOnB(primaryMoves(stack(type, { app: 2 }, []))), ['promote']);
      t.same(
        tasksOnB(stack(type, { app: 1 }, [DOWN, { ...UP, ...hold }])).length,
        3,
        'a report of the standby has no effect',
      );
      t.end();
    });

void t.test('a conflict in the wrong VLAN does not hold the address', (t) => {
  const a = {
    ...DOWN,
    '#hold-db-address': 'address-conflict',
    '#separated-db-address': '192.0.2.254',
  };
  t.same(tasksOnB(stack('volume', { app: 1 }, [a, UP])).toSorted(), ['promote', 'start', 'start']);
  t.end();
});

void t.test('the hold of a lost node does not delay the failover', (t) => {
  const shape = stack('volume', { app: 1 }, [{ '#hold-db': 'replication-down' }, UP]);
  t.same(
    tasksOnB({
      ...shape,
      nodes: { ...shape.nodes, a: { ...shape.nodes['a'], is: 'lost' } },
    }).toSorted(),
    ['promote', 'start', 'start'],
  );
  t.end();
});

void t.test('a dead link moves the address only if one of its programs can follow', (t) => {
  const has = (state: readonly string[]) => ({
    'db-address address holdfast': state,
    app: state,
    mail: state,
  });
  const shape = (failure: Attributes = {}): Shape => ({
    resources: `<group id="site"><primitive id="db-address" class="ocf" provider="holdfast" type="address"/>${primitive('app')}${primitive('mail')}</group>`,
    defaults: { 'migration-threshold': '3', 'follow-link': 'true' },
    nodes: {
      a: { is: 'online', transient: DOWN, has: has(RUNS) },
      b: { is: 'online', transient: { ...UP, ...failure }, has: has(STOPPED) },
    },
  });
  t.same(tasksOnB(shape()), ['start', 'start', 'start']);
  t.same(tasksOnB(shape(failed('mail'))), ['start', 'start']);
  t.same(decide(shape(failed('app'))).summary, []);
  t.end();
});

void t.test('a preferred node that has just joined gets no address before its probe', (t) => {
  const key = 'db-address address holdfast';
  const shape = (has: Record<string, readonly string[]>): Shape =>
    prefers(
      {
        resources: '<primitive id="db-address" class="ocf" provider="holdfast" type="address"/>',
        defaults: { 'follow-link': 'true' },
        nodes: {
          a: { is: 'online', transient: UP, has: { [key]: RUNS } },
          b: { is: 'online', has },
        },
      },
      'db-address',
    );
  t.same(decide(shape({})).summary, []);
  t.same(tasksOnB(shape({})), ['monitor']);
  t.same(tasksOnB(shape({ [key]: STOPPED })), ['start'], 'an older release publishes no link');
  t.end();
});
