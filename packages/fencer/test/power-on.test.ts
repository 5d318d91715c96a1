/** When the pending "on" of a reboot is stored, sent and dropped. */
import { nodeName } from '@holdfast/base';
import type { FencerCluster } from '@holdfast/fencer';
import type { FenceDevice } from '@holdfast/fencing';
import t from 'tap';
import { UNKNOWN_CLUSTER } from '#src/cluster.js';
import { powerOnWarnings } from '#src/view.js';
import { type Bench, bench, config, device, DONE, FAILED, OFF, ON } from './support/bench.ts';

const pdu = device('pdu', { pcmk_host_list: 'n2' });
const [n1, n2, n3] = [nodeName('n1'), nodeName('n2'), nodeName('n3')];

function cluster(fencer: Bench, given: Partial<FencerCluster>, ms: number): string[] {
  return fencer.send(
    { kind: 'cluster', cluster: { ...UNKNOWN_CLUSTER, members: [n1], nodeCount: 2, ...given } },
    ms,
  );
}

/** Returns the fencer of a daemon whose predecessor died as it sent "off". */
function restarted(): Bench {
  const first = bench(config([pdu]));
  first.ask('f', 'n2', 'reboot', 0);
  return bench(config([pdu]), 1, first.disk.text);
}

function confirmedOff(used: FenceDevice, action: 'off' | 'reboot' = 'reboot') {
  const fencer = bench(config([used]));
  fencer.ask('f', 'n2', action, 0);
  fencer.answer(1, DONE, 10);
  return { ...fencer, next: fencer.answer(2, OFF, 20).slice(1) };
}

void t.test('the "off" waits for the disk, but for at most a second', (t) => {
  const { ask, tick, disk } = bench(config([pdu]));
  disk.isStalled = true;
  t.same([ask('f', 'n2', 'reboot', 0), tick(999), tick(1000)], [[], [], ['run pdu off n2 #1']]);
  t.end();
});

void t.test('a restarted daemon restores power without quorum, also after a late relay', (t) => {
  const fencer = restarted();
  cluster(fencer, {}, 0);
  t.same(fencer.tick(2000), ['run pdu on n2 #1']);
  fencer.answer(1, DONE, 2000);
  fencer.answer(2, ON, 2000);
  fencer.tick(7000);
  t.match(fencer.answer(3, OFF, 7000), [/reports that the power is off/]);
  t.same(fencer.tick(12_000), ['run pdu on n2 #4']);
  fencer.answer(4, DONE, 12_000);
  t.same(fencer.respond(12_000, 90_000), ['info: pdu has powered n2 back on']);
  t.equal(fencer.disk.text, '{"version":1,"pending":[]}\n');
  t.end();
});

void t.test('in a larger cluster, it first learns what administrators have done', (t) => {
  for (const manualOffs of [[], [{ id: 'm', target: n2, isInEffect: false }]]) {
    const fencer = restarted();
    cluster(fencer, { nodeCount: 3 }, 0);
    t.same(fencer.respond(0, 60_000), []);
    t.match(powerOnWarnings(fencer.state), [/may have switched off n2 from a node that is absent/]);
    t.same(cluster(fencer, { nodeCount: 3, members: [n1, n3] }, 60_000), []);
    cluster(fencer, { nodeCount: 3, members: [n1, n3], manualOffs }, 60_100);
    t.same(fencer.tick(62_000), manualOffs.length === 0 ? ['run pdu on n2 #1'] : []);
  }
  t.end();
});

void t.test(
  'power is not restored to a node that has left cleanly since, until it rejoins',
  (t) => {
    const fencer = restarted();
    cluster(fencer, { members: [n1, n2] }, 0);
    cluster(fencer, { departed: [n2] }, 100);
    t.same(fencer.tick(10_000), []);
    cluster(fencer, { members: [n1, n2] }, 20_000);
    t.same(fencer.tick(22_000), ['run pdu on n2 #1']);
    const later = restarted();
    cluster(later, { departed: [n2] }, 0);
    t.same(later.tick(2000), ['run pdu on n2 #1'], 'the node had left before it was fenced');
    t.end();
  },
);

void t.test('power is not restored while another member fences the node', (t) => {
  const fencer = confirmedOff(pdu);
  t.same(cluster(fencer, { fencedByOthers: [n2] }, 30), ['kill #3']);
  t.same(cluster(fencer, {}, 900), ['run pdu on n2 #4']);
  t.end();
});

