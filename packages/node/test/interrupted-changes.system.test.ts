/**
 * Tests power loss at every point of a change. Afterward, every acknowledged change is present and no rejected change
 * is, regardless of what each disk had stored.
 */
import { nodeName } from '@holdfast/base';
import { formatXml } from '@holdfast/cib';
import type { OperatorAnswer, OperatorRequest } from '@holdfast/controller';
import t, { type Test } from 'tap';
import {
  ask,
  beginView,
  boot,
  cluster,
  type Cluster,
  configure,
  deliverNext,
  feed,
  form,
  type Host,
  settle,
} from './support/cluster.js';

const START =
  '<crm_config><cluster_property_set id="o"><nvpair id="o-f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config><nodes><node id="1" uname="a"/><node id="2" uname="b"/><node id="3" uname="c"/></nodes><resources/><constraints/>';

type Trio = readonly [Host, Host, Host];

function threeHosts(): { readonly c: Cluster; readonly hosts: Trio } {
  const c = cluster(['a', 'b', 'c'], false);
  for (const host of c.hosts) boot(c, host);
  form(c, c.hosts);
  const [a, b, third] = c.hosts;
  if (a === undefined || b === undefined || third === undefined) throw new Error('three hosts');
  if (configure(c, a, START)()?.kind !== 'receipt') throw new Error('it has no configuration');
  return { c, hosts: [a, b, third] };
}

function setValue(name: string): OperatorRequest {
  const value = { name, value: 'x', lifetime: 'forever', user: 'test' } as const;
  return { kind: 'set-attribute', node: nodeName('a'), ...value };
}

const textOf = ({ machine }: Host): string => formatXml(machine.controller.store.root);

/** Checks that the host's CIB agrees with the response to each change, and returns a summary of the responses. */
function checkAnswers(t: Test, host: Host, answers: ReadonlyMap<string, OperatorAnswer>): string {
  const text = textOf(host);
  const words = [...answers].filter(([id]) => id.startsWith('n'));
  for (const [id, answer] of words) {
    if (answer.kind === 'receipt') t.match(text, `name="${id}"`, `${id} was acknowledged`);
    if (answer.kind === 'fault' && answer.fault.code !== 'lost')
      t.notMatch(text, `name="${id}"`, `${id} was ${answer.fault.code}`);
  }
  return words.map(([id, { kind }]) => `${id} ${kind}`).join();
}

type Loss = {
  /**
   * This and the following fields are host indexes: the host with a slow disk, the host whose disk rejects the first
   * changes, and the hosts that lose power.
   */
  readonly slow: 0 | 1 | 2;
  readonly full: number | undefined;
  readonly lost: readonly number[];
};

/**
 * Cuts the power after each message and disk write of a series of changes in turn, restarts the nodes, and checks the
 * result.
 */
function checkLoss(t: Test, { slow, full, lost }: Loss): void {
  const seen = new Set<string>();
  for (let steps = 0; ; steps += 1) {
    const { c, hosts } = threeHosts();
    const [a, b] = hosts;
    c.slowDisks.add(hosts[slow]);
    const refusing = full === undefined ? undefined : hosts[full]?.disk;
    if (refusing !== undefined) refusing.fails = 'ENOSPC';
    for (const name of ['n1', 'n2', 'n3'])
      feed(c, name === 'n2' ? b : a, { kind: 'request', id: name, request: setValue(name) });
    let isOver = false;
    for (let step = 0; step < steps && !isOver; step += 1) isOver = !deliverNext(c);
    if (refusing !== undefined) refusing.fails = undefined;
    for (const place of lost) {
      const host = hosts[place];
      if (host !== undefined) boot(c, host);
    }
    form(c, c.hosts);
    settle(c);
    t.equal(new Set(hosts.map(textOf)).size, 1, `all nodes have the same CIB after ${steps} steps`);
    seen.add(checkAnswers(t, a, new Map([...a.answers, ...b.answers])));
    if (isOver) break;
  }
  t.ok(seen.size > 1, 'power was cut both before and after the responses');
}

void t.test('acknowledged changes are kept and rejected ones stay absent', (t) => {
  for (const lost of [[0], [0, 1, 2]])
    for (const full of [undefined, 1])
      for (const slow of [0, 2] as const) checkLoss(t, { slow, full, lost });
  t.end();
});

/**
 * Lets one node write a change in a term that only it has on disk, and then cuts the power of all nodes. Returns true
 * if that state was reached.
 */
function checkNewTerm(t: Test, changedAfter: number): boolean {
  let hasWritten = false;
  for (let steps = 1, isOver = false; !isOver; steps += 1) {
    const { c, hosts } = threeHosts();
    const [a, b, third] = hosts;
    c.slowDisks.add(b).add(third);
    beginView(c, hosts);
    for (let step = 0; step < changedAfter; step += 1) deliverNext(c);
    feed(c, a, { kind: 'request', id: 'n1', request: setValue('n1') });
    for (let step = 0; step < steps && !isOver; step += 1) isOver = !deliverNext(c);
    hasWritten ||= a.disk.prepared !== undefined && b.disk.term < a.disk.term;
    for (const host of hosts) boot(c, host);
    form(c, [b, third]);
    t.match(ask(c, b, setValue('n2'))(), { kind: 'receipt', receipt: { durable: true } });
    for (const host of hosts) boot(c, host);
    form(c, hosts);
    for (const host of hosts) t.match(textOf(host), 'name="n2"', `after ${steps} steps`);
  }
  return hasWritten;
}

void t.test(
  'a change in a new term that only one node has does not override an acknowledged one',
  (t) => {
    const ends = Array.from({ length: 8 }, (_, changedAfter) => checkNewTerm(t, changedAfter));
    t.ok(ends.includes(true), 'only one node had written the change');
    t.end();
  },
);
