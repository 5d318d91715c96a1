import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import t from 'tap';
import {
  askLabControl,
  type LabStatus,
  findLabProcesses,
  type PduEvent,
  pduPowerCutOrders,
} from '@holdfast/lab';
import { bench, drawAddress } from './bench.ts';
import { COMPUTER, NODE } from './lab.ts';
import { manager, snmp } from './snmp-manager.ts';

const RPDU = '1.3.6.1.4.1.318.1.1.12';
const STATE = `${RPDU}.3.5.1.1.4`;
const COMMAND = `${RPDU}.3.3.1.1.4`;

const TWO = [
  { name: 'haone', command: COMPUTER },
  { name: 'hatwo', command: COMPUTER },
];
const PDU = { name: 'pdu', kind: 'snmp', port: 1161, feeds: ['haone', 'hatwo'], on: false };

void t.test('an outlet switches a whole computer on and off', async (t) => {
  const made = await bench(TWO, [PDU]);
  const pdu = made.lab.bank('pdu');
  const rw = manager(made, 'private', snmp.Version2c);
  t.teardown(async () => {
    rw.close();
    await made.close();
  });
  const alive = (): number => findLabProcesses(made.lab.machine('haone').mark).length;

  t.equal(await rw.get(`${STATE}.1`), '2', 'off at first');
  t.equal(await rw.set(`${COMMAND}.1`, 1), 'ok');
  await eventuallyValue(
    'the computer and the child that left its group run',
    () => alive(),
    (seen) => seen === 2,
  );
  t.equal(await rw.get(`${STATE}.1`), '1');
  t.equal(await rw.get(`${STATE}.2`), '2', 'the other outlet is unchanged');
  const before = pdu.views()[0];
  t.ok(
    before?.processes.some((each) => each.pid === before.pid && each.group === before.pid),
    'the computer is a process group leader',
  );

  t.equal(await rw.set(`${COMMAND}.1`, 2), 'ok');
  await eventually('the status says off', async () => {
    const state = await rw.get(`${STATE}.1`);
    if (state === '2') t.equal(alive(), 0, 'off is reported only when no process is left');
    return state === '2';
  });
  t.equal(await rw.set(`${COMMAND}.1`, 3), 'ok', 'rebooting an outlet that is off turns it on');
  await eventuallyValue(
    'it runs again',
    () => alive(),
    (seen) => seen === 2,
  );
  const first = pdu.views()[0]?.pid;
  t.equal(await rw.set(`${COMMAND}.1`, 3), 'ok');
  await eventually('another computer runs', () => alive() === 2 && pdu.views()[0]?.pid !== first);
});

void t.test('invalid requests are refused and switch nothing', async (t) => {
  const made = await bench(TWO, [PDU]);
  const pdu = made.lab.bank('pdu');
  const managers = {
    rw: manager(made, 'private', snmp.Version2c),
    rw1: manager(made, 'private', snmp.Version1),
    ro: manager(made, 'public', snmp.Version2c),
    stranger: manager(made, 'guess', snmp.Version2c),
  };
  t.teardown(async () => {
    for (const each of Object.values(managers)) each.close();
    await made.close();
  });
  const { rw, rw1, ro, stranger } = managers;
  t.equal(
    await rw.set(`${COMMAND}.9`, 2),
    'error: NoCreation',
    'an outlet that does not exist (v2c)',
  );
  t.equal(
    await rw1.set(`${COMMAND}.9`, 2),
    'error: NoSuchName',
    'an outlet that does not exist (v1)',
  );
  t.equal(await rw.get(`${STATE}.9`), 'null', 'noSuchInstance');
  t.equal(await rw1.get(`${STATE}.9`), 'error: NoSuchName');
  t.equal(await rw.set(`${COMMAND}.1`, 8), 'error: WrongValue');
  t.equal(await rw1.set(`${COMMAND}.1`, 8), 'error: BadValue');
  t.equal(await rw.set(`${RPDU}.3.3.1.1.1.1`, 2), 'error: NotWritable');
  t.equal(await ro.get(`${STATE}.1`), '2', 'the read community can read');
  t.equal(await ro.set(`${COMMAND}.1`, 1), 'error: NoAccess', 'the read community cannot write');
  t.match(await stranger.get(`${STATE}.1`), /timed out/i, 'an unknown community gets no response');
  t.strictSame(
    pdu.views().map((each) => each.power),
    ['off', 'off'],
  );
});

