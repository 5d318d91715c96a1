/** Tests which stops of a unit the monitor waits for. test/system/hosts/units/routine.release.test.ts uses real systemd. */
import { milliseconds } from '@holdfast/base';
import t, { type Test } from 'tap';
import type { ConfiguredService } from '#src/systemd/node-units.js';
import { fakeSystemd } from './fake-systemd.ts';
import { harness } from './support.ts';

type Properties = Readonly<Record<string, string | number>>;

const WEB: ConfiguredService = {
  ...{ resource: 'web', agent: { class: 'systemd', provider: '', type: 'web' } },
  ...{ isManaged: true, guard: 'enforced', recorded: 'active', isActiveElsewhere: () => false },
  ...{ hasCheck: true, mayRecycle: true, stopTimeoutMs: undefined },
};
const STOP_US = 50_000_000;
/** The main process exits after the stop has begun. */
const STOPPED = {
  InactiveExitTimestampMonotonic: 1,
  ActiveEnterTimestampMonotonic: 2,
  ActiveExitTimestampMonotonic: STOP_US,
  ExecMainExitTimestampMonotonic: STOP_US + 1,
  InactiveEnterTimestampMonotonic: STOP_US + 2,
};
const WAITS = { rc: 0, warnings: [{ code: 'unit-suspended', message: /systemctl start web/ }] };

/** Returns a node whose monitor has seen the unit running before it went down with a stop job in the journal. */
async function afterStop(t: Test, changes: Properties = {}, own: Partial<ConfiguredService> = {}) {
  const systemd = fakeSystemd();
  const configuredServices = () => [{ ...WEB, ...own }];
  const h = harness({ unitFolder: systemd.unitFolder, configuredServices });
  t.teardown(() => h.close().finally(systemd.close));
  const monitor = (userData = 'first') =>
    h.run(h.op('systemd:web', 'monitor', { intervalMs: milliseconds(10_000), userData }));
  systemd.set('web.service', 'loaded', 'active');
  await monitor();
  systemd.set('web.service', 'loaded', 'inactive');
  systemd.setProperties('web.service', { ...STOPPED, ...changes });
  systemd.logStopJob('web.service', STOP_US);
  return { systemd, monitor };
}

const ROWS: readonly [string, object, Properties, Partial<ConfiguredService>?][] = [
  ['a stop is waited for', WAITS, {}],
  [
    'without a check, it is an outage',
    { rc: 0, warnings: [{ code: 'unit-stopped' }] },
    {},
    { hasCheck: false },
  ],
  ['a crash is a failure', { rc: 7 }, { ExecMainExitTimestampMonotonic: STOP_US - 1 }],
  ['a failed restart is a failure', { rc: 7 }, { InactiveExitTimestampMonotonic: STOP_US + 9 }],
  [
    'the stop of an earlier run does not count',
    { rc: 7 },
    { ActiveEnterTimestampMonotonic: STOP_US + 1 },
  ],
  ['a stop because a bound unit has crashed is a failure', { rc: 7 }, { BindsTo: 'db.service' }],
  ['a plain resource fails', { rc: 7 }, {}, { hasCheck: false, mayRecycle: false }],
  ['an unmanaged resource is found stopped', { rc: 7 }, {}, { isManaged: false }],
];
for (const [name, expected, changes, own] of ROWS)
  void t.test(name, async (t) => {
    const { monitor } = await afterStop(t, changes, own);
    t.match(await monitor(), expected);
  });

void t.test('neither a new monitor nor a host that shuts down waits', async (t) => {
  await t.test('a new monitor', async (t) => {
    t.match(await (await afterStop(t)).monitor('second'), { rc: 7 });
  });
  const { systemd, monitor } = await afterStop(t);
  systemd.set('shutdown.target', 'loaded', 'inactive');
  systemd.setProperties('shutdown.target', { Job: 7 });
  t.match(await monitor(), { rc: 7 });
});

void t.test(
  'a unit that was stopped along with another one is started after that one',
  async (t) => {
    const { systemd, monitor } = await afterStop(t, { Requires: 'db.service' });
    const database = (state: string, stopUs: number): void => {
      systemd.set('db.service', 'loaded', state);
      systemd.setProperties('db.service', { ActiveExitTimestampMonotonic: stopUs });
    };
    database('inactive', STOP_US + 3);
    t.match(await monitor(), WAITS);
    database('active', 2 * STOP_US);
    t.match(await monitor(), WAITS, 'a later restart of the other unit is unrelated');
    database('active', STOP_US + 3);
    t.match(await monitor(), { rc: 0, warnings: undefined });
    t.equal(systemd.active('web.service'), 'active');
  },
);
