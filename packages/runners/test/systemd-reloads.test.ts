import { setImmediate } from 'node:timers/promises';
import { eventually } from '@holdfast/base/test/eventually.js';
import t from 'tap';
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
