/** Tests that valid but almost certainly mistaken values each cause a warning, and that sound files cause none. */
import t from 'tap';
import { describeConfFault, corosyncConfFaultsOnHost } from '@holdfast/corosync-conf';
import { conf, faults, nodelist, read, SEED } from './support/conf.ts';

const KNET = 'transport: knet\ncrypto_cipher: aes256\ncrypto_hash: sha256';

/** Returns node entries, given each node's address on each link. */
function nodes(...all: readonly (readonly string[])[]): string {
  return all
    .map((addresses, index) => {
      const links = addresses.map((each, link) => `ring${link}_addr: ${each}`).join('\n');
      return `node {\n${links}\nname: n${index + 1}\nnodeid: ${index + 1}\n}`;
    })
    .join('\n');
}

function said(text: string): readonly string[] {
  return read(text)
    .warnings.map(describeConfFault)
    .filter((one) => !/has a single link|does not select the algorithm|was already set/.test(one));
}

void t.test('common mistakes are reported with a fix', (t) => {
  const rows: readonly (readonly [string, RegExp])[] = [
    [conf({ totem: 'token: 220' }), /token "220" is 220ms: .*use 220000 for 220 seconds/],
    [
      conf({ totem: 'clear_node_high_bit: on' }),
      /high_bit "on" is not a valid value .* is treated as no; use yes/,
    ],
    [
      conf({ totem: 'token: 3000000' }),
      /totem\.token "3000000" is 50m: detecting and recovering from a node/,
    ],
    [conf({ totem: 'consensus: 90000' }), /totem\.consensus "90000" .*every recovery will wait/],
    [conf({ totem: 'token_coefficient: 65000' }), /token_coefficient "65000" is .*each node/],
    [conf({ totem: 'join: 1500' }), /totem\.join "1500" is .*rings will form slowly/],
    [conf({ totem: 'token: 60000\nmerge: 20000' }), /totem\.merge "20000" is .*find each other/],
    [conf({ totem: 'downcheck: 100000' }), /totem\.downcheck "100000" is .*interface/],
    [conf({ totem: 'fail_recv_const: 3' }), /fail_recv_const "3" makes a node leave/],
    [conf({ totem: 'netmtu: 300' }), /totem\.netmtu "300" is below the minimum MTU of any network/],
    [conf({ totem: 'knet_pmtud_interval: 30000' }), /knet_pmtud_interval "30000" .*in seconds/],
    [conf({ quorum: '' }), /quorum has two nodes, but two_node is not set: .*set two_node: 1/],
    [conf({ nodes: nodelist(3), quorum: 'expected_votes: 9' }), /expected_votes is 9, .*never/],
    [
      conf({ nodes: nodelist(3, [5, 1, 1]), quorum: '' }),
      /gives n1 5 of 7 votes: the cluster will lose quorum if that node fails/,
    ],
    [
      conf({
        nodes: nodelist(3),
        quorum: 'last_man_standing: 1\nwait_for_all: 1\nlast_man_standing_window: 10',
      }),
      /last_man_standing_window "10" is 10ms: .*use 10000 for 10 seconds/,
    ],
    [
      conf({ totem: KNET, nodes: nodes(['10.0.0.1', '10.0.0.101'], ['10.0.0.2', '10.0.0.102']) }),
      /ring1_addr "10\.0\.0\.101" appears to be on the same network as ring0_addr/,
    ],
    [
      conf({ totem: KNET, nodes: nodes(['fd00:1::1', 'fd00:1::11'], ['fd00:1::2', 'fd00:1::12']) }),
      /ring1_addr "fd00:1::11" appears to be on the same network as ring0_addr/,
    ],
    [conf({ nodes: nodes(['127.0.0.1'], ['10.0.0.2']) }), /"127\.0\.0\.1" is a loopback address/],
    [conf({ nodes: nodes(['0.0.0.0'], ['10.0.0.2']) }), /"0\.0\.0\.0" is not a host address/],
    [conf({ nodes: nodes(['10.0.0.1'], ['239.1.1.2']) }), /"239\.1\.1\.2" is a multicast/],
    [
      conf({ nodes: nodes(['169.254.3.1'], ['169.254.3.2']) }),
      /"169\.254\.3\.\d" is a self-assigned link-local address/,
    ],
    [
      conf({ nodes: nodes(['fe80::1'], ['fe80::2']) }),
      /"fe80::\d" is a link-local address and needs an interface suffix/,
    ],
    [
      conf({ nodes: nodes(['n2'], ['n1']) }),
      /"n\d" is the name of another node, not of n\d; .*swapped/,
    ],
    [
      conf({ nodes: nodes(['10.0.0.1'], ['10.0.0.2']).replace('name: n2', 'name: N1') }),
      /name "N1" differs from n1 only in case/,
    ],
    [
      `${conf({})}\nlogging {\nto_logfile: yes\n}`,
      /to_logfile "yes" is enabled, but no logfile is set/,
    ],
    [`${conf({})}\nlogging {\nfileline: yes\n}`, /fileline "yes" is rejected by Corosync.*use on/],
  ];
  for (const [text, sentence] of rows) {
    const found = said(text);
    t.ok(found.length > 0, String(sentence));
    for (const each of found) t.match(each, sentence);
  }
  t.match(faults(conf({ totem: 'token: 10' }))[0], /less than 30 ms; .*use 10000 for 10 seconds/);
  t.match(faults(conf({}).replace('secauth: on', 'secauth: yes')), [
    /secauth "yes" is not a valid value/,
  ]);
  t.end();
});

