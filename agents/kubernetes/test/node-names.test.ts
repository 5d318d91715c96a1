import t from 'tap';
import { matchNodeNames, parseNodeMap } from '#src/node-names.js';

const CASES = [
  ['case', 'HaOne', 'haone', '', 'HaOne=haone'],
  ['domain', 'a b.lan c.lan', 'a.example b c.example', '', 'a=a.example b.lan=b c.lan=c.example'],
  ['an exact name comes first', 'a', 'a.example a', '', 'a=a'],
  ['two similar Nodes', 'a', 'a.east a.west', '', ''],
  ['two similar hosts', 'a.east a.west', 'a.east', '', 'a.east=a.east'],
  ['addresses have no domain', '10.0.0.1', '10.0.0.2', '', ''],
  ['swapped names', 'A b', 'a b', 'a:B; b:a;', 'A=b b=a'],
  ['a mapped Node is taken', 'a b', 'b', 'a:b', 'a=b'],
  ['a mapped Node is missing', 'a', 'a', 'a:x', ''],
] as const;

for (const [name, hosts, nodes, text, expected] of CASES) {
  const map = parseNodeMap(text);
  const matches = map.ok && matchNodeNames(hosts.split(' '), nodes.split(' '), map.value);
  t.equal(matches && [...matches].map((pair) => pair.join('=')).join(' '), expected, name);
}

for (const text of ['a', 'a:', 'a:b,c:d', 'a:../b'])
  t.match(parseNodeMap(text), { fault: /invalid entry/ }, text);
for (const text of ['a:x;A:y', 'a:x;b:x'])
  t.match(parseNodeMap(text), { fault: /repeats a name/ }, text);
