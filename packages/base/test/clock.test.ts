import { uptime } from 'node:os';
import { type ClockSources, monotonicClock, monotonicNow } from '@holdfast/base';
import t from 'tap';

/** Simulates a machine that can be suspended and whose wall clock can be set. */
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

void t.test('the clock includes time spent suspended', (t) => {
  const host = machine();
  const now = monotonicClock(host);
  const from = now();
  host.pass(100);
  t.equal(now() - from, 100);
  host.suspend(60_000);
  t.equal(now() - from, 60_100, 'the first reading after resume includes the suspension');
  host.pass(5);
  host.suspend(2000);
  const passed = now() - from;
  t.ok(Math.abs(passed - 62_105) <= 10, `${passed} ms; the uptime has a resolution of 10 ms`);
  t.end();
});

void t.test('setting the wall clock has no effect', (t) => {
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
  t.equal(
    readings(),
    before,
    'the uptime is expensive to read, so it is read only after a clock jump',
  );
  t.end();
});

void t.test('the clock counts from boot, so all processes agree on it', (t) => {
  const [beforeMs, nowMs, afterMs] = [uptime() * 1000, monotonicNow(), uptime() * 1000];
  t.ok(nowMs > beforeMs - 1000 && nowMs < afterMs + 1000, `${beforeMs}, ${nowMs}, ${afterMs} ms`);
  t.end();
});
