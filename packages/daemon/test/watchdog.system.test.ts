/** Tests real daemons with a simulated watchdog: any failure that prevents a clean shutdown resets the machine. */
import type { ChildProcess } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { stopProcess, cutPower } from '@holdfast/harness/processes.js';
import {
  startWithWatchdog,
  waitUntilArmed,
  firedAt,
  keeperOf,
} from '@holdfast/harness/watchdog.js';
import { configureWatchdog } from '@holdfast/harness/watchdog.js';
import t, { type Test } from 'tap';

const TIMEOUT_MS = 3000;
const guardFor = (timeoutMs: number): string =>
  `SBD_WATCHDOG_DEV=stand-in\nSBD_WATCHDOG_TIMEOUT=${timeoutMs / 1000}\n`;
const GUARD = guardFor(TIMEOUT_MS);
/** Tolerance for scheduling delays on a busy machine. */
const LATE_MS = 2000;

/** With three nodes, the ring detects token loss after 1.65 s and then waits 1.98 s for consensus. */
const RING_MS = 3630;

t.jobs = 2;

const FAULTS: readonly { why: string; cause: (daemon: ChildProcess) => void }[] = [
  { why: 'the daemon is stopped', cause: (daemon) => daemon.kill('SIGSTOP') },
  { why: 'the daemon is killed', cause: (daemon) => daemon.kill('SIGKILL') },
  { why: "the daemon's main loop is blocked", cause: (daemon) => daemon.kill('SIGUSR2') },
  { why: 'the keeper is stopped', cause: (daemon) => process.kill(keeperOf(daemon), 'SIGSTOP') },
  { why: 'the keeper is killed', cause: (daemon) => process.kill(keeperOf(daemon), 'SIGKILL') },
];

/** Returns the time from the injected fault to the reset. Each call uses its own machine. */
async function resetAfter(t: Test, cause: (daemon: ChildProcess) => void): Promise<number> {
  const cluster = clusterFor(t, { names: ['haone'] });
  configureWatchdog(cluster, GUARD);
  const daemon = startWithWatchdog(cluster.node('haone'));
  await waitUntilArmed(cluster.node('haone'));
  t.equal(firedAt(cluster.node('haone')), undefined, 'the watchdog has not fired before the fault');
  const since = Date.now();
  cause(daemon);
  await eventuallyValue(
    'the watchdog fires',
    () => firedAt(cluster.node('haone')),
    (seen) => seen !== undefined,
  );
  await eventually(
    'all of it is gone',
    () => daemon.exitCode !== null || daemon.signalCode !== null,
  );
  return (firedAt(cluster.node('haone')) ?? 0) - since;
}

// These five daemons start at once, so no other test runs beside them.
void t.test(
  'the watchdog fires in time after any failure of the daemon or keeper',
  { buffered: false },
  async (t) => {
    const lengths = await Promise.all(FAULTS.map(({ cause }) => resetAfter(t, cause)));
    for (const [index, { why }] of FAULTS.entries()) {
      const tookMs = lengths[index] ?? Infinity;
      t.ok(
        tookMs <= TIMEOUT_MS + LATE_MS,
        `${why}: reset after ${tookMs} ms (timeout ${TIMEOUT_MS} ms)`,
      );
    }
  },
);

void t.test(
  'the watchdog fires only on a node that has lost quorum',
  { buffered: true },
  async (t) => {
    const names = ['haone', 'hatwo', 'hathree'];
    const cluster = clusterFor(t, { names });
    // On a busy machine, three daemons that form a ring can keep one another from the CPU for seconds.
    const timeoutMs = 2 * TIMEOUT_MS;
    configureWatchdog(cluster, guardFor(timeoutMs));
    const daemons = names.map((name) => startWithWatchdog(cluster.node(name)));
    for (const name of names) await waitUntilArmed(cluster.node(name), cluster.nodes);
    const [one, two] = daemons;
    if (one === undefined || two === undefined) throw new Error('there are three');
    cutPower(one);
    const pair = /members: hatwo, hathree/;
    await eventuallyValue(
      'two are left',
      () => cluster.node('hathree').log(),
      (log) => pair.test(log),
    );
    await sleep(timeoutMs);
    t.equal(firedAt(cluster.node('hathree')), undefined, 'two of three nodes keep running');
    cutPower(two);
    const lostAt = Date.now();
    await eventuallyValue(
      'the last one is reset',
      () => firedAt(cluster.node('hathree')),
      (seen) => seen !== undefined,
    );
    const tookMs = (firedAt(cluster.node('hathree')) ?? 0) - lostAt;
    t.ok(tookMs <= RING_MS + timeoutMs + LATE_MS, `reset after ${tookMs} ms`);
    t.match(cluster.node('hathree').log(), /watchdog-starved.*this partition has no quorum/);
  },
);

