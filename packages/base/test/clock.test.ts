import { uptime } from 'node:os';
import { type ClockSources, monotonicClock, monotonicNow } from '@holdfast/base';
import t from 'tap';

/** A machine whose clocks can be set and which can be suspended. */
function machine(): ClockSources & {
  pass: (ms: number) => void;
  suspend: (ms: number) => void;
  set: (ms: number) => void;
  readings: () => number;
} {
  let [monotonic, wall, booted, readings] = [1000, 1_700_000_000_000, 1000, 0];
  const pass = (ms: number): void => {
    monotonic += ms;
    wall += ms;
    booted += ms;
  };
  return {
    monotonic: () => monotonic,
    wall: () => wall,
    uptime: () => {
      readings += 1;
      return Math.floor(booted / 10) * 10;
    },
    pass,
    suspend: (ms) => {
      wall += ms;
      booted += ms;
    },
    set: (ms) => {
      wall += ms;
    },
    readings: () => readings,
  };
}

void t.test('time that a machine was suspended has passed', (t) => {
  const host = machine();
  const now = monotonicClock(host);
  const from = now();
  host.pass(100);
  t.equal(now() - from, 100);
  host.suspend(60_000);
  t.equal(now() - from, 60_100, 'the first look after it counts it');
  host.pass(5);
  host.suspend(2000);
  const passed = now() - from;
  t.ok(Math.abs(passed - 62_105) <= 10, `${passed} ms: the uptime is told to 10 ms`);
  t.end();
});

void t.test('a wall clock that is set moves nothing', (t) => {
  const host = machine();
  const now = monotonicClock(host);
  const from = now();
  for (const step of [3_600_000, -7_200_000, 400]) {
    host.set(step);
    host.pass(10);
    now();
  }
  t.equal(now() - from, 30);
  const { readings } = host;
  const before = readings();
  for (let look = 0; look < 1000; look += 1) {
    host.pass(1);
    now();
  }
  t.equal(readings(), before, 'and the uptime, which is dear, is read only when something moved');
  t.end();
});

void t.test("this machine's clock counts from its start, for every process alike", (t) => {
  const [beforeMs, nowMs, afterMs] = [uptime() * 1000, monotonicNow(), uptime() * 1000];
  t.ok(nowMs > beforeMs - 1000 && nowMs < afterMs + 1000, `${beforeMs}, ${nowMs}, ${afterMs} ms`);
  t.end();
});
