/** Tests `commit confirmed`. An unconfirmed change is rolled back automatically by whichever nodes remain. */
import { epochMs } from '@holdfast/base';
import {
  cibChangeBetween,
  firstChild,
  formatXml,
  parseXml,
  replaceChild,
  type XmlElement,
} from '@holdfast/cib';
import { controllerDeadline, type OperatorAnswer } from '@holdfast/controller';
import t, { type Test } from 'tap';
import {
  ask,
  beginView,
  boot,
  cluster,
  type Cluster,
  configure,
  feed,
  form,
  type Host,
  pass,
  settle,
} from './support/cluster.js';

const MINUTE = 60_000;

function configuration(...ids: readonly string[]): string {
  const resources = ids
    .map((id) => `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy"/>`)
    .join('');
  const nodes = '<node id="1" uname="a"/><node id="2" uname="b"/><node id="3" uname="c"/>';
  return `<crm_config><cluster_property_set id="o"><nvpair id="o-f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config><nodes>${nodes}</nodes><resources>${resources}</resources><constraints/>`;
}

/** Returns a three-node cluster with the resource `old`. */
function running(): { readonly c: Cluster; readonly hosts: readonly [Host, Host, Host] } {
  const c = cluster(['a', 'b', 'c'], false);
  for (const host of c.hosts) boot(c, host);
  form(c, c.hosts);
  const [a, b, third] = c.hosts;
  if (a === undefined || b === undefined || third === undefined) throw new Error('three hosts');
  configure(c, a, configuration('old'));
  return { c, hosts: [a, b, third] };
}

function commitConfirmed(
  c: Cluster,
  host: Host,
  inside: string,
  ms: number,
): OperatorAnswer | undefined {
  const { root } = host.machine.controller.store;
  const old = firstChild(root, 'configuration');
  const parsed = parseXml(`<configuration>${inside}</configuration>`);
  if (old === undefined || !parsed.ok) throw new Error('no configuration');
  const { admin_epoch: admin = '', epoch = '' } = root.attributes;
  return ask(c, host, {
    kind: 'replace-configuration',
    base: `${admin}.${epoch}`,
    root: replaceChild(root, old, parsed.value),
    user: 'ann',
    note: { client: 'configure primitive new', confirmWithinMs: ms },
  })();
}

function resourcesOf(root: XmlElement): readonly string[] {
  return [...formatXml(root).matchAll(/<primitive id="(\w+)"/g)].map(([, id = '']) => id);
}

function resourcesOn(hosts: readonly Host[]): readonly string[] {
  const all = hosts.map(({ machine }) => resourcesOf(machine.controller.store.root).join(' '));
  return [...new Set(all)];
}

function checkCommitted(t: Test, answer: OperatorAnswer | undefined): void {
  t.match(answer, { kind: 'receipt', receipt: { durable: true } });
}

void t.test('an unconfirmed change is rolled back at its deadline, and not before', (t) => {
  const { c, hosts } = running();
  const [, b] = hosts;
  checkCommitted(t, commitConfirmed(c, b, configuration('old', 'new'), 5 * MINUTE));
  pass(c, 4 * MINUTE);
  t.same(resourcesOn(hosts), ['old new']);
  pass(c, MINUTE);
  t.same(resourcesOn(hosts), ['old'], 'all nodes have rolled back');
  const { attributes } = b.machine.controller.store.root;
  t.notOk('unconfirmed-commits' in attributes || 'confirm-until' in attributes);
  t.match(attributes, {
    'update-user': 'holdfast',
    'update-client': /rollback of an unconfirmed change/,
  });
  t.match(ask(c, b, { kind: 'confirm-changes', user: 'ann' })(), { kind: 'outcome' });
  pass(c, 10 * MINUTE);
  t.same(resourcesOn(hosts), ['old'], 'once');
  t.end();
});

void t.test('a confirmed change is kept', (t) => {
  const { c, hosts } = running();
  commitConfirmed(c, hosts[1], configuration('old', 'new'), MINUTE);
  checkCommitted(t, ask(c, hosts[2], { kind: 'confirm-changes', user: 'ann' })());
  pass(c, 5 * MINUTE);
  t.same(resourcesOn(hosts), ['old new']);
  t.end();
});

void t.test('a change is rolled back even without the DC and the originating node', (t) => {
  const { c, hosts } = running();
  const [a, b, third] = hosts;
  commitConfirmed(c, a, configuration('old', 'new'), MINUTE);
  a.isUp = false;
  form(c, [b, third]);
  pass(c, 2 * MINUTE);
  t.same(resourcesOn([b, third]), ['old']);
  t.end();
});

void t.test('a change is rolled back after all nodes have lost power', (t) => {
  const { c, hosts } = running();
  commitConfirmed(c, hosts[0], configuration('old', 'new'), MINUTE);
  for (const host of hosts) host.isUp = false;
  c.time += 2 * MINUTE;
  for (const host of hosts) boot(c, host);
  t.same(resourcesOn(hosts), ['old new']);
  form(c, hosts);
  t.same(resourcesOn(hosts), ['old']);
  t.end();
});

