/** Tests that no preference promotes a replica that a built-in agent has given no promotion score. */
import t from 'tap';
import { decide, meta, primitive, RUNS, type Shape, STOPPED } from './support/cluster.ts';

const prefer = (id: string, role: string, score = 'INFINITY'): string =>
  `<rsc_location id="l" rsc="${id}" role="${role}" node="b" score="${score}"/>`;
const promotedWithIp = (score: string): string =>
  `<rsc_colocation id="c" rsc="dbs" rsc-role="Promoted" with-rsc="ip" score="${score}"/>`;
const IP_WITH_PROMOTED =
  '<rsc_colocation id="c" rsc="ip" with-rsc="dbs" with-rsc-role="Promoted" score="INFINITY"/>';

const PREFERENCES = {
  'a location': prefer('dbs', 'Promoted'),
  'a finite location': prefer('dbs', 'Promoted', '5000'),
  'a move': prefer('dbs', 'Started'),
  'a move of a dependent': prefer('ip', 'Started') + IP_WITH_PROMOTED,
  'an optional colocation': prefer('ip', 'Started') + promotedWithIp('5000'),
  'a mandatory colocation': prefer('ip', 'Started') + promotedWithIp('INFINITY'),
};

type Options = { readonly scored?: string; readonly isGroup?: boolean };

/** The primary is on a. `scored` names the primitive that has a promotion score on b. */
function pair(agent: string, constraints: string, { scored, isGroup }: Options = {}): Shape {
  const [type = '', provider = ''] = agent.split(' ');
  const db = `<primitive id="db" class="ocf" provider="${provider}" type="${type}"/>`;
  const child = isGroup ? `<group id="g">${primitive('proxy')}${db}</group>` : db;
  const has = (done: readonly string[]) => ({
    [`db ${agent}`]: done,
    ...(isGroup && { proxy: done }),
  });
  return {
    resources: `<clone id="dbs">${meta('dbs', { promotable: 'true', 'target-role': 'Promoted' })}${child}</clone>${primitive('ip')}`,
    constraints,
    defaults: { 'resource-stickiness': '100' },
    nodes: {
      a: {
        is: 'online',
        transient: { 'master-db': '1000' },
        has: { ...has(['promote 0']), ip: RUNS },
      },
      b: {
        is: 'online',
        transient: scored === undefined ? {} : { [`master-${scored}`]: '100' },
        has: { ...has(RUNS), ip: STOPPED },
      },
    },
  };
}

const roleChanges = (shape: Shape): readonly string[] =>
  decide(shape)
    .graph.actions.flatMap((each) =>
      each.kind === 'resource' && each.resource.startsWith('db') ? `${each.task} ${each.node}` : [],
    )
    .sort();

const SWITCHOVER = ['demote a', 'promote b'];

for (const [name, constraints] of Object.entries(PREFERENCES))
  void t.test(`${name} takes effect only if the replica has a score`, (t) => {
    for (const agent of ['postgres holdfast', 'volume holdfast']) {
      t.same(roleChanges(pair(agent, constraints)), []);
      t.same(roleChanges(pair(agent, constraints, { scored: 'db' })), SWITCHOVER);
    }
    t.end();
  });

void t.test('the score of another group member does not count', (t) => {
  const options = { scored: 'proxy', isGroup: true };
  t.same(roleChanges(pair('volume holdfast', PREFERENCES['a move'], options)), []);
  t.end();
});

void t.test('neither stickiness nor a location keeps a primary that has lost its score', (t) => {
  const shape = pair('volume holdfast', PREFERENCES['a location'].replace('"b"', '"a"'), {
    scored: 'db',
  });
  const a = { ...shape.nodes['a'], is: 'online', transient: {} } as const;
  const defaults = { 'resource-stickiness': 'INFINITY' };
  t.same(roleChanges({ ...shape, defaults, nodes: { ...shape.nodes, a } }), SWITCHOVER);
  t.end();
});

void t.test('a location still promotes an instance of another agent, as in Pacemaker', (t) => {
  t.same(roleChanges(pair('pgsql heartbeat', PREFERENCES['a location'])), SWITCHOVER);
  t.end();
});

void t.test('a clone that the primary needs also runs next to the outdated replica', (t) => {
  const shape = pair('postgres holdfast', promotedWithIp('INFINITY').replace('"ip"', '"pings"'));
  const resources = `${shape.resources ?? ''}<clone id="pings">${primitive('ping')}</clone>`;
  t.match(decide({ ...shape, resources }).summary.join(), /start ping:\d \(b\)/);
  t.end();
});