void t.test('a device is switched on only once it is known to switch power', (t) => {
  t.same(confirmedOff({ ...pdu, cuts: 'access' }).next, []);
  for (const [known, expected] of [
    [pdu, 'run pdu on n2 #3'],
    [
      { ...pdu, cuts: 'access' },
      'notice: pdu will not power n2 back on, because the device does not restore power',
    ],
  ] as const) {
    const { next, send } = confirmedOff({ ...pdu, cuts: 'unknown' });
    t.same([next, send({ kind: 'configure', config: config([known]) }, 9000)], [[], [expected]]);
  }
  t.end();
});

void t.test('a dead device is forgotten once its node is running', (t) => {
  const fencer = confirmedOff(pdu);
  cluster(fencer, { members: [n1, n2] }, 30);
  fencer.answer(3, FAILED, 40);
  t.same(fencer.tick(130_000), ['run pdu on n2 #4']);
  fencer.answer(4, FAILED, 130_010);
  t.equal(fencer.due(), undefined);
  t.end();
});

void t.test('pcmk_off_action=reboot makes a request for "off" a confirmed reboot', (t) => {
  const cycling = device('pdu', { pcmk_host_list: 'n2', pcmk_off_action: 'reboot' });
  t.same(confirmedOff(cycling, 'off').next, ['run pdu on n2 #3']);
  t.end();
});

void t.test('a custom "off" that is never confirmed is not repeated indefinitely', (t) => {
  const fencer = bench(
    config([
      device('pdu', {
        pcmk_host_list: 'n2',
        pcmk_off_action: 'blip',
        pcmk_off_retries: '1',
        pcmk_reboot_action: 'off',
      }),
    ]),
  );
  let sent = 0;
  for (let hour = 0; hour < 200; hour += 1) {
    const ms = hour * 3_600_000;
    if (fencer.ask(`f${hour}`, 'n2', 'reboot', ms)[0]?.startsWith('run pdu blip') !== true)
      continue;
    sent += 1;
    fencer.answer(fencer.state.lastCall, DONE, ms);
    fencer.respond(ms, ms + 5000);
  }
  t.equal(sent, 14);
  fencer.send({ kind: 'fence-cleanup' }, 1e9);
  t.match(fencer.ask('again', 'n2', 'reboot', 1e9), [/^run pdu blip/], 'until a cleanup');
  t.end();
});

void t.test('a damaged file switches nothing on', (t) => {
  for (const text of ['', 'null', '{"pending":[null,{"target":"n2"}]}', '{"pending":3}'])
    t.same(bench(config([pdu]), 1, text).state.powerOns, [], text);
  t.end();
});

void t.test('a manual "on" also reaches the devices of later levels', (t) => {
  const { ask, answer } = bench(config([device('bmc', { pcmk_host_list: 'n2' }), pdu]));
  ask('f', 'n2', { action: 'on', isManual: true }, 0);
  t.same(answer(1, DONE, 10), ['fenced n2 (on) by bmc after 10 for f', 'run pdu on n2 #2']);
  t.end();
});

void t.test('an outlet is no longer watched once it is on and its node has rejoined', (t) => {
  const fencer = bench(config([pdu]));
  fencer.ask('f', 'n2', 'reboot', 0);
  for (const call of [1, 2]) fencer.answer(call, FAILED, 0);
  t.same(fencer.tick(30_000), ['run pdu on n2 #3']);
  fencer.answer(3, DONE, 30_000);
  t.same(fencer.respond(30_000, 36_000), []);
  cluster(fencer, { members: [n1, n2] }, 36_000);
  t.same(fencer.respond(36_000, 36_000), ['info: pdu has powered n2 back on']);
  t.end();
});

void t.test('a device with several outlets for a node is not a single supply', (t) => {
  const rows = [
    [{ pcmk_host_map: 'n2:1' }, true],
    [{ pcmk_host_map: 'n2:1,2' }, false],
    [{ pcmk_host_map: 'n2:1+2', plug_separator: '+' }, false],
    [{ pcmk_host_map: 'n2:rack,left', plug_separator: '+' }, true],
  ] as const;
  for (const [parameters, isOnlySupply] of rows) {
    const { disk } = confirmedOff(device('pdu', parameters));
    t.match(disk.text, new RegExp(`"isOnlySupply": ?${isOnlySupply}`), parameters.pcmk_host_map);
  }
  t.end();
});
