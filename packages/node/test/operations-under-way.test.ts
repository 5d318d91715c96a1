/** Tests operations that are in progress when the DC or the membership changes, or when a node shuts down. */
import t from 'tap';
import { instant } from '@holdfast/base';
import { readNodeMachine, readNodeShutdown } from '@holdfast/node';
import {
  ask,
  boot,
  cluster,
  type Cluster,
  configure,
  endSlow,
  form,
  freeze,
  type Host,
  pass,
} from './support/cluster.js';

const DUMMY = 'class="ocf" provider="holdfast" type="dummy"';

function inside(resources: string, constraints: string, options = ''): string {
  return `<crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/>${options}</cluster_property_set></crm_config>
<nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
<resources>${resources}</resources><constraints>${constraints}</constraints>`;
}

function primitive(id: string): string {
  const times = ['start', 'stop', 'promote']
    .map((task) => `<op id="${id}-${task}" name="${task}" interval="0" timeout="60s"/>`)
    .join('');
  return `<primitive id="${id}" ${DUMMY}><operations>${times}<op id="${id}-m" name="monitor" interval="10s"/></operations></primitive>`;
}

function on(node: string, resource: string): string {
  return `<rsc_location id="l-${resource}" rsc="${resource}" node="${node}" score="100"/>`;
}

type Pair = { readonly c: Cluster; readonly a: Host; readonly b: Host };

/** Returns a two-node cluster in which `a` is the DC. */
function pair(): Pair {
  const c = cluster(['a', 'b'], true);
  const [a, b] = c.hosts;
  if (a === undefined || b === undefined) throw new Error('two hosts');
  for (const host of c.hosts) boot(c, host);
  form(c, c.hosts);
  return { c, a, b };
}

function times(c: Cluster, line: string): number {
  return c.log.filter((each) => each === line).length;
}

void t.test('a start in progress when the DC is lost is not scheduled again', (t) => {
  const { c, a, b } = pair();
  c.slow.add('web start');
  configure(c, a, inside(primitive('web') + primitive('other'), on('b', 'web') + on('a', 'other')));
  t.equal(times(c, 'web start begins on b'), 1);
  a.isUp = false;
  form(c, [b]);
  pass(c, 3000);
  t.equal(times(c, 'other start on b'), 1, 'independent resources are still recovered');
  t.equal(times(c, 'web start begins on b'), 1, 'the start is not queued a second time');
  endSlow(c, 'web start');
  pass(c, 1000);
  t.equal(times(c, 'web start on b'), 1);
  t.ok(b.said.includes('op-done: web monitor every 10000 ms on b: exit code 0'));
  t.end();
});

void t.test('every member reports that the cluster is busy, not only the DC', (t) => {
  const { c, a, b } = pair();
  const activities = (): readonly string[] =>
    [a, b].map((host) => readNodeMachine(host.machine).activity);
  c.slow.add('web start');
  configure(c, a, inside(primitive('web'), on('b', 'web')));
  t.same(activities(), ['transition', 'transition']);
  endSlow(c, 'web start');
  pass(c, 1000);
  t.same(activities(), ['idle', 'idle']);
  t.end();
});

void t.test('a start in progress is not repeated on any node when another node joins', (t) => {
  const { c, a, b } = pair();
  form(c, [a]);
  c.slow.add('web start');
  configure(c, a, inside(primitive('web'), on('b', 'web')));
  form(c, [a, b]);
  pass(c, 3000);
  t.equal(times(c, 'web start begins on a'), 1);
  t.equal(
    times(c, 'web start begins on b'),
    0,
    'web does not start on b yet, although it prefers b',
  );
  endSlow(c, 'web start');
  pass(c, 1000);
  t.same(
    c.log.filter((line) => /^web (start|stop) on/.test(line)),
    ['web start on a', 'web stop on a', 'web start on b'],
  );
  t.end();
});

void t.test('an action that waits for a stop keeps waiting after the DC changes', (t) => {
  const { c, a, b } = pair();
  const order = '<rsc_order id="first" first="disk" then="db"/>';
  configure(
    c,
    a,
    inside(primitive('disk') + primitive('db'), on('b', 'disk') + on('b', 'db') + order),
  );
  pass(c, 1000);
  c.slow.add('db stop');
  const stopped = '<nvpair id="o2" name="stop-all-resources" value="true"/>';
  configure(
    c,
    a,
    inside(primitive('disk') + primitive('db'), on('b', 'disk') + on('b', 'db') + order, stopped),
  );
  t.equal(times(c, 'db stop begins on b'), 1);
  a.isUp = false;
  form(c, [b]);
  pass(c, 3000);
  t.equal(times(c, 'disk stop on b'), 0);
  t.equal(times(c, 'db stop begins on b'), 1);
  endSlow(c, 'db stop');
  pass(c, 1000);
  t.same(c.log.slice(-2), ['db stop on b', 'disk stop on b']);
  t.end();
});

