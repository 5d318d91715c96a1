/** Tests that the changes of several clients that write in a loop are written to disk in batches. */
import { nodeName } from '@holdfast/base';
import { formatXml } from '@holdfast/cib';
import type { OperatorRequest } from '@holdfast/controller';
import t from 'tap';
import {
  ask,
  boot,
  cluster,
  type Cluster,
  deliverNext,
  feed,
  form,
  type Host,
  settle,
} from './support/cluster.js';

function threeHosts(): {
  readonly c: Cluster;
  readonly a: Host;
  readonly b: Host;
  readonly third: Host;
} {
  const c = cluster(['a', 'b', 'c'], false);
  for (const host of c.hosts) boot(c, host);
  form(c, c.hosts);
  const [a, b, third] = c.hosts;
  if (a === undefined || b === undefined || third === undefined) throw new Error('three hosts');
  return { c, a, b, third };
}

function setValue(index: number, round = 0): OperatorRequest {
  const value = { name: `n${index}`, value: String(round), lifetime: 'forever' } as const;
  return { kind: 'set-attribute', node: nodeName('a'), ...value, user: 'test' };
}

const textOf = ({ machine }: Host): string => formatXml(machine.controller.store.root);

/**
 * Runs clients that each send the next change as soon as they get a response. Returns the number of times that the
 * configuration was written.
 */
function writesOfMany(c: Cluster, callers: readonly Host[], rounds: number): number {
  const asked = callers.map(() => 0);
  const askOn = (): void => {
    for (const [index, host] of callers.entries()) {
      const round = asked[index] ?? 0;
      if (round === rounds || (round > 0 && !host.answers.has(`${index}-${round}`))) continue;
      const request = setValue(index, round);
      feed(c, host, { kind: 'request', id: `${index}-${round + 1}`, request });
      asked[index] = round + 1;
    }
  };
  const textNow = (): string | undefined => callers[0]?.disk.text;
  const texts = new Set([textNow()]);
  askOn();
  while (deliverNext(c)) {
    texts.add(textNow());
    askOn();
  }
  return texts.size - 1;
}

void t.test('clients that get their responses together are batched together again', (t) => {
  const { c, a, b } = threeHosts();
  const rounds = 10;
  // The first change is written alone, because the other clients are not known yet.
  t.equal(writesOfMany(c, [a, a, b, b], rounds), rounds + 1);
  for (const index of [0, 1, 2, 3]) t.match(textOf(a), `name="n${index}" value="${rounds - 1}"`);
  t.equal(textOf(b), textOf(a));
  t.end();
});

void t.test('a change waits only briefly for clients that do not return', (t) => {
  const { c, b } = threeHosts();
  for (const index of [0, 1, 2])
    feed(c, b, { kind: 'request', id: `many-${index}`, request: setValue(index) });
  while (!b.answers.has('many-2')) deliverNext(c);
  const askedAt = c.time;
  t.match(ask(c, b, setValue(4))(), { kind: 'receipt' });
  const waited = c.time - askedAt;
  t.ok(waited > 0 && waited <= 20, `${waited} ms`);
  t.end();
});

/** Submits four changes to `host`, and runs until the last three have just been acknowledged as one batch. */
function answerThree(c: Cluster, host: Host): void {
  for (const index of [0, 1, 2, 3])
    feed(c, host, { kind: 'request', id: `many-${index}`, request: setValue(index) });
  while (!host.answers.has('many-3')) deliverNext(c);
}

void t.test('a member multicasts the changes of returning clients together', (t) => {
  const { c, a, b } = threeHosts();
  answerThree(c, b);
  const waiting = c.stream.length;
  const sent = ['1', '2', '3'].map((value) => {
    feed(c, b, { kind: 'request', id: `again-${value}`, request: setValue(9, Number(value)) });
    return c.stream.length - waiting;
  });
  t.same(sent, [0, 0, 3]);
  settle(c);
  t.match(textOf(a), 'name="n9" value="3"', 'the changes are applied in request order');
  t.end();
});

void t.test(
  'a deferred change is dropped when its view ends, and the client gets an error',
  (t) => {
    const { c, a, b } = threeHosts();
    answerThree(c, b);
    feed(c, b, { kind: 'request', id: 'held', request: setValue(9) });
    form(c, [a, b]);
    t.match(b.answers.get('held'), { kind: 'fault', fault: { code: 'lost' } });
    t.match(ask(c, b, setValue(8))(), { kind: 'receipt' });
    t.notMatch(textOf(a), 'name="n9"');
    t.end();
  },
);

void t.test('no response is sent while a member may not know that the change is committed', (t) => {
  const { c, a, b, third } = threeHosts();
  const [before, others] = [textOf(a), [b, third]];
  feed(c, a, { kind: 'request', id: 'one', request: setValue(1) });
  for (;;) {
    const [message] = c.stream;
    if (message === undefined) throw new Error('it never comes into force');
    c.view = [a];
    deliverNext(c);
    c.view = c.hosts;
    if (textOf(a) !== before) break;
    const { from, payload } = message;
    for (const host of others)
      feed(c, host, { kind: 'ring', event: { kind: 'delivered', from, payload } });
  }
  t.notOk(a.answers.has('one'));
  form(c, others);
  t.notMatch(textOf(b), 'name="n1"', 'members that missed the commit continue without the change');
  t.end();
});
