/** Tests the less common forms of crmsh's language. The expected results were compared with crmsh 4.4. */
import { emptyCib, formatXml, type XmlElement } from '@holdfast/cib';
import t from 'tap';
import { findCrmObject } from '#src/draft/cib-objects.js';
import { renameCrmObject, setDraftValue } from '#src/draft/edit-objects.js';
import { withRecommendedTimeouts } from '#src/draft/recommended-timeouts.js';
import { removeCrmObject } from '#src/draft/remove.js';
import {
  loadConfiguration,
  putConfigurationLine,
  showConfiguration,
} from './support/configuration-lines.js';

const BASE = loadConfiguration(
  emptyCib(),
  `primitive a Dummy params fake=1 meta priority=1 op monitor interval=10
primitive b Dummy meta 1: priority=1 meta 2: priority=2
primitive c Dummy
primitive d Dummy
primitive x Dummy
location la a rule 5: defined ping`,
);

/** Returns the object `n` as `show` prints it, on one line. */
function shown(cib: XmlElement): string | undefined {
  const lines = showConfiguration(cib)
    .replace(/ \\\n\t/g, ' ')
    .split('\n');
  return lines.find((line) => /^\S+ n\b/.test(line) || line.startsWith('xml'));
}

void t.test('each form is stored as its usual equivalent', (t) => {
  for (const [line, expected = line] of [
    ['primitive id=n ocf:Dummy', 'primitive n Dummy'],
    ['group id=n c d', 'group n c d'],
    ['tag id=n a', 'tag n a'],
    ['property id=n a=b', 'property n: a=b'],
    ['primitive n Dummy meta $id-ref=a', 'primitive n Dummy meta $id-ref=a-meta_attributes'],
    ['primitive n Dummy operations $id-ref=a', 'primitive n Dummy operations $id-ref=a-operations'],
    ['location n b rule $id-ref=la', 'location n b rule $id-ref=la-rule'],
    ['location n a mandatory: n1 role=started', 'location n a role=Started inf: n1'],
    [
      'location n a resource-discovery=NEVER advisory: n1',
      'location n a resource-discovery=never 0: n1',
    ],
    ['location n a rule $role=promoted 5: defined x'],
    ['location n { a:Started b:Started } 5: n1'],
    ['location n a rule 5: site eq param{site} and rack ne meta{rack}'],
    ['colocation id=n inf: a:started b:master', 'colocation n inf: a:Started b:Master'],
    ['colocation n inf: (a b) c', 'colocation n inf: ( a b ) c'],
    ['colocation n inf: a b ( c d sequential=true )'],
    ['colocation n inf: ( a b sequential=true )'],
    [
      'order n mandatory: a:STOP b:Start symmetrical=no',
      'order n Mandatory: a:stop b:start symmetrical=false',
    ],
    ['rsc_ticket n T: a:master loss-policy=FENCE', 'rsc_ticket n T: a:Master loss-policy=fence'],
    ['role n deny ref:a type:group', 'role n deny ref:a deny type:group'],
    ['role n read tag:op attr:id ref:a', 'role n read ref:a read attr:id type:op'],
    ['alert n "/bin/true" to x meta timeout=5s', 'alert n "/bin/true" to { x meta timeout=5s }'],
    ['bundle n description=web docker image=web'],
  ] as readonly (readonly [string, string?])[])
    t.equal(shown(loadConfiguration(BASE, line)), expected, line);
  t.end();
});

void t.test('operations and pairs get their IDs, roles and parameters', (t) => {
  for (const [words, xml] of [
    ['params $fake=1', /<nvpair id="fake" name="fake" value="1"/],
    ['op monitor interval=5 $id=check role=master', /<op (?=.*id="check")(?=.*role="Master")/],
    ['op monitor depth=0 interval=5', /<op .*interval="5"[^]*<nvpair .*name="depth" value="0"/],
    ['op stop on-fail=BLOCK force=1', /on-fail="block"[^]*<nvpair .*name="force"/],
  ] as const) {
    const object = findCrmObject(loadConfiguration(BASE, `primitive n Dummy ${words}`), 'n');
    t.match(object && formatXml(object), xml, words);
  }
  t.end();
});

void t.test('an ambiguous or mistaken form is refused', (t) => {
  for (const [line, fault] of [
    ['primitive n Dummy meta $id-ref=b', /\$id-ref=b is ambiguous/],
    ['primitive n Dummy params $id-ref=c', /c has no "params"/],
    ['primitive n Dummy op monitor intervall=5', /Did you mean interval\?/],
    ['primitive n Dummy op monitor role=boss', /expected a role/],
    ['primitive id=1 Dummy', /expected the id of the resource, found "1"/],
    ['role n read ref:a attr:id', /attr: applies only to type:/],
    ['role n read', /expected a target after "read"/],
  ] as const)
    t.match(putConfigurationLine(BASE, line), { ok: false, fault }, line);
  t.end();
});

