/** The actions that a transition starts, and the events that trigger a new transition: rows 85 to 94. */
import assert from 'node:assert/strict';
import { nodeName } from '@holdfast/base';
import { loopLimit } from '@holdfast/base/test/loop-limit.js';
import type { HistoryEntry } from '@holdfast/cib';
import {
  ask,
  type Cluster,
  configure,
  endSlow,
  freeze,
  pass,
  thaw,
} from '@holdfast/node/test/support/cluster.js';
import type { Row } from '../row.ts';
import {
  configurationText,
  countLines,
  decisionsOf,
  dummy,
  prefers,
  virtualPair,
} from './virtual-cluster.ts';

export const ROWS: readonly Row[] = [
  { number: 85, name: 'batch-limit', run: batchLimit },
  { number: 86, name: 'node-action-limit', run: nodeActionLimit },
  { number: 87, name: 'migration-limit', run: migrationLimit },
  { number: 89, name: 'a node does not report the result of an operation', run: lostOperation },
  { number: 90, name: 'the configuration changes during a transition', run: changeMeanwhile },
  {
    number: 91,
    name: 'actions with a higher priority than a failed action',
    carriedBy: [
      [
        'packages/transition/priorities-and-limits',
        'after a failure only what has a higher priority is begun',
      ],
    ],
  },
  { number: 92, name: 'a node that shuts down clears its scores', run: scoresTakenBack },
  { number: 93, name: 'the cluster state is rechecked periodically', run: recheck },
  {
    number: 94,
    name: 'a scheduler run does not terminate',
    carriedBy: [
      [
        'packages/daemon/scheduler-worker',
        'a calculation that exceeds the time limit does not affect later ones',
      ],
    ],
  },
];

const MANY = Array.from({ length: 10 }, (_, index) => `r${index}`);

/**
 * Completes the running operations one at a time. Returns the operations that were running concurrently before each
 * completion.
 */
function endAll(c: Cluster): readonly (readonly string[])[] {
  const seen: (readonly string[])[] = [];
  const withinLimit = loopLimit('all operations end', 10_000);
  while (withinLimit() && c.running[0] !== undefined) {
    seen.push(c.running.map(({ what, host }) => `${what} on ${host.name}`));
    endSlow(c, c.running[0].what);
  }
  return seen;
}

function startMany(options: Readonly<Record<string, string>>): readonly (readonly string[])[] {
  const { c, a } = virtualPair();
  for (const id of MANY) c.slow.add(`${id} start`);
  configure(c, a, configurationText({ resources: MANY.map((id) => dummy(id)).join(''), options }));

  const seen = endAll(c);

  for (const id of MANY)
    assert.equal(countLines(c, `${id} start on a`) + countLines(c, `${id} start on b`), 1);
  return seen;
}

function batchLimit(): Promise<void> {
  const counts = startMany({ 'batch-limit': '2' }).map((each) => each.length);
  assert.equal(Math.max(...counts), 2);
  assert.equal(Math.max(...startMany({}).map((each) => each.length)), MANY.length);
  return Promise.resolve();
}

function nodeActionLimit(): Promise<void> {
  const seen = startMany({ 'node-action-limit': '1' });
  for (const each of seen) {
    const nodes = each.map((line) => line.split(' ').at(-1));
    assert.deepEqual(nodes, [...new Set(nodes)], each.join(', '));
  }
  assert.equal(Math.max(...seen.map((each) => each.length)), 2, 'both nodes work');
  return Promise.resolve();
}

function migrationLimit(): Promise<void> {
  const guests = ['v1', 'v2', 'v3'];
  const resources = guests.map((id) => dummy(id, { 'allow-migrate': 'true' })).join('');
  const on = (node: string): string => guests.map((id) => prefers(node, id)).join('');
  const options = { 'migration-limit': '1' };
  const { c, a } = virtualPair({ resources, constraints: on('a'), options });
  for (const id of guests) for (const task of ['to', 'from']) c.slow.add(`${id} migrate_${task}`);
  c.log.length = 0;
  configure(
    c,
    a,
    configurationText({ resources: resources + dummy('web'), constraints: on('b'), options }),
  );

  assert.equal(countLines(c, 'web start on a') + countLines(c, 'web start on b'), 1);
  for (const each of endAll(c)) assert.equal(each.length, 1, each.join(', '));
  for (const id of guests) assert.equal(countLines(c, `${id} migrate_from on b`), 1);
  return Promise.resolve();
}

