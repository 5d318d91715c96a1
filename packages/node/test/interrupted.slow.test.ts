/** Tests the restart of a daemon that crashed during an operation, whose progress is therefore unknown. */
import { epochMs, resourceId } from '@holdfast/base';
import type { InterruptedOperation } from '@holdfast/executor';
import t from 'tap';
import {
  ask,
  boot,
  cluster,
  type Cluster,
  configure,
  form,
  type Host,
  pass,
} from './support/cluster.js';
import { device } from './support/fencing.js';

const PLAIN = { class: 'ocf', provider: 'holdfast', type: 'dummy' };

function primitive(id: string, meta = ''): string {
  return `<primitive id="${id}" class="ocf" provider="holdfast" type="dummy">${meta}</primitive>`;
}

function meta(id: string, name: string, value: string): string {
  return `<meta_attributes id="${id}"><nvpair id="${id}-1" name="${name}" value="${value}"/></meta_attributes>`;
}

type Setting = {
  readonly resources: string;
  readonly likes?: string;
  readonly onFail?: string | undefined;
  readonly fatal?: string;
  readonly defaults?: string;
};

/**
 * Returns the configuration with `role` as the default target role, initially Stopped. The fence device has a
 * one-minute delay, so that no node is fenced during the test.
 */
function inside({ resources, likes, onFail, fatal, defaults = '' }: Setting, role: string): string {
  const delay = '<nvpair id="kill-d" name="pcmk_delay_base" value="60s"/>';
  const location =
    likes === undefined ? '' : `<rsc_location id="l" rsc="${likes}" node="a" score="10"/>`;
  const fatalPair =
    fatal === undefined ? '' : `<nvpair id="o2" name="start-failure-is-fatal" value="${fatal}"/>`;
  return `<crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="true"/>${fatalPair}</cluster_property_set></crm_config>
<nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
<resources>${device('kill', delay)}${resources}</resources><constraints>${location}</constraints>
<rsc_defaults><meta_attributes id="rd"><nvpair id="rd-1" name="target-role" value="${role}"/>${defaults}</meta_attributes></rsc_defaults>
<op_defaults>${onFail === undefined ? '' : meta('od', 'on-fail', onFail)}</op_defaults>`;
}

type Pair = { readonly c: Cluster; readonly a: Host; readonly b: Host };

/** Crashes and restarts the daemon of b. While it is down, the target role of all resources is set to Started. */
function comeBack(
  setting: Setting,
  interrupted: readonly InterruptedOperation[],
  ...broken: readonly string[]
): Pair {
  const c = cluster(['a', 'b'], true);
  for (const each of broken) c.broken.add(each);
  const [a, b] = c.hosts;
  if (a === undefined || b === undefined) throw new Error('two hosts');
  for (const host of c.hosts) boot(c, host);
  form(c, c.hosts);
  configure(c, a, inside(setting, 'Stopped'));
  b.isUp = false;
  form(c, [a]);
  configure(c, a, inside(setting, 'Started'));
  c.log.length = 0;
  Object.assign(b.disk, { interrupted });
  boot(c, b);
  form(c, c.hosts);
  pass(c, 2000);
  return { c, a, b };
}

function of(
  resource: string,
  task: string,
  more: Partial<InterruptedOperation> = {},
): InterruptedOperation {
  const startedAt = epochMs(1_700_000_005_000);
  return { resource: resourceId(resource), agent: PLAIN, task, startedAt, ...more };
}

/** Returns the logged operations, excluding those of fence devices. */
function done({ c }: Pair): readonly string[] {
  return c.log.filter((line) => !/\bkill /.test(line));
}

function failures({ a }: Pair): readonly string[] {
  const { nodes } = a.machine.controller.replica;
  return [...nodes.values()].flatMap(({ transientAttributes }) =>
    Object.keys(transientAttributes).filter((name) => name.startsWith('fail-count')),
  );
}

void t.test(
  'an interrupted resource is stopped before it starts anywhere, regardless of on-fail',
  (t) => {
    const forms = [undefined, 'ignore', 'restart', 'block', 'stop', 'standby', 'fence', 'migrate'];
    for (const task of ['start', 'stop', 'reload', 'migrate_from']) {
      for (const onFail of forms) {
        const pair = comeBack({ resources: primitive('web'), likes: 'web', onFail }, [
          of('web', task),
        ]);
        const why = `${task}, on-fail=${onFail ?? ''}`;
        t.same(done(pair), ['web stop on b', 'web start on a'], why);
        t.same(failures(pair), [], 'no failure is counted');
      }
    }
    for (const fatal of ['true', 'false', 'yes', 'no', '0', '1']) {
      const pair = comeBack({ resources: primitive('web'), likes: 'web', fatal }, [
        of('web', 'start'),
      ]);
      t.same(done(pair), ['web stop on b', 'web start on a'], `start-failure-is-fatal=${fatal}`);
    }
    t.end();
  },
);

