import { type ChildProcess, spawn } from 'node:child_process';
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { randomInt } from 'node:crypto';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import t from 'tap';
import { askLabControl, OUTLET_PROCESS_MARK } from '@holdfast/lab';
import { staysTrue, waitForValue, waitForCondition } from '@holdfast/playground';
import { corosyncConf } from '#src/corosync-conf.js';
import { demoDirectoryAt, PROJECT_DIRECTORY, SEED_CONF } from '#src/paths.js';
import { endRun, findRun, identifyProcess, isProcessAlive, writeRunRecord } from '#src/record.js';
import { formatPromiseTable } from '#src/report.js';
import { formatEvent, startTimeline } from '#src/timeline.js';

const main = (name: string): string =>
  fileURLToPath(new URL(`../dist/${name}.js`, import.meta.url));
const prefix = `127.${randomInt(16, 250)}.${randomInt(1, 250)}`;
const directory = mkdtempSync(join(tmpdir(), 'holdfast-demo-'));
t.teardown(() => {
  rmSync(directory, { recursive: true, force: true });
});

async function ended(child: ChildProcess): Promise<void> {
  if (child.exitCode === null && child.signalCode === null) await once(child, 'exit');
}

void t.test(
  'the nodes share the example configuration, with a relay address for each node',
  (t) => {
    const seed = readFileSync(SEED_CONF, 'utf8');
    const conf = corosyncConf(seed, { prefix: '127.9.8', devices: '127.9.9' });
    t.match(conf, /ring0_addr: 127\.9\.8\.11\n {4}name: haone/);
    t.match(conf, /ring0_addr: 127\.9\.8\.12\n {4}name: hatwo/);
    t.notMatch(conf, /\$\{/, 'no placeholders remain');
    const changed = conf.split('\n').filter((line) => !seed.split('\n').includes(line));
    t.strictSame(
      changed.map((line) => line.trim().split(':')[0]),
      ['token', 'secauth', 'bindnetaddr', 'ring0_addr', 'ring0_addr'],
      'all other lines are unchanged',
    );
    t.end();
  },
);

async function endpoint(address: string): Promise<{ socket: Socket; heard: string[] }> {
  const socket = createSocket('udp4');
  socket.bind(5405, address);
  await once(socket, 'listening');
  const heard: string[] = [];
  socket.on('message', (datagram, from) =>
    heard.push(`${datagram.toString()} from ${from.address}:${from.port}`),
  );
  return { socket, heard };
}

void t.test(
  'the relay forwards datagrams both ways, drops them when cut, and exits with its parent',
  async (t) => {
    const control = join(directory, 'relay.sock');
    const config = {
      port: 5405,
      nodes: [`${prefix}.1`, `${prefix}.2`],
      aliases: [`${prefix}.11`, `${prefix}.12`],
      floatingAddress: { ip: `${prefix}.100`, port: 8080, journal: '', machines: {} },
    };
    const child = spawn(
      process.execPath,
      [main('relay-main'), control, JSON.stringify(config), '--ends-with-parent'],
      {
        stdio: ['pipe', 'pipe', 'inherit'],
      },
    );
    await once(child.stdout, 'data');
    const one = await endpoint(`${prefix}.1`);
    const two = await endpoint(`${prefix}.2`);
    t.teardown(() => {
      one.socket.close();
      two.socket.close();
    });
    one.socket.send('hello', 5405, `${prefix}.12`);
    two.socket.send('hi', 5405, `${prefix}.11`);
    await waitForCondition(
      'both heard',
      5000,
      () => one.heard.length === 1 && two.heard.length === 1,
    );
    t.strictSame(
      two.heard,
      [`hello from ${prefix}.11:5405`],
      'the source is the address that hatwo has for haone',
    );
    t.strictSame(one.heard, [`hi from ${prefix}.12:5405`]);

    await askLabControl(control, { do: 'cut' });
    one.socket.send('lost', 5405, `${prefix}.12`);
    await waitForCondition('dropped', 5000, async () => {
      const { dropped } = (await askLabControl(control, { do: 'status' })) as { dropped: number };
      return dropped === 1;
    });
    await askLabControl(control, { do: 'heal' });
    one.socket.send('again', 5405, `${prefix}.12`);
    await waitForCondition('heard again', 5000, () => two.heard.length === 2);
    t.match(two.heard[1], /^again/);
    await t.rejects(askLabControl(control, { do: 'dance' }), /cut, heal or status/);
    child.stdin.end();
    await ended(child);
    t.equal(child.exitCode, 0);
  },
);

void t.test('the next run kills the processes left by a crash, and no others', async (t) => {
  const record = join(directory, 'processes.json');
  const mark = '0123456789abcdef';
  t.equal(findRun(record).kind, 'nothing');
  const sleeper = (value: string): ChildProcess =>
    spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], {
      stdio: 'ignore',
      env: { ...process.env, [OUTLET_PROCESS_MARK]: value },
    });
  const left = sleeper(`${mark}/haone`);
  const stranger = sleeper('fedcba9876543210/haone');
  const relay = sleeper(`${mark}/relay`);
  const known = identifyProcess(relay.pid);
  if (known === null) throw new Error('it must live');
  t.equal(
    isProcessAlive({ ...known, startedAtTicks: known.startedAtTicks + 1 }),
    false,
    'the same PID with another start time is a different process',
  );
  const dead = { pid: 999_999_999, startedAtTicks: 1 };
  writeRunRecord(record, { mark, demo: dead, lab: null, relay: known });
  const found = findRun(record);
  if (found.kind !== 'left-over') throw new Error(found.kind);
  t.equal(await endRun(record, found.record), 1, 'one process had to be found by its mark');
  await Promise.all([ended(left), ended(relay)]);
  t.equal(stranger.exitCode ?? stranger.signalCode, null, 'the unrelated process is still running');
  t.equal(findRun(record).kind, 'nothing');

  const running = identifyProcess(stranger.pid);
  if (running === null) throw new Error('it must live');
  writeRunRecord(record, { mark, demo: running, lab: null, relay: null });
  t.equal(findRun(record).kind, 'busy', 'a running demo is left alone');
  stranger.kill('SIGKILL');
  await ended(stranger);
  writeFileSync(record, '{"mark":"","demo":{"pid":1,"startedAtTicks":1}}');
  t.equal(findRun(record).kind, 'nothing', 'a record without a mark is ignored');
});

