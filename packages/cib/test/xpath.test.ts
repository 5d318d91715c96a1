import t from 'tap';
import { queryCibPaths, selectXml } from '@holdfast/cib';
import { parsed } from './support/cases.js';

const TREE = parsed(`<cib>
  <resources n="1">
    <primitive id="a" class="ocf" type="Dummy"><op id="a-m" interval="10s"/><op id="a-s" interval="0"/></primitive>
    <group id="g"><!--mine--><primitive id="b" type="IPaddr2"/><primitive id="c" type="Dummy"/></group>
  </resources>
  <nodes><node id="1" uname="node1" score="5"/><node id="2" uname="node2"/></nodes>
</cib>`);

/** Returns the IDs of the matching elements, or the path of an element that has no ID. */
function found(expression: string): string {
  const paths = queryCibPaths(TREE, expression);
  if (!paths.ok) return paths.fault.kind;
  return paths.value.map((path) => /'([^']*)'\]$/.exec(path)?.[1] ?? path).join(' ');
}

const ROWS: readonly (readonly [expression: string, ids: string, why: string])[] = [
  ['/cib/nodes/node', '1 2', 'steps from the root'],
  ['//primitive', 'a b c', 'anywhere, in document order'],
  ['//primitive[1]', 'a b', 'the first of its parent, not of all'],
  ['(//primitive)[1]', 'a', 'the first of all'],
  ['//group/primitive[last()]', 'c', 'from the end'],
  ["//primitive[@type='Dummy'][2]", 'no-such-object', 'counted after the first predicate'],
  [
    "//node[@uname='node2']|//op[@interval=0]",
    'a-s 2',
    'a union, sorted; a text compared as a number',
  ],
  ['//primitive[op]', 'a', 'what has a child'],
  ['//op/..', 'a', 'the parent, once'],
  ["//primitive[not(@class) and contains(@type,'IP')]", 'b', 'functions'],
  ["//*[@id!='a' and starts-with(name(),'prim')]", 'b c', 'names'],
  ['//node[@score > 4 and @score < 2 * 3]', '1', 'arithmetic: * is an operator behind a number'],
  ['//node[@score - 5 = 0]', '1', 'a minus between blanks'],
  ["//primitive[@id='b']/following-sibling::*", 'c', 'siblings'],
  ["//op[@id='a-s']/preceding-sibling::op", 'a-m', 'siblings before it'],
  ["//primitive[@id='c']/ancestor::group", 'g', 'ancestors'],
  ['//group/preceding::op[1]', 'a-s', 'the nearest before it comes first'],
  ['//comment()', 'g', 'a comment stands for its element'],
  ['//node/@uname', '1 2', 'so does an attribute'],
  ['/', '/cib', 'the document'],
  ['//*[count(primitive)=2]', 'g', 'counting'],
  ["//node[translate(@uname,'nod','NOD')='NODe1']", '1', 'letters replaced'],
  ["//node[substring(@uname,5)='2']", '2', 'characters are counted from 1'],
  ['//nosuch', 'no-such-object', 'nothing'],
  ['//node[', 'not-an-xpath', 'an open bracket'],
  ['count(//node)', 'not-an-xpath', 'a number is no element'],
  ['//node[nosuch()]', 'not-an-xpath', 'an unknown function'],
  ['//a:b', 'not-an-xpath', 'CIBs have no namespaces'],
];

void t.test('XPath expressions select the expected elements', (t) => {
  for (const [expression, ids, why] of ROWS)
    t.equal(found(expression), ids, `${expression}: ${why}`);
  t.end();
});

void t.test('a syntax error is reported with its position', (t) => {
  const answer = selectXml(TREE, '//node[@id=]');
  t.same(
    answer.ok ? undefined : answer.fault.what,
    'character 12: expected the name of an element, found ]',
  );
  t.end();
});

void t.test('deeply nested parentheses do not crash the parser', (t) => {
  t.notOk(selectXml(TREE, `${'('.repeat(100_000)}1`).ok);
  t.end();
});