void t.test('deleting a resource from a set keeps the meaning of the constraint', (t) => {
  for (const [line, expected] of [
    ['colocation n inf: a b x', 'colocation n inf: b a'],
    ['colocation n inf: a:Started x b', 'colocation n inf: a:Started b'],
    ['colocation n inf: ( a x ) b', 'colocation n inf: a b'],
    ['colocation n inf: ( a b x )', 'colocation n inf: ( a b )'],
    ['order n Optional: a x b symmetrical=false', 'order n Optional: a b symmetrical=false'],
    ['order n Mandatory: a:promote x b', 'order n Mandatory: a:promote b:start'],
    ['order n Mandatory: a b ( x ) c', 'order n Mandatory: a b ( c sequential=true )'],
    ['rsc_ticket n T: a x', 'rsc_ticket n T: ( a sequential=true )'],
  ] as const) {
    const removal = removeCrmObject(loadConfiguration(BASE, line), 'x');
    t.equal(removal && shown(removal.cib), expected, line);
  }
  t.end();
});

void t.test('set finds an object whose ID contains a dot', (t) => {
  const cib = loadConfiguration(BASE, 'primitive n.1 Dummy params fake=1');
  const changed = setDraftValue(cib, 'n.1.fake', '2');
  t.equal(changed.ok && shown(changed.value), 'primitive n.1 Dummy params fake=2');
  t.end();
});

void t.test('deleting an object leaves no reference to it', (t) => {
  for (const [lines, id, expected] of [
    ['primitive n Dummy meta $id-ref=a', 'a', 'primitive n Dummy meta priority=1'],
    ['primitive n Dummy operations $id-ref=a', 'a', /^primitive n .*op monitor interval=10$/],
    [
      'primitive n Dummy params @a-instance_attributes-fake:state',
      'a',
      /^primitive n Dummy params \S*state=1$/,
    ],
    ['role n read ref:a read ref:b', 'a', 'role n read ref:b'],
    ['role r read ref:a\nrole s read ref:b\nacl_target n r s', 'r', 'acl_target n s'],
  ] as const) {
    const removal = removeCrmObject(loadConfiguration(BASE, lines), id);
    t.match(removal && shown(removal.cib), expected, lines);
  }
  const levels = removeCrmObject(loadConfiguration(BASE, 'fencing_topology n1: x c n2: c d'), 'x');
  t.match(levels && showConfiguration(levels.cib), /n1: c \\\n\tn2: c d\n/);
  t.end();
});

void t.test('renaming a role updates its users', (t) => {
  const cib = loadConfiguration(BASE, 'role r read ref:a\nacl_target n r');
  const renamed = renameCrmObject(cib, 'r', 's');
  t.equal(renamed.ok && shown(renamed.value), 'acl_target n s');
  t.end();
});

void t.test("a node's default value does not overwrite the value of a rule", (t) => {
  const ruled = 'node n attributes 2: rule date spec years=2020 a=1';
  for (const [lines, expected] of [
    [`node n\n${ruled} attributes 1: a=2`, `${ruled} attributes 1: a=2`],
    [`${ruled} attributes 1: a=2\nnode n attributes 1: a=3`, `${ruled} attributes 1: a=3`],
    [`${ruled}\nnode n attributes a=2`, `${ruled} attributes a=2`],
  ] as const)
    t.equal(shown(loadConfiguration(BASE, lines)), expected, lines);
  t.end();
});

void t.test('recommended timeouts are added, and configured ones are kept', (t) => {
  const cib = loadConfiguration(BASE, 'primitive n Dummy op monitor interval=5 op stop timeout=9');
  const actions = ['start', 'stop', 'monitor', 'reload'].map((name) => ({ name, timeout: '20s' }));
  const changed = withRecommendedTimeouts(cib, findCrmObject(cib, 'n') ?? cib, actions);
  t.equal(
    changed.ok && shown(changed.value),
    'primitive n Dummy op monitor interval=5 timeout=20s op stop timeout=9 interval=0s op start interval=0s timeout=20s',
  );
  t.end();
});

void t.test('set changes the kind and the symmetry of an order', (t) => {
  const lines = ['primitive p Dummy', 'primitive q Dummy', 'order n Mandatory: p q'];
  const changed = setDraftValue(loadConfiguration(BASE, lines.join('\n')), 'n.kind', 'Optional');
  t.match(changed.ok && shown(changed.value), 'order n Optional: p q');
  const oneWay = setDraftValue(loadConfiguration(BASE, lines.join('\n')), 'n.symmetrical', 'false');
  t.match(oneWay.ok && shown(oneWay.value), 'order n Mandatory: p q symmetrical=false');
  t.end();
});
