/** Compares what ACLs show and permit with an installed `cibadmin --user`, using random and fixed rules. */
import * as fc from 'fast-check';
import t from 'tap';
import { missing } from '@holdfast/base/test/needs.js';
import {
  aclPermissionsFor,
  aclRefusalOf,
  aclVisibleCib,
  changeCib,
  changeChild,
  type CibOperation,
  formatXml,
  type XmlElement,
} from '@holdfast/cib';
import { parsed as xml } from './support/cases.js';
import { changedByPeer, peerFile, runPeer } from './support/cibadmin.js';
import { ANN, drawnAclRules, withAclRules } from './support/drawn-acls.js';
import { drawnTidyCib } from './support/drawn-cibs.js';

const skip = missing({ packages: ['pacemaker-cli-utils'] });
const RUNS = 100;
/** The exit code for insufficient privileges. */
const FORBIDDEN = 4;

void t.test('a user sees the same CIB as with cibadmin', { skip }, async (t) => {
  for (const [drawn, permissions] of await fc.sample(fc.tuple(drawnTidyCib, drawnAclRules), {
    numRuns: RUNS,
  })) {
    const cib = withAclRules(drawn, permissions);
    const theirs = runPeer('cibadmin', ['-Q', '-U', 'ann'], peerFile('acl.xml', cib));
    if (theirs.code === null) continue;
    const ours = aclVisibleCib(cib, aclPermissionsFor(cib, ANN));
    const shown = theirs.code === 0 ? formatXml(xml(theirs.text)) : undefined;
    if (!t.equal(ours && formatXml(ours), shown, formatXml(cib))) break;
  }
});

const REFERENCE =
  xml(`<cib crm_feature_set="3.15.0" validate-with="pacemaker-3.7" epoch="5" num_updates="0" admin_epoch="0">
  <configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o1" name="enable-acl" value="true"/><nvpair id="o2" name="maintenance-mode" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="a"/></nodes>
    <resources>
      <group id="g"><primitive id="web" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="web-m"><nvpair id="web-m-r" name="target-role" value="Started"/><nvpair id="web-m-i" name="is-managed" value="true"/></meta_attributes></primitive></group>
      <primitive id="db" class="ocf" provider="pacemaker" type="Dummy"/>
    </resources>
    <constraints/>
    <acls/>
  </configuration>
  <status/>
</cib>`);

const READ = '<acl_permission id="p0" kind="read" xpath="/cib"/>';
const ROLE = `${READ}<acl_permission id="p1" kind="write" xpath="//meta_attributes/nvpair[@name='target-role']"/>`;
const LOCATION = `${READ}<acl_permission id="p1" kind="write" object-type="rsc_location"/>`;
const GROUP = `${READ}<acl_permission id="p1" kind="write" reference="g"/>`;
const ALL = '<acl_permission id="p0" kind="write" xpath="/cib"/>';

function modify(data: string): CibOperation {
  const scope = { kind: 'section', name: 'configuration' } as const;
  return { kind: 'modify', scope, data: xml(data), mayCreate: true };
}

function remove(data: string): CibOperation {
  return { kind: 'delete', scope: { kind: 'section', name: 'configuration' }, data: xml(data) };
}

const inWeb = (data: string): string =>
  `<resources><group id="g"><primitive id="web">${data}</primitive></group></resources>`;
const inDb = (data: string): string =>
  `<resources><primitive id="db">${data}</primitive></resources>`;

type Row = {
  readonly what: string;
  readonly rules: string;
  readonly operation: CibOperation;
  readonly mayOurs: boolean;
  /** The reason, if the result intentionally differs from that of `cibadmin`. */
  readonly differs?: string;
};

