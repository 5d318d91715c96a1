import { milliseconds, nodeName } from '@holdfast/base';
import { emptyCib, encodeCibFile, withAttributes } from '@holdfast/cib';
import { Context, EventQueue, GOOD_PATH, type Wiring } from '@holdfast/world';
import t from 'tap';
import { type DeviceReply, FenceDevices } from '#src/hardware/devices.js';
import { Hardware } from '#src/hardware/hardware.js';
import { Network } from '#src/hardware/network.js';
import { Disk } from '#src/host/disk.js';

/** hatwo has two supplies and a BMC. The PDUs are reached through a switch that only the first feed supplies. */
const WIRING: Wiring = {
  elements: [
    { name: 'feed-a', kind: 'feed', poweredBy: [] },
    { name: 'feed-b', kind: 'feed', poweredBy: [] },
    { name: 'pdu-a', kind: 'pdu', poweredBy: ['feed-a'] },
    { name: 'pdu-b', kind: 'pdu', poweredBy: ['feed-b'] },
    { name: 'a/2', kind: 'outlet', poweredBy: ['pdu-a'] },
    { name: 'b/2', kind: 'outlet', poweredBy: ['pdu-b'] },
    { name: 'switch', kind: 'switch', poweredBy: ['feed-a'] },
    { name: 'hatwo', kind: 'node', poweredBy: ['a/2', 'b/2'] },
    { name: 'bmc', kind: 'bmc', poweredBy: ['a/2', 'b/2'] },
  ],
  routes: ['pdu-a', 'pdu-b'].map((to) => ({ from: 'haone', to, via: ['switch'] })),
  plugs: [
    { device: 'pdu-a', plug: '2', controller: 'pdu-a', switches: 'a/2' },
    { device: 'pdu-b', plug: '2', controller: 'pdu-b', switches: 'b/2' },
    { device: 'bmc', plug: undefined, controller: 'bmc', switches: 'hatwo' },
  ],
};

function rack() {
  const context = new Context(1);
  const hardware = new Hardware(context, WIRING);
  const network = new Network(context, hardware);
  const devices = new FenceDevices(context, hardware, network);
  const confirmed: string[] = [];
  context.on('confirmed-off', ({ node }) => confirmed.push(node));
  const exitCode = (device: string, action: string, plug = '2'): number | undefined => {
    let reply: DeviceReply | undefined;
    const run = {
      device,
      action,
      plug,
      agent: 'fence-pdu',
      target: nodeName('hatwo'),
      parameters: {},
    };
    devices.run(
      { node: 'haone', reply: (given) => (reply = given), onLost: () => undefined },
      { ...run, timeoutMs: milliseconds(20_000) },
    );
    context.run(20_000);
    return reply?.code;
  };
  return { context, hardware, network, devices, confirmed, exitCode };
}

void t.test('events run in time order, and in scheduling order for equal times', (t) => {
  const queue = new EventQueue();
  const seen: string[] = [];
  for (const [at, word] of [
    [30, 'c'],
    [10, 'a'],
    [20, 'b1'],
    [20, 'b2'],
    [40, 'd'],
  ] as const)
    queue.at(at, () => seen.push(`${word}@${queue.now()}`));
  while (queue.next(35));
  t.same(seen, ['a@10', 'b1@20', 'b2@20', 'c@30']);
  t.equal(queue.now(), 35);
  t.throws(() => {
    queue.at(34, () => undefined);
  }, /events are not scheduled in the past/);
  t.end();
});

void t.test('a cut drops everything in one direction, and a lossy path about the set rate', (t) => {
  const { context, network } = rack();
  const arrivals = (from: string, to: string, count: number): number => {
    let arrived = 0;
    for (let index = 0; index < count; index += 1) network.send(from, to, 0, () => (arrived += 1));
    context.run(200);
    return arrived;
  };
  network.cut('haone', 'hatwo', 1000);
  t.equal(arrivals('haone', 'hatwo', 10), 0);
  t.equal(arrivals('hatwo', 'haone', 10), 10, 'the other direction still works');
  context.run(1000);
  t.equal(arrivals('haone', 'hatwo', 10), 10, 'a cut expires on its own');
  network.setQuality('haone', 'hatwo', { ...GOOD_PATH, lossPerMille: 300, delayMsMax: 90 });
  const arrived = arrivals('haone', 'hatwo', 1000);
  t.ok(arrived > 630 && arrived < 770, `${arrived} of 1000 arrive`);
  network.partition([['haone'], ['hatwo']], 10_000);
  t.notOk(network.isOpen('haone', 'hatwo') || network.isOpen('hatwo', 'haone'));
  network.heal();
  t.equal(arrivals('haone', 'hatwo', 100), 100);
  network.cut('haone', 'hatwo');
  context.run(10_000);
  t.notOk(network.isOpen('haone', 'hatwo'), 'the expiry of a healed cut does not end a later one');
  t.end();
});