void t.test('interrupted operations are recovered the same way for every kind of resource', (t) => {
  const migratable = primitive('web', meta('wm', 'allow-migrate', 'true'));
  const migration = { source: 'b', target: 'a' };
  const table: readonly {
    readonly why: string;
    readonly resources: string;
    readonly likes?: string;
    readonly interrupted: readonly InterruptedOperation[];
    readonly want: readonly string[];
  }[] = [
    {
      why: 'what may migrate does not: there may be nothing to move',
      resources: migratable,
      likes: 'web',
      interrupted: [of('web', 'start')],
      want: ['web stop on b', 'web start on a'],
    },
    {
      why: 'what was on its way may be at either end',
      resources: migratable,
      likes: 'web',
      interrupted: [of('web', 'migrate_to', { migration })],
      want: ['web stop on b', 'web stop on a', 'web start on a'],
    },
    {
      why: 'a member of a group',
      resources: `<group id="g">${primitive('ip')}${primitive('web')}</group>`,
      likes: 'g',
      interrupted: [of('web', 'start')],
      want: ['web stop on b', 'ip start on a', 'web start on a'],
    },
    {
      why: 'an instance of a clone, while the others start',
      resources: `<clone id="c">${primitive('web')}</clone>`,
      interrupted: [of('web', 'start')],
      want: ['web stop on b', 'web start on a', 'web start on b'],
    },
    {
      why: 'one that may be promoted is demoted before another one is',
      resources: `<clone id="c">${meta('cm', 'promotable', 'true')}${primitive('web')}</clone>`,
      interrupted: [of('web', 'promote')],
      want: ['web demote on b', 'web stop on b', 'web start on a', 'web start on b'],
    },
  ];
  for (const { why, interrupted, want, ...setting } of table) {
    const pair = comeBack(setting, interrupted);
    t.same([...done(pair)].sort(), [...want].sort(), why);
    const first = done(pair).findIndex((line) => line.startsWith('web start'));
    const stops = done(pair).map((line) => /^web (stop|demote)/.test(line));
    t.ok(stops.lastIndexOf(true) < first, `${why}: ${done(pair).join(', ')}`);
    t.same(failures(pair), []);
  }
  t.end();
});

void t.test(
  'a failed demote after an interrupted promote is not a failure, regardless of on-fail',
  (t) => {
    const resources = `<clone id="c">${meta('cm', 'promotable', 'true')}${primitive('web')}</clone>`;
    for (const onFail of [undefined, 'ignore', 'block', 'stop', 'standby', 'fence', 'demote']) {
      const pair = comeBack({ resources, onFail }, [of('web', 'promote')], 'web demote');
      const want = ['web demote on b', 'web stop on b', 'web start on a', 'web start on b'];
      t.same([...done(pair)].sort(), [...want].sort(), `on-fail=${onFail ?? ''}`);
      t.same(failures(pair), []);
    }
    t.end();
  },
);

void t.test('a migration whose migrate_to had completed continues on the target', (t) => {
  const setting = {
    resources: primitive('web', meta('wm', 'allow-migrate', 'true')),
    likes: 'web',
  };
  const migration = { source: 'b', target: 'a' };
  const pair = comeBack(setting, [of('web', 'migrate_to', { migration, isDone: true })]);
  t.same(done(pair), ['web migrate_from on a', 'web stop on b']);
  t.end();
});

void t.test('an unmanaged resource is left alone, and its node can leave', (t) => {
  const defaults = '<nvpair id="rd-2" name="is-managed" value="false"/>';
  const pair = comeBack({ resources: primitive('web'), likes: 'web', defaults }, [
    of('web', 'stop'),
  ]);
  t.same(done(pair), []);
  const { c, b } = pair;
  const answer = ask(c, b, { kind: 'stop' });
  pass(c, 5000);
  t.same(done(pair), ['b leaves']);
  t.match(answer(), { kind: 'outcome' });
  t.end();
});

void t.test('the source and target of a live migration are recorded', (t) => {
  const setting = {
    resources: primitive('web', meta('wm', 'allow-migrate', 'true')),
    likes: 'web',
  };
  const pair = comeBack(setting, []);
  const { c, a, b } = pair;
  t.same(done(pair), ['web start on a']);
  const there = inside(setting, 'Started').replace('node="a" score', 'node="b" score');
  configure(c, a, there);
  t.same(done(pair).slice(1), ['web migrate_to on a', 'web migrate_from on b', 'web stop on a']);
  for (const { name } of [a, b]) {
    const ops = a.machine.controller.replica.nodes.get(name)?.history.flatMap((each) => each.ops);
    const moves = (ops ?? []).filter(({ task }) => task.startsWith('migrate'));
    t.match(moves, [{ migrateSource: 'a', migrateTarget: 'b' }], `on ${name}`);
  }
  t.end();
});
