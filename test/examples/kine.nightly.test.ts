/** Keys that an API server was told are stored outlive the primary, its node, and Kine. */
import t from 'tap';
import { KINE } from './kine.ts';

void t.test(KINE.about, { skip: KINE.missing }, async (t) => {
  const { faults, acknowledged, lost } = await KINE.run(() => undefined);
  t.same(lost, []);
  t.ok(acknowledged > 20, `${acknowledged} keys`);
  t.equal(faults.length, 3);
});
