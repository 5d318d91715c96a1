/**
 * Tests that a node that leaves with active resources does not count as down, and that no operator command changes
 * this.
 */
import { nodeName } from '@holdfast/base';
import { leftActiveWarnings } from '@holdfast/controller';
import { nodePartitionRights } from '@holdfast/node';
import t from 'tap';
import { ask, deliverNext, endSlow, feed, pass } from './support/cluster.ts';
import { shots, words } from './support/fencing.ts';
import {
  breakRing,
  deliverUntil,
  logged,
  MAINTENANCE,
  node,
  owners,
  PAIR,
  powerOff,
  reconfigure,
  restartDaemon,
  ring,
  type Scenario,
  scenario,
  type ScenarioOptions,
  stopDaemon,
  WATCHDOGS,
} from './support/scenario.ts';

const A = nodeName('a');

/** `a` leaves in maintenance mode while it runs `web`. */
function afterLeaving(letters: string, options: ScenarioOptions): Scenario {
  const s = scenario(letters, options);
  reconfigure(s, 'b', MAINTENANCE);
  stopDaemon(s, 'a');
  ring(s, letters.slice(1));
  return s;
}

function warnings(s: Scenario): readonly string[] {
  return leftActiveWarnings(node(s, 'b').machine.controller);
}

function inNodeMaintenance(xml: string): string {
  const set =
    '<instance_attributes id="n"><nvpair id="n-m" name="maintenance" value="true"/></instance_attributes>';
  return xml.replace('uname="a"/>', `uname="a">${set}</node>`);
}

void t.test(
  'the log, the response and the status list the resources that are still active',
  (t) => {
    const s = scenario('ab', PAIR);
    reconfigure(s, 'b', MAINTENANCE);
    t.equal(
      words(stopDaemon(s, 'a')()),
      'a has left the cluster; resources still active on it: web',
    );
    ring(s, 'b');
    t.match(logged(s, 'b', 'goodbye'), [/a left the cluster but is not down; .*: web$/]);
    t.match(warnings(s), [/^a left .* active resources \(web\).*crm fence confirm a$/]);
    t.end();
  },
);

void t.test('a node that leaves with nothing active is down, and is not fenced', (t) => {
  const s = scenario('ab', PAIR);
  stopDaemon(s, 'a');
  ring(s, 'b');
  t.same([owners(s), shots(s.c), warnings(s)], ['b', [], []]);
  t.end();
});

void t.test('the node is fenced when maintenance ends', (t) => {
  const s = afterLeaving('ab', PAIR);
  t.same([owners(s), shots(s.c)], ['a', []]);
  reconfigure(s, 'b');
  t.same([owners(s), shots(s.c), warnings(s)], ['b', ['b shoots a'], []]);
  t.end();
});

void t.test("the node's disarmed watchdog does not count as fencing", (t) => {
  const s = afterLeaving('abc', WATCHDOGS);
  reconfigure(s, 'b');
  pass(s.c, 15_000);
  t.equal(owners(s), 'a');
  powerOff(s, 'a');
  ask(s.c, node(s, 'b'), { kind: 'confirm-fenced', node: A, by: 'test' });
  t.same([owners(s), warnings(s)], ['b', []], 'a manual confirmation clears the record');
  t.end();
});

void t.test('the record is cleared when the node returns, and nothing is restarted', (t) => {
  const s = afterLeaving('abc', WATCHDOGS);
  restartDaemon(s, 'a');
  ring(s, 'abc');
  reconfigure(s, 'b');
  t.same([s.c.log, warnings(s)], [['web start on a', 'a leaves'], []]);
  powerOff(s, 'a');
  ring(s, 'bc');
  pass(s.c, 11_000);
  t.equal(owners(s), 'b', 'its watchdog counts again');
  t.end();
});

for (const [name, request] of [
  ['refresh', { kind: 'cleanup', resource: 'web', node: undefined }],
  ['refresh of everything', { kind: 'cleanup', resource: undefined, node: undefined }],
  ['refresh on that node', { kind: 'cleanup', resource: 'web', node: A }],
  ['cleanup', { kind: 'cleanup', resource: 'web', node: A, isOnlyFailed: true }],
  ['a simulated failure', { kind: 'fail-resource', resource: 'web', node: A }],
  [
    'a shutdown attribute',
    {
      kind: 'set-attribute',
      node: A,
      name: 'shutdown',
      value: '1',
      lifetime: 'reboot',
      user: 'test',
    },
  ],
] as const)
  void t.test(`${name} does not erase the record of active resources`, (t) => {
    const s = afterLeaving('ab', PAIR);
    ask(s.c, node(s, 'b'), request);
    t.equal(warnings(s).length, 1);
    reconfigure(s, 'b');
    t.same([owners(s), shots(s.c)], ['b', ['b shoots a']]);
    t.end();
  });

void t.test('a shutdown attribute does not save a lost node from fencing', (t) => {
  const s = scenario('abc');
  reconfigure(s, 'a', MAINTENANCE);
  ring(s, 'ab');
  const attribute = { node: nodeName('c'), name: 'shutdown', value: '1', user: 'test' };
  ask(s.c, node(s, 'a'), { kind: 'set-attribute', lifetime: 'reboot', ...attribute });
  reconfigure(s, 'a');
  t.same(shots(s.c), ['b shoots c']);
  t.end();
});

