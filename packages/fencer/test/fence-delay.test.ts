/** A fencing delay runs only while the devices respond. */
import { instant, milliseconds } from '@holdfast/base';
import { stepFencer } from '@holdfast/fencer';
import t from 'tap';
import { type Bench, bench, config, device, FAILED, level, ON } from './support/bench.ts';

const DELAYED = { pcmk_host_list: 'n1', pcmk_delay_base: '10s' };

function delaying(...setup: Parameters<typeof config>): Bench {
  const fencer = bench(config(...setup));
  fencer.ask('f', 'n1', 'reboot', 0);
  return fencer;
}

/** Returns the time of the "off" if every device responds from `fromMs` on. */
function offTime({ state, respond }: Bench, fromMs: number): number | undefined {
  respond(fromMs, fromMs + 30_000);
  return [...state.jobs.values()][0]?.offAt;
}

void t.test('the delay starts with the response of the last device of the level', (t) => {
  const fencer = delaying(
    [device('left', DELAYED), device('right')],
    [level('n1', 1, 'left', 'right')],
  );
  t.same(fencer.tick(0), ['run left status n1 #1', 'run right status n1 #2']);
  fencer.answer(1, ON, 10);
  t.same(fencer.view(), ['n1: waiting for right to respond']);
  t.equal(offTime(fencer, 20_000), 30_000);
  t.end();
});

void t.test('a failed or late probe restarts the delay, but only four times', (t) => {
  const fencer = delaying([device('pdu', DELAYED)]);
  fencer.respond(0, 8000);
  fencer.tick(9000);
  t.same(fencer.tick(10_000), [], 'the delay does not end while a probe is unanswered');
  t.match(fencer.answer(fencer.state.lastCall, ON, 12_000), [/starts again/]);
  fencer.tick(13_000);
  t.match(fencer.answer(fencer.state.lastCall, FAILED, 13_000), [/starts again/]);
  fencer.respond(13_000, 14_000);
  for (const ms of [19_000, 25_000]) {
    fencer.tick(ms);
    t.match(fencer.answer(fencer.state.lastCall, FAILED, ms), [/starts again/]);
    fencer.respond(ms, ms + 1000);
  }
  t.equal(fencer.due(), 36_000);
  t.end();
});

void t.test('the delay of an unreachable level applies to the next one', (t) => {
  const fencer = delaying(
    [device('bmc', DELAYED), device('pdu')],
    [level('n1', 1, 'bmc'), level('n1', 2, 'pdu')],
  );
  fencer.tick(0);
  t.equal(offTime(fencer, 60_000), 70_000);
  t.end();
});

void t.test("the fencer waits for the agent's delay parameter and does not pass it on", (t) => {
  const fencer = delaying([device('pdu', { pcmk_host_list: 'n1', delay: '7' })]);
  const runs = stepFencer(fencer.state, { kind: 'tick' }, instant(0)).filter(
    (effect) => effect.kind === 'run-device',
  );
  t.same(
    runs.map(({ run }) => run.parameters),
    [{ ip: '10.0.0.9', discharge_time: '0', plug: 'n1' }],
  );
  fencer.answer(1, ON, 500);
  t.equal(offTime(fencer, 500), 7500);
  t.end();
});

void t.test('without a delay, a device that was unreachable gives the ring time to form', (t) => {
  const fencer = bench(config([device('pdu', { pcmk_host_list: 'n2' })]));
  fencer.ask('f', 'n2', { action: 'reboot', unreachableDevices: ['pdu'] }, 0);
  t.equal(offTime(fencer, 4000), 7000);
  t.end();
});

void t.test('a level that returns ends the wait for one that is still unreachable', (t) => {
  const fencer = bench(
    config([device('bmc'), device('pdu')], [level('n2', 1, 'bmc'), level('n2', 2, 'pdu')]),
  );
  fencer.ask('f', 'n2', { action: 'reboot', unreachableDevices: ['bmc', 'pdu'] }, 0);
  t.same(fencer.tick(0), ['run bmc status n2 #1', 'run pdu status n2 #2']);
  t.match(fencer.answer(2, ON, 9000), ['pdu responds', /trying pdu next/]);
  t.equal(offTime(fencer, 9000), 12_000);
  t.end();
});

void t.test('a retry waits for its slot, which the peer never uses', (t) => {
  const offTimes = (delayMs: number, offsetMs?: number): readonly number[] => {
    const fencer = bench(config([device('pdu', { pcmk_host_list: 'n1', pcmk_off_retries: '3' })]));
    const retrySlots = offsetMs === undefined ? undefined : { cycleMs: 20_000, offsetMs };
    fencer.ask('f', 'n1', { action: 'off', delayMs: milliseconds(delayMs), retrySlots }, 0);
    const times: number[] = [];
    for (let ms = 0; times.length < 3; ms += 1000)
      for (const line of fencer.respond(ms, ms).filter((each) => each.startsWith('run pdu off'))) {
        times.push(ms / 1000);
        fencer.answer(Number(line.split('#')[1]), FAILED, ms + 300);
      }
    return times;
  };
  // With a priority delay of 10 s, the first node sees a tie, and its peer does or does not.
  t.same(
    [offTimes(20_000), offTimes(10_000)],
    [
      [20, 41, 62],
      [10, 21, 32],
    ],
    'without slots',
  );
  t.same(offTimes(20_000, 0), [20, 60, 100]);
  t.same(offTimes(10_000, 10_000), [10, 30, 50]);
  t.same(offTimes(30_000, 10_000), [30, 70, 110]);
  t.end();
});
