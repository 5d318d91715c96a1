/** Tests concurrent configuration changes, which queue in multicast order and are then prepared as one batch. */
import { nodeName } from '@holdfast/base';
import {
  changeChild,
  cibChangeBetween,
  firstChild,
  formatXml,
  newXmlElement,
  parseXml,
} from '@holdfast/cib';
import type { OperatorRequest } from '@holdfast/controller';
import t, { type Test } from 'tap';
import {
  ask,
  boot,
  cluster,
  type Cluster,
  configure,
  deliverNext,
  feed,
  form,
  type Host,
  pass,
  settle,
} from './support/cluster.js';

const START =
  '<crm_config><cluster_property_set id="o"><nvpair id="o-f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config><nodes><node id="1" uname="a"/><node id="2" uname="b"/><node id="3" uname="c"/></nodes><resources><primitive id="old" class="ocf" provider="heartbeat" type="Dummy"/><primitive id="other" class="ocf" provider="heartbeat" type="Dummy"/></resources><constraints/>';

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
  if (configure(c, a, START)()?.kind !== 'receipt') throw new Error('it has no configuration');
  return { c, a, b, third };
}

function setValue(index: number): OperatorRequest {
  const value = { name: `n${index}`, value: 'x', lifetime: 'forever', user: 'test' } as const;
  return { kind: 'set-attribute', node: nodeName('a'), ...value };
}

/** Returns a request that replaces `from` with `to` in a configuration section, based on the host's current CIB. */
function change(host: Host, section: string, from: RegExp | string, to: string): OperatorRequest {
  const before = firstChild(host.machine.controller.store.root, 'configuration');
  const part = firstChild(before, section);
  if (before === undefined || part === undefined) throw new Error(`there is no ${section}`);
  const parsed = parseXml(formatXml(part).replace(from, to));
  if (!parsed.ok) throw new Error(parsed.fault.what);
  const after = changeChild(before, section, () => parsed.value);
  return {
    kind: 'change-configuration',
    change: cibChangeBetween(before, after),
    user: 'test',
  };
}

const textOf = ({ machine }: Host): string => formatXml(machine.controller.store.root);
const epochOf = ({ machine }: Host): number =>
  Number(machine.controller.store.root.attributes['epoch']);

/** Submits all requests at once. The first is prepared alone; the others wait for it and form one batch. */
function askTogether(c: Cluster, requests: readonly (readonly [Host, OperatorRequest])[]): void {
  for (const [index, [host, request]] of requests.entries())
    feed(c, host, { kind: 'request', id: `many-${index}`, request });
}

void t.test('concurrent changes are batched, and each gets a receipt', (t) => {
  const { c, a, b, third } = threeHosts();
  const before = epochOf(a);
  const stored = a.disk.text;
  const hosts = [a, b, third];
  const requests = Array.from(
    { length: 30 },
    (_, index) => [hosts[index % 3] ?? a, setValue(index)] as const,
  );
  askTogether(c, requests);
  const texts = new Set([stored]);
  while (deliverNext(c)) texts.add(a.disk.text);
  for (const [index, [host]] of requests.entries())
    t.match(host.answers.get(`many-${index}`), { kind: 'receipt', receipt: { durable: true } });
  for (const index of requests.keys()) t.match(textOf(a), `name="n${index}"`);
  t.equal(epochOf(a), before + 30, 'each change has its own version');
  t.equal(texts.size - 1, 2, 'all changes take only two disk writes');
  t.equal(textOf(b), textOf(a));
  t.equal(textOf(third), textOf(a));
  t.end();
});

void t.test(
  'changes in a batch are rejected individually, including for broken references',
  (t) => {
    const { c, a, b } = threeHosts();
    const add = (host: Host, type: string): OperatorRequest => {
      const added = `<primitive id="new" class="ocf" provider="heartbeat" type="${type}"/>`;
      return change(host, 'resources', '</resources>', `${added}</resources>`);
    };
    const order = '<constraints><rsc_order id="first-old" first="old" then="other"/></constraints>';
    askTogether(c, [
      [a, setValue(1)],
      [a, add(a, 'Dummy')],
      [b, add(b, 'Stateful')],
      [b, change(b, 'resources', /<primitive .*id="old".*\/>/, '')],
      [a, change(a, 'resources', 'type="Dummy"', 'type="Stateful"')],
      [a, change(a, 'constraints', /.*/, order)],
      [b, setValue(2)],
    ]);
    settle(c);
    const answers = [a, a, b, b, a, a, b].map((host, index) => host.answers.get(`many-${index}`));
    t.match(answers, [
      { kind: 'receipt' },
      { kind: 'receipt' },
      { fault: { code: 'stale', message: /^new was also changed by another client/ } },
      { kind: 'receipt' },
      { fault: { code: 'stale', message: /^old was also changed by another client/ } },
      { fault: { code: 'stale', message: /^after concurrent changes, old no longer exists/ } },
      { kind: 'receipt' },
    ]);
    t.match(textOf(a), /<primitive id="new" .*type="Dummy"/);
    t.notMatch(textOf(a), /id="old"|rsc_order/);
    t.equal(textOf(b), textOf(a));
    t.end();
  },
);

