/** Tests what a user who is subject to ACLs can see, and how that user's edits are applied. */
import * as fc from 'fast-check';
import t from 'tap';
import {
  aclPermissionsFor,
  aclRightOn,
  aclVisibleCib,
  changeCibWithAcl,
  describeAclRefusal,
  describeCibFault,
  formatXml,
  verifyConfiguration,
  type XmlElement,
} from '@holdfast/cib';
import { parsed as xml } from './support/cases.js';
import { ANN, drawnAclRules, withAclRules } from './support/drawn-acls.js';
import { drawnTidyCib } from './support/drawn-cibs.js';

void t.test(
  'writing back the filtered CIB changes nothing, including hidden elements',
  async (t) => {
    for (const [drawn, rules] of await fc.sample(fc.tuple(drawnTidyCib, drawnAclRules), {
      numRuns: 300,
    })) {
      const cib = withAclRules(drawn, rules);
      const permissions = aclPermissionsFor(cib, ANN);
      const seen = aclVisibleCib(cib, permissions);
      if (seen === undefined) continue;
      const changed = changeCibWithAcl(cib, permissions, xml(formatXml(seen)));
      const text = changed.ok ? formatXml(changed.value) : describeAclRefusal(changed.fault);
      if (!t.equal(text, formatXml(cib))) break;
    }
  },
);

function cibWith(permissions: string, holders: string): XmlElement {
  return xml(`<cib><configuration>
<resources><primitive id="power" class="stonith" type="x"><instance_attributes id="i">
<nvpair id="i-1" name="password" value="open-sesame"/><nvpair id="i-2" name="ip" value="10.0.0.1"/>
</instance_attributes></primitive><primitive id="web" class="ocf" type="x"/></resources>
<acls>${holders}<acl_role id="r">${permissions}</acl_role></acls></configuration><status/></cib>`);
}

const TARGET = '<acl_target id="ann"><role id="r"/></acl_target>';

void t.test(
  "a password is shown only to users who may write it, and survives other users' edits",
  (t) => {
    const shown = (permissions: string): string => {
      const cib = cibWith(permissions, TARGET);
      const seen = aclVisibleCib(cib, aclPermissionsFor(cib, ANN));
      return seen === undefined ? '' : formatXml(seen);
    };
    const read = '<acl_permission id="p" kind="read" xpath="/cib"/>';
    const address = `${read}<acl_permission id="q" kind="write" reference="i-2"/>`;
    t.match(shown('<acl_permission id="p" kind="write" xpath="/cib"/>'), /open-sesame/);
    t.notMatch(shown(address), /open-sesame/);
    const cib = cibWith(address, TARGET);
    const edited = xml(shown(address).replace('10.0.0.1', '10.0.0.2'));
    const changed = changeCibWithAcl(cib, aclPermissionsFor(cib, ANN), edited);
    const after = changed.ok ? formatXml(changed.value) : '';
    t.match(after, /open-sesame/);
    t.match(after, /10\.0\.0\.2/);
    t.end();
  },
);

void t.test('the first forbidden change is reported', (t) => {
  const cib = cibWith('<acl_permission id="p" kind="read" xpath="/cib"/>', TARGET);
  const permissions = aclPermissionsFor(cib, ANN);
  const refusalOf = (from: string, to: string): string => {
    const edited = xml(formatXml(cib).replace(from, to));
    const changed = changeCibWithAcl(cib, permissions, edited);
    return changed.ok ? 'allowed' : describeAclRefusal(changed.fault);
  };
  const rows = [
    ['10.0.0.1', '10.0.0.2', 'change <nvpair id="i-2" name="ip">'],
    ['<primitive id="web" class="ocf" type="x"/>', '', 'remove <primitive id="web">'],
    [
      '</resources>',
      '<primitive id="new" class="ocf"/></resources>',
      'create <primitive id="new">',
    ],
  ] as const;
  for (const [from, to, what] of rows)
    t.equal(refusalOf(from, to), `no ACL rule allows you to ${what}`);
  t.end();
});

void t.test('a role applies only to the matching user or group', (t) => {
  const rule = '<acl_permission id="p" kind="read" xpath="/cib"/>';
  const rows: readonly [string, boolean][] = [
    ['<acl_target id="ann"><role id="r"/></acl_target>', true],
    ['<acl_target id="x" name="ann"><role id="r"/></acl_target>', true],
    ['<acl_target id="ann" name="bob"><role id="r"/></acl_target>', false],
    ['<acl_target id="ann"><role id="other"/></acl_target>', false],
    ['<acl_group id="staff"><role id="r"/></acl_group>', true],
    ['<acl_group id="ann"><role id="r"/></acl_group>', false],
  ];
  for (const [holder, holds] of rows) {
    const cib = cibWith(rule, holder);
    const permissions = aclPermissionsFor(cib, { name: 'ann', groups: ['staff'] });
    t.equal(aclRightOn(cib, permissions), holds ? 'read' : 'deny', holder);
  }
  t.end();
});

void t.test('an invalid deny rule denies everything, and an invalid allow rule is ignored', (t) => {
  const all = '<acl_permission id="p" kind="write" xpath="/cib"/>';
  const rightWith = (broken: string): string => {
    const cib = cibWith(`${all}${broken}`, TARGET);
    return aclRightOn(cib, aclPermissionsFor(cib, ANN), 'status');
  };
  t.equal(rightWith('<acl_permission id="q" kind="deny" xpath="//nvpair["/>'), 'deny');
  t.equal(rightWith('<acl_permission id="q" kind="read" xpath="//nvpair["/>'), 'write');
  t.end();
});

void t.test('verification reports invalid ACL rules', (t) => {
  const rows: readonly [string, string, RegExp][] = [
    ['<acl_permission id="p" kind="red" xpath="/cib"/>', TARGET, /p: kind="red": expected read/],
    ['<acl_permission id="p" kind="read"/>', TARGET, /expected one of xpath, reference/],
    ['<acl_permission id="p" kind="read" xpath="//a["/>', TARGET, /p: xpath="\/\/a\[": character/],
    ['', '<acl_group id="staff"><role id="x"/></acl_group>', /role="x": there is no such role/],
    ['', '<acl_user id="ann"><role_ref id="r"/></acl_user>', /legacy acl_user grants no rights/],
  ];
  for (const [permission, holder, expected] of rows) {
    const faults = verifyConfiguration(cibWith(permission, holder)).map(describeCibFault);
    t.match(faults.join('\n'), expected);
  }
  t.end();
});
