/** Tests the files that guard a unit. test/system/hosts/units/guards.release.test.ts tests their effect on systemd. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import t, { type Test } from 'tap';
import { removeUnitGuards } from '#src/systemd/guards/files.js';
import type { ConfiguredService } from '#src/systemd/node-units.js';
import { fakeSystemd } from './fake-systemd.ts';
import { harness } from './support.ts';

const WEB: ConfiguredService = {
  ...{ resource: 'web', agent: { class: 'systemd', provider: '', type: 'web' } },
  ...{ isManaged: true, guard: 'enforced', recorded: 'stopped', isActiveElsewhere: () => false },
  ...{ hasCheck: false, mayRecycle: false, stopTimeoutMs: undefined },
};

function node(t: Test, active = 'inactive') {
  const systemd = fakeSystemd();
  mkdirSync(systemd.unitFolder);
  systemd.set('web.service', 'loaded', active);
  let services: readonly ConfiguredService[] = [];
  const h = harness({ unitFolder: systemd.unitFolder, configuredServices: () => services });
  t.teardown(() => h.close().finally(systemd.close));
  const guard = join(h.root, 'etc/systemd/system/web.service.d/zzz-guard-holdfast.conf');
  const configure = (changes?: Partial<ConfiguredService>): void => {
    services = changes === undefined ? [] : [{ ...WEB, ...changes }];
    h.runners.liftGuards();
  };
  return {
    ...{ h, systemd, guard, configure },
    survey: (changes?: Partial<ConfiguredService>) => {
      configure(changes);
      return h.runners.surveyUnits();
    },
    /** Evaluates the guard's condition. */
    mayStart: (): boolean => {
      if (!existsSync(guard)) return true;
      const [, names = ''] =
        /^Condition\w+=\/run\/\{(.*)\}$/m.exec(readFileSync(guard, 'utf8')) ?? [];
      return names.split(',').some((name) => existsSync(join(h.root, 'run', name)));
    },
  };
}

void t.test('a unit may start only between its start and its stop', async (t) => {
  const { h, survey, mayStart } = node(t);
  await survey({});
  t.notOk(mayStart());
  await h.run(h.op('systemd:web', 'start'));
  t.ok(mayStart());
  await survey({ recorded: 'active' });
  t.ok(mayStart());
  await h.run(h.op('systemd:web', 'stop'));
  t.notOk(mayStart());
});

void t.test('a unit that runs before its probe keeps running, and may restart', async (t) => {
  const { survey, mayStart, guard, systemd } = node(t, 'active');
  await survey({ recorded: 'unknown', isActiveElsewhere: () => true });
  t.same([existsSync(guard), mayStart(), systemd.active('web.service')], [true, true, 'active']);
});

void t.test('maintenance and deletion lift the guard before the next survey', async (t) => {
  const { survey, configure, mayStart, guard } = node(t);
  for (const [changes, staysForBoot] of [
    [{ guard: 'lifted' }, true],
    [{ guard: 'unmanaged' }, true],
    [{ guard: 'none' }, false],
    [undefined, false],
  ] as const) {
    await survey({});
    t.notOk(mayStart());
    configure(changes);
    t.ok(mayStart());
    await survey(changes);
    t.same([mayStart(), existsSync(guard)], [true, staysForBoot]);
  }
});

void t.test('a unit that the cluster has never managed gets no guard', async (t) => {
  const { survey, guard } = node(t);
  await survey({ guard: 'unmanaged' });
  t.notOk(existsSync(guard));
});

void t.test('a stray copy is stopped only if it is a second one', async (t) => {
  const { survey, systemd } = node(t, 'active');
  t.match(await survey({}), [{ code: 'unit-stray' }]);
  await survey({ guard: 'lifted', isActiveElsewhere: () => true });
  t.equal(systemd.active('web.service'), 'active');
  await survey({ isActiveElsewhere: () => true });
  t.equal(systemd.active('web.service'), 'inactive');
});

void t.test('a guard that cannot be written is reported', async (t) => {
  const { h, survey } = node(t);
  mkdirSync(join(h.root, 'etc'), { recursive: true });
  writeFileSync(join(h.root, 'etc/systemd'), '');
  t.match(await survey({}), [{ resource: 'web', code: 'unit-unguarded' }]);
});

void t.test('the guards are removed for another cluster manager', async (t) => {
  const { h, survey, mayStart } = node(t);
  await survey({});
  t.same(await removeUnitGuards(h.root), ['web.service']);
  t.ok(mayStart());
});
