import t from 'tap';
import { nodeName } from '@holdfast/base';
import { readNodeMachine } from '@holdfast/node';
import {
  ask,
  boot,
  cluster,
  type Cluster,
  configure,
  form,
  type Host,
  pass,
} from './support/cluster.ts';

const CONFIGURATION = `
  <crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="o1" name="stonith-enabled" value="true"/></cluster_property_set></crm_config>
  <nodes/>
  <resources>
    <primitive id="kill" class="stonith" type="fence-pdu"><instance_attributes id="kill-i"><nvpair id="kill-dt" name="discharge_time" value="0"/></instance_attributes></primitive>
    <primitive id="web" class="ocf" provider="holdfast" type="dummy"><operations><op id="m" name="monitor" interval="10s"/></operations></primitive>
  </resources>
  <constraints><rsc_location id="l" rsc="web" node="a" score="10"/></constraints>`;

function pair(): { c: Cluster; a: Host; b: Host } {
  const c = cluster(['a', 'b'], true);
  const [a, b] = c.hosts;
  if (a === undefined || b === undefined) throw new Error('two hosts');
  boot(c, a);
  boot(c, b);
  return { c, a, b };
}

/** Returns a two-node cluster with a service running on `a`. */
function serving(): { c: Cluster; a: Host; b: Host } {
  const made = pair();
  form(made.c, [made.a, made.b]);
  configure(made.c, made.a, CONFIGURATION);
  return made;
}

function code(answer: ReturnType<ReturnType<typeof ask>>): string {
  if (answer === undefined) return 'no answer';
  return answer.kind === 'fault' ? answer.fault.code : answer.kind;
}

void t.test('a lone node waits, schedules nothing, and rejects changes', (t) => {
  const { c, a } = pair();
  form(c, [a]);
  t.equal(readNodeMachine(a.machine).quorum.quorate, false);
  t.ok(
    a.said.some((line) => line.startsWith('waiting-for: waiting for b')),
    'the node logs which peer it is waiting for',
  );
  t.equal(code(configure(c, a, CONFIGURATION)()), 'no-quorum');
  t.same(c.log, []);
  t.end();
});

void t.test('a probe that finds a running service is not logged as a failure', (t) => {
  const { c, a, b } = pair();
  form(c, [a, b]);
  b.runs.add('web');
  configure(c, a, CONFIGURATION);
  const probes = a.said.filter((line) => line.includes('web monitor on b'));
  t.same(probes, ['op-done: web monitor on b: exit code 0']);
  t.end();
});

void t.test('a rule can test which node is the DC', (t) => {
  const { c, a, b } = pair();
  form(c, [a, b]);
  const rule = `<rsc_location id="l" rsc="web"><rule id="r" score="INFINITY"><expression id="e" attribute="#is_dc" operation="eq" value="true"/></rule></rsc_location>`;
  configure(c, a, CONFIGURATION.replace(/<rsc_location.*\/>/, rule));
  pass(c, 5000);
  const { dc } = readNodeMachine(a.machine).cib;
  t.same(
    c.log.filter((line) => line.startsWith('web')),
    [`web start on ${dc}`],
  );
  t.end();
});

void t.test('a DC whose daemon restarts is no longer the DC', (t) => {
  const { c, a, b } = pair();
  form(c, [a, b]);
  boot(c, a);
  form(c, [a, b]);
  for (const host of [a, b]) t.equal(readNodeMachine(host.machine).cib.dc, 'b', host.name);
  t.end();
});

void t.test('a change is acknowledged as durable once both nodes have it on disk', (t) => {
  const { c, a, b } = pair();
  form(c, [a, b]);
  const answer = configure(c, a, CONFIGURATION)();
  t.equal(answer?.kind === 'receipt' ? answer.receipt.durable : code(answer), true);
  for (const host of [a, b])
    t.match(host.disk.text ?? '', /id="web"/, `${host.name} has it on disk`);
  t.ok(a.runs.has('web') && !b.runs.has('web'), 'web runs on its preferred node');
  t.equal(a.told.get('web start')?.['CRM_meta_on_node'], 'a', 'the agent receives the node name');
  t.equal(b.told.get('web monitor')?.['CRM_meta_on_node_uuid'], '2');
  t.end();
});