void t.test('no option hides that the failure of one node would cost the quorum', (t) => {
  const device = (votes: number): string =>
    `device {\nmodel: net\nvotes: ${votes}\nnet {\nhost: 192.0.2.9\n}\n}`;
  const pair = /two_node is not set.*set two_node: 1/;
  const rows: readonly (readonly [readonly number[], string, RegExp | undefined])[] = [
    [[1, 1], 'last_man_standing: 1', pair],
    [[1, 1], 'allow_downscale: 1\nexpected_votes: 1', pair],
    [[2, 2], '', /two_node is not set.*one vote.*set two_node: 1/],
    [[1, 1, 0], '', pair],
    [[1, 1], 'auto_tie_breaker: 1', /if n1 fails.*two_node: 1/],
    [[1, 1], 'two_node: 1\nauto_tie_breaker: 1\nauto_tie_breaker_node: highest', /if n2 fails/],
    [[1, 1], 'auto_tie_breaker: 1\nauto_tie_breaker_node: 2 1', /if n2 fails/],
    [[1, 1], device(0), /device has no votes/],
    [[2, 1], device(1), /gives n1 2 of 4 votes/],
    [[2, 1, 1], '', /gives n1 2 of 4 votes/],
    [[1, 1, 1], `expected_votes: 4`, /if any node fails; remove expected_votes/],
    [[1, 1, 1], `expected_votes: 1`, undefined],
    [[1, 1, 2], 'auto_tie_breaker: 1', undefined],
    [[1, 1], device(1), undefined],
  ];
  for (const [votes, options, expected] of rows) {
    const text = conf({
      nodes: nodelist(votes.length, votes),
      quorum: `wait_for_all: 1\n${options}`,
    });
    const found = said(text).filter((each) => each.includes(' fails'));
    t.matchOnly(found, expected === undefined ? [] : [expected], `${votes.join()} ${options}`);
  }
  t.end();
});

void t.test('sound files cause no warnings', (t) => {
  const twoLinks = nodes(['10.0.0.1', '10.0.1.1'], ['10.0.0.2', '10.0.1.2']);
  for (const text of [
    conf({}),
    conf({ nodes: nodelist(3), quorum: '' }),
    conf({ nodes: nodelist(16), quorum: '' }),
    conf({ totem: 'token: 1000' }),
    conf({ totem: 'token: 30000\ntoken_retransmits_before_loss_const: 10\njoin: 60' }),
    conf({ totem: 'token: 5000\nconsensus: 6000\nmax_messages: 20\nnetmtu: 1500' }),
    conf({ nodes: nodes(['127.0.0.1'], ['127.0.0.2']) }),
    conf({ nodes: nodes(['haone'], ['hatwo']) }),
    conf({ nodes: nodes(['n1'], ['n2']) }),
    conf({ totem: KNET, nodes: twoLinks }),
    conf({ nodes: nodelist(4), quorum: 'auto_tie_breaker: 1' }),
  ])
    t.same(said(text), []);
  t.end();
});

