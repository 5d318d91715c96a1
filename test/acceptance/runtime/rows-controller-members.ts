/** Members that join, leave or are lost: rows 72 to 84, and 95 to 97. */
import assert from 'node:assert/strict';
import type { XmlElement } from '@holdfast/cib';
import {
  ask,
  boot,
  cluster,
  configure,
  endSlow,
  form,
  freeze,
  pass,
  thaw,
} from '@holdfast/node/test/support/cluster.js';
import type { Row } from '../row.ts';
import {
  configurationText,
  countLines,
  dcSeenBy,
  decisionsOf,
  dummy,
  prefers,
  virtualPair,
} from './virtual-cluster.ts';

const CLUSTER = 'packages/node/cluster';
const UNDER_WAY = 'packages/node/operations-under-way';

export const ROWS: readonly Row[] = [
  { number: 72, name: 'a node joins', run: join },
  { number: 73, name: 'the newer CIB wins', run: newerCib },
  { number: 74, name: 'two different CIBs have the same version', run: equalVersions },
  {
    number: 75,
    name: 'a node shuts down',
    carriedBy: [
      [CLUSTER, 'a node that shuts down cleanly is not fenced, and its service moves first'],
      [
        'packages/daemon/two-daemons',
        'two daemons replicate changes, survive damage, and do not fence after a clean shutdown',
      ],
    ],
  },
  { number: 76, name: 'the DC shuts down', run: dcStops },
  {
    number: 77,
    name: 'a failed stop delays the shutdown until shutdown-escalation',
    carriedBy: [
      [
        UNDER_WAY,
        'a resource that cannot be stopped is reported, and abandoned after shutdown-escalation',
      ],
    ],
  },
  {
    number: 80,
    name: 'a daemon is killed during a start',
    carriedBy: [
      [
        'packages/node/interrupted',
        'an interrupted resource is stopped before it starts anywhere, regardless of on-fail',
      ],
    ],
  },
  {
    number: 83,
    name: 'the DC is lost while a start runs on another node',
    carriedBy: [[UNDER_WAY, 'a start in progress when the DC is lost is not scheduled again']],
  },
  { number: 84, name: 'a result arrives that the former DC was waiting for', run: oldResult },
  { number: 95, name: 'quorum is lost and regained', run: quorum },
  {
    number: 96,
    name: 'fencing fails repeatedly',
    carriedBy: [
      [
        'packages/node/fence-records',
        'fencing stops after the maximum number of attempts, until something changes',
      ],
    ],
  },
];

/** `b` is frozen while it joins, so that the cluster can be inspected during the join. */
function join(): Promise<void> {
  const { c, a, b } = virtualPair();
  ask(c, b, { kind: 'stop' });
  form(c, [a]);
  const clone = `<clone id="all">${dummy('each')}</clone>`;
  configure(c, a, configurationText({ resources: dummy('web') + clone }));
  assert.deepEqual([...a.runs].sort(), ['each', 'web']);
  c.log.length = 0;
  const before = decisionsOf(a);
  boot(c, b);
  freeze(b);
  form(c, c.hosts);
  pass(c, 5000);
  assert.equal(decisionsOf(a), before, 'nothing is decided before it has joined');
  thaw(c, b, false);
  pass(c, 1000);
  assert.deepEqual(c.log, ['each start on b'], 'what runs on a is left alone');
  const done = a.said.filter((line) => /^op-done: \w+ \w+ on b/.test(line));
  const tasks = done.map((line) => line.split(' ').slice(1, 3).join(' '));
  assert.deepEqual(tasks.slice(0, 2).sort(), ['each monitor', 'web monitor']);
  assert.equal(tasks[2], 'each start');
  return Promise.resolve();
}

function newerCib(): Promise<void> {
  const { c, a, b } = virtualPair({ resources: dummy('old') });
  ask(c, a, { kind: 'stop' });
  form(c, [b]);
  configure(c, b, configurationText({ resources: dummy('new') }));
  for (const host of c.hosts) boot(c, host);
  form(c, c.hosts);
  assert.equal(dcSeenBy(b), 'a');
  assert.match(a.disk.text ?? '', /id="new"/);
  assert.doesNotMatch(a.disk.text ?? '', /id="old"/);
  return Promise.resolve();
}

function equalVersions(): Promise<void> {
  const { c, b } = virtualPair({ resources: dummy('web', { description: 'one' }) });
  const other = JSON.stringify(b.disk.root).replaceAll('"one"', '"two"');
  b.disk.root = JSON.parse(other) as XmlElement;
  for (const host of c.hosts) boot(c, host);
  form(c, c.hosts);
  assert.equal(dcSeenBy(b), 'a');
  for (const { name, machine } of c.hosts) {
    const text = JSON.stringify(machine.controller.store.root);
    assert.ok(text.includes('"one"') && !text.includes('"two"'), name);
  }
  return Promise.resolve();
}

function dcStops(): Promise<void> {
  const options = { 'stonith-enabled': 'true' };
  const device = '<primitive id="kill" class="stonith" type="fence-pdu"/>';
  const { c, a, b } = virtualPair({
    resources: device + dummy('db') + dummy('web'),
    constraints: prefers('b', 'db') + prefers('a', 'web'),
    options,
  });
  assert.equal(dcSeenBy(b), 'a');
  c.log.length = 0;
  ask(c, a, { kind: 'stop' });
  form(c, [b]);
  pass(c, 60_000);
  assert.equal(dcSeenBy(b), 'b');
  const services = c.log.filter((line) => !line.startsWith('kill '));
  assert.deepEqual(services, ['web stop on a', 'web start on b', 'a leaves']);
  return Promise.resolve();
}

function oldResult(): Promise<void> {
  const { c, a, b } = virtualPair();
  c.slow.add('web start');
  c.broken.add('web start');
  configure(c, a, configurationText({ resources: dummy('web'), constraints: prefers('b', 'web') }));
  assert.equal(countLines(c, 'web start begins on b'), 1);
  a.isUp = false;
  form(c, [b]);
  pass(c, 1000);
  c.log.length = 0;
  endSlow(c, 'web start');
  const state = b.machine.controller.replica.nodes.get(b.name);
  assert.equal(state?.transientAttributes['fail-count-web#start_0'], 'INFINITY');
  const entry = state.history[0]?.ops.find(({ id }) => id === 'web_last_failure_0');
  assert.equal(entry?.rc, 1);
  assert.deepEqual(c.log, ['web start on b', 'web stop on b'], 'it is decided upon');
  return Promise.resolve();
}

function quorum(): Promise<void> {
  const c = cluster(['a', 'b', 'c'], false);
  for (const host of c.hosts) boot(c, host);
  form(c, c.hosts);
  const [a] = c.hosts;
  assert.ok(a !== undefined);
  configure(c, a, configurationText({ resources: dummy('web'), constraints: prefers('a', 'web') }));
  c.log.length = 0;
  form(c, [a]);
  assert.deepEqual(c.log, ['web stop on a']);
  form(c, c.hosts);
  assert.deepEqual(c.log, ['web stop on a', 'web start on a']);
  return Promise.resolve();
}
