/** Timeouts last as long as configured, whatever the wall clocks of the nodes show. */
import { withDefaultTimeZone, formatCibVersion, readCibVersion } from '@holdfast/cib';
import type { Host } from '@holdfast/world';
import t from 'tap';
import { type PairOptions, simulatedPair } from './support/pair.ts';

const HOUR_MS = 3_600_000;
const WEB = `<primitive id="web" class="ocf" provider="holdfast" type="service">
  <meta_attributes id="wm"><nvpair id="wt" name="failure-timeout" value="3min"/></meta_attributes>
  <operations><op id="m" name="monitor" interval="10s"/></operations></primitive>`;

/** Returns a pair in which hatwo is the DC and `web` runs on haone. */
function site(properties: PairOptions['properties'] = {}) {
  const pair = simulatedPair({ level: 'memberships', web: WEB, properties });
  const { world, haone, hatwo, runUntil } = pair;
  const stop = (host: Host): void => {
    host.request(`stop-${world.now()}`, { kind: 'stop' });
    runUntil('the daemon has exited', () => host.daemon === undefined);
  };
  const restart = (host: Host): void => {
    host.crashDaemon();
    host.startDaemon();
    world.run(15_000);
  };
  restart(haone);
  const controller = (host: Host) => {
    if (host.daemon === undefined) throw new Error(`${host.name} has no daemon`);
    return host.daemon.node.controller;
  };
  runUntil('hatwo is the DC', () => controller(hatwo).replica.seniority[0] === hatwo.id);
  runUntil('web runs on haone', () => haone.services.running().includes('web'));
  const failCount = (): string | undefined =>
    controller(hatwo).replica.nodes.get(haone.name)?.transientAttributes[
      'fail-count-web#monitor_10000'
    ];
  return { ...pair, stop, restart, controller, failCount };
}

for (const offsetMs of [-HOUR_MS, HOUR_MS]) {
  void t.test(
    `a failure on a node whose clock is off by ${offsetMs} ms is recovered and expires on time`,
    (t) => {
      const { world, haone, failCount } = site();
      haone.stepClock(offsetMs);
      haone.services.crash('web');
      world.run(20_000);
      t.ok(haone.services.get('web')?.isHealthy);
      world.run(150_000);
      t.equal(failCount(), '1');
      world.run(30_000);
      t.equal(failCount(), undefined);
      t.end();
    },
  );

  void t.test(
    `a failure keeps its age if the clocks are set by ${offsetMs} ms and the daemons restart`,
    (t) => {
      const { world, haone, hatwo, restart, failCount } = site();
      haone.services.crash('web');
      world.run(60_000);
      for (const host of [haone, hatwo]) host.stepClock(offsetMs);
      for (const host of [hatwo, haone]) restart(host);
      world.run(80_000);
      t.equal(failCount(), '1');
      // The probe that found the service running must expire as well.
      world.run(100_000);
      t.equal(failCount(), undefined);
      t.end();
    },
  );

  void t.test(
    `the shutdown lock of a node whose clock is off by ${offsetMs} ms ends on time`,
    (t) => {
      const { world, haone, hatwo, stop } = site({
        'shutdown-lock': 'true',
        'shutdown-lock-limit': '2min',
      });
      haone.stepClock(offsetMs);
      stop(haone);
      world.run(110_000);
      t.same(hatwo.services.running(), []);
      world.run(20_000);
      t.same(hatwo.services.running(), ['web']);
      t.end();
    },
  );

  void t.test(
    `a DC that joined later with a clock off by ${offsetMs} ms rolls a change back on time`,
    (t) => {
      const { world, haone, hatwo, restart, controller } = site();
      const { root } = controller(haone).store;
      haone.request('change', {
        kind: 'replace-configuration',
        base: formatCibVersion(readCibVersion(root)),
        root: withDefaultTimeZone(root, 'UTC'),
        user: 'root',
        note: { client: 'test', confirmWithinMs: 120_000 },
      });
      world.run(5000);
      hatwo.stepClock(offsetMs);
      for (const host of [hatwo, haone]) restart(host);
      world.run(75_000);
      t.equal(controller(hatwo).store.configuration.timeZone, 'UTC');
      world.run(20_000);
      t.equal(controller(hatwo).store.configuration.timeZone, undefined);
      t.end();
    },
  );
}