void t.test(
  'a resource waits for a start in progress that it depends on when a node joins',
  (t) => {
    const [disk, db] = [primitive('disk'), primitive('db')];
    const sets =
      '<resource_set id="s"><resource_ref id="disk"/><resource_ref id="db"/></resource_set>';
    const rows = {
      order: inside(disk + db, '<rsc_order id="first" first="disk" then="db"/>'),
      set: inside(disk + db, `<rsc_order id="first">${sets}</rsc_order>`),
      group: inside(`<group id="stack">${disk}${db}</group>`, ''),
      tag: `${inside(disk + db, '<rsc_order id="first" first="all" then="db"/>')}<tags><tag id="all"><obj_ref id="disk"/></tag></tags>`,
    };
    for (const [kind, configuration] of Object.entries(rows)) {
      const { c, a, b } = pair();
      form(c, [a]);
      c.slow.add('disk start');
      configure(c, a, configuration);
      form(c, [a, b]);
      pass(c, 3000);
      const starts = (): number => times(c, 'db start on a') + times(c, 'db start on b');
      t.equal(starts(), 0, `${kind}: db waits`);
      endSlow(c, 'disk start');
      pass(c, 1000);
      t.equal(starts(), 1, `${kind}: db starts afterward`);
    }
    t.end();
  },
);

void t.test('a resource is not started on top of a dependency that is still stopping', (t) => {
  const { c, a, b } = pair();
  const resources = primitive('disk') + primitive('db');
  const constraints = `${on('b', 'disk')}${on('b', 'db')}<rsc_order id="first" first="disk" then="db"/>`;
  configure(c, a, inside(resources, constraints));
  pass(c, 1000);
  c.slow.add('disk stop');
  configure(
    c,
    a,
    inside(resources, constraints, '<nvpair id="o2" name="stop-all-resources" value="true"/>'),
  );
  t.equal(times(c, 'disk stop begins on b'), 1);
  a.isUp = false;
  form(c, [b]);
  configure(c, b, inside(resources, constraints));
  pass(c, 3000);
  t.equal(times(c, 'db start on b'), 1, 'db has only been started once, at the beginning');
  endSlow(c, 'disk stop');
  pass(c, 1000);
  t.same(c.log.filter((line) => / (start|stop) on/.test(line)).slice(-3), [
    'disk stop on b',
    'disk start on b',
    'db start on b',
  ]);
  t.end();
});

void t.test('the wait for an operation that never reports a result is limited', (t) => {
  const { c, a, b } = pair();
  c.slow.add('web start');
  configure(c, a, inside(primitive('web'), on('b', 'web')));
  form(c, c.hosts);
  freeze(b);
  const isLost = (): boolean => a.said.some((line) => line.startsWith('action-lost'));
  pass(c, 119_000);
  t.notOk(isLost(), 'the wait lasts for the operation timeout plus cluster-delay');
  pass(c, 2000);
  t.ok(isLost());
  t.end();
});

void t.test(
  'a node that shuts down reports the operation it waits for, and leaves when it finishes',
  (t) => {
    const { c, a, b } = pair();
    configure(c, a, inside(primitive('db'), on('b', 'db')));
    pass(c, 1000);
    const waits = (): unknown => readNodeShutdown(b.machine, instant(c.time)).waits;
    t.same(waits(), []);
    c.slow.add('db stop');
    const answer = ask(c, b, { kind: 'stop' });
    pass(c, 12_000);
    t.same(waits(), [{ what: 'stop of db on b', ageMs: 12_000, limitMs: 60_000 }]);
    t.equal(answer(), undefined);
    endSlow(c, 'db stop');
    pass(c, 1000);
    t.same(answer(), { kind: 'outcome', text: 'b has left the cluster' });
    t.equal(b.isUp, false);
    t.end();
  },
);

void t.test(
  'a resource that cannot be stopped is reported, and abandoned after shutdown-escalation',
  (t) => {
    const { c, a, b } = pair();
    const soon = '<nvpair id="o2" name="shutdown-escalation" value="5min"/>';
    configure(c, a, inside(primitive('db'), on('b', 'db'), soon));
    pass(c, 1000);
    c.broken.add('db stop');
    const answer = ask(c, b, { kind: 'stop' });
    pass(c, 10_000);
    const { waits, escalatesInMs } = readNodeShutdown(b.machine, instant(c.time));
    t.match(waits, [
      {
        what: 'db, which could not be stopped on b: stop it manually, then run crm resource cleanup db',
      },
    ]);
    t.equal(escalatesInMs, 290_000);
    t.equal(b.isUp, true);
    pass(c, 290_000);
    t.match(answer(), {
      kind: 'outcome',
      text: /b is leaving without the cluster's approval after 5m .* still active here: db;/,
    });
    t.equal(b.isUp, false);
    t.end();
  },
);
