/** Tests the status display of promotable clones that have failed or must not be promoted. */
import t from 'tap';
import { describeResourceStatus } from '@holdfast/status';
import { dummy, history, lines, lrm, ONLINE, read, state } from './support/small.js';

void t.test(
  'a failed promoted resource is shown as FAILED Promoted while it is being demoted',
  (t) => {
    const ops = ['start 0', 'promote 0', 'monitor 1', 'demote 0 0 -1'];
    const { cluster } = read({
      resources: `<clone id="c"><meta_attributes id="cm"><nvpair id="cp" name="promotable" value="true"/></meta_attributes>${dummy('db')}</clone>`,
      status: state(1, ONLINE, lrm(history('db', ...ops))) + state(2, ONLINE),
    });
    const said = describeResourceStatus(cluster, { showsPending: true }).join('\n');
    t.match(said, /db\t\(ocf:pacemaker:Dummy\):\t FAILED Promoted n1/);
    t.end();
  },
);

void t.test('a clone with target-role=Unpromoted is shown as disabled', (t) => {
  const meta =
    '<nvpair id="cp" name="promotable" value="true"/><nvpair id="cr" name="target-role" value="Unpromoted"/>';
  const { cluster } = read({
    resources: `<clone id="c"><meta_attributes id="cm">${meta}</meta_attributes>${dummy('db')}</clone>`,
    status: state(1, ONLINE, lrm(history('db', 'start 0'))) + state(2, ONLINE),
  });
  t.same(lines(cluster).slice(1, 3), [
    'Clone Set: c [db] (promotable, disabled):',
    '  Unpromoted (target-role): [ n1 ]',
  ]);
  t.end();
});