void t.test('settings that cannot work on this host are reported', (t) => {
  const file = read(conf({ nodes: nodes(['n1'], ['n2']) }));
  const at = (n1: string, n2: string, own: string): readonly string[] =>
    corosyncConfFaultsOnHost(file, {
      hostname: 'n1',
      addresses: ['127.0.0.1', own],
      resolved: new Map([
        ['n1', [n1]],
        ['n2', [n2]],
      ]),
    }).map(describeConfFault);
  t.same(at('10.0.0.1', '10.0.0.2', '10.0.0.1'), []);
  t.same(at('127.0.1.1', '127.0.0.1', '10.0.0.1'), [], 'all nodes on one host');
  t.match(at('127.0.1.1', '10.0.0.2', '10.0.0.1'), [
    /^c:9: nodelist\.node\.ring0_addr "n1" resolves to the loopback address 127\.0\.1\.1 on this host, .*correct \/etc\/hosts\.$/,
  ]);
  t.match(at('10.0.0.1', '10.0.0.2', '10.0.0.2'), [/by name, .*address of n2; .*swapped\?$/]);
  t.end();
});

void t.test('a byte-order mark and CRLF are accepted, and UTF-16 and CR are rejected', (t) => {
  const names = (text: string): readonly string[] => read(text).nodes.map(({ name }) => name);
  t.same(names(`\uFEFF${SEED}`), ['haone', 'hatwo'], 'a byte-order mark');
  t.same(
    names(`\uFEFF${SEED.replaceAll('\n', '\r\n')}`),
    ['haone', 'hatwo'],
    'a byte-order mark and CRLF',
  );
  const utf16 = Buffer.from(SEED, 'utf16le').toString('utf8');
  t.match(faults(utf16), [/^c:1: .* UTF-16 without a byte order mark; save it as plain text/]);
  t.same(names(`# f\uFFFDr\n${SEED}`), ['haone', 'hatwo'], 'invalid bytes in a comment');
  t.match(faults(conf({ totem: 'keyfile: /k\uFFFDy' })), [
    /^c:\d+: .*keyfile.* contains bytes that are not valid UTF-8.*; retype/,
  ]);
  t.match(faults(conf({ totem: '\uFFFDtoken: 900' })), [/not valid UTF-8/], 'also in a key');
  t.same(faults(SEED.replaceAll('\n', '\r')), [
    'c:1: the file uses CR-only line endings; save it as plain text in UTF-8.',
  ]);
  t.match(faults(`# a\n\n# \0\n${SEED}`), [/^c:3: the file contains NUL bytes/]);
  t.end();
});

void t.test("the logging section accepts the values in Corosync's examples", (t) => {
  const logging = (...lines: readonly string[]): string =>
    `${conf({})}\nlogging {\n${lines.join('\n')}\n}`;
  for (const key of ['to_stderr', 'to_syslog', 'fileline', 'function_name', 'blackbox'])
    for (const value of ['on', 'off']) t.same(said(logging(`${key}: ${value}`)), []);
  const file = read(logging('syslog_priority: Info', 'syslog_facility: LOCAL3', 'debug: trace'));
  t.match(file.logging, { syslog_priority: 'info', syslog_facility: 'local3' });
  t.match(faults(logging('syslog_facility: local8')), [/local8" is not a valid value/]);
  t.match(faults(logging('logfile_priority: loud')), [/loud" is not a valid value/]);
  t.end();
});

void t.test('derived values are checked against the other keys', (t) => {
  t.match(faults(conf({ totem: 'join: 4000' })), [
    /^c:\d+: totem\.join "4000" is greater than the consensus timeout, which is 1\.2 × token \(3600 ms\); lower join/,
  ]);
  t.equal(read(conf({ totem: 'join: 3000\nconsensus: 9000' })).totem.joinMs, 3000);
  t.equal(read(conf({})).totem.ipVersion, 'ipv6-4');
  t.equal(read(conf({}).replace('udpu', 'udp')).totem.ipVersion, 'ipv4');
  t.equal(read(conf({ totem: 'ip_version: ipv6' }).replace('udpu', 'udp')).totem.ipVersion, 'ipv6');
  t.end();
});
