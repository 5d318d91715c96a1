import { nodeName } from '@holdfast/base';
import { simulateNodeLoss } from '@holdfast/scheduler';
import t from 'tap';
import { forecastFailover } from '#src/forecast.js';
import { after, settledCluster } from './support/settled.ts';

const dummy = (id: string, more = ''): string => `primitive ${id} ocf:holdfast:dummy ${more}`;
const PDU = 'primitive pdu stonith:fence-pdu params pcmk_host_list="a b" pcmk_delay_base=a:5s';
const BMC = 'primitive bmc stonith:fence-ipmi params pcmk_host_list="a b" pcmk_delay_base=a:5s';
const plug = (node: string, address = node): string =>
  `primitive plug-${node} stonith:fence-smartplug params ip=${address} pcmk_delay_base=a:5s pcmk_host_map=${node}:${node === 'a' ? 1 : 2}`;
const guest = (node: string, address = node): string =>
  `primitive vm-${node} stonith:fence_virsh params ip=${address} pcmk_delay_base=a:5s pcmk_host_list=${node}`;
const WEB = [dummy('web'), 'location home web 100: a'];

const PAIRS: Readonly<Record<string, readonly [readonly string[], ...object[]]>> = {
  'no obstacle': [[PDU, ...WEB]],
  'only a BMC': [
    [BMC, ...WEB],
    { code: 'power-loss', nodes: ['a'] },
    { code: 'power-loss', nodes: ['b'] },
  ],
  'only a BMC, on purpose': [[BMC, ...WEB, 'rsc_defaults harmless-warnings=power-loss']],
  'a smart plug for each node': [
    [plug('a'), plug('b'), ...WEB],
    { code: 'power-loss', text: /^if plug-a loses power together with a/, nodes: ['a'] },
    { code: 'power-loss', text: /^if plug-b loses power together with b/, nodes: ['b'] },
  ],
  'a hypervisor for each node': [
    [guest('a'), guest('b'), ...WEB],
    { code: 'power-loss', nodes: ['a'] },
    { code: 'power-loss', nodes: ['b'] },
  ],
  'one hypervisor for both nodes': [[guest('a', 'kvm'), guest('b', 'KVM'), ...WEB]],
  'a PDU for each node': [
    [...[plug('a'), plug('b')].map((line) => line.replace('smartplug', 'pdu')), ...WEB],
    { code: 'power-loss', nodes: ['a'] },
    { code: 'power-loss', nodes: ['b'] },
  ],
  'smart plugs on one circuit': [
    [plug('a'), plug('b'), ...WEB, 'rsc_defaults harmless-warnings=power-loss'],
  ],
  'one smart plug with two relays': [[plug('a', 'strip'), plug('b', 'strip'), ...WEB]],
  'two PDUs that each supply both nodes': [
    [PDU, PDU.replace('pdu ', 'pdu2 '), 'fencing_topology pdu,pdu2', ...WEB],
  ],
  'a PDU behind its BMC': [[BMC, PDU, 'fencing_topology a: bmc pdu b: bmc pdu', ...WEB]],
  'a disabled fence device': [
    [`${PDU} meta target-role=Stopped`, ...WEB],
    { code: 'fencing', fix: 'crm resource start pdu', nodes: ['a', 'b'] },
  ],
  'a node that no device can fence': [
    [PDU.replace('"a b"', 'b'), ...WEB],
    { code: 'fencing', text: 'no device can fence a', nodes: ['a'] },
    { code: 'power-loss', text: /^if pdu loses power together with b/, nodes: ['b'] },
  ],
  'a peer in maintenance mode': [
    [PDU, ...WEB, 'node 2: b attributes maintenance=on'],
    { code: 'maintenance', fix: 'crm node ready b' },
  ],
  'too little capacity for both resources': [
    [
      ...[PDU, 'property placement-strategy=balanced'],
      ...['node 1: a utilization cpu=4', 'node 2: b utilization cpu=4'],
      ...[dummy('web', 'meta priority=1 utilization cpu=3'), dummy('db', 'utilization cpu=3')],
    ],
    { code: 'placement', subject: 'db', text: /capacity/, nodes: ['a', 'b'] },
  ],
  'a peer without connectivity': [
    [
      ...[PDU, 'node 1: a attributes pingd=1', dummy('web')],
      'location connected web rule -inf: not_defined pingd or pingd lte 0',
    ],
    { code: 'constraint', subject: 'connected', fix: 'check the node attribute pingd of b' },
  ],
};

for (const [name, [lines, ...causes]] of Object.entries(PAIRS))
  void t.test(`a pair with ${name}`, (t) => {
    const forecast = forecastFailover(settledCluster(['a', 'b'], lines));
    t.match(forecast, { state: causes.length === 0 ? 'ready' : 'not-ready', causes });
    t.equal(forecast.causes.length, causes.length);
    t.end();
  });

void t.test('a resource that keeps running without its ticket would not be recovered', (t) => {
  const lines = [PDU, ...WEB, 'rsc_ticket needs-site site: web loss-policy=freeze'];
  const input = settledCluster(['a', 'b'], lines, [
    { kind: 'ticket', ticket: 'site', to: 'grant' },
  ]);
  t.equal(forecastFailover(input).state, 'ready');
  const cib = after(input.cib, [{ kind: 'ticket', ticket: 'site', to: 'revoke' }]);
  t.match(forecastFailover({ ...input, cib }).causes, [{ fix: 'crm site ticket grant site' }]);
  t.end();
});

