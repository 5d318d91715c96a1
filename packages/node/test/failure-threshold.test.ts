/** Tests that a changed `failure-threshold` reaches a running monitor. */
import t from 'tap';
import { configure, pass } from './support/cluster.js';
import { designXml, metaXml, PROMOTABLE, startDesign } from './support/failing-resources.js';

void t.test('the threshold takes effect without a restart', (t) => {
  for (const design of [{}, PROMOTABLE]) {
    const { c, a } = startDesign(design);
    const before = [...c.log];
    c.broken.add('web monitor on a');
    configure(
      c,
      a,
      `${designXml(design)}<op_defaults>${metaXml('t', { 'failure-threshold': '3' })}</op_defaults>`,
    );
    pass(c, 15_000);
    t.same(c.log, before, 'two failures are tolerated');
    pass(c, 10_000);
    t.ok(c.log.includes('web stop on a'));
  }
  t.end();
});
