import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import t from 'tap';
import { type DrilledWatchdog, runWatchdogDrill } from '#src/watchdog/drill.js';
import { planWatchdogSetup, storeWatchdogSetup } from '#src/watchdog/host-setup.js';

const ARMED = { name: 'dog', timeoutMs: 5000, settings: 'dog 5000', boot: '1', incarnation: 'a' };
const REBOOTED = { boot: '2', incarnation: 'b' };

/** Drills a node that does not respond from `downMs` until `upMs`. */
function drill(downMs: number, upMs: number, after: Partial<DrilledWatchdog> = REBOOTED) {
  let now = 0;
  const drivers = {
    now: () => now,
    sleep: (ms: number) => Promise.resolve(void (now += ms)),
    call: () =>
      now >= downMs && now < upMs
        ? Promise.reject(new Error('not a member'))
        : Promise.resolve({ ...ARMED, isStarving: now < 7000, ...(now >= upMs && after) }),
  };
  return runWatchdogDrill(drivers, 'one', 60_000);
}

void t.test(
  'only a reset at the timeout proves a watchdog, however long the boot takes',
  async (t) => {
    for (const upMs of [5000, 50_000]) t.match(await drill(5000, upMs), { isGood: true });
    t.match(await drill(8000, 9000), { isGood: false, words: 'dog did not reset one within 5s' });
    t.match(await drill(5000, 20_000, {}), { isGood: false }, 'it was only unreachable');
    await t.rejects(drill(500, 20_000), /before its watchdog was due/);
    await t.rejects(drill(5000, 6000, { incarnation: 'b' }), /was stopped/);
    await t.rejects(drill(4000, 4000, { isLeaving: true }), /was stopped/);
    await t.rejects(drill(5000, Infinity), /has not rejoined/);
  },
);

void t.test('the setup keeps an existing file, and rejects an unusable device', async (t) => {
  const root = mkdtempSync(join(tmpdir(), 'holdfast-watchdog-'));
  t.teardown(() => {
    rmSync(root, { recursive: true });
  });
  const paths = { root, guard: join(root, 'sbd') };
  const plan = (device?: string) => () => planWatchdogSetup({ ...paths, root: '/' }, device);
  t.throws(plan(join(root, 'dog')), /does not exist/);
  t.throws(plan('/dog\nSBD_DEVICE=/disk'), /not the path of a device/);
  const storeSoftdog = (device?: string) =>
    storeWatchdogSetup(paths, planWatchdogSetup(paths, device), 'x (Software Watchdog)');
  await t.rejects(storeSoftdog(), /accept the risk with --watchdog/);
  await storeSoftdog('stand-in');
  t.equal(
    readFileSync(join(root, 'etc/modules-load.d/holdfast-watchdog.conf'), 'utf8'),
    'softdog\n',
  );
  t.throws(plan('/dog'), /selects stand-in, not \/dog/);
  t.equal(plan()().text, undefined);
  writeFileSync(paths.guard, 'SBD_DEVICE=/disk\n');
  t.throws(plan(), /shared disk/);
});