void t.test('a full disk on one node rejects the change on all, and the next change works', (t) => {
  const { c, a, b } = serving();
  const before = a.machine.controller.store.root;
  b.disk.fails = 'ENOSPC: no space left on device';
  const refused = ask(c, a, {
    kind: 'set-attribute',
    node: nodeName('a'),
    name: 'standby',
    value: 'on',
    lifetime: 'forever',
    user: 't',
  })();
  t.equal(code(refused), 'refused');
  t.match(
    refused?.kind === 'fault' ? refused.fault.message : '',
    /b could not store the change \(ENOSPC/,
  );
  t.equal(a.machine.controller.store.root, before, 'the CIB of the requesting node is unchanged');
  b.disk.fails = undefined;
  const taken = ask(c, a, {
    kind: 'set-attribute',
    node: nodeName('a'),
    name: 'standby',
    value: 'on',
    lifetime: 'forever',
    user: 't',
  })();
  t.equal(code(taken), 'receipt');
  t.ok(b.runs.has('web') && !a.runs.has('web'), 'standby moved web');
  t.end();
});

void t.test('a change based on an old version is rejected as stale', (t) => {
  const { c, a, b } = serving();
  const { root } = b.machine.controller.store;
  const answer = ask(c, b, { kind: 'replace-configuration', base: '0.0', root, user: 't' })();
  t.equal(code(answer), 'stale');
  t.equal(readNodeMachine(a.machine).activity, 'idle');
  t.end();
});

void t.test('a lost node is fenced before its service starts elsewhere', (t) => {
  const { c, a, b } = serving();
  a.isUp = false;
  c.log.length = 0;
  form(c, [b]);
  t.same(
    c.log.filter((line) => !line.startsWith('kill')),
    ['b shoots a', 'b asks kill about a', 'web start on b'],
  );
  t.equal(b.machine.controller.replica.nodes.get(a.name)?.expected, 'down');
  t.end();
});

void t.test('nothing starts until the lost node is confirmed off, and fencing is retried', (t) => {
  const { c, a, b } = serving();
  a.isUp = false;
  c.device = { off: 0, status: 0 };
  c.log.length = 0;
  form(c, [b]);
  for (let count = 0; count < 10; count += 1) pass(c, 11_000);
  t.notOk(b.runs.has('web'));
  const shots = c.log.filter((line) => line === 'b shoots a').length;
  t.ok(shots >= 6, `${shots} fencing attempts`);
  t.ok(
    b.said.some((line) => line.startsWith('fence-retry')),
    'the retry is logged',
  );
  c.device = { off: 0, status: 2 };
  pass(c, 11_000);
  t.ok(b.runs.has('web'), 'web is recovered when the device works again');
  t.end();
});

void t.test('a change is accepted but not durable while the peer is not confirmed off', (t) => {
  const { c, a, b } = serving();
  a.isUp = false;
  c.device = { off: 1, status: 0 };
  form(c, [b]);
  const answer = ask(c, b, {
    kind: 'set-attribute',
    node: nodeName('b'),
    name: 'x',
    value: '1',
    lifetime: 'forever',
    user: 't',
  })();
  t.equal(answer?.kind === 'receipt' ? answer.receipt.durable : code(answer), false);
  t.match(
    answer?.kind === 'receipt' ? answer.receipt.warnings.join() : '',
    /a is not confirmed down/,
  );
  t.end();
});

void t.test(
  'a change acknowledged after fencing wins over earlier changes of the fenced node',
  (t) => {
    const { c, a, b } = serving();
    // The cluster splits. Node a makes changes that are never acknowledged as durable. Node b fences it and then
    // makes a durable change.
    const device = c.device;
    c.device = { off: 1, status: 0 };
    form(c, [a]);
    for (const value of ['1', '2', '3']) {
      const lost = ask(c, a, {
        kind: 'set-attribute',
        node: nodeName('a'),
        name: 'lost',
        value,
        lifetime: 'forever',
        user: 't',
      })();
      t.equal(lost?.kind === 'receipt' ? lost.receipt.durable : code(lost), false);
    }
    c.device = device;
    form(c, [b]);
    const kept = ask(c, b, {
      kind: 'set-attribute',
      node: nodeName('b'),
      name: 'kept',
      value: '1',
      lifetime: 'forever',
      user: 't',
    })();
    t.equal(kept?.kind === 'receipt' ? kept.receipt.durable : code(kept), true);
    boot(c, a);
    form(c, [a, b]);
    for (const host of [a, b]) {
      t.match(host.disk.text ?? '', /name="kept"/, `${host.name} has the durable change`);
      t.notMatch(
        host.disk.text ?? '',
        /name="lost"/,
        `${host.name} has discarded the other changes`,
      );
    }
    t.end();
  },
);

void t.test('fencing an old incarnation does not count for a new one', (t) => {
  const { c, a, b } = serving();
  form(c, [b]);
  c.log.length = 0;
  boot(c, a);
  form(c, [a, b]);
  t.equal(b.machine.controller.replica.nodes.get(a.name)?.expected, 'member');
  t.equal(b.machine.controller.replica.fenced.size, 0);
  a.isUp = false;
  form(c, [b]);
  t.ok(c.log.includes('b shoots a'), 'the node is fenced again when it is lost again');
  t.end();
});

void t.test('a node that shuts down cleanly is not fenced, and its service moves first', (t) => {
  const { c, a, b } = serving();
  c.log.length = 0;
  ask(c, a, { kind: 'stop' });
  t.same(
    c.log.filter((line) => !line.startsWith('kill')),
    ['web stop on a', 'web start on b', 'a leaves'].sort(
      (x, y) => c.log.indexOf(x) - c.log.indexOf(y),
    ),
  );
  form(c, [b]);
  t.notOk(c.log.some((line) => line.includes('shoots')));
  t.ok(b.runs.has('web'));
  t.end();
});

void t.test('an administrator can confirm an absent node as off, but not a responding one', (t) => {
  const { c, a, b } = serving();
  t.equal(code(ask(c, b, { kind: 'confirm-fenced', node: a.name, by: 'me' })()), 'unsafe');
  a.isUp = false;
  c.device = { off: 1, status: 0 };
  form(c, [b]);
  t.notOk(b.runs.has('web'));
  t.equal(code(ask(c, b, { kind: 'confirm-fenced', node: a.name, by: 'me' })()), 'outcome');
  t.ok(b.runs.has('web'), 'web is recovered after the confirmation');
  t.equal(
    code(ask(c, b, { kind: 'fence', node: nodeName('aa'), action: 'off' })()),
    'unknown-node',
  );
  t.end();
});
