import { nodeName } from '@holdfast/base';
import { readCib } from '@holdfast/cib';
import t from 'tap';
import { mayBeActive, objectionTo } from '#src/checks/explanation-claims.js';
import { WorldRecord } from '#src/checks/world-record.js';
import { drawPlan } from '#src/plan.js';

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
  const plan = {
    ...drawPlan({ seed: 1, nodeCount: 3 }),
    waitForAll: false,
    lastManStanding: false,
  };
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
    ...{ record, plan, now, configuration: read.value.cib.configuration },
    ...{ dc: haone, subject: ['web'], nodes: [hatwo], startsOn: () => undefined },
  });
  ring(...ALL);
  return { record, pass, ring, run, standby, context };
}

type World = ReturnType<typeof makeWorld>;

const ROWS: readonly [clause: string, makeTrue: (world: World) => void][] = [
  [
    'hatwo is lost and not confirmed off',
    ({ ring }) => {
      ring(haone, hathree);
    },
  ],
  [
    'peer is no longer part of the cluster',
    ({ ring }) => {
      ring(haone, hathree);
    },
  ],
  [
    'hatwo is offline',
    ({ record }) => {
      record.onDown(hatwo);
    },
  ],
  [
    'hatwo is on standby',
    ({ standby }) => {
      standby('on');
    },
  ],
  [
    'hatwo is shutting down',
    ({ record }) => {
      record.onRequest(hatwo, 'a', { kind: 'stop' });
    },
  ],
  [
    'web_stop_0 failed on hatwo',
    ({ run }) => {
      run('web', 'stop', 1);
    },
  ],
  [
    'fail-count INFINITY of web there',
    ({ run }) => {
      run('web', 'start', 1);
    },
  ],
  [
    'fail-count 1 of web there',
    ({ run }) => {
      run('web', 'monitor', 7);
    },
  ],
  [
    'this partition has no quorum, no-quorum-policy=stop',
    ({ ring }) => {
      ring(haone);
    },
  ],
  [
    'colocation c-1 with db, which is on hatwo',
    ({ run }) => {
      run('db', 'start', 0);
    },
  ],
];

void t.test('a stated reason is accepted only after it has become true', (t) => {
  for (const [clause, makeTrue] of ROWS) {
    const world = makeWorld();
    t.match(objectionTo(clause, world.context()), /record contradicts it/, `before: ${clause}`);
    makeTrue(world);
    t.equal(objectionTo(clause, world.context()), undefined, `after: ${clause}`);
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
  for (const clause of [
    'hatwo is on standby',
    'hatwo is offline',
    'fail-count 2 of web there',
    'fail-count INFINITY of web there',
    'this partition has no quorum, no-quorum-policy=stop',
    'constraint c-1',
    'resource-stickiness=100 for rsc_defaults',
    'its score there is lower (50 vs. 50)',
  ])
    t.match(objectionTo(clause, context()), /record contradicts it/, clause);
  t.match(
    objectionTo('the moon is full', context()),
    /cannot check/,
    'an unknown clause cannot be checked',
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
