/** Tests the measurement of a hot standby's move, in virtual time. */
import { setImmediate } from 'node:timers/promises';
import t from 'tap';
import { AddressWatch } from '#src/rehearsal/address-watch.js';

const checks = ['tcp://192.0.2.9:80', 'tcp://192.0.2.10:80', 'true'].map((target) => ({
  ...{ target, label: target, isTentative: false },
}));

/** Watches a move that takes `lengthMs`, in which the second address is down between the two times. */
async function measure(
  [from, to]: readonly [number, number],
  { resource = 'vips', lengthMs = 1000 } = {},
): Promise<number | undefined> {
  let now = 0;
  const parts: ConstructorParameters<typeof AddressWatch>[0] = {
    now: () => now,
    sleep: (ms) => setImmediate().then(() => void (now += ms)),
    situation: () => ({
      ...{ placements: [], nodes: [], available: [], failures: new Map() },
      hotAddresses: ['vips'],
    }),
    check: (_, target) =>
      Promise.resolve(target.includes('.10') && now >= from && now < to ? 'no response' : null),
  };
  const watch = new AddressWatch(parts, { moves: [{ resource, task: 'start', to: 'b' }], checks });
  await watch.begin('b');
  for (let turn = 0; turn < lengthMs / 20; turn += 1) await setImmediate();
  return watch.finish();
}

void t.test('the outage is the longest gap of any address, not the time of the move', async (t) => {
  t.equal(await measure([400, 500]), 120);
});

void t.test('there is no figure unless the whole move of a hot standby was seen', async (t) => {
  t.equal(await measure([0, 500]), undefined, 'no response before the move');
  t.equal(await measure([400, Infinity]), undefined, 'no response after it');
  t.equal(await measure([400, 500], { lengthMs: 11_000 }), undefined, 'a long move');
  t.equal(await measure([400, 500], { resource: 'database' }), undefined, 'another resource');
});