const ROWS: readonly Row[] = [
  {
    what: 'the value of a writable pair',
    rules: ROLE,
    operation: modify(
      inWeb('<meta_attributes id="web-m"><nvpair id="web-m-r" value="Stopped"/></meta_attributes>'),
    ),
    mayOurs: true,
  },
  {
    what: 'the pair beside it',
    rules: ROLE,
    operation: modify(
      inWeb('<meta_attributes id="web-m"><nvpair id="web-m-i" value="false"/></meta_attributes>'),
    ),
    mayOurs: false,
  },
  {
    what: 'a new pair, with the set around it',
    rules: ROLE,
    operation: modify(
      inDb(
        '<meta_attributes id="db-m"><nvpair id="db-r" name="target-role" value="Stopped"/></meta_attributes>',
      ),
    ),
    mayOurs: true,
  },
  {
    what: 'another new pair',
    rules: ROLE,
    operation: modify(
      inDb(
        '<meta_attributes id="db-m"><nvpair id="db-r" name="is-managed" value="false"/></meta_attributes>',
      ),
    ),
    mayOurs: false,
  },
  {
    what: 'a writable pair is removed',
    rules: ROLE,
    operation: remove('<nvpair id="web-m-r"/>'),
    mayOurs: true,
  },
  {
    what: 'the set with another pair is removed',
    rules: ROLE,
    operation: remove('<meta_attributes id="web-m"/>'),
    mayOurs: false,
  },
  {
    what: 'a constraint of a writable type',
    rules: LOCATION,
    operation: modify(
      '<constraints><rsc_location id="l" rsc="db" node="a" score="1"/></constraints>',
    ),
    mayOurs: true,
  },
  {
    what: 'a constraint of another type',
    rules: LOCATION,
    operation: modify(
      '<constraints><rsc_colocation id="c" rsc="db" with-rsc="web" score="1"/></constraints>',
    ),
    mayOurs: false,
  },
  {
    what: 'something in a writable group',
    rules: GROUP,
    operation: modify(
      inWeb('<meta_attributes id="web-m"><nvpair id="web-m-i" value="false"/></meta_attributes>'),
    ),
    mayOurs: true,
  },
  {
    what: 'something outside of it',
    rules: GROUP,
    operation: modify(inDb('<meta_attributes id="db-m"/>')),
    mayOurs: false,
    differs: 'cibadmin lets everybody make elements that have only an id',
  },
  {
    what: 'a role for oneself',
    rules: READ,
    operation: modify('<acls><acl_target id="ann"><role id="admin"/></acl_target></acls>'),
    mayOurs: false,
  },
  {
    what: 'a writable pair becomes another',
    rules: ROLE,
    operation: modify(
      inWeb('<meta_attributes id="web-m"><nvpair id="web-m-r" name="priority"/></meta_attributes>'),
    ),
    mayOurs: false,
    differs: 'cibadmin looks at what the pair was, and not at what it becomes',
  },
  {
    what: 'an administrator switches the rules off',
    rules: ALL,
    operation: modify(
      '<crm_config><cluster_property_set id="o"><nvpair id="o1" value="false"/></cluster_property_set></crm_config>',
    ),
    mayOurs: true,
  },
];

function withRole(permissions: string): XmlElement {
  const admin =
    '<acl_role id="admin"><acl_permission id="a" kind="write" xpath="/cib"/></acl_role>';
  const acls = xml(
    `<acls><acl_target id="ann"><role id="r"/></acl_target><acl_role id="r">${permissions}</acl_role>${admin}</acls>`,
  );
  return changeChild(REFERENCE, 'configuration', (configuration) =>
    changeChild(configuration, 'acls', () => acls),
  );
}

for (const { what, rules: permissions, operation, mayOurs, differs } of ROWS) {
  void t.test(`write permission: ${what}`, { skip }, (t) => {
    const cib = withRole(permissions);
    const changed = changeCib(cib, [operation]);
    if (!changed.ok) throw new Error(JSON.stringify(changed.fault));
    // The version is incremented automatically, so it is excluded from the check.
    const after = { ...changed.value, attributes: cib.attributes };
    const refusal = aclRefusalOf(cib, after, aclPermissionsFor(cib, ANN));
    t.equal(refusal === undefined, mayOurs, JSON.stringify(refusal));
    const theirs = changedByPeer(cib, operation, 'ann');
    t.equal(theirs.code === 0, differs === undefined ? mayOurs : !mayOurs, differs ?? what);
    if (theirs.code !== 0) t.equal(theirs.code, FORBIDDEN);
    t.end();
  });
}
