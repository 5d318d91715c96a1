import * as fc from 'fast-check';
import t from 'tap';
import { isFreshIpmiSequence, makeIpmiSequenceWindow, recordIpmiSequence } from '#src/window.js';

void t.test('each sequence number is accepted once, in any order', async (t) => {
  await t.resolves(
    fc.assert(
      fc.property(fc.array(fc.integer({ min: 0, max: 90 }), { maxLength: 200 }), (numbers) => {
        const window = makeIpmiSequenceWindow();
        const taken = new Set<number>();
        let highest = 0;
        for (const number of numbers) {
          const isNew = number > 0 && !taken.has(number) && number >= highest - 32;
          if (isFreshIpmiSequence(window, number) !== isNew) return false;
          if (!isNew) continue;
          recordIpmiSequence(window, number);
          taken.add(number);
          highest = Math.max(highest, number);
        }
        return true;
      }),
    ),
  );
});

void t.test('sequence numbers are still accepted after a large gap', (t) => {
  const window = makeIpmiSequenceWindow();
  for (const number of [1, 2, 0xffff_fff0]) {
    t.ok(isFreshIpmiSequence(window, number), `${number}`);
    recordIpmiSequence(window, number);
    t.notOk(isFreshIpmiSequence(window, number), `${number} again`);
  }
  t.ok(isFreshIpmiSequence(window, 0xffff_fff0 - 32), 'the oldest number in the window');
  t.notOk(isFreshIpmiSequence(window, 0xffff_fff0 - 33), 'too old for the window');
  t.end();
});