void t.test('paths relative to the project are short enough for sockets', (t) => {
  const at = demoDirectoryAt(join(PROJECT_DIRECTORY, '.demo'));
  t.equal(at.path, '.demo');
  t.equal(at.root('haone'), '.demo/haone');
  t.ok(at.labControl.length < 40);
  t.end();
});

void t.test('a wait returns the value or fails with a message', async (t) => {
  let asked = 0;
  t.equal(await waitForValue('three', 5000, () => ((asked += 1) === 3 ? 'yes' : undefined)), 'yes');
  await t.rejects(
    waitForValue('never', 30, () => undefined),
    /^timed out after 0\.0 s waiting until never/,
  );
  t.equal(await staysTrue(60, () => true), true);
  t.equal(await staysTrue(5000, () => false), false);
});

void t.test('the table and the timeline are formatted correctly', (t) => {
  const table = formatPromiseTable(
    [
      {
        name: '1 one',
        promise: 'a promise that is long enough to need a second line here',
        measured: '1.00 s',
        held: true,
      },
      { name: '1 one', promise: 'another', measured: '2.00 s', held: false },
    ],
    60,
  );
  t.equal(
    table,
    [
      'step  │ promise               │ measured              │ held',
      '──────┼───────────────────────┼───────────────────────┼─────',
      '1 one │ a promise that is     │ 1.00 s                │ yes',
      '      │ long enough to need a │                       │',
      '      │ second line here      │                       │',
      '      │ another               │ 2.00 s                │ NO',
    ].join('\n'),
  );
  const lines: string[] = [];
  const plain = startTimeline();
  plain.step('1 one', 'The first step.');
  plain.subscribe((event) => lines.push(formatEvent(event)));
  plain.say('haone', 'boots');
  plain.verdict(false, 'it waits: no');
  t.match(
    lines.join(''),
    /^\n1 one: The first step\.\n +\d+\.\d\d {2}haone {5}boots\n +\d+\.\d\d {2}check {5}✘ it waits: no\n$/,
  );
  t.end();
});