void t.test('a change verified against the committed configuration is not a conflict', (t) => {
  const { c, a, b } = threeHosts();
  const role = '<acl_role id="r"><acl_permission id="p" kind="read" reference="old"/></acl_role>';
  const acls = `<acls><acl_target id="ann"><role id="r"/></acl_target>${role}</acls>`;
  t.match(configure(c, a, START + acls)(), { kind: 'receipt' });
  const withoutOld = change(a, 'resources', /<primitive .*id="old".*\/>/, '');
  t.match(
    ask(c, a, withoutOld)(),
    { kind: 'receipt' },
    'a resource that a permission refers to can be deleted',
  );
  const withoutRole = change(a, 'acls', /<acl_role[^]*<\/acl_role>/, '');
  t.match(ask(c, a, withoutRole)(), { kind: 'receipt' }, 'a role that a target has can be deleted');
  t.notMatch(textOf(a), /id="old"|<acl_role/);
  t.equal(textOf(b), textOf(a));
  t.end();
});

void t.test('a disk error rejects the whole batch on all nodes', (t) => {
  const { c, a, b, third } = threeHosts();
  const before = textOf(a);
  b.disk.fails = 'ENOSPC';
  askTogether(
    c,
    [1, 2, 3, 4].map((index) => [a, setValue(index)] as const),
  );
  settle(c);
  for (const index of [0, 1, 2, 3])
    t.match(a.answers.get(`many-${index}`), {
      fault: {
        code: 'refused',
        message: /^b could not store the change \(ENOSPC\); it was not applied on any node/,
      },
    });
  for (const host of [a, b, third]) t.equal(textOf(host), before);
  b.disk.fails = undefined;
  t.match(ask(c, a, setValue(5))(), { kind: 'receipt' }, 'changes are accepted again afterward');
  t.end();
});

void t.test('a rejection is reported only after the change is removed from every disk', (t) => {
  const { c, a, b, third } = threeHosts();
  b.disk.fails = 'ENOSPC';
  feed(c, a, { kind: 'request', id: 'one', request: setValue(1) });
  let hasBeenThere = false;
  while (!a.answers.has('one') && deliverNext(c))
    hasBeenThere ||= third.disk.prepared !== undefined;
  t.match(a.answers.get('one'), { fault: { code: 'refused' } });
  t.ok(hasBeenThere, 'another member had prepared the change');
  for (const { disk } of [a, b, third]) t.equal(disk.prepared, undefined);
  t.end();
});

void t.test('after a disk error, adding new members to the CIB is retried with a delay', (t) => {
  const c = cluster(['a', 'b'], false);
  for (const host of c.hosts) boot(c, host);
  const [a, b] = c.hosts;
  if (a === undefined || b === undefined) throw new Error('two hosts');
  b.disk.fails = 'ENOSPC';
  form(c, c.hosts);
  pass(c, 20_000);
  const told = a.said.filter((text) => text.startsWith('nodes: '));
  t.ok(told.length > 1 && told.length < 6, `${told.length} times`);
  b.disk.fails = undefined;
  pass(c, 10_000);
  t.match(textOf(a), /uname="a"[\s\S]*uname="b"/);
  t.end();
});

void t.test('a configuration section is added to a CIB that has none', (t) => {
  const c = cluster(['a', 'b'], false);
  for (const host of c.hosts) {
    host.disk.root = newXmlElement('cib', { epoch: '4' });
    boot(c, host);
  }
  form(c, c.hosts);
  const [a, b] = c.hosts;
  if (a === undefined || b === undefined) throw new Error('two hosts');
  t.match(textOf(a), /<node id="1" uname="a"[\s\S]*<node id="2" uname="b"/);
  t.match(ask(c, b, setValue(1))(), { kind: 'receipt' });
  t.equal(textOf(b), textOf(a));
  t.end();
});

/**
 * Runs `interrupt` after each possible number of messages, and checks that all members have every acknowledged
 * change.
 */
function checkInterrupted(
  t: Test,
  interrupt: (c: Cluster, hosts: readonly [Host, Host, Host]) => void,
): void {
  const answered = new Set<number>();
  for (let messages = 0; ; messages += 1) {
    const { c, a, b, third } = threeHosts();
    form(c, [a, b]);
    askTogether(
      c,
      [0, 1, 2, 3, 4, 5].map((index) => [index % 2 === 0 ? a : b, setValue(index)]),
    );
    const isOver = !Array.from({ length: messages }, () => deliverNext(c)).every(Boolean);
    const answers = new Map([...a.answers, ...b.answers]);
    interrupt(c, [a, b, third]);
    settle(c);
    const texts = new Set([a, b, third].map(textOf));
    t.equal(texts.size, 1, `all members have the same CIB after ${messages} messages`);
    for (const host of [a, b]) for (const [id, answer] of host.answers) answers.set(id, answer);
    const got = [0, 1, 2, 3, 4, 5].filter(
      (index) => answers.get(`many-${index}`)?.kind === 'receipt',
    );
    for (const index of got)
      t.match(textOf(a), `name="n${index}"`, 'no acknowledged change is lost');
    answered.add(got.length);
    if (isOver) break;
  }
  t.ok(answered.has(6), 'all changes are eventually acknowledged');
  t.ok(answered.size > 1, 'some interruptions happened before all were acknowledged');
}

void t.test('a node can join during a batch', (t) => {
  checkInterrupted(t, (c, hosts) => {
    form(c, hosts);
  });
  t.end();
});

void t.test('both nodes can lose power between the flush and the response', (t) => {
  checkInterrupted(t, (c, hosts) => {
    const [a, b] = hosts;
    for (const host of [a, b]) boot(c, host);
    form(c, hosts);
  });
  t.end();
});