function lostOperation(): Promise<void> {
  const { c, a, b } = virtualPair();
  const options = { 'cluster-delay': '30s', 'start-failure-is-fatal': 'false' };
  const constraints = prefers('b', 'web');
  c.slow.add('web start');
  const resources = dummy('web').replaceAll('1h', '20s');
  configure(c, a, configurationText({ resources, constraints, options }));
  freeze(b);
  const entry = (id: string): HistoryEntry | undefined =>
    a.machine.controller.replica.nodes
      .get(b.name)
      ?.history.flatMap(({ ops }) => ops)
      .find((op) => op.id === id);
  pass(c, 49_000);
  assert.equal(entry('web_last_0')?.rc, 193);
  const before = decisionsOf(a);
  pass(c, 2000);
  const lost = entry('web_last_failure_0');
  const { callId, rc, opStatus, exitReason } = lost ?? {};
  const reason = 'b did not report the result in time';
  assert.deepEqual([callId, rc, opStatus, exitReason], [-1, 1, 2, reason]);
  const counts = a.machine.controller.replica.nodes.get(b.name)?.transientAttributes;
  assert.equal(counts?.['fail-count-web#start_0'], '1');
  assert.equal(decisionsOf(a), before + 1);
  assert.ok(a.said.some((line) => line.startsWith('action-lost: b did not report')));
  endSlow(c, 'web start');
  thaw(c, b, false);
  pass(c, 1000);
  assert.deepEqual([a.runs.has('web'), b.runs.has('web')], [false, true], 'it is recovered');
  return Promise.resolve();
}

function changeMeanwhile(): Promise<void> {
  const order = '<rsc_order id="first" first="disk" then="db"/>';
  const constraints = prefers('a', 'disk') + prefers('a', 'db') + order;
  const resources = dummy('disk') + dummy('db');
  const { c, a } = virtualPair();
  c.slow.add('disk start');
  configure(c, a, configurationText({ resources, constraints }));
  configure(c, a, configurationText({ resources: resources + dummy('web'), constraints }));
  assert.deepEqual(c.log, ['disk start begins on a']);
  pass(c, 10_000);
  assert.deepEqual(c.log.slice(1), ['web start on b']);
  endSlow(c, 'disk start');
  assert.deepEqual(c.log.slice(2), ['disk start on a', 'db start on a']);
  return Promise.resolve();
}

/** Deletes a promotion score during a stop, as agents do with `crm_master -D`. */
function scoresTakenBack(): Promise<void> {
  const resources = dummy('db') + dummy('web');
  const constraints = prefers('b', 'db') + prefers('b', 'web');
  const { c, a, b } = virtualPair({ resources, constraints });
  const set = (value: string | null): void => {
    const name = { exact: 'master-db' };
    const update = { kind: 'set', name, node: nodeName('b'), value } as const;
    ask(c, b, { kind: 'update-attributes', update });
  };
  set('100');
  c.slow.add('db stop');
  ask(c, b, { kind: 'stop' });
  assert.equal(countLines(c, 'db stop begins on b'), 1);
  const before = decisionsOf(a);
  set(null);
  pass(c, 1000);
  endSlow(c, 'db stop');
  assert.equal(decisionsOf(a), before);
  assert.equal(b.isUp, false);
  return Promise.resolve();
}

function recheck(): Promise<void> {
  const options = { 'cluster-recheck-interval': '60s' };
  const { c, a } = virtualPair({ resources: dummy('web'), options });
  const first = decisionsOf(a);
  pass(c, 59_000);
  assert.equal(decisionsOf(a), first);
  pass(c, 2000);
  assert.equal(decisionsOf(a), first + 1);
  c.slow.add('db start');
  configure(c, a, configurationText({ resources: dummy('web') + dummy('db'), options }));
  const second = decisionsOf(a);
  pass(c, 300_000);
  assert.equal(decisionsOf(a), second, 'not while a transition runs');
  endSlow(c, 'db start');
  const soon =
    '<rsc_location id="l" rsc="web"><rule id="r" score="-INFINITY"><date_expression id="d" operation="gt" start="2023-11-14 22:30:00Z"/></rule></rsc_location>';
  configure(c, a, configurationText({ resources: dummy('web'), constraints: soon, options: {} }));
  c.log.length = 0;
  const untilThen = Date.parse('2023-11-14T22:30:00Z') - 1_700_000_000_000 - c.time;
  pass(c, untilThen - 1000);
  assert.deepEqual(c.log, []);
  pass(c, 3000);
  assert.match(c.log.join(), /^web stop on/);
  return Promise.resolve();
}
