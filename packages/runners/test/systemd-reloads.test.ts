import { mock } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { eventually } from '@holdfast/base/test/eventually.js';
import t, { type Test } from 'tap';
import { SystemdReloads } from '#src/systemd/reloads.js';

void t.test('requests share a reload, but never one that has already begun', async (t) => {
  const ends: (() => void)[] = [];
  const reloads = new SystemdReloads(
    () => new Promise<void>((resolve) => ends.push(resolve)),
    () => 0,
  );
  const begun = (count: number) => eventually('a reload begins', () => ends.length >= count);
  const first = [reloads.request(), reloads.request()];
  await begun(1);
  let hasEnded = false;
  const later = Promise.all([reloads.request(), reloads.request()]).then(() => (hasEnded = true));
  ends[0]?.();
  await Promise.all(first);
  await begun(2);
  t.notOk(hasEnded);
  ends[1]?.();
  await later;
  t.equal(ends.length, 2);
});

void t.test('a reload waits briefly for the other operations in progress', async (t) => {
  const reloadsWith = async (changes: number): Promise<number> => {
    let count = 0;
    const reloads = new SystemdReloads(
      () => Promise.resolve((count += 1)),
      () => changes,
    );
    const first = reloads.request();
    await setImmediate().then(() => setImmediate());
    await Promise.all([first, reloads.request()]);
    return count;
  };
  t.equal(await reloadsWith(2), 1);
  t.equal(await reloadsWith(1), 2, 'a single operation does not wait');
});

/** A host with a simulated clock, on which a reload takes 1 s. `changes` has the start time of each operation. */
function slowHost(t: Test) {
  mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  t.teardown(() => {
    mock.timers.reset();
  });
  const [changes, begunAt]: [number[], number[]] = [[], []];
  const reloads = new SystemdReloads(
    () => {
      begunAt.push(Date.now());
      return new Promise((resolve) => setTimeout(resolve, 1000));
    },
    (since) => changes.filter((at) => at >= since).length,
    () => Date.now(),
  );
  const pass = async (ms: number): Promise<void> => {
    for (let passed = 0; passed < ms; passed += 100) {
      await setImmediate().then(() => setImmediate());
      mock.timers.tick(100);
    }
  };
  /** Asks for a reload, and lets this much time pass. */
  const ask = (ms: number): Promise<void> => {
    void reloads.request();
    return pass(ms);
  };
  return { changes, begunAt, ask };
}

void t.test('a slow reload waits for a late start, but only until it has asked', async (t) => {
  const { changes, begunAt, ask } = slowHost(t);
  await ask(2000);
  changes.push(2000, 2000, 2000);
  await ask(300);
  // One of the others has ended, and its successor has not arrived yet.
  changes.pop();
  await ask(400);
  changes.push(2700);
  await ask(2300);
  changes.splice(0, 3, 5000);
  await ask(2000);
  t.strictSame(begunAt, [0, 2700, 5000]);
});

void t.test('a long start delays only one reload after its own', async (t) => {
  const { changes, begunAt, ask } = slowHost(t);
  changes.push(-1);
  await ask(2000);
  for (const at of [2000, 5000]) {
    changes[1] = at;
    await ask(3000);
  }
  t.strictSame(begunAt, [0, 3000, 5000]);
});

void t.test('of two groups of starts that are out of step, only one waits', async (t) => {
  const { changes, begunAt, ask } = slowHost(t);
  await ask(2000);
  for (const at of [2000, 5000, 8000, 11_000]) {
    changes.splice(0, 4, at, at, at, at);
    await ask(0);
    await ask(3000);
  }
  t.strictSame(begunAt, [0, 3000, 5000, 9000, 11_000]);
});

void t.test('the others still wait for a single start that has waited in vain', async (t) => {
  const { changes, begunAt, ask } = slowHost(t);
  await ask(2000);
  changes.push(2000, 2000, 2000);
  await ask(3000);
  await ask(0);
  await ask(3000);
  t.strictSame(begunAt, [0, 3000, 6000]);
});
