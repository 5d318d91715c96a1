/** Tests nodes with a shared SBD disk: they obey its messages, and are reset if they cannot read it. */
import { type ChildProcess, spawn } from 'node:child_process';
import { truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { type TestCluster, clusterFor } from '@holdfast/harness/cluster.js';
import { startWithWatchdog, waitUntilArmed, firedAt } from '@holdfast/harness/watchdog.js';
import { configureWatchdog } from '@holdfast/harness/watchdog.js';
import t, { type Test } from 'tap';

const HOLDFAST = programPath('holdfast');
const WATCHDOG_MS = 3000;
const MSGWAIT_MS = 6000;
/** Tolerance for one polling interval, plus scheduling delays on a busy machine. */
const LATE_MS = 1000 + 2000;

t.jobs = 2;

type Ran = { readonly code: number | null; readonly said: string; readonly tookMs: number };

function sbd(disk: string, ...words: readonly string[]): Promise<Ran> {
  const since = Date.now();
  const child = spawn(process.execPath, [HOLDFAST, 'sbd', ...words, '--device', disk]);
  let said = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => (said += text));
  return new Promise((resolve) => {
    child.on('close', (code) => {
      resolve({ code, said, tookMs: Date.now() - since });
    });
  });
}

type Shared = {
  readonly cluster: TestCluster;
  readonly disk: string;
  readonly daemons: readonly ChildProcess[];
};

async function sharing(t: Test, names: readonly string[]): Promise<Shared> {
  const cluster = clusterFor(t, { names });
  const disk = join(cluster.directory, 'disk');
  writeFileSync(disk, Buffer.alloc(1024 * 1024));
  const times = ['--watchdog', `${WATCHDOG_MS}ms`, '--msgwait', `${MSGWAIT_MS}ms`];
  t.match(await sbd(disk, 'create', ...times), {
    code: 107,
    said: /destroying any data there; noth/,
  });
  t.match(await sbd(disk, 'create', ...times, '--force'), { code: 0, said: /ready; watchdog 3s/ });
  configureWatchdog(cluster, `SBD_WATCHDOG_DEV=stand-in\nSBD_DEVICE=${disk}\n`);
  const daemons = names.map((name) => startWithWatchdog(cluster.node(name)));
  for (const name of names) await waitUntilArmed(cluster.node(name));
  return { cluster, disk, daemons };
}

void t.test(
  'a poison pill resets a node, and so does losing the disk without quorum',
  { buffered: true },
  async (t) => {
    const { cluster, disk } = await sharing(t, ['haone', 'hatwo']);
    t.match(await sbd(disk, 'list'), {
      code: 0,
      said: /^0\tha(one|two)\tclear\t\n1\tha(one|two)\tclear\t\n$/,
    });
    t.match(await sbd(disk, 'message', 'hatwo', 'test'), { code: 0 });
    await eventuallyValue(
      'the test has come',
      () => cluster.node('hatwo').log(),
      (log) => log.includes('sbd-test'),
    );

    const since = Date.now();
    const sent = await sbd(disk, 'message', 'haone', 'reset', '--force');
    const took = (firedAt(cluster.node('haone')) ?? Infinity) - since;
    t.ok(took < MSGWAIT_MS, `reset ${took} ms after the message`);
    t.equal(sent.code, 0, sent.said);
    t.ok(sent.tookMs >= MSGWAIT_MS, `the sender reports success after ${sent.tookMs} ms`);
    t.match(
      await sbd(disk, 'list'),
      { said: /haone\treset/ },
      'the message remains until the next start',
    );

    t.equal(
      firedAt(cluster.node('hatwo')),
      undefined,
      'a node that can be fenced through the disk survives without quorum',
    );
    const lostAt = Date.now();
    truncateSync(disk);
    await eventuallyValue(
      'the other cannot read its slot',
      () => firedAt(cluster.node('hatwo')),
      (seen) => seen !== undefined,
    );
    const late = (firedAt(cluster.node('hatwo')) ?? Infinity) - lostAt;
    t.ok(late <= WATCHDOG_MS + LATE_MS, `reset ${late} ms after its disk was lost`);
  },
);

void t.test(
  'a quorate node survives losing its disk, and leaves on an exit message',
  { buffered: true },
  async (t) => {
    const { cluster, disk, daemons } = await sharing(t, ['haone']);
    truncateSync(disk, 1024);
    await eventuallyValue(
      'it notices',
      () => cluster.node('haone').log(),
      (log) => log.includes("could not read this node's slot"),
    );
    truncateSync(disk, 1024 * 1024);
    await eventuallyValue(
      'and again',
      () => cluster.node('haone').log(),
      (log) => log.includes('disk 1 is readable again'),
    );
    t.match(await sbd(disk, 'message', 'haone', 'exit'), { code: 0 });
    const [daemon] = daemons;
    await eventuallyValue(
      'it leaves the cluster',
      () => daemon?.exitCode,
      (seen) => seen === 0,
    );
    t.equal(firedAt(cluster.node('haone')), undefined);
  },
);
