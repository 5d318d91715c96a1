import t from 'tap';
import { nodeId } from '@holdfast/base';
import { describeConfFault, effectiveQuorumConf, findLocalConfNode } from '@holdfast/corosync-conf';
import { conf, faults, nodelist, read, SEED } from './support/conf.ts';

void t.test('the sample configuration is parsed unchanged, with warnings', (t) => {
  const seed = read(SEED);
  t.match(seed.totem, {
    clusterName: 'ha',
    transport: 'udpu',
    sealed: false,
    port: 5405,
    linkPorts: [5405],
    tokenMs: 3000,
    effectiveTokenMs: 3000,
    tokenRetransmitMs: 714,
    holdMs: 561,
    consensusMs: undefined,
    effectiveConsensusMs: 3600,
    joinMs: 50,
    mergeMs: 200,
    tokenCoefficientMs: 650,
    windowSize: 50,
    maxMessages: 17,
  });
  t.match(seed.nodes, [
    { id: 1, name: 'haone', addresses: ['127.0.0.1'], votes: 1 },
    { id: 2, name: 'hatwo', addresses: ['127.0.0.2'], votes: 1 },
  ]);
  t.same(seed.warnings.map(describeConfFault), [
    'c:4: totem.secauth is off: anyone on this network can read cluster traffic, join the cluster and control it; generate a key and set secauth: on.',
    'c:8: totem.interface.bindnetaddr is ignored: the addresses in nodelist are used instead; remove the line.',
    'c:9: totem.interface.broadcast "yes" is ignored: datagrams are sent to each node by unicast; remove the line.',
    'c:15: nodelist has a single link: one broken cable would partition the cluster; consider adding a second link.',
    'c:27: quorum.last_man_standing has no effect with two_node: one node is already enough for quorum; remove it.',
  ]);
  const effective = effectiveQuorumConf(seed, nodeId(1));
  t.same(effective.ok && effective.value, {
    self: 1,
    votes: new Map([
      [1, 1],
      [2, 1],
    ]),
    expectedVotes: 2,
    twoNode: true,
    waitForAll: true,
    lastManStanding: { windowMs: 10_000 },
    autoTieBreaker: undefined,
    downscale: undefined,
    tracksExpectedVotes: false,
    device: undefined,
  });
  t.end();
});

void t.test('spaces, tabs, CRLF, comments and a missing final newline are accepted', (t) => {
  const text = `# mine\r\n${SEED.replaceAll('  ', '\t').replaceAll('\n', '\r\n').trimEnd()}`;
  t.same(
    read(text).nodes.map(({ name }) => name),
    ['haone', 'hatwo'],
  );
  t.end();
});

void t.test('Corosync keys that have no effect are accepted with a warning', (t) => {
  const { warnings } = read(
    conf({ totem: 'threads: 0\nrrp_mode: none\nknet_compression_level: 1' }),
  );
  t.same(
    warnings.map(({ key }) => key).filter((key) => key.startsWith('totem.')),
    ['totem.threads', 'totem.rrp_mode', 'totem.knet_compression_level'],
  );
  t.end();
});

void t.test('with three nodes, the token timeout grows and two_node is rejected', (t) => {
  const three = read(conf({ nodes: nodelist(3) }));
  t.match(three.totem, {
    effectiveTokenMs: 3650,
    tokenRetransmitMs: 869,
    holdMs: 685,
    effectiveConsensusMs: 4380,
  });
  const effective = effectiveQuorumConf(three, nodeId(3));
  t.match(effective.ok ? [] : effective.fault.map(describeConfFault), [
    'c:25: quorum.two_node requires two nodes with one vote each, but there are 3 voting nodes and 3 expected votes; remove it to use majority quorum.',
  ]);
  t.end();
});

void t.test('two links use separate ports and with knet require node names', (t) => {
  const two = nodelist(2).replaceAll(/ring0_addr: 10.0.0.(\d)/g, '$&\nring1_addr: 10.1.0.$1');
  const knet = conf({ nodes: two }).replace('udpu', 'knet');
  t.match(read(knet), { totem: { linkPorts: [5405, 5406] } });
  t.same(read(knet).nodes[1]?.addresses, ['10.0.0.2', '10.1.0.2']);
  t.same(faults(conf({ nodes: two })), []);
  t.match(faults(knet.replace('name: n2\n', '')), [
    /has no name, which is required with multiple links/,
  ]);
  t.match(faults(knet.replace('ring1_addr: 10.1.0.2\n', '')), [/has only 1 of the 2 links/]);
  t.match(faults(knet.replace('10.1.0.2', 'fe80::2')), [/mixes IPv4 and IPv6/]);
  t.end();
});

