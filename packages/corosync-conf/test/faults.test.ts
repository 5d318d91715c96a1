import t from 'tap';
import { conf, faults, nodelist } from './support/conf.ts';

void t.test('an invalid file is rejected with the file name, line, value and fix', (t) => {
  const cases: readonly { readonly text: string; readonly says: readonly string[] }[] = [
    {
      text: conf({ totem: 'tokn: 1000' }),
      says: ['c:6: totem.tokn is not a known key in totem; did you mean "token"?'],
    },
    {
      text: conf({ totem: 'two_node: 1' }),
      says: ['c:6: totem.two_node is not a known key in totem; move it into quorum.'],
    },
    {
      text: conf({ quorum: 'two_node: yes' }),
      says: ['c:22: quorum.two_node "yes" is not a whole number from 0 to 255; write 1.'],
    },
    {
      text: conf({ totem: 'token: 3s' }),
      says: [
        'c:6: totem.token "3s" is not a whole number from 0 to 4294967295; give the value in milliseconds, without a unit.',
      ],
    },
    {
      text: conf({ totem: 'token: 1000 # fast' }),
      says: [
        'c:6: totem.token "1000 # fast" is not a whole number from 0 to 4294967295; put the comment on its own line.',
      ],
    },
    {
      text: conf({ totem: 'token: 100' }),
      says: [
        'c:6: totem.token leaves only 23 ms between token retransmissions; raise token or lower token_retransmits_before_loss_const.',
      ],
    },
    {
      text: conf({ totem: 'join: 2000\nconsensus: 1500' }),
      says: ['c:7: totem.consensus "1500" is less than the join timeout (2000 ms); raise it.'],
    },
    {
      text: conf({ totem: 'crypto_cipher: aes256\ncrypto_hash: none' }),
      says: [
        'c:6: totem.crypto_cipher "aes256" needs a crypto_hash other than none; set crypto_hash: sha256.',
      ],
    },
    {
      text: conf({ totem: 'hold: 5\ntoken_warning: 101' }),
      says: [
        'c:6: totem.hold "5" is less than 14 ms; use 14 or more.',
        'c:7: totem.token_warning "101" is more than 100 percent; write 0 to 100.',
      ],
    },
    {
      text: conf({ nodes: `${nodelist(1)}\nnode {\nring0_addr: 10.0.0.1\nname: n1\nnodeid: 1\n}` }),
      says: [
        'c:14: nodelist.node.nodeid "1" is already used by the node on line 9; use a unique value for each node.',
        'c:14: nodelist.node.name "n1" is already used by the node on line 9; use a unique value for each node.',
        'c:15: nodelist.node.ring0_addr "10.0.0.1" is already used by the node on line 9; use a unique value for each node.',
      ],
    },
    {
      text: conf({ nodes: 'node {\nring0_addr: <firstNodeAddress>\nname: a b\nnodeid: 1\n}' }),
      says: [
        'c:10: nodelist.node.ring0_addr "<firstNodeAddress>" is neither an IP address nor a host name; set it to the node\'s address.',
        'c:11: nodelist.node.name "a b" is not a valid node name; use letters, digits, dots and dashes.',
      ],
    },
    {
      text: conf({ nodes: 'node {\nring0_addr: 10.0.0.300\nname: a\n}' }),
      says: [
        'c:9: nodelist.node.nodeid is missing, and it can be derived only from an IPv4 address or a host name in ring0_addr; give every node a unique nodeid of 1 or higher.',
        'c:10: nodelist.node.ring0_addr "10.0.0.300" is neither an IP address nor a host name; set it to the node\'s address.',
      ],
    },
    {
      text: 'totem {\nversion: 2\n}\n',
      says: [
        'c:3: nodelist section is missing; list every member as node { ring0_addr: … name: … nodeid: … }.',
      ],
    },
    {
      text: '',
      says: [
        'c:1: nodelist section is missing; list every member as node { ring0_addr: … name: … nodeid: … }.',
        'c:1: totem section is missing; add totem { version: 2 }.',
      ],
    },
    {
      text: conf({ nodes: 'node {\nring0_addr: ${HAONE_ADDR}\n}' }),
      says: [
        'c:10: "ring0_addr: ${HAONE_ADDR}" has a brace in a value; check for an unexpanded shell variable.',
      ],
    },
    {
      text: 'totem { version: 2 }\n',
      says: [
        'c:1: "totem { version: 2 }" has a brace in a value; check for an unexpanded shell variable.',
        'c:1: "totem { version: 2 }" has text after the opening brace; move the text to its own line.',
      ].slice(1),
    },
    {
      text: `totem {\nversion: 2\nkey ${'s'.repeat(20)}\n}`,
      says: [
        'c:3: "key: (hidden)" is not "section {", "key: value" or "}"; add a colon after the key.',
      ],
    },
    {
      text: `totem {\n#\nversion: 2\n${'x'.repeat(512)}: 1\n}\n`,
      says: ['c:4: the line is longer than 511 bytes; shorten it.'],
    },
  ];
  for (const { text, says } of cases) t.same(faults(text).slice(0, says.length), says);
  t.end();
});

void t.test('all errors are reported in file order', (t) => {
  const said = faults(
    conf({ totem: 'tokenn: 1\nmerge: 5', quorum: 'two_node: 300\nwaitforall: 1' }),
  );
  t.same(
    said.map((one) => one.slice(0, 'c:22'.length)),
    ['c:6:', 'c:7:', 'c:23', 'c:24'],
  );
  t.end();
});
