/** Tests that every node unfences itself once before it runs resources. */
import t from 'tap';
import { answerDevices, feed, settle } from './support/cluster.ts';
import { states } from './support/fencing.ts';
import {
  node,
  owners,
  PAIR,
  reconfigure,
  ring,
  type Scenario,
  scenario,
} from './support/scenario.ts';

const PROVIDES =
  '<meta_attributes id="k-m"><nvpair id="k-p" name="provides" value="unfencing"/></meta_attributes>';

const withProvides = (xml: string): string =>
  xml.replace(
    '</instance_attributes></primitive>',
    `</instance_attributes>${PROVIDES}</primitive>`,
  );

const fences = (s: Scenario): readonly string[] => [...states(node(s, 'a'))].sort();

void t.test('a node is unfenced once, and again after the device has changed', (t) => {
  const s = scenario('ab', PAIR);
  reconfigure(s, 'a', {}, withProvides);
  const first = fences(s);
  t.ok(first.includes('a done a'));
  const { length } = s.c.log;
  reconfigure(s, 'a', { 'batch-limit': '5' }, withProvides);
  ring(s, 'ab');
  t.same([fences(s), s.c.log.slice(length)], [first, []], 'nothing is unfenced or restarted');
  const key = '<nvpair id="k-k" name="key" value="2"/>';
  reconfigure(s, 'a', {}, (xml) => withProvides(xml).replace('<nvpair id="kill-l"', `${key}$&`));
  t.ok(fences(s).length > first.length);
  t.equal(owners(s), 'a');
  t.end();
});

void t.test('an unfencing that ends an aborted transition is not repeated', (t) => {
  const s = scenario('ab', PAIR);
  s.c.isSlow = true;
  reconfigure(s, 'a', {}, withProvides);
  reconfigure(s, 'a', { 'batch-limit': '5' }, withProvides);
  answerDevices(s.c);
  t.same(fences(s), ['a done a', 'b done b']);
  t.equal(owners(s), 'a');
  t.end();
});

void t.test("an agent's metadata has the same effect as provides=unfencing", (t) => {
  const s = scenario('ab', PAIR);
  for (const host of s.c.hosts)
    feed(s.c, host, { kind: 'unfencing-agents', agents: ['fence-pdu'] });
  settle(s.c);
  t.ok(fences(s).includes('a done a'));
  ring(s, 'a');
  const before = fences(s).filter((each) => each === 'b done b').length;
  ring(s, 'ab');
  t.equal(fences(s).filter((each) => each === 'b done b').length, before + 1, 'b rejoined');
  t.equal(owners(s), 'a');
  t.end();
});

void t.test('a node that was cut off from its storage without a reboot is unfenced again', (t) => {
  const s = scenario('ab', PAIR);
  reconfigure(s, 'a', {}, withProvides);
  const isUnfenced = (): boolean =>
    '#node-unfenced' in node(s, 'a').machine.controller.local.own.transientAttributes;
  t.ok(isUnfenced());
  const { machine, life } = node(s, 'a');
  ring(s, 'b');
  Object.assign(node(s, 'a'), { machine, life, isUp: true });
  const before = states(node(s, 'b')).filter((each) => each === 'a done a').length;
  ring(s, 'ab');
  t.equal(fences(s).filter((each) => each === 'a done a').length, before + 1);
  t.end();
});
