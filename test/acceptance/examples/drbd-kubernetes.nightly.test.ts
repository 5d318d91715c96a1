/**
 * Tests the cluster from a two-node guide with the example's own configuration: the service moves and fails over
 * without losing writes.
 */
import t from 'tap';
import { DRBD_KUBERNETES } from './drbd-kubernetes.ts';

void t.test(DRBD_KUBERNETES.about, { skip: DRBD_KUBERNETES.missing }, async (t) => {
  const { faults, acknowledged, lost } = await DRBD_KUBERNETES.run(() => undefined);
  t.same(lost, []);
  t.ok(acknowledged > 20, `${acknowledged} writes`);
  t.equal(faults.length, 2);
  for (const { fault, outageMs } of faults)
    t.ok(outageMs > 0 && outageMs < 60_000, `${fault}: ${outageMs} ms`);
});
