/** Tests which addresses a mapping replaces. */
import assert from 'node:assert/strict';
import { parseMapping } from '#src/commands/cluster/renumber/mapping.js';
import { rewriteFile } from '#src/commands/cluster/renumber/rewrite.js';
import t from 'tap';

const RULES = [
  '10.0.0.0/24=10.8.0.0/24',
  '10.0.0.1=10.9.0.7',
  '10.0.0.5=10.0.0.5',
  'fd00::/64=fd01:2::/64',
];

function rewritten(text: string, path = '/etc/file'): string {
  const mapping = parseMapping(RULES);
  assert(mapping.ok);
  return rewriteFile({ mapping: mapping.value, found: [] }, path, text);
}

void t.test('whole addresses are replaced once, by the most specific rule', (t) => {
  for (const [before, after] of Object.entries({
    'a:10.0.0.1 b:10.0.0.10 10.0.0.5': 'a:10.9.0.7 b:10.8.0.10 10.0.0.5',
    'address ipv4 10.0.0.2:7788;': 'address ipv4 10.8.0.2:7788;',
    'http://me:10.0.0.3@10.0.0.2/up': 'http://me:10.0.0.3@10.8.0.2/up',
    '10.0.0.0/24 10.0.0.1/32 10.0.0.2/16': '10.8.0.0/24 10.9.0.7/32 10.8.0.2/16',
    '10.0.0.0 255.255.255.0': '10.8.0.0 255.255.255.0',
    'ha-1:fd00::1 db1:FD00:0::2 [fd00::3]:80 fd00::/64':
      'ha-1:fd01:2::1 db1:fd01:2::2 [fd01:2::3]:80 fd01:2::/64',
  })) {
    t.equal(rewritten(before), after);
    t.equal(rewritten(after), after);
  }
  t.equal(rewritten('10.0.0.2:*:*:me:10.0.0.2', '/.pgpass'), '10.8.0.2:*:*:me:10.0.0.2');
  t.end();
});

void t.test('wider subnets, secrets, paths and comments are kept', (t) => {
  for (const text of [
    '10.0.0.0/8 10.0.0.0 255.0.0.0',
    '110.0.0.1 1.10.0.0.1 10.0.0.1.example 2001:fd00::1',
    'shared-secret "10.0.0.2";',
    'password=10.0.0.2',
    '/etc/ssl/10.0.0.2 ip-10.0.0.2',
    ' # was 10.0.0.2',
  ])
    t.equal(rewritten(text), text);
  t.end();
});

void t.test('a node keeps the ID that it derived from its address', (t) => {
  const node = 'node {\nname: haone\nring0_addr: 10.0.0.1\n}';
  const conf = `totem {\nversion: 2\ntransport: udpu\n}\nnodelist {\n${node}\n}\n`;
  t.match(rewritten(conf, '/corosync.conf'), /10\.9\.0\.7\s+nodeid: 167772161/);
  t.end();
});

void t.test('a mapping that is malformed or not repeatable is rejected', (t) => {
  for (const [words, fault] of Object.entries({
    '10.0.0.1': /expected two/,
    '10.0.0.1/24=10.8.0.1/24': /not a subnet; write 10\.0\.0\.1 for one address/,
    '10.0.0.1=10.0.0.300': /: 10\.0\.0\.300 is not an IP address/,
    '10.0.0.1=fd00::1': /IPv4 and IPv6/,
    '10.0.0.0/24=10.8.0.0/16': /differ in size/,
    '127.0.1.1=10.0.0.1': /reserved/,
    '10.0.0.1=10.0.0.2 10.0.0.1=10.0.0.3': /contradict/,
    '10.0.0.1=10.0.0.2 10.0.0.2=10.0.0.1': /two steps/,
    '10.0.0.0/24=10.8.0.0/24 10.7.0.1=10.0.0.9': /two steps/,
  }))
    t.match(parseMapping(words.split(' ')), { fault }, words);
  t.end();
});