void t.test('a partition without quorum leaves the rollback to the quorate one', (t) => {
  const { c, hosts } = running();
  const [a, b, third] = hosts;
  commitConfirmed(c, a, configuration('old', 'new'), MINUTE);
  form(c, [a]);
  pass(c, 2 * MINUTE);
  t.same(resourcesOn([a]), ['old new']);
  form(c, [b, third]);
  pass(c, 1000);
  t.same(resourcesOn([b, third]), ['old']);
  form(c, hosts);
  t.same(resourcesOn(hosts), ['old']);
  t.end();
});

void t.test('later changes by others are kept, and overlapping ones are reported', (t) => {
  const { c, hosts } = running();
  const [a, b] = hosts;
  const described = configuration('old', 'new').replaceAll('"Dummy"', '"Dummy" description="x"');
  commitConfirmed(c, a, described, MINUTE);
  configure(
    c,
    b,
    described
      .replace('id="old"', 'id="other"')
      .replace(
        '</resources>',
        '<primitive id="old" class="ocf" provider="heartbeat" type="Dummy" description="y"/></resources>',
      ),
  );
  pass(c, 2 * MINUTE);
  t.same(resourcesOn(hosts), ['other old']);
  t.match(formatXml(a.machine.controller.store.root), 'description="y"');
  const told = hosts.flatMap(({ said }) => said.filter((each) => each.startsWith('change-undone')));
  t.match(told, [
    /the change by ann on a was not confirmed in time and is being rolled back; later changes that others made to old will be kept/,
  ]);
  t.end();
});

void t.test('two unconfirmed changes are rolled back together at the later deadline', (t) => {
  const { c, hosts } = running();
  commitConfirmed(c, hosts[0], configuration('old', 'new'), MINUTE);
  commitConfirmed(c, hosts[1], configuration('new', 'newer'), 3 * MINUTE);
  pass(c, 2 * MINUTE);
  t.same(resourcesOn(hosts), ['new newer']);
  pass(c, 2 * MINUTE);
  t.same(resourcesOn(hosts), ['old']);
  t.end();
});

void t.test('the deadline counts from the change, regardless of clock skew', (t) => {
  for (const minutes of [-30, 30]) {
    const { c, hosts } = running();
    const wall = epochMs(1_700_000_000_000 + c.time + minutes * MINUTE);
    feed(c, hosts[0], { kind: 'clock', wall });
    checkCommitted(t, commitConfirmed(c, hosts[1], configuration('old', 'new'), 5 * MINUTE));
    pass(c, 4 * MINUTE);
    t.same(resourcesOn(hosts), ['old new'], `the DC is ${minutes} minutes ahead`);
    pass(c, MINUTE);
    t.same(resourcesOn(hosts), ['old']);
  }
  t.end();
});

void t.test(
  'a change made just in time is not rolled back at the deadline of an earlier one',
  (t) => {
    const { c, hosts } = running();
    const [a, b] = hosts;
    commitConfirmed(c, b, configuration('old', 'new'), MINUTE);
    c.time += MINUTE;
    const parsed = parseXml(
      `<configuration>${configuration('old', 'new', 'newer')}</configuration>`,
    );
    const old = firstChild(b.machine.controller.store.root, 'configuration');
    if (old === undefined || !parsed.ok) throw new Error('no configuration');
    const change = cibChangeBetween(old, parsed.value);
    const note = { client: '', confirmWithinMs: 5 * MINUTE };
    const request = { kind: 'change-configuration', change, user: 'ann', note } as const;
    feed(c, b, { kind: 'request', id: 'later', request });
    // The DC has not received the change yet.
    feed(c, a, { kind: 'tick' });
    settle(c);
    t.match(b.answers.get('later'), { kind: 'receipt' });
    pass(c, 4 * MINUTE);
    t.same(resourcesOn(hosts), ['old new newer']);
    pass(c, 2 * MINUTE);
    t.same(resourcesOn(hosts), ['old']);
    t.end();
  },
);

void t.test('no rollback timer is set before the members have agreed on the view', (t) => {
  const { c, hosts } = running();
  const [dc, b] = hosts;
  checkCommitted(t, commitConfirmed(c, b, configuration('old', 'new'), MINUTE));
  beginView(c, hosts);
  c.time += 2 * MINUTE;
  t.equal(controllerDeadline(dc.machine.controller), undefined);
  t.end();
});

void t.test('an existing ACL reference to a resource does not prevent its rollback', (t) => {
  const { c, hosts } = running();
  const rule = '<acl_permission id="p" kind="write" reference="new"/>';
  const acls = `<acls><acl_role id="r">${rule}</acl_role></acls>`;
  configure(c, hosts[0], `${configuration('old')}${acls}`);
  commitConfirmed(c, hosts[1], `${configuration('old', 'new')}${acls}`, MINUTE);
  t.same(resourcesOn(hosts), ['old new']);
  pass(c, 2 * MINUTE);
  t.same(resourcesOn(hosts), ['old']);
  t.match(formatXml(hosts[0].machine.controller.store.root), 'reference="new"');
  t.end();
});
