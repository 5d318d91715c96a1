/** The example an author begins with: an agent that is no part of Holdfast runs, fails, moves and loses nothing. */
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
