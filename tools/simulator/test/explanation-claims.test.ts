import { nodeName } from '@holdfast/base';
import { readCib } from '@holdfast/cib';
import type { CauseStatement } from '@holdfast/scheduler';
import t from 'tap';
import { mayBeActive, objectionTo, objectionToScores } from '#src/checks/explanation-claims.js';
import { WorldRecord } from '#src/checks/world-record.js';
import { SMALL_SCENARIO } from './support/small-scenario.js';

const [haone, hatwo, hathree] = [nodeName('haone'), nodeName('hatwo'), nodeName('hathree')];
const ALL = [haone, hatwo, hathree];

const CIB = `<cib><configuration>
  <crm_config><cluster_property_set id="cib-bootstrap-options">
    <nvpair id="a" name="no-quorum-policy" value="stop"/>
  </cluster_property_set></crm_config>
  <nodes/>
  <resources>
    <primitive id="web" class="ocf" provider="holdfast" type="dummy"/>
    <primitive id="db" class="ocf" provider="holdfast" type="dummy"/>
  </resources>
  <constraints>
    <rsc_location id="l-1" rsc="web" node="haone" score="50"/>
    <rsc_colocation id="c-1" rsc="web" with-rsc="db" score="INFINITY"/>
  </constraints>
</configuration><status/></cib>`;

/** Creates three nodes in one ring, with haone as the DC. The explanation under test is about hatwo. */
function makeWorld() {
  let now = 0;
  const record = new WorldRecord(() => now);
  const read = readCib(CIB);
  if (!read.ok) throw new Error('the configuration is read');
  const cluster = { ...SMALL_SCENARIO.cluster, nodes: 3 };
  const pass = (ms = 1000): void => {
    now += ms;
  };
  const ring = (...members: typeof ALL): void => {
    pass();
    record.onMembership(haone, members);
    record.onViewAgreed(haone, members);
    pass();
  };
  const run = (resource: string, task: string, rc: number): void => {
    const op = { resource, task, intervalMs: task === 'monitor' ? 5000 : 0 };
    record.onOperationStart(hatwo, op);
    pass();
    record.onOperationEnd(hatwo, op, rc);
  };
  const standby = (value: string): void => {
    pass();
    const request = { node: hatwo, name: 'standby', value, lifetime: 'forever', user: '' } as const;
    record.onRequest(haone, value, { kind: 'set-attribute', ...request });
    const receipt = { version: '0.1.0', durable: true, storedOn: ALL, warnings: [] };
    record.onAnswer(value, { kind: 'receipt', receipt });
  };
  const context = () => ({
    ...{ record, cluster, now, configuration: read.value.cib.configuration },
    ...{ dc: haone, subject: ['web'], nodes: [hatwo], startsOn: () => undefined },
  });
  ring(...ALL);
  return { record, pass, ring, run, standby, context };
}

type World = ReturnType<typeof makeWorld>;

const ROWS: readonly [cause: CauseStatement, makeTrue: (world: World) => void][] = [
  [
    { kind: 'node-state', node: 'hatwo', state: 'lost' },
    ({ ring }) => {
      ring(haone, hathree);
    },
  ],
  [
    { kind: 'fence-reason', code: 'membership', reason: 'peer is no longer part of the cluster' },
    ({ ring }) => {
      ring(haone, hathree);
    },
  ],
  [
    { kind: 'node-state', node: 'hatwo', state: 'offline' },
    ({ record }) => {
      record.onDown(hatwo);
    },
  ],
  [
    { kind: 'node-state', node: 'hatwo', state: 'standby' },
    ({ standby }) => {
      standby('on');
    },
  ],
  [
    { kind: 'node-state', node: 'hatwo', state: 'shutting-down' },
    ({ record }) => {
      record.onRequest(hatwo, 'a', { kind: 'stop' });
    },
  ],
  [
    { kind: 'failed-operations', operations: [{ key: 'web_stop_0', node: 'hatwo' }] },
    ({ run }) => {
      run('web', 'stop', 1);
    },
  ],
  [
    { kind: 'fail-count', resource: 'web', count: 1_000_000 },
    ({ run }) => {
      run('web', 'start', 1);
    },
  ],
  [
    { kind: 'fail-count', resource: 'web', count: 1 },
    ({ run }) => {
      run('web', 'monitor', 7);
    },
  ],
  [
    { kind: 'no-quorum', policy: 'stop' },
    ({ ring }) => {
      ring(haone);
    },
  ],
  [
    {
      kind: 'colocation',
      constraint: 'c-1',
      primary: 'db',
      placement: { kind: 'assigned', nodes: ['hatwo'], isReached: true },
    },
    ({ run }) => {
      run('db', 'start', 0);
    },
  ],
];

void t.test('a stated reason is accepted only after it has become true', (t) => {
  for (const [cause, makeTrue] of ROWS) {
    const world = makeWorld();
    t.match(
      objectionTo(cause, world.context()),
      /record contradicts it/,
      `before: ${JSON.stringify(cause)}`,
    );
    makeTrue(world);
    t.equal(objectionTo(cause, world.context()), undefined, `after: ${JSON.stringify(cause)}`);
  }
  t.end();
});

void t.test('a reason that no longer holds or is only nearly correct is rejected', (t) => {
  const { record, ring, run, standby, context } = makeWorld();
  standby('on');
  standby('off');
  record.onDown(hatwo);
  ring(...ALL);
  run('db', 'start', 0);
  run('web', 'monitor', 7);
  ring(haone, hathree);
  for (const cause of [
    { kind: 'node-state', node: 'hatwo', state: 'standby' },
    { kind: 'node-state', node: 'hatwo', state: 'offline' },
    { kind: 'fail-count', resource: 'web', count: 2 },
    { kind: 'fail-count', resource: 'web', count: 1_000_000 },
    { kind: 'no-quorum', policy: 'stop' },
    { kind: 'constraint', id: 'c-1' },
    { kind: 'option', name: 'resource-stickiness', value: '100', owner: 'rsc_defaults' },
    {
      kind: 'node-state',
      node: 'hatwo',
      state: 'lost',
      because: { kind: 'fail-count', resource: 'web', count: 2 },
    },
    { kind: 'via-colocation', id: 'l-1', cause: { kind: 'fail-count', resource: 'web', count: 1 } },
  ] as const)
    t.match(objectionTo(cause, context()), /record contradicts it/, JSON.stringify(cause));
  const equal = { kind: 'lower-score', score: 50, best: 50, causes: [] } as const;
  t.match(objectionToScores(equal, context()), /record contradicts it/);
  t.match(
    objectionTo({ kind: 'rule', rule: 'no-eligible-node' }, context()),
    /cannot check/,
    'an unknown cause cannot be checked',
  );
  t.end();
});

void t.test('a resource that was stopped long ago does not count as active', (t) => {
  const { pass, run, context } = makeWorld();
  t.equal(mayBeActive(context(), hatwo, 'web'), false, 'never started');
  run('web', 'start', 0);
  run('web', 'stop', 0);
  t.equal(mayBeActive(context(), hatwo, 'web'), true, 'the result may not have been delivered yet');
  pass(20_000);
  t.equal(mayBeActive(context(), hatwo, 'web'), false);
  t.end();
});