const fileOf = (epoch: number): string =>
  encodeCibFile({ root: withAttributes(emptyCib(), { epoch: String(epoch) }), term: 1 });
const epochOn = (disk: Disk): string | undefined => disk.read().root.attributes['epoch'];

void t.test(
  'an acknowledged write survives a crash, and an unacknowledged one may be lost',
  (t) => {
    const epochs = new Set<string | undefined>();
    for (let seed = 1; seed <= 20; seed += 1) {
      const context = new Context(seed);
      const disk = new Disk(context, 'haone', fileOf(1));
      const replies: (string | undefined)[] = [];
      disk.submit({ kind: 'disk-store', token: 1, text: fileOf(2) }, (failure) =>
        replies.push(failure),
      );
      context.run(100);
      disk.submit({ kind: 'disk-store', token: 2, text: fileOf(3) }, (failure) =>
        replies.push(failure),
      );
      disk.crash(true);
      context.run(100);
      t.same(replies, [undefined], 'a dead process gets no response');
      epochs.add(epochOn(disk));
    }
    t.same([...epochs].sort(), ['2', '3']);
    t.end();
  },
);

void t.test(
  'a prepared CIB is used at startup unless discarded, and a full disk rejects it',
  (t) => {
    const context = new Context(1);
    const disk = new Disk(context, 'haone', fileOf(1));
    const failures: (string | undefined)[] = [];
    const submit = (kind: 'disk-prepare' | 'disk-commit' | 'disk-discard'): void => {
      const work =
        kind === 'disk-prepare'
          ? { kind, token: 1, text: fileOf(2), isKept: true }
          : { kind, token: 1 };
      disk.submit(work, (failure) => failures.push(failure));
      context.run(100);
    };
    disk.isFull = true;
    submit('disk-prepare');
    t.match(failures, [/ENOSPC/]);
    disk.heal();
    submit('disk-prepare');
    t.equal(epochOn(disk), '2');
    submit('disk-discard');
    t.equal(epochOn(disk), '1');
    submit('disk-prepare');
    submit('disk-commit');
    disk.crash(true);
    t.equal(epochOn(disk), '2', 'the committed CIB survives under either file name');
    t.same(failures.slice(1), [undefined, undefined, undefined, undefined]);
    t.end();
  },
);

void t.test('a node with two supplies is confirmed off only when both outlets are off', (t) => {
  const { hardware, confirmed, exitCode } = rack();
  t.same(
    [exitCode('pdu-a', 'status'), exitCode('pdu-a', 'off'), exitCode('pdu-a', 'status')],
    [0, 0, 2],
  );
  t.ok(hardware.isWorking('hatwo'));
  t.same(confirmed, []);
  t.same([exitCode('pdu-b', 'off'), exitCode('pdu-b', 'status')], [0, 2]);
  t.same(confirmed, ['hatwo']);
  t.equal(exitCode('bmc', 'status'), undefined, 'the BMC has lost its power with the node');
  t.equal(exitCode('pdu-a', 'on'), 0);
  t.ok(hardware.isWorking('hatwo'));
  t.equal(exitCode('pdu-a', 'off', '7'), 1, 'a plug that does not exist is an error');
  t.end();
});

void t.test('each device can lie, fail or stay silent on its own', (t) => {
  const { hardware, devices, exitCode } = rack();
  devices.setBehavior('bmc', 'lying');
  t.same(
    [exitCode('bmc', 'off'), exitCode('bmc', 'status')],
    [0, 0],
    'the status is still correct',
  );
  t.ok(hardware.isWorking('hatwo'));
  devices.setBehavior('bmc', 'failing');
  t.equal(exitCode('bmc', 'off'), 1);
  devices.setBehavior('bmc', 'silent');
  t.equal(exitCode('bmc', 'off'), undefined);
  t.equal(exitCode('pdu-a', 'status'), 0);
  devices.heal();
  t.same([exitCode('bmc', 'off', 'ignored'), exitCode('bmc', 'status')], [0, 2]);
  t.end();
});

void t.test('a failed feed takes down what only it supplies, and the paths through that', (t) => {
  const { hardware, exitCode } = rack();
  hardware.fail('feed-a');
  t.same(
    ['pdu-a', 'switch', 'pdu-b', 'hatwo'].map((name) => hardware.isWorking(name)),
    [false, false, true, true],
  );
  t.equal(exitCode('pdu-b', 'status'), undefined);
  hardware.repair('feed-a');
  hardware.fail('hatwo');
  t.equal(exitCode('pdu-b', 'status'), 0, 'the outlet of an unplugged node still reports on');
  t.end();
});
