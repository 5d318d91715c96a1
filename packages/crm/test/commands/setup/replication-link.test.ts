/** Tests the choice of a replication network, and the states in which a running link may change. */
import { ok } from '@holdfast/base';
import { parseDrbdLink, setDrbdOption } from '@holdfast/drbd';
import { recordedAnswers, recordedStatus } from '@holdfast/drbd/test/recordings.js';
import type { RecipeNode } from '#src/change/nodes.js';
import { findNetworkAddresses } from '#src/workloads/common/replication/network.js';
import type { LinkFacts } from '#src/workloads/volume/secure/inspect.js';
import { planLink } from '#src/workloads/volume/secure/plan.js';
import { THIS_HOST } from '#src/host/cluster-hosts.js';
import t from 'tap';
import { cibWith } from '../../support/recipe-facts.js';
import { questionsFor } from '../../support/recipe-answers.js';
import { KUBERNETES } from '#src/workloads/kubernetes/workload.js';

function nodeWith(name: string, addresses: string): RecipeNode {
  const stdout = Buffer.from(addresses.replace(/(\S+) ?/g, 'address=$1\n'));
  const access = { ...THIS_HOST, run: () => Promise.resolve(ok({ code: 0, stdout, stderr: '' })) };
  return { name, address: '', isLocal: false, access };
}

void t.test('a network selects one fixed address of each node', async (t) => {
  const nodes = [
    nodeWith('a', '10.0.0.9 10.0.0.1 10.1.0.1 fd00::1'),
    nodeWith('b', '10.0.0.2 10.1.0.1 fd00::2'),
  ] as const;
  const cib = cibWith(
    '<primitive class="ocf"><instance_attributes><nvpair name="ip" value="10.0.0.9"/></instance_attributes></primitive>',
  );
  t.same(await findNetworkAddresses(nodes, cib, '10.0.0.0/24'), ok(['10.0.0.1', '10.0.0.2']));
  t.same(
    await findNetworkAddresses(nodes, cib, 'b=FD00:0::2,a=fd00::1'),
    ok(['fd00::1', 'fd00::2']),
  );
  for (const [answer, fault] of [
    ['10.0.0.0/8', /a has 10.0.0.1 and 10.1.0.1; choose/],
    ['10.1.0.0/16', /two different addresses/],
    ['a=10.0.0.1,b=fd00::2', /same family/],
    ['a=10.0.0.9,b=10.0.0.2', /a has no such fixed address/],
    ...['', 'eth1', '10.0.0.1', '10.0.0.0/33', 'a=10.0.0.1', 'a=10.0.0.1,c=10.0.0.2'].map(
      (each) => [each, /expected a subnet/] as const,
    ),
  ] as const)
    t.match(await findNetworkAddresses(nodes, cib, answer), { fault }, answer);
});

void t.test('Kubernetes accepts a network for either datastore', (t) => {
  const check = (datastore: string): unknown =>
    questionsFor(KUBERNETES, { datastore, 'replication-network': '' })
      .filter(({ option }) => option === 'replication-network')
      .map((question) => question.check?.('10.0.0.0/24'));
  t.strictSame(check('etcd'), [undefined]);
  t.strictSame(check('kine'), [undefined]);
  t.end();
});

function recorded(node: string, state: string): LinkFacts {
  const output = (command: string): string => recordedAnswers(node).get(command)?.output ?? '';
  const text = output('drbdadm dump all');
  return {
    ...{ node, host: node, file: { path: 'shop.res', text }, exposedFiles: [], generations: [] },
    pending: [],
    configured: parseDrbdLink(text, 'shop'),
    active: parseDrbdLink(output('drbdsetup show shop --show-defaults'), 'shop'),
    status: recordedStatus(node, state),
  };
}

function plan(state: string, subnet: string, changes: Partial<LinkFacts> = {}): string {
  const addresses = new Map([1, 2].map((n) => [`n${n}`, `${subnet}.${n}`]));
  const planned = planLink([recorded('n1', state), { ...recorded('n2', state), ...changes }], {
    resource: 'shop',
    newSecret: 's',
    addresses,
  });
  return planned.ok ? planned.value.map(({ activation }) => activation).join(' ') : planned.fault;
}

void t.test('a connection is closed only for new addresses, and only if that is safe', (t) => {
  t.equal(plan('01-in-sync', '10.77.0'), 'options options');
  t.equal(plan('01-in-sync', '10.77.0', { status: undefined }), 'options none');
  t.equal(plan('01-in-sync', '10.78.0'), 'follow lead');
  t.equal(plan('10-link-cut-resumed', '10.78.0'), 'reconnect reconnect');
  t.match(plan('04-primary-disk-failed', '10.78.0'), /n2 has lost its disk/);
  t.match(plan('08-resync-after-resize', '10.78.0'), /not in sync/);
  t.match(plan('09-link-cut-suspended', '10.78.0'), /suspended on n1/);
  t.match(plan('01-in-sync', '10.77.0', { pending: ['detach'] }), /names other disks/);
  t.match(plan('11-split-brain', '10.77.0', { status: undefined }), /cannot be ruled out/);
  const file = { path: 'shop.res', text: 'resource shop { }' };
  t.match(plan('01-in-sync', '10.78.0', { file }), /has no node-id/);
  const configured = parseDrbdLink('resource shop { on n1 {} on n2 {} on n3 {} }', 'shop');
  t.match(plan('01-in-sync', '10.77.0', { configured }), /would lock them out/);
  t.end();
});

void t.test('a secret that all users can read is replaced on both nodes', (t) => {
  const texts = (exposedFiles: readonly string[]): readonly string[] => {
    const withSecret = (node: string): LinkFacts => {
      const facts = recorded(node, '01-in-sync');
      const edited = setDrbdOption(facts.file.text, 'shop', {
        section: 'net',
        option: 'shared-secret',
        value: '"old"',
      });
      const text = edited.ok ? edited.value : '';
      return { ...facts, file: { ...facts.file, text }, configured: parseDrbdLink(text, 'shop') };
    };
    const request = { resource: 'shop', newSecret: 'new', addresses: new Map<string, string>() };
    const planned = planLink([withSecret('n1'), { ...withSecret('n2'), exposedFiles }], request);
    return planned.ok
      ? planned.value.map(
          ({ text }) =>
            text
              .match(/shared-secret\s+"\w+"/g)
              ?.join()
              .replace(/\s+/, ' ') ?? '',
        )
      : [];
  };
  t.same(texts(['shop.res']), ['shared-secret "new"', 'shared-secret "new"']);
  t.same(texts(['other.res']), ['shared-secret "old"', 'shared-secret "old"']);
  t.end();
});