void t.test('deleting the resource and restoring it does not erase the record', (t) => {
  const s = afterLeaving('ab', PAIR);
  reconfigure(s, 'b', MAINTENANCE, (xml) =>
    xml.replace(/<primitive id="web".*/, '</resources><constraints/>'),
  );
  ask(s.c, node(s, 'b'), { kind: 'cleanup', resource: undefined, node: undefined });
  reconfigure(s, 'b');
  t.same([owners(s), shots(s.c)], ['b', ['b shoots a']]);
  t.end();
});

void t.test('a renamed resource starts only after fencing, even if orphans are left alone', (t) => {
  const s = afterLeaving('ab', PAIR);
  reconfigure(s, 'b', { 'stop-orphan-resources': 'false' }, (xml) =>
    xml.replaceAll('"web"', '"www"'),
  );
  t.same(
    s.c.log.filter((line) => /shoots|www/.test(line)),
    ['b shoots a', 'www start on b'],
  );
  t.end();
});

void t.test('the node cannot be removed from the configuration', (t) => {
  const s = afterLeaving('ab', PAIR);
  const answer = reconfigure(s, 'b', {}, (xml) => xml.replace('<node id="1" uname="a"/>', ''));
  t.match(answer, { fault: { code: 'unsafe', message: /^a may still be running its services/ } });
  t.end();
});

void t.test('a node in maintenance is fenced only when its resources are managed again', (t) => {
  const s = scenario('ab', PAIR);
  reconfigure(s, 'b', {}, inNodeMaintenance);
  ask(s.c, node(s, 'b'), { kind: 'cleanup', resource: undefined, node: undefined });
  stopDaemon(s, 'a');
  ring(s, 'b');
  t.same([owners(s), shots(s.c), warnings(s).length], ['a', [], 1]);
  reconfigure(s, 'b');
  t.same([owners(s), shots(s.c)], ['b', ['b shoots a']]);
  t.end();
});

void t.test('a refresh at any point during the shutdown does not hide the resource', (t) => {
  for (let delivered = 0; delivered < 4; delivered += 1) {
    const s = scenario('ab', PAIR);
    reconfigure(s, 'b', MAINTENANCE);
    s.c.slow.add('web monitor');
    feed(s.c, node(s, 'a'), { kind: 'request', id: 'stop', request: { kind: 'stop' } });
    const refresh = { kind: 'cleanup', resource: 'web', node: undefined } as const;
    for (let count = 0; count < delivered; count += 1) deliverNext(s.c);
    ask(s.c, node(s, 'b'), refresh);
    endSlow(s.c, 'web monitor');
    t.notOk(node(s, 'a').isUp);
    ring(s, 'b');
    reconfigure(s, 'b');
    t.same([owners(s), shots(s.c)], ['b', ['b shoots a']], `after ${delivered} messages`);
  }
  t.end();
});

for (const properties of [{}, MAINTENANCE])
  void t.test(`a restarted daemon probes before it leaves: ${JSON.stringify(properties)}`, (t) => {
    const s = scenario('ab', PAIR);
    reconfigure(s, 'b', properties);
    restartDaemon(s, 'a');
    s.c.slow.add('web monitor');
    ring(s, 'ab');
    stopDaemon(s, 'a');
    t.ok(node(s, 'a').isUp);
    endSlow(s.c, 'web monitor');
    ring(s, 'b');
    reconfigure(s, 'b');
    t.equal(owners(s), 'b');
    t.end();
  });

void t.test('the watchdog stays armed if the other members miss its release', (t) => {
  const s = scenario('abc', WATCHDOGS);
  reconfigure(s, 'b', MAINTENANCE);
  feed(s.c, node(s, 'a'), { kind: 'request', id: 'stop', request: { kind: 'stop' } });
  deliverUntil(s.c, 'watchdog-promise');
  breakRing(s.c, 'a');
  ring(s, 'a');
  t.ok(node(s, 'a').isUp);
  t.equal(nodePartitionRights(node(s, 'a').machine), 'lost');
  t.match(logged(s, 'a', 'shutdown-waits'), [/is waiting for b, c, which may rely on .* web/]);
  t.end();
});

void t.test('all nodes can leave one after another in maintenance mode', (t) => {
  const s = afterLeaving('abc', WATCHDOGS);
  stopDaemon(s, 'b');
  ring(s, 'c');
  stopDaemon(s, 'c');
  t.same(s.c.log.slice(1), ['a leaves', 'b leaves', 'c leaves']);

  const last = scenario('abc', WATCHDOGS);
  reconfigure(last, 'b', MAINTENANCE);
  for (const [leaver, rest] of [
    ['c', 'ab'],
    ['b', 'a'],
  ] as const) {
    stopDaemon(last, leaver);
    ring(last, rest);
  }
  stopDaemon(last, 'a');
  t.notOk(
    node(last, 'a').isUp,
    'the node with the resource also leaves, although it has no quorum by then',
  );
  t.end();
});
