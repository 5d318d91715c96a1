import { milliseconds, nodeId, nodeName, prng } from '@holdfast/base';
import { decodeCibFile, emptyCib, encodeCibFile, withAttributes } from '@holdfast/cib';
import t from 'tap';
import { SimulationEventQueue } from '#src/event-queue.js';
import { SimulatedDisk, type SimulatedDiskAnswer } from '#src/disk.js';
import { SimulationHistory } from '#src/history.js';
import { SimulatedNetwork } from '#src/network.js';
import { type SimulatedDeviceAnswer, SimulatedPower } from '#src/power.js';
import type { SimulationContext } from '#src/simulation-context.js';

function stageOf(seed = 1): SimulationContext {
  return {
    agenda: new SimulationEventQueue(),
    history: new SimulationHistory(),
    dice: prng(seed),
    violation: undefined,
  };
}

function pass(stage: SimulationContext, ms: number): void {
  const until = stage.agenda.now() + ms;
  while (stage.agenda.next(until));
}

const one = nodeId(1);
const two = nodeId(2);
const haone = nodeName('haone');
const hatwo = nodeName('hatwo');

void t.test('events run in time order, and in scheduling order for equal times', (t) => {
  const agenda = new SimulationEventQueue();
  const seen: string[] = [];
  for (const [at, word] of [
    [30, 'c'],
    [10, 'a'],
    [20, 'b1'],
    [20, 'b2'],
    [40, 'd'],
  ] as const) {
    agenda.at(at, () => seen.push(`${word}@${agenda.now()}`));
  }
  while (agenda.next(35));
  t.same(seen, ['a@10', 'b1@20', 'b2@20', 'c@30']);
  t.equal(agenda.now(), 35);
  t.throws(() => {
    agenda.at(34, () => undefined);
  }, /events are not scheduled in the past/);
  t.end();
});

void t.test(
  'a cut link drops everything in one direction, and a lossy one about the set rate',
  (t) => {
    const stage = stageOf();
    const got = new Map<number, number>();
    const network = new SimulatedNetwork(stage, [one, two], (to) =>
      got.set(to, (got.get(to) ?? 0) + 1),
    );
    const send = (from: typeof one, to: typeof one | 'all', count: number): void => {
      got.clear();
      for (let index = 0; index < count; index += 1)
        network.send(from, to, new Uint8Array([index]));
      pass(stage, 200);
    };
    network.cut(one, two, 1000);
    send(one, two, 10);
    t.equal(got.get(two), undefined);
    send(two, 'all', 10);
    t.equal(got.get(one), 10, 'the other direction still works');
    pass(stage, 1000);
    send(one, two, 10);
    t.equal(got.get(two), 10, 'a cut expires on its own');
    network.degrade(one, two, {
      lossPerMille: 300,
      duplicatePerMille: 0,
      delayMsMin: 1,
      delayMsMax: 90,
    });
    send(one, two, 1000);
    const arrived = got.get(two) ?? 0;
    t.ok(arrived > 630 && arrived < 770, `${arrived} of 1000 arrive`);
    network.partition([[one], [two]], 10_000);
    t.ok(network.isCut(one, two) && network.isCut(two, one));
    network.heal();
    send(one, two, 100);
    t.equal(got.get(two), 100);
    pass(stage, 10_000);
    t.notOk(network.isCut(one, two), 'the expiry of an already healed cut has no effect');
    send(one, two, 10);
    t.equal(got.get(two), 10);
    t.end();
  },
);

function versionOf(epoch: number): string {
  return encodeCibFile({ root: withAttributes(emptyCib(), { epoch: String(epoch) }), term: 1 });
}

function textOf(term: number): string {
  return encodeCibFile({ root: emptyCib(), term });
}

void t.test(
  'an acknowledged write survives a crash, and an unacknowledged one may be lost',
  (t) => {
    let kept = 0;
    for (let seed = 1; seed <= 40; seed += 1) {
      const stage = stageOf(seed);
      const disk = new SimulatedDisk(stage, {
        firstCib: textOf(1),
        diskLagMs: undefined,
        attributeNeglect: undefined,
      });
      const answers: SimulatedDiskAnswer[] = [];
      disk.ask({ kind: 'disk-store', token: 1, text: textOf(2) }, (answer) => answers.push(answer));
      pass(stage, 100);
      t.same(answers, [{ token: 1, failure: undefined }]);
      disk.ask({ kind: 'disk-store', token: 2, text: textOf(3) }, (answer) => answers.push(answer));
      disk.crash(true);
      pass(stage, 100);
      t.equal(answers.length, 1, 'a dead process gets no response');
      const { term } = disk.read();
      t.ok(term === 2 || term === 3, `term ${term}`);
      if (term === 3) kept += 1;
    }
    t.ok(kept > 5 && kept < 35, 'both outcomes occur');
    t.end();
  },
);

