/** Tests that keys acknowledged to an API server survive the loss of the primary, of its node, and of Kine. */
import t from 'tap';
import { KINE } from './kine.ts';

void t.test(KINE.about, { skip: KINE.missing }, async (t) => {
  const { faults, acknowledged, lost } = await KINE.run(() => undefined);
  t.same(lost, []);
  t.ok(acknowledged > 20, `${acknowledged} keys`);
  t.equal(faults.length, 3);
});
