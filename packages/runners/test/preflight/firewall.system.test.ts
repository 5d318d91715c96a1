/** Tests the firewall check against nftables. Two addresses of the test's network namespace play the two nodes. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { networkInterfaces } from 'node:os';
import { resourceId } from '@holdfast/base';
import { missing } from '@holdfast/base/test/needs.js';
import { type PreflightRequest, probePorts } from '@holdfast/runners';
import { FirewallTests } from '#src/preflight/firewall.js';
import t, { type Test } from 'tap';
import { harness, operation } from '../support.ts';
import { codes, inspect, request } from './support.ts';

const [OWN, PEER, FLOATING] = ['10.99.0.1', '10.99.0.2', '10.99.0.100'];
const isIsolated = Object.keys(networkInterfaces()).join() === 'lo';
const skip =
  missing({ root: true, packages: ['iproute2', 'nftables'] }) ||
  (!isIsolated && 'needs a network namespace of its own');
const PORT = 'tcp 0.0.0.0 8080';
/** The start binds the port without SO_REUSEADDR, which a socket in TIME_WAIT would prevent. */
const AGENT = `case $1 in
  meta-data) echo '<resource-agent/>' ;;
  start | monitor) perl -MIO::Socket::INET -e 'IO::Socket::INET->new(LocalPort => 8080, Listen => 1) or exit 1' ;;
esac`;

type Peer = NonNullable<PreflightRequest['peer']>;

const sh = (script: string): string => execFileSync('sh', ['-ec', script], { encoding: 'utf8' });
const peer: Peer = {
  name: 'haone',
  probePorts: async (asked) =>
    (await probePorts(asked)).map(({ code }) => ({ code, source: PEER })),
};

function setRules(...rules: readonly string[]): void {
  sh(`nft 'add table inet test; delete table inet test; add table inet test
    add chain inet test in { type filter hook input priority 0; }
    ${rules.map((rule) => `add rule inet test in ${rule}`).join('\n')}'`);
}

function open(t: Test) {
  const h = harness({ ocf: { 'test/app': AGENT } });
  t.teardown(h.close);
  const address = { resource: resourceId('ip'), parameters: { ip: FLOATING } };
  const resources = [
    operation('ocf:test:app', 'preflight'),
    operation('ocf:holdfast:address', 'preflight', address),
  ].map((op) => ({ op, isActive: false }));
  const check = (more: Partial<PreflightRequest> = {}) =>
    h.runners.preflight(request({ resources, peer, learned: [PORT], ...more }));
  return { h, check };
}

if (skip === false)
  sh(`ip link add lan type veth peer name switch; ip link set switch up; ip link set lan up
    for ip in ${OWN} ${PEER}; do ip address add $ip/24 dev lan; done
    until ip link show lan | grep -q 'state UP'; do sleep 0.1; done`);

void t.test('a port is blocked only if it is open on the active node', { skip }, async (t) => {
  const server = createServer((client) => client.destroy()).listen(8081, PEER);
  t.teardown(() => server.close());
  await once(server, 'listening');
  // With this kind of fact, the server of the other node does not count as a rival for the port.
  const [served, udp] = [`offers tcp 0.0.0.0 8081`, 'udp 0.0.0.0 5300'];
  const rows: readonly (readonly [
    string,
    readonly string[],
    string,
    Partial<PreflightRequest>?,
  ])[] = [
    ['tcp dport 9 drop', [served, udp], ''],
    [`ip daddr ${OWN} tcp dport 8081 drop`, [served], 'port-blocked'],
    [`ip daddr ${OWN} tcp dport 8081 reject`, [served], 'port-blocked'],
    [`ip daddr ${OWN} tcp dport 8081 reject with icmpx admin-prohibited`, [served], 'port-blocked'],
    [`ip daddr ${OWN} tcp dport 8080 drop`, [`tcp ${FLOATING} 8080`], 'port-blocked'],
    ['tcp dport 8081 reject', [served], 'preflight-failed'],
    ['tcp dport 8081 reject', [served], '', { acceptsBlockedPorts: true }],
    ['tcp dport 8081 reject', [served, PORT], ''],
    ['udp dport 5300 drop', [udp], 'preflight-failed'],
    ['tcp dport 8080 drop', ['tcp 127.0.0.1 8080'], ''],
  ];
  for (const [rule, learned, expected, more] of rows) {
    setRules(rule);
    t.equal(
      codes(await open(t).check({ learned, ...more })),
      expected,
      `${rule}: ${learned.join()}`,
    );
  }

  const { check } = open(t);
  setRules(`ip daddr ${OWN} tcp dport 8081 reject`);
  await check({ learned: [served] });
  t.equal(
    codes(await check({ learned: [served], peer: undefined })),
    'port-blocked',
    'the result outlasts the peer',
  );
  setRules();
  t.equal(codes(await check({ learned: [served] })), '');
});

void t.test('the port of an instance that has just stopped is not blocked', { skip }, async (t) => {
  setRules();
  const server = createServer((client) => client.destroy()).listen(8082, PEER);
  t.teardown(() => server.close());
  await once(server, 'listening');
  const op = operation('ocf:holdfast:address', 'preflight', { parameters: { ip: FLOATING } });
  const inspection = await inspect(
    { kind: 'port', port: 8082, address: '0.0.0.0' },
    { resources: [{ op, isActive: false }], peer, isActive: true },
  );
  await new FirewallTests().run(inspection);
  t.equal(codes(inspection), '');
  t.match([...inspection.gaps], [/its server was not listening/]);
});

void t.test('the listener gives way to a start and to a probe', { skip }, async (t) => {
  setRules();
  for (const task of ['start', 'monitor']) {
    const { h, check } = open(t);
    const takeOver: Peer['probePorts'] = async (asked) => {
      const results = await peer.probePorts(asked);
      t.match(sh('ss -Hltn'), `${OWN}:8080`);
      t.match(await h.run(h.op('ocf:test:app', task)), { rc: 0 }, `the port is free for a ${task}`);
      return results;
    };
    t.equal(codes(await check({ peer: { ...peer, probePorts: takeOver } })), 'preflight-failed');
    t.equal(codes(await check()), '');
    t.equal(sh('ss -Htan sport = :8080'), '', 'no socket remains');
  }
});

void t.test('an older peer leaves the firewall untested', { skip }, async (t) => {
  const skipped = { kind: 'skipped', why: 'too old' } as const;
  const found = await open(t).check({
    peer: { ...peer, probePorts: () => Promise.resolve(skipped) },
  });
  t.equal(codes(found), '');
  t.match(found.unknown.join(), /the firewall for TCP port 8080: too old/);
});