void t.test('a full disk and a lost arbitrator are named', (t) => {
  const input = settledCluster(['a', 'b'], [PDU, ...WEB]);
  const disk = { node: 'b', trouble: 'ENOSPC', folder: '/var', mountPoint: '/', sinceMs: 1 };
  t.match(forecastFailover({ ...input, disks: [disk] }).causes, [{ code: 'disk', nodes: ['a'] }]);
  const members = input.facts.members.map((each) => ({ ...each, keepsQuorum: false }));
  const facts = { ...input.facts, members, arbitrator: { isCounted: false, heartbeatMs: 1000 } };
  t.match(forecastFailover({ ...input, facts }).causes, [{ subject: 'arbitrator' }]);
  t.end();
});

void t.test('a missing vote does not hide an outdated replica', (t) => {
  const database = ['primitive db ocf:holdfast:postgres', 'clone dbs db meta promotable=true'];
  const input = settledCluster(['a', 'b'], [PDU, 'node 1: a attributes master-db=1', ...database]);
  const members = input.facts.members.map((each) => ({ ...each, keepsQuorum: false }));
  const facts = { ...input.facts, members, arbitrator: { isCounted: false, heartbeatMs: 1000 } };
  t.same(
    forecastFailover({ ...input, facts }).causes.map(({ code, nodes }) => [code, ...nodes]),
    [
      ['quorum', 'a', 'b'],
      ['not-promotable', 'a'],
    ],
  );
  t.end();
});

void t.test('a missing secret counts only on the node that would need it', (t) => {
  const input = settledCluster(['a', 'b'], [PDU, ...WEB]);
  const without = (resource: string, node: string): unknown =>
    forecastFailover({
      ...input,
      missingFiles: [{ kind: 'secret', node, resource, parameter: 'password' }],
    }).causes.map(({ code, subject, nodes }) => [code, subject, nodes]);
  t.same(without('web', 'b'), [['secret-missing', 'web on b', ['a']]]);
  t.same(without('web', 'a'), []);
  t.same(without('pdu', 'a'), [['secret-missing', 'pdu on a', ['b']]]);
  t.end();
});

void t.test('a fencing path whose power queries fail is not relied on', (t) => {
  const causes = (nodes: readonly string[], executors: readonly string[]): unknown =>
    forecastFailover({
      ...settledCluster(nodes, [PDU.replace('a b', nodes.join(' ')), ...WEB]),
      failingQueries: executors.map((executor) => ({
        executor,
        target: 'a',
        device: 'pdu',
        failure: 'no outlet 99',
      })),
    }).causes.map(({ text, nodes: affected }) => [text, affected]);
  const expected = [['b cannot query pdu for a: no outlet 99', ['a']]];
  t.same(causes(['a', 'b'], ['b']), expected);
  t.same(causes(['a', 'b', 'c', 'd'], ['b']), [], 'another member can fence');
  t.same(causes(['a', 'b', 'c', 'd'], ['b', 'c']), expected);
  t.end();
});

void t.test('monitors that are being cancelled do not keep the simulation going', (t) => {
  const lines = ['property stonith-enabled=false', dummy('web', 'op monitor interval=10s')];
  const input = settledCluster(['a', 'b'], lines);
  const { configuration } = settledCluster(['a', 'b'], [...lines.slice(0, 1), dummy('web')]).cib;
  const loss = { now: input.now, isQuorate: true, trialsMax: 0, checkpoint: () => undefined };
  const cib = { ...input.cib, configuration };
  t.same(
    simulateNodeLoss({ ...loss, cib, nodes: [nodeName('b')], action: 'fence' }).transitions,
    [],
  );
  t.end();
});

void t.test('a large cluster names only the real cause, in few scheduler runs', (t) => {
  const nodes = Array.from({ length: 16 }, (_, index) => `n${index + 1}`);
  const services = Array.from({ length: 80 }, (_, index) => [
    dummy(`s${index}`),
    ...[0, 1].map(
      (rank) =>
        `location s${index}-${rank} s${index} resource-discovery=exclusive ${9 - rank}: n${((index + rank) % 16) + 1}`,
    ),
  ]);
  const input = settledCluster(nodes, [
    ...['property stonith-enabled=false', 'node 9: n9 attributes standby=on'],
    ...services.flat(),
  ]);
  let runs = 0;
  const { causes } = forecastFailover(input, () => (runs += 1));
  t.same(
    causes.map(({ text, nodes: affected }) => [text, affected]),
    [['n9 is on standby', ['n8', 'n10']]],
  );
  t.ok(runs <= 3 * nodes.length, `${runs} runs`);
  t.end();
});

void t.test('a path that one member distrusts is not relied on by any', (t) => {
  const input = settledCluster(['a', 'b', 'c'], [PDU.replace('a b', 'a b c'), ...WEB]);
  const path = { target: nodeName('a'), device: 'pdu', executor: nodeName('b') };
  const check = {
    kind: 'asked',
    isGood: false,
    words: '',
    tookMs: 0,
    atMs: 1,
    goodAtMs: null,
  } as const;
  const facts = { ...input.facts, distrusted: [{ ...path, ...check }] };
  t.match(forecastFailover({ ...input, facts }), {
    state: 'not-ready',
    causes: [{ text: 'pdu has shown no power for a while it was running', nodes: ['a'] }],
  });
  t.end();
});
