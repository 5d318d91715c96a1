/** Tests that a cleanup of one operation has the same effect on all members. */
import { nodeName } from '@holdfast/base';
import t from 'tap';
import { ask, boot, cluster, form } from './support/cluster.js';

const NAMES = ['fail-count-web#monitor_10000', 'fail-count-web#start_0'];

void t.test('a cleanup of one operation clears only its failures, on all members', (t) => {
  const c = cluster(['a', 'b'], true);
  for (const host of c.hosts) boot(c, host);
  form(c, c.hosts);
  const [a] = c.hosts;
  if (a === undefined) throw new Error('two hosts');
  const node = nodeName('b');
  for (const exact of NAMES) {
    const update = { kind: 'set', name: { exact }, node, value: '3' } as const;
    ask(c, a, { kind: 'update-attributes', update });
  }
  const operation = { task: 'monitor', intervalMs: 10_000 };
  const answer = ask(c, a, { kind: 'cleanup', resource: 'web', node, operation });
  t.equal(answer()?.kind, 'outcome');
  for (const { machine } of c.hosts) {
    const known = machine.controller.replica.nodes.get(node)?.transientAttributes;
    t.same(
      NAMES.map((name) => known?.[name]),
      [undefined, '3'],
    );
  }
  t.end();
});

void t.test('a simulated failure requires that the resource was probed on that node', (t) => {
  const c = cluster(['a', 'b'], true);
  for (const host of c.hosts) boot(c, host);
  form(c, c.hosts);
  const [a] = c.hosts;
  if (a === undefined) throw new Error('two hosts');
  const fail = (node: string): unknown =>
    ask(c, a, { kind: 'fail-resource', resource: 'web', node: nodeName(node) })();
  t.match(fail('b'), { kind: 'fault', fault: { message: /^web has no operation history on b/ } });
  t.match(fail('c'), { kind: 'fault', fault: { code: 'unknown-node' } });
  t.end();
});
