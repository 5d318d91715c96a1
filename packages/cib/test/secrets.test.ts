import t from 'tap';
import {
  aclPermissionsFor,
  aclVisibleCib,
  changeCibWithAcl,
  cibAgentParameters,
  formatXml,
  harmlessCib,
  privateAgentParameters,
} from '@holdfast/cib';
import { parsed } from './support/cases.js';

const CIB =
  parsed(`<cib update-client="resource param shop set pin ZehPin"><configuration><resources>
<template id="t" class="ocf" provider="test" type="shop"/>
<group id="g"><instance_attributes id="gi"><nvpair id="g1" name="pin" value="ZehPin"/></instance_attributes>
<primitive id="shop" template="t"><instance_attributes id="i">
<nvpair id="i1" name="dsn" value="postgres://shop:ZehUrl@db/shop"/><nvpair id="i2" name="env" value="PGPASSWORD=ZehEnv"/>
</instance_attributes></primitive></group></resources>
<alerts><alert id="a" path="/bin/true"><recipient id="a1" value="https://chat.example/ZehHook"/></alert></alerts>
<acls><acl_role id="r"><acl_permission id="p" kind="read" xpath="/cib"/></acl_role>
<acl_target id="ann"><role id="r"/></acl_target></acls></configuration>
<status><lrm_rsc_op id="o" exit-reason="ZehPin was rejected"/></status></cib>`);

void t.test('a masked CIB has no secret in values, recipients, exit reasons or commands', (t) => {
  const text = formatXml(harmlessCib(CIB, ['pin']));
  t.notMatch(text, /Zeh/);
  t.match(text, 'postgres://******@db/******');
  t.end();
});

void t.test('partly masked values that an ACL user sends back keep their secrets', (t) => {
  const permissions = aclPermissionsFor(CIB, { name: 'ann', groups: [] });
  const stored = { ...CIB, attributes: {}, children: CIB.children.slice(0, 1) };
  const seen = aclVisibleCib(stored, permissions, ['pin']) ?? stored;
  t.notMatch(formatXml(seen), /Zeh/);
  const changed = changeCibWithAcl(stored, permissions, seen);
  t.equal(changed.ok && formatXml(changed.value), formatXml(stored));
  t.end();
});

void t.test('private parameters are found under their old names too', (t) => {
  const metadata = `<resource-agent><parameters><parameter name="pin" private="1"/><parameter name="port"/>
    <parameter name="code" deprecated="1" obsoletes="pin"/></parameters></resource-agent>`;
  t.same(privateAgentParameters(metadata), ['pin', 'code']);
  t.same([...(cibAgentParameters(CIB).get('ocf:test:shop') ?? [])], ['pin', 'dsn', 'env']);
  t.end();
});
