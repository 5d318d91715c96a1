/** Tests the starter example for agent authors: a third-party agent runs, fails and moves without losing writes. */
import t from 'tap';
import { OWN_AGENT } from './own-agent.ts';

void t.test(OWN_AGENT.about, { skip: OWN_AGENT.missing }, async (t) => {
  const { faults, acknowledged, lost } = await OWN_AGENT.run(() => undefined);
  t.same(lost, []);
  t.ok(acknowledged > 20, `${acknowledged} writes`);
  t.equal(faults.length, 3);
  for (const { fault, outageMs } of faults)
    t.ok(outageMs > 0 && outageMs < 60_000, `${fault}: ${outageMs} ms`);
});