void t.test(
  'a prepared CIB is used at startup unless discarded, and a full disk rejects it',
  (t) => {
    const stage = stageOf();
    const disk = new SimulatedDisk(stage, {
      firstCib: textOf(1),
      diskLagMs: undefined,
      attributeNeglect: undefined,
    });
    const answers: (string | undefined)[] = [];
    const ask = (kind: 'disk-prepare' | 'disk-commit' | 'disk-discard'): void => {
      const work =
        kind === 'disk-prepare'
          ? { kind, token: 1, text: versionOf(2), isKept: true }
          : { kind, token: 1 };
      disk.ask(work, ({ failure }) => answers.push(failure));
      pass(stage, 100);
    };
    disk.isFull = true;
    ask('disk-prepare');
    t.match(answers, [/ENOSPC/]);
    disk.isFull = false;
    ask('disk-prepare');
    const epoch = (): string | undefined => disk.read().root.attributes['epoch'];
    t.equal(epoch(), '2');
    ask('disk-discard');
    t.equal(epoch(), '0');
    ask('disk-prepare');
    ask('disk-commit');
    disk.crash(true);
    t.equal(epoch(), '2', 'the committed CIB survives under either file name');
    t.same(answers.slice(1), [undefined, undefined, undefined, undefined]);
    t.end();
  },
);

void t.test('a disk with injected lag acknowledges immediately and loses unwritten data', (t) => {
  const stage = stageOf();
  const disk = new SimulatedDisk(stage, {
    firstCib: textOf(1),
    diskLagMs: 5000,
    attributeNeglect: undefined,
  });
  const answers: number[] = [];
  disk.ask({ kind: 'disk-store', token: 7, text: textOf(2) }, ({ token }) => answers.push(token));
  pass(stage, 100);
  t.same(answers, [7]);
  disk.crash(true);
  t.equal(disk.read().term, 1);
  t.ok(decodeCibFile(textOf(2)).ok);
  t.end();
});

type Asked = { readonly action: string; readonly answer: SimulatedDeviceAnswer | undefined };

function powerOf(stage: SimulationContext, events: string[]): SimulatedPower {
  const note =
    (word: string) =>
    (node: string): void => {
      events.push(`${word} ${node}`);
    };
  const watch = {
    onShot: note('shot'),
    onDown: note('down'),
    onPower: note('power'),
    onProof: note('proof'),
  };
  return new SimulatedPower(stage, [haone, hatwo], watch, false);
}

function ask(stage: SimulationContext, power: SimulatedPower, action: string): Asked {
  let answer: SimulatedDeviceAnswer | undefined;
  const run = {
    device: 'fence',
    agent: 'fence-pdu',
    action,
    target: hatwo,
    plug: hatwo,
    parameters: {},
    timeoutMs: milliseconds(20_000),
  };
  power.run(haone, run, (given) => {
    answer = given;
  });
  pass(stage, 20_000);
  return { action, answer };
}

void t.test('a simulated device switches, and can be set to lie, fail or not respond', (t) => {
  const stage = stageOf();
  const events: string[] = [];
  const power = powerOf(stage, events);
  t.equal(ask(stage, power, 'status').answer?.code, 0);
  t.equal(ask(stage, power, 'off').answer?.code, 0);
  t.equal(ask(stage, power, 'status').answer?.code, 2);
  t.same(events, ['shot hatwo', 'down hatwo', 'proof hatwo']);
  t.equal(ask(stage, power, 'on').answer?.code, 0);
  t.ok(power.isUp(hatwo));
  power.mood = 'lying';
  t.equal(ask(stage, power, 'off').answer?.code, 0);
  t.ok(power.isUp(hatwo), 'the device reported success but did nothing');
  t.equal(ask(stage, power, 'status').answer?.code, 0, 'the status is still correct');
  power.mood = 'failing';
  t.equal(ask(stage, power, 'off').answer?.code, 1);
  power.mood = 'silent';
  t.equal(ask(stage, power, 'off').answer, undefined);
  power.mood = 'good';
  power.cutOff.add(haone);
  t.equal(ask(stage, power, 'off').answer, undefined, 'the device is unreachable without a link');
  t.end();
});

void t.test('a pulled plug does not count as fencing, and its outlet still reports on', (t) => {
  const stage = stageOf();
  const events: string[] = [];
  const power = powerOf(stage, events);
  power.plug(hatwo, false);
  t.notOk(power.isUp(hatwo));
  t.equal(ask(stage, power, 'status').answer?.code, 0);
  t.equal(ask(stage, power, 'off').answer?.code, 0);
  t.same(events, ['down hatwo'], 'the node does not go down twice');
  t.end();
});
