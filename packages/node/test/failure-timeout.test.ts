/** Tests that `failure-timeout` counts from the end of the failed operation. */
import t from 'tap';
import { configure, endSlow, pass } from './support/cluster.js';
import { designXml, locationXml, startDesign, startsOf } from './support/failing-resources.js';

void t.test('a start that fails after more than failure-timeout still causes a move', (t) => {
  const design = {
    constraints: locationXml('web', 'a', 1000),
    defaults: { 'failure-timeout': '10s' },
  };
  const { c, a } = startDesign({ resources: '' });
  c.slow.add('web start');
  c.broken.add('web start on a');
  configure(c, a, designXml(design));
  pass(c, 15_000);
  endSlow(c, 'web start');
  c.broken.clear();
  pass(c, 8000);
  t.equal(startsOf(c), 'ab');
  pass(c, 5000);
  t.equal(startsOf(c), 'aba', 'the failure expires afterward');
  t.end();
});