void t.test('injected faults take effect, and every power-off command is recorded', async (t) => {
  const made = await bench(TWO, [PDU]);
  const pdu = made.lab.bank('pdu');
  const rw = manager(made, 'private', snmp.Version2c);
  t.teardown(async () => {
    rw.close();
    await made.close();
  });
  const control = made.lab.controlPath;
  await askLabControl(control, { do: 'switch', device: 'pdu', outlet: 1, command: 'on' });
  await askLabControl(control, { do: 'fault', device: 'pdu', lie: true });
  t.equal(await rw.set(`${COMMAND}.1`, 2), 'ok', 'acknowledged');
  t.equal(await rw.get(`${STATE}.1`), '1', 'the command was not executed');
  await askLabControl(control, { do: 'fault', device: 'pdu', lie: false, silent: true });
  t.match(await rw.set(`${COMMAND}.1`, 2), /timed out/i);
  await askLabControl(control, { do: 'fault', device: 'pdu', silent: false, slowMs: 150 });
  const begun = performance.now();
  t.equal(await rw.get(`${STATE}.1`), '1', 'the ignored command had no effect');
  t.ok(performance.now() - begun >= 145, 'slow');
  await askLabControl(control, { do: 'fault', device: 'pdu', slowMs: 0 });
  t.equal(await rw.set(`${COMMAND}.1`, 2), 'ok');
  await eventuallyValue(
    'off',
    () => pdu.views()[0]?.power,
    (seen) => seen === 'off',
  );
  await askLabControl(control, { do: 'switch', device: 'pdu', outlet: 2, command: 'on' });
  await askLabControl(control, { do: 'switch', device: 'pdu', outlet: 2, command: 'off' });
  const { events } = (await askLabControl(control, { do: 'events', after: 0 })) as {
    events: PduEvent[];
  };
  t.strictSame(
    pduPowerCutOrders(events).map((each) =>
      each.kind === 'set' ? `${each.outlet} ${each.command} ${each.outcome}` : '',
    ),
    ['1 off lied', '1 off taken'],
    'manual switching and ignored requests do not count as power-off commands',
  );
  t.ok(
    events.every((each, at) => at === 0 || (events[at - 1]?.at ?? Infinity) <= each.at),
    'event timestamps never decrease',
  );
  await t.rejects(
    askLabControl(control, { do: 'switch', device: 'pdu', outlet: 7, command: 'on' }),
    /no outlet 7/,
  );
  await t.rejects(askLabControl(control, { do: 'fault', device: 'pdu', slowMs: -1 }), /slowMs/);
  await t.rejects(askLabControl(control, { do: 'dance' }), /field "do" must be/);
  await t.rejects(askLabControl(`${control}-no`, { do: 'status' }), /could not connect to/);
});

void t.test('a retransmitted command counts once, and a new one counts separately', (t) => {
  const shot = (seq: number, port: number, request: number): PduEvent => ({
    kind: 'set',
    outlet: 1,
    command: 'off',
    outcome: 'taken',
    seq,
    at: seq,
    by: { kind: 'snmp', address: '127.0.0.1', port, community: 'private', request },
  });
  t.equal(pduPowerCutOrders([shot(1, 5000, 7), shot(2, 5000, 7), shot(3, 5000, 8)]).length, 2);
  t.equal(pduPowerCutOrders([shot(1, 5000, 7), shot(2, 5001, 7)], 1).length, 2);
  t.equal(pduPowerCutOrders([shot(1, 5000, 7)], 2).length, 0);
  t.end();
});

void t.test('the lab exits with its parent or on SIGTERM, and leaves no processes', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-lab-'));
  t.teardown(() => {
    rmSync(directory, { recursive: true, force: true });
  });
  const main = fileURLToPath(new URL('../dist/lab-main.js', import.meta.url));
  for (const how of ['stdin ends', 'SIGTERM'] as const) {
    const mark = randomBytes(8).toString('hex');
    const file = join(directory, 'lab.json');
    const devices = [{ ...PDU, address: drawAddress(), on: true }];
    writeFileSync(file, JSON.stringify({ name: 'one', mark, machines: TWO, devices }));
    const args = [main, file, '--ends-with-parent'];
    const child = spawn(NODE, args, { stdio: ['pipe', 'pipe', 'inherit'] });
    await once(child.stdout, 'data');
    await eventuallyValue(
      'all run',
      () => findLabProcesses(mark),
      (seen) => seen.length === 4,
    );
    const status = await askLabControl(join(directory, 'one.lab/control.sock'), { do: 'status' });
    t.equal((status as LabStatus).machines.length, 2);
    if (how === 'SIGTERM') child.kill('SIGTERM');
    else child.stdin.end();
    const [code] = (await once(child, 'exit')) as [number | null];
    t.equal(code, 0, how);
    t.strictSame(findLabProcesses(mark), [], `${how}: no process is left`);
  }
});
