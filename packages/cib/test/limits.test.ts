/** Tests that expressions and patches, whose cost is controlled by the client, are rejected above a fixed limit. */
import t from 'tap';
import {
  aclPermissionsFor,
  aclVisibleCib,
  applyCibDiff,
  compilePosixRegex,
  describeCibFault,
  namesMatchingPattern,
  selectXml,
  verifyConfiguration,
  type XmlElement,
} from '@holdfast/cib';
import { parsed } from './support/cases.js';

const NESTED = '//*[count(//*[count(//*[count(//*)=0])=0])=0]';

function cibWith(count: number, sections: string): XmlElement {
  const resources = Array.from(
    { length: count },
    (_, index) => `<primitive id="resource-number-${index}" class="ocf" provider="p" type="t"/>`,
  );
  return parsed(
    `<cib><configuration><crm_config/><nodes/><resources>${resources.join('')}</resources>${sections}</configuration></cib>`,
  );
}

const faultsOf = (cib: XmlElement): string =>
  verifyConfiguration(cib).map(describeCibFault).join('\n');

void t.test('XPath is limited in steps, length and operators', (t) => {
  const cib = cibWith(200, '');
  const refusal = (text: string): string => {
    const found = selectXml(cib, text);
    return found.ok ? '' : found.fault.what;
  };
  t.match(refusal(NESTED), /too expensive \(limit: 1000000 steps/);
  t.match(refusal(`//*[//*[contains(@id, '${'x'.repeat(30_000)}')]]`), /too expensive/);
  t.match(refusal(`//*[${'1+'.repeat(10_000)}1]`), /at most 1000 operators/);
  t.match(refusal('/a'.repeat(20_000)), /at most 32768 characters/);
  t.equal(refusal("//primitive[@id='a' or @type='t']"), '');
  t.end();
});

void t.test('an expensive ACL rule is an error, and grants nothing if it is stored', (t) => {
  const withRule = (kind: string, more = ''): XmlElement =>
    cibWith(
      200,
      `<acls><acl_role id="r"><acl_permission id="p" kind="${kind}" xpath="${NESTED}"/>${more}</acl_role>
      <acl_target id="ann"><role id="r"/></acl_target></acls>`,
    );
  const seen = (cib: XmlElement): XmlElement | undefined =>
    aclVisibleCib(cib, aclPermissionsFor(cib, { name: 'ann', groups: [] }));
  t.match(faultsOf(withRule('read')), /too expensive/);
  t.equal(seen(withRule('read')), undefined);
  const reading = '<acl_permission id="q" kind="read" object-type="primitive"/>';
  t.equal(seen(withRule('deny', reading)), undefined, 'a deny rule that fails denies everything');
  t.end();
});

void t.test('regular expressions are limited in size and in steps', (t) => {
  t.equal(compilePosixRegex('|'.repeat(8000)), undefined, 'no stack overflow');
  t.equal(compilePosixRegex('a{0,999}{0}'.repeat(5000)), undefined);
  const pattern = compilePosixRegex('(.?){400}!');
  const names = ['a'.repeat(100), 'b!'];
  t.equal(pattern && namesMatchingPattern(pattern, names, { stepsLeft: 50_000 }), undefined);
  t.same(pattern && namesMatchingPattern(pattern, names), ['b!']);
  t.end();
});

void t.test('the patterns of a configuration share one limit', (t) => {
  const location = (pattern: string): XmlElement =>
    cibWith(
      400,
      `<constraints><rsc_location id="l" rsc-pattern="${pattern}" node="n" score="1"/></constraints>`,
    );
  t.match(faultsOf(location('(.?){450}!')), /too expensive/);
  t.notMatch(faultsOf(location('^resource-number-[0-9]+$')), /too expensive/);
  t.end();
});

void t.test('a patch has at most 20000 changes', (t) => {
  const diff = parsed(`<diff format="2">${'<change operation="delete"/>'.repeat(20_001)}</diff>`);
  t.match(applyCibDiff(cibWith(1, ''), diff), { fault: { what: /more than 20000 changes/ } });
  t.end();
});