void t.test('combinations of quorum options yield the expected settings', (t) => {
  const cases = [
    {
      quorum: 'two_node: 1',
      want: { twoNode: true, waitForAll: true },
      why: 'wfa follows two_node',
    },
    {
      quorum: 'two_node: 1\nwait_for_all: 0',
      want: { twoNode: true, waitForAll: false },
      why: 'unless written',
    },
    { quorum: 'wait_for_all: 2', want: { waitForAll: true }, why: 'any number but 0 is yes' },
    {
      quorum: 'two_node: 1\nauto_tie_breaker: 1',
      want: { twoNode: false, waitForAll: true, autoTieBreaker: { kind: 'lowest' } },
      why: 'the tie breaker wins',
    },
    {
      quorum: 'expected_votes: 1',
      want: { expectedVotes: 2 },
      why: 'never below the votes there are',
    },
    {
      nodes: 3,
      quorum: 'auto_tie_breaker: 1',
      want: { autoTieBreaker: undefined },
      why: 'odd votes need wfa',
    },
    {
      nodes: 3,
      quorum: 'auto_tie_breaker: 1\nwait_for_all: 1',
      want: { autoTieBreaker: { kind: 'lowest' } },
      why: 'with wfa they may',
    },
    {
      nodes: 4,
      quorum: 'auto_tie_breaker: 1\nauto_tie_breaker_node: 4 2',
      want: { autoTieBreaker: { kind: 'list', nodes: [4, 2] } },
      why: 'a list is kept in order',
    },
    {
      nodes: 4,
      quorum: 'auto_tie_breaker: 1\nauto_tie_breaker_node: 9',
      want: { autoTieBreaker: undefined },
      why: 'a node nobody has',
    },
    {
      nodes: 3,
      votes: [2, 1, 1],
      quorum: 'last_man_standing: 1',
      want: { lastManStanding: undefined, expectedVotes: 4 },
      why: 'one vote each',
    },
    {
      nodes: 4,
      quorum: 'device {\nmodel: net\n}',
      want: { expectedVotes: 7 },
      why: 'the automatic votes of a device',
    },
    {
      nodes: 3,
      quorum: 'device {\nmodel: net\nvotes: 1\n}',
      want: { expectedVotes: 4 },
      why: 'or else one node with the device, and the other two, would both be quorate at a start',
    },
    {
      quorum: 'device {\nmodel: net\nvotes: 1\ntimeout: 500\nmaster_wins: 1\n}',
      want: { device: { votes: 1, timeoutMs: 500, syncTimeoutMs: 30_000, masterWins: true } },
      why: 'the device with its defaults',
    },
    {
      nodes: 5,
      quorum: 'expected_votes: 3\nallow_downscale: 1',
      want: { expectedVotes: 5, downscale: { floor: 3 }, tracksExpectedVotes: true },
      why: 'all are expected at the start, and no fewer than three at the end',
    },
    {
      nodes: 5,
      quorum: 'allow_downscale: 1',
      want: { expectedVotes: 5, downscale: undefined },
      why: 'a floor of all nodes is no downscaling',
    },
    {
      nodes: 3,
      quorum: 'expected_votes_tracking: 1',
      want: { tracksExpectedVotes: true, downscale: undefined },
      why: 'tracking alone',
    },
  ];
  for (const { nodes = 2, votes, quorum, want, why } of cases) {
    const effective = effectiveQuorumConf(
      read(conf({ nodes: nodelist(nodes, votes), quorum })),
      nodeId(1),
    );
    t.match(effective.ok && effective.value, want, why);
  }
  t.end();
});

void t.test('configurations on which Corosync exits at startup are rejected', (t) => {
  const cases = [
    {
      quorum: 'two_node: 1\ndevice {\nmodel: net\nvotes: 1\n}',
      says: /device and two_node are mutually exclusive/,
    },
    { quorum: 'last_man_standing: 1\ndevice {\nvotes: 1\n}', says: /device and last_man_standing/ },
    { quorum: 'auto_tie_breaker: 1\ndevice {\nvotes: 1\n}', says: /device and auto_tie_breaker/ },
    { quorum: 'allow_downscale: 1\ndevice {\nvotes: 1\n}', says: /device and allow_downscale/ },
    { quorum: 'expected_votes: 2\ndevice {\nvotes: 1\n}', says: /fewer than two votes/ },
    {
      nodes: 2,
      votes: [2, 1],
      quorum: 'device {\nmodel: net\n}',
      says: /must set votes because not every node/,
    },
    { quorum: 'expected_votes: 5\ntwo_node: 1', says: /two_node requires two nodes/ },
    {
      quorum: 'expected_votes: 3\ndevice {\nmodel: net\n}',
      says: /must set votes because expected/,
    },
    {
      nodes: 3,
      quorum: 'auto_tie_breaker: 1\nlast_man_standing: 1',
      says: /requires wait_for_all/,
    },
    { quorum: 'provider: corosync_ykd', says: /"corosync_ykd" is not a valid quorum provider/ },
  ];
  for (const { nodes = 2, votes, quorum, says } of cases) {
    const doubtful = read(conf({ nodes: nodelist(nodes, votes), quorum }));
    t.ok(
      doubtful.warnings.some(({ what }) => what.endsWith('will refuse to start')),
      quorum,
    );
    const effective = effectiveQuorumConf(doubtful, nodeId(1));
    t.match(effective.ok ? [] : effective.fault.map(describeConfFault), [says], quorum);
  }
  t.end();
});

void t.test('a host finds itself by name, then by short name, then by address', (t) => {
  const seed = read(SEED);
  const cases = [
    { hostname: 'hatwo', addresses: ['127.0.0.1'], is: 2, why: 'the name comes first' },
    { hostname: 'haone.example.org', addresses: [], is: 1, why: 'domain parts are taken off' },
    { hostname: 'elsewhere', addresses: ['127.0.0.2'], is: 2, why: 'then the address' },
  ];
  for (const { is, why, ...host } of cases) {
    const found = findLocalConfNode(seed, host);
    t.equal(found.ok && found.value.id, is, why);
  }
  const lost = findLocalConfNode(seed, { hostname: 'x', addresses: ['10.9.9.9'] });
  t.equal(
    lost.ok ? '' : describeConfFault(lost.fault),
    'c:15: nodelist lists haone, hatwo, but none of them matches this host (x) by name or address; add this host, or correct its name or ring0_addr.',
  );
  t.end();
});
