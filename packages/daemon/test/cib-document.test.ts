/** Tests the view of the CIB that tools receive. */
import { nodeName } from '@holdfast/base';
import { firstChild, formatXml, newXmlElement, readCib } from '@holdfast/cib';
import t from 'tap';
import { unconfirmedCommitWarnings } from '#src/api/configuration/versions.js';
import { toolCib, toolCibFor } from '#src/api/configuration/cib-document.js';

const XML = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/>
<resources><primitive id="d" class="stonith" type="x"><instance_attributes id="i">
<nvpair id="i-1" name="password" value="open-sesame"/><nvpair id="i-2" name="ip" value="10.0.0.1"/>
</instance_attributes></primitive></resources><constraints/></configuration><status/></cib>`;

void t.test('rollback data for an unconfirmed commit is hidden from tools', (t) => {
  const marks =
    'confirm-until="1766325600000" unconfirmed-commits="[{&quot;user&quot;:&quot;ann&quot;,&quot;origin&quot;:&quot;haone&quot;}]"';
  const read = readCib(XML.replace('<cib ', `<cib ${marks} `));
  if (!read.ok) throw new Error('the test writes no XML');
  t.notMatch(formatXml(toolCib(read.value).root), /confirm/);
  const [warning] = unconfirmedCommitWarnings(read.value.root);
  t.match(
    warning,
    /^the changes by ann on haone will be rolled back at .* 2025 unless they are confirmed/,
  );
  t.same(unconfirmedCommitWarnings(toolCib(read.value).root), []);
  t.end();
});

void t.test('a read-only user sees no passwords, in either the XML or the parsed CIB', (t) => {
  const read = readCib(XML);
  if (!read.ok) throw new Error('the test writes no XML');
  const open = toolCib(read.value);
  const masked = toolCibFor({ kind: 'reading' }, read.value);
  const texts = ({ cib, root, configuration }: typeof open): readonly string[] => [
    JSON.stringify(cib),
    formatXml(root),
    configuration === undefined ? '' : formatXml(configuration),
  ];
  for (const text of texts(open)) t.match(text, /open-sesame/);
  for (const text of texts(masked)) {
    t.notMatch(text, /open-sesame/);
    t.match(text, /10\.0\.0\.1/);
  }
  t.not(firstChild(masked.root, 'status'), undefined);
  t.end();
});

void t.test('a user with partial access still sees the version, quorum and DC', (t) => {
  const read = readCib(XML.replace('<cib ', '<cib have-quorum="1" '));
  if (!read.ok) throw new Error('the test writes no XML');
  const { cib, root } = read.value;
  const rule = newXmlElement('acl_permission', { id: 'r', kind: 'read', reference: 'd' });
  const access = { kind: 'rules', permissions: [{ right: 'read', rule }] } as const;
  const seen = toolCibFor(access, { cib: { ...cib, dc: nodeName('haone') }, root });
  t.equal(seen.root.attributes['epoch'], undefined, 'the ACLs hide the epoch attribute');
  t.match(seen.cib, { version: cib.version, quorate: true, dc: 'haone' });
  t.end();
});