void t.test(
  'a clean stop does not trigger the watchdog, and a simulated one causes a warning',
  { buffered: true },
  async (t) => {
    const cluster = clusterFor(t, { names: ['haone'] });
    configureWatchdog(cluster, GUARD);
    const daemon = startWithWatchdog(cluster.node('haone'));
    await waitUntilArmed(cluster.node('haone'));
    const client = await cluster.node('haone').connect();
    const status = await client.call('cluster.status', {});
    // Retry, because the daemon may be adding its own node to the configuration concurrently.
    const replaceWait = (seconds: number): Promise<unknown> => {
      const replace = async () => {
        const query = await client.call('cib.query', {});
        const { xml, version } = query.ok ? query.value : { xml: '', version: '' };
        const wait = `<nvpair id="o-wait" name="stonith-watchdog-timeout" value="${seconds}s"/>`;
        const change = xml.replace(/<nvpair id="o-stonith".*?\/>/, wait);
        return client.call('cib.replace', { base: version, xml: change, user: 'test' });
      };
      return eventuallyValue(
        'the change is based on the current version',
        replace,
        (answer) => answer.ok || answer.fault.code !== 'stale',
      );
    };
    t.match(await replaceWait(5), {
      fault: {
        message: /^stonith-watchdog-timeout is 5s and the watchdog timeout is 3s: .*least 6s/,
      },
    });
    t.match(await replaceWait(6), { ok: true });
    client.close();
    const said = /haone is using a test watchdog, which kills processes/;
    t.match(
      status.ok ? status.value.warnings.join('\n') : '',
      said,
      'the status contains the warning',
    );
    t.match(cluster.node('haone').log(), said, 'the startup log contains the warning');
    t.equal(await stopProcess(daemon, 'SIGTERM'), 0);
    await sleep(TIMEOUT_MS + LATE_MS);
    t.equal(firedAt(cluster.node('haone')), undefined);
    startWithWatchdog(cluster.node('haone'));
    await waitUntilArmed(cluster.node('haone'));
    t.pass('the daemon can be restarted immediately');
  },
);

void t.test('a daemon with an unusable watchdog fails to start and reports why', (t) => {
  const cluster = clusterFor(t, { names: ['haone'] });
  const plain = join(cluster.directory, 'plain');
  writeFileSync(plain, '');
  const rows: readonly [string, number, RegExp][] = [
    [
      'SBD_WATCHDOG_DEV=/dev/watchdog77',
      69,
      /watchdog \/dev\/watchdog77 does not exist: load its driver/,
    ],
    [`SBD_WATCHDOG_DEV=${plain}`, 69, /is not a character device: remove it/],
    ['SBD_WATCHDOG_DEV=/dev/null', 69, /\/dev\/null is not a watchdog device/],
    [
      'SBD_WATCHDOG_TIMEOUT=0',
      78,
      /sbd:1: SBD_WATCHDOG_TIMEOUT=0: expected a whole number of seconds/,
    ],
    ['SBD_WATCHDOG_TIMOUT=5', 78, /unknown setting SBD_WATCHDOG_TIMOUT; did you mean SBD_WATCH/],
    ['SBD_WATCHDOG_DEV=stand-in', 69, /start it with setsid/],
  ];
  for (const [guard, code, words] of rows) {
    configureWatchdog(cluster, guard);
    const { code: got, stderr } = cluster.node('haone').startAndFail();
    t.equal(got, code, guard);
    t.match(stderr, words, guard);
    t.equal(stderr.trim().split('\n').length, 1, 'the message is one line');
  }
  t.end();
});

void t.test(
  'a daemon refuses to start while a watchdog reset from its predecessor is pending',
  (t) => {
    const cluster = clusterFor(t, { names: ['haone'] });
    configureWatchdog(cluster, GUARD);
    const run = join(cluster.node('haone').root, 'run/holdfast');
    mkdirSync(run, { recursive: true });
    writeFileSync(join(run, 'watchdog-armed'), readFileSync('/proc/sys/kernel/random/boot_id'));
    const { code, stderr } = cluster.node('haone').startAndFail();
    t.equal(code, 69);
    t.match(
      stderr,
      /^holdfastd: the previous daemon exited .* the watchdog is about to reset this machine; start again after the reset/,
    );
    t.end();
  },
);
