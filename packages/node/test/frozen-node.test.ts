/**
 * Tests a node that was frozen for a while. Actions that it received earlier are valid only if its view is still
 * current.
 */
import t from 'tap';
import { nodeName } from '@holdfast/base';
import {
  answerDevices,
  ask,
  type Cluster,
  form,
  freeze,
  type Host,
  pass,
  thaw,
} from './support/cluster.ts';
import { shots, two } from './support/fencing.ts';

/** Returns a cluster in which `b` was told to start the service but froze before it could. */
function frozenBeforeStart(): { c: Cluster; a: Host; b: Host } {
  const { c, a, b } = two();
  t.ok(a.runs.has('web'));
  freeze(b);
  c.log.length = 0;
  const attribute = { name: 'standby', value: 'on', lifetime: 'reboot', user: 't' } as const;
  ask(c, a, { kind: 'set-attribute', node: nodeName('a'), ...attribute });
  c.time += 5000;
  return { c, a, b };
}

void t.test('a start requested before the freeze is refused and scheduled again', (t) => {
  const { c, a, b } = frozenBeforeStart();
  thaw(c, b, true);
  pass(c, 3000);
  t.same(c.log, ['web stop on a'], 'no action starts in the old view, even if it is due');
  t.match(b.said.join('\n'), /frozen: this node was frozen for 5s/);
  t.match(b.said.join('\n'), /op-refused: start of web/);
  form(c, [a, b]);
  t.same(c.log, ['web stop on a', 'web start on b'], 'the new view schedules the start once');
  t.end();
});

void t.test('a pause that the ring has not noticed has no effect', (t) => {
  const { c, b } = frozenBeforeStart();
  thaw(c, b, false);
  t.same(c.log, ['web stop on a', 'web start on b']);
  t.notMatch(b.said.join('\n'), /frozen/);
  t.end();
});

void t.test('fencing that became due while its executor was frozen is not executed', (t) => {
  const delay = '<nvpair id="kill-d" name="pcmk_delay_base" value="4s"/>';
  const { c, a, b } = two({ devices: delayed(delay) });
  form(c, [a]);
  t.same(shots(c), [], 'fencing waits for its delay');
  freeze(a);
  c.time += 20_000;
  thaw(c, a, true);
  pass(c, 3000);
  t.same(shots(c), [], 'fencing does not run in an outdated view');
  form(c, [a, b]);
  pass(c, 10_000);
  answerDevices(c);
  t.same(shots(c), [], 'the target has returned and is not fenced');
  t.end();
});

function delayed(more: string): string {
  return `<primitive id="kill" class="stonith" type="fence-pdu"><instance_attributes id="kill-i"><nvpair id="kill-l" name="pcmk_host_list" value="a b"/>${more}</instance_attributes></primitive>`;
}
